package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/akash/practice"
	"github.com/phantom-paradox/paradox/node/config"
)

type akashPracticeCmd struct {
	Listen string `default:"127.0.0.1:8098" help:"Address of the API, on this machine." placeholder:"HOST:PORT"`
	Seed   uint64 `help:"Draw providers that lack something, and failures; 0 draws none." placeholder:"N"`
	Pull   bool   `help:"Run the program of the image, if its registry is on this machine."`
}

func (akashPracticeCmd) Help() string {
	return `Answers as Akash's Console API, with an account that has credits and two providers that bid. Nothing is rented
and nothing is paid. A leased node really runs: this program, with the file's arguments and variables, on loopback.
Only an image in a registry on this machine is checked; any other is taken to exist.
It prints what to type in another terminal, so that the other akash commands use it; docs/akash.md then runs from its
first line to its last. Ctrl-C ends it and its nodes, and deletes their volumes.`
}

func (p akashPracticeCmd) Run(ctx context.Context, a *app) error {
	ln, err := (&net.ListenConfig{}).Listen(ctx, "tcp", p.Listen)
	if err != nil {
		return fmt.Errorf("--listen: %w", err)
	}
	if at, ok := ln.Addr().(*net.TCPAddr); !ok || !at.IP.IsLoopback() {
		err := badInput("--listen %s: practice is for this machine alone: use 127.0.0.1:PORT", p.Listen)
		return errors.Join(err, ln.Close())
	}

	url := "http://" + ln.Addr().String()
	err = a.print(map[string]string{"api": url, "key": practice.Key}, func(w io.Writer) {
		fmt.Fprintf(w, `Akash's Console API, for practice, answers at %s.
Nothing is rented and nothing is paid; a leased node runs on this machine. In another terminal type:

  mkdir practice && cd practice
  export PARADOX_HOME=$PWD PARADOX_AKASH_API=%s
  (umask 077; echo %s > akash.key)
  export PARADOX_AKASH_KEY_FILE=$PWD/akash.key

That terminal then practises; any other speaks to Akash itself. Go on with docs/akash.md. Ctrl-C ends the practice.

`, url, url, practice.Key)
	})
	if err != nil {
		return errors.Join(err, ln.Close())
	}

	dir, err := os.MkdirTemp("", "paradox-practice-")
	if err != nil {
		return errors.Join(err, ln.Close())
	}

	err = practice.ServeNodes(ctx, ln, practice.Config{
		Note: func(format string, args ...any) { a.note(format+"\n", args...) }, Now: time.Now,
		Executable: a.self, Dir: dir, Environ: withoutSettings(a.environ), Seed: p.Seed, Pull: p.Pull,
	})

	return errors.Join(err, os.RemoveAll(dir))
}

// withoutSettings returns an environment without the variables that configure a node: a container has
// only those of its file.
func withoutSettings(environ []string) []string {
	fields := config.Fields()
	return slices.DeleteFunc(slices.Clone(environ), func(e string) bool {
		name, _, _ := strings.Cut(e, "=")
		return strings.HasPrefix(name, config.Prefix) ||
			slices.ContainsFunc(fields, func(f config.Field) bool { return f.Legacy == name })
	})
}
