package container

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os/exec"
	"runtime"
	"syscall"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/standby"
)

const (
	// firstPause follows a failure, and doubles up to longestPause. The pause starts over after a
	// run that lasted longer than that.
	firstPause   = time.Second
	longestPause = time.Minute
)

// A Supervisor runs a node as a child process, and starts it again when it fails. A child, because
// a panic or a fatal error of the runtime cannot be caught within a process.
type Supervisor struct {
	Program   string
	Args, Env []string
	In        io.Reader
	Out, Err  io.Writer

	// Listen is the address of the node's API, at which a failure is reported between attempts.
	Listen string
	Logger *slog.Logger
}

// Run runs the node until it ends without an error, or until ctx ends and the node has shut down.
// It returns the node's error only for a shutdown that failed.
func (s Supervisor) Run(ctx context.Context) error {
	// The signal that ends the child with its parent is tied to the thread that started it.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()

	for pause := (backoff.Pause{First: firstPause, Longest: longestPause}); ctx.Err() == nil; {
		began := time.Now()
		err := s.attempt(ctx)
		if err == nil || ctx.Err() != nil {
			return err
		}
		if time.Since(began) > longestPause {
			pause.Reset()
		}

		stop := s.report(ctx, err)
		s.Logger.Error("the node has failed; this process stays up, so that its keys can be reached and it can be updated",
			"error", err.Error(), "next_attempt_in", pause.Peek().String())
		_ = pause.Wait(ctx) // the loop checks ctx
		stop()
	}
	return nil
}

// attempt runs the node once, and asks it to shut down when ctx ends.
func (s Supervisor) attempt(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, s.Program, s.Args...)
	cmd.Env = append(append([]string{}, s.Env...), StayUpEnv+"=false")
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = s.In, s.Out, s.Err, endsWithParent()
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }

	err := cmd.Run()
	switch state := cmd.ProcessState; {
	case state == nil && ctx.Err() == nil:
		return fmt.Errorf("starting the process: %w", err)
	case state == nil, state.Success(), !state.Exited() && ctx.Err() != nil:
		return nil //nolint:nilerr // it ended by itself, or as it was told to
	case state.Exited():
		return fmt.Errorf("exit code %d", state.ExitCode())
	}
	return err
}

// report answers at the API's address that the node has failed, until stop is called. The port is
// public, so the cause, which may quote a setting, is only in the log.
func (s Supervisor) report(ctx context.Context, failure error) (stop func()) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", s.Listen)
	if err != nil {
		s.Logger.Warn("cannot report the failure at the API's address", "error", err.Error())
		return func() {}
	}

	why := standby.Reason{Detail: "the node has failed: " + failure.Error(), Remedy: "Read the cause in its log."}
	stopServing := standby.Serve(listener, standby.UnhealthyHandler(func() standby.Reason { return why }))
	return func() {
		stopServing()
		_ = listener.Close() // The next attempt reports a port that stays in use.
	}
}
