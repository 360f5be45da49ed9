// Package cli is the command line of paradox. A command parses its flags, calls a library package,
// and prints the answer. Only the program's main package imports this one.
//
// app.go lists the commands, and the app_ files hold what they share. Every other file is named for
// its command family: wallet, intent, records, node, akash, network, vault, testnet or bench.
// The parser calls the Run method of a command, and its Help method for the text that --help adds.
package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/phantom-paradox/paradox/internal/container"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/testnet"
)

// Main executes the process's command line as the given version of the program, and exits.
func Main(version string) {
	a := newSystemApp(version)
	info, _ := debug.ReadBuildInfo()
	a.version, a.commit = identify(version, info)
	os.Exit(run(a))
}

// run executes the process's command line until it ends or is interrupted, and returns the exit code.
func run(a *app) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	closeTerminal := a.openTerminal()
	defer closeTerminal()

	return executeProcess(ctx, a, os.Args[1:])
}

// executeProcess executes the command line of the process, after what a container's environment
// asks for.
func executeProcess(ctx context.Context, a *app, args []string) int {
	if err := container.DropRoot(os.Getenv(container.UserEnv), os.Getenv(config.Prefix+"HOME")); err != nil {
		return a.fail(errInput.Wrap(err))
	}
	if listen, public := publicTestnetPort(args); public && staysUp() {
		return stayUp(ctx, a, args, a.err, listen, config.Log{})
	}
	if commandOf(args) != "run" {
		return execute(ctx, a, args)
	}

	stderr := a.err // A child has its own queue.
	flush := a.queueLog()
	defer flush()
	if args[0] != "run" || !staysUp() {
		return execute(ctx, a, args)
	}

	// The settings may be what makes the node fail, so the environment alone has to be enough.
	listen := cmp.Or(os.Getenv(config.Prefix+"API_LISTEN"), "127.0.0.1:8080")
	log := config.Log{Format: os.Getenv(config.Prefix + "LOG_FORMAT")}
	if _, set, err := parseRun(args); err == nil {
		a.set = set
		if c, err := a.load(); err == nil {
			listen, log = c.API.Listen, c.Log
		}
	}

	return stayUp(ctx, a, args, stderr, listen, log)
}

// stayUp runs a command line as a child until ctx ends, and reports its failures at the address listen.
func stayUp(ctx context.Context, a *app, args []string, stderr io.Writer, listen string, log config.Log) int {
	supervisor := container.Supervisor{
		Program: a.self, Args: args, Env: a.environ, In: os.Stdin, Out: a.out, Err: stderr,
		Listen: listen, Logger: setup.Logger(log, a.err, new(slog.LevelVar)),
	}
	if err := supervisor.Run(ctx); err != nil {
		return a.fail(fmt.Errorf("stopping the node: %w", err))
	}
	return exitOK
}

// publicTestnetPort reports whether a command line is meant to keep a public testnet running, and returns its
// --api-listen. It does not use the parser, because the command line may be what makes the testnet fail.
func publicTestnetPort(args []string) (listen string, public bool) {
	var words []string
	for _, arg := range args {
		words = append(words, strings.SplitN(arg, "=", 2)...)
	}

	listen = fmt.Sprint("127.0.0.1:", testnet.DefaultPort)
	if at := slices.Index(words, "--api-listen"); at >= 0 && at+1 < len(words) {
		listen = words[at+1]
	}
	return listen, commandOf(args) == "testnet" && slices.Contains(words, "--public") && !slices.Contains(words, "--once")
}

// commandOf returns the first word of a command line that is not a flag. No flag before it has a value.
func commandOf(args []string) string {
	for _, arg := range args {
		if !strings.HasPrefix(arg, "-") {
			return arg
		}
	}
	return ""
}

// staysUp reports whether the process must outlive its node. That is the default on Akash, whose
// providers set the variable below in every container.
func staysUp() bool {
	if on, err := strconv.ParseBool(os.Getenv(container.StayUpEnv)); err == nil {
		return on
	}
	return os.Getenv("AKASH_DEPLOYMENT_SEQUENCE") != ""
}
