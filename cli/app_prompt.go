package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/phantom-paradox/paradox/cli/internal/console"
	"github.com/phantom-paradox/paradox/node/keys"
)

// minPassphrase is the least length of a new passphrase, in characters. A sealed key can be tried offline; scrypt makes a try cost
// about a second, which does not protect a handful of letters.
const minPassphrase = 8

// errTerminal means that the user must be asked but there is no terminal.
var errTerminal = errors.New("no terminal to ask at")

// errInterrupted means that the user ended the command at a prompt.
var errInterrupted = errors.New("interrupted; nothing was signed or sent")

// passphrase returns a source of the passphrase of sealed keys: a file's first line, or the terminal; nil if there is neither. It
// reads or asks once, since a pipe can be read only once and one passphrase seals all keys of a home.
func (a *app) passphrase(ctx context.Context, file string) keys.Passphrase {
	switch {
	case file != "":
		read := sync.OnceValues(func() (string, error) { return keys.PassphraseFile(file) })
		return func(string) (string, error) { return read() }
	case a.readSecret == nil:
		return nil
	}

	typed := ""
	return func(path string) (string, error) {
		if typed != "" {
			return typed, nil
		}

		var err error
		typed, err = a.askSecret(ctx, "passphrase of "+path+": ")
		return typed, err
	}
}

// newPassphrase returns the passphrase for a new key: the first line of the file that a flag names, or the text typed twice at the terminal.
func (a *app) newPassphrase(ctx context.Context, flag, file string) (string, error) {
	if file != "" {
		text, err := keys.PassphraseFile(file)
		if err != nil {
			return "", fmt.Errorf("%s: %w", flag, err)
		}
		return text, checkPassphrase(text)
	}

	if a.readSecret == nil {
		return "", badInput("%w for a passphrase; pass %s FILE", errTerminal, flag)
	}

	first, err := a.askSecret(ctx, "new passphrase: ")
	if err != nil {
		return "", err
	}
	if err := checkPassphrase(first); err != nil {
		return "", err
	}

	again, err := a.askSecret(ctx, "the same again: ")
	switch {
	case err != nil:
		return "", err
	case first != again:
		return "", badInput("the two are not the same; nothing was changed")
	}

	return first, nil
}

func checkPassphrase(text string) error {
	if n := utf8.RuneCountInString(keys.CleanPassphrase(text)); n < minPassphrase {
		return badInput("the passphrase has %s; use at least %d characters", count(n, "character"), minPassphrase)
	}
	return nil
}

// An interruptibleReader is standard input. Its reads end with ctx: the signal that ends ctx no longer ends the process.
type interruptibleReader struct {
	ctx context.Context
	in  io.Reader
}

func (r interruptibleReader) Read(p []byte) (int, error) {
	text, err := interruptible(r.ctx, func() (string, error) {
		b := make([]byte, len(p)) // p belongs to the caller again after an interrupt
		n, err := r.in.Read(b)
		return string(b[:n]), err
	}, nil)
	return copy(p, text), err
}

// askSecret reads a line from the terminal without echo, until ctx ends.
func (a *app) askSecret(ctx context.Context, prompt string) (string, error) {
	return interruptible(ctx, func() (string, error) { return a.readSecret(prompt) }, a.restoreTerminal)
}

// interruptible calls read, and returns errInterrupted as soon as ctx ends: a read from a terminal cannot be cancelled. The
// goroutine then stays blocked until the process exits. restore, if any, resets the terminal that read left behind.
func interruptible(ctx context.Context, read func() (string, error), restore func()) (string, error) {
	type line struct {
		typed string
		err   error
	}
	done := make(chan line, 1)
	go func() {
		text, err := read()
		done <- line{text, err}
	}()

	select {
	case l := <-done:
		return l.typed, l.err
	case <-ctx.Done():
		if restore != nil {
			restore()
		}
		return "", errInterrupted
	}
}

// openTerminal lets the command ask at the process's terminal, if there is one. The returned function must be called
// however the command ends: it keeps the rest of a secret from the shell.
func (a *app) openTerminal() (closeTerminal func()) {
	a.console, a.signerConsole = console.New(os.Stdin), console.Controlling()

	if a.console != nil {
		a.in = a.console
		// The modes are restored only at the end, because the abandoned read turns the echo off if it gets a line.
		a.restoreTerminal = func() { fmt.Fprintln(os.Stderr) }
		a.readSecret = func(prompt string) (string, error) {
			line, err := a.console.ReadSecret(os.Stderr, prompt)
			if errors.Is(err, io.EOF) {
				return "", badInput("nothing was typed")
			}
			return line, err
		}
	}

	return func() {
		a.console.Close()
		a.signerConsole.Close()
	}
}

// errDeclined means that the user did not confirm.
var errDeclined = errors.New("not confirmed; nothing was signed or sent")

// confirm shows what is about to be signed and asks for confirmation, unless yes is set. Without a
// terminal yes is required. With --json nothing is shown unless the user is asked: standard error
// is then for the error alone.
func (a *app) confirm(ctx context.Context, yes bool, show func(w io.Writer)) error {
	asks := !yes && a.readSecret != nil
	if !a.quiet || asks {
		show(a.err)
	}

	if yes {
		return nil
	}
	if !asks {
		return badInput("%w, so nothing was signed or sent; review what it would do, and pass --yes", errTerminal)
	}

	fmt.Fprint(a.err, "Go on? [y/N] ")
	line, err := a.readAnswer(ctx)
	if err != nil {
		return err
	}

	if s := strings.ToLower(strings.TrimSpace(line)); s != "y" && s != "yes" {
		return errDeclined
	}
	return nil
}

// readAnswer reads a line from the terminal, and nothing of the next answer. It returns "" at the end of input.
func (a *app) readAnswer(ctx context.Context) (string, error) {
	line, err := interruptible(ctx, func() (string, error) {
		return bufio.NewReader(byteReader{a.in}).ReadString('\n')
	}, nil)
	if errors.Is(err, errInterrupted) {
		fmt.Fprintln(a.err)
		return "", err
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("read the answer: %w", err)
	}

	return line, nil
}

// A byteReader reads one byte at a time, so that a buffer above it takes nothing in advance.
type byteReader struct{ in io.Reader }

func (r byteReader) Read(p []byte) (int, error) { return r.in.Read(p[:min(len(p), 1)]) }

// note prints a message for people beside the answer. With --json it prints nothing.
func (a *app) note(format string, args ...any) {
	if !a.quiet {
		fmt.Fprint(a.err, a.withoutSecrets(fmt.Sprintf(format, args...)))
	}
}
