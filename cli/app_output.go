package cli

import (
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	golog "github.com/ipfs/go-log/v2"

	"github.com/phantom-paradox/paradox/cli/internal/logqueue"
)

// queueLog makes the process independent of the reader of its standard error: what a.err cannot
// deliver is dropped. It returns the function that writes the last lines.
func (a *app) queueLog() (flush func()) {
	signal.Ignore(syscall.SIGPIPE) // The runtime otherwise ends the process, even if its parent ignores the signal.
	a.logQueue = logqueue.New(a.err)
	a.err = a.logQueue
	return a.logQueue.Close
}

// captureOutput sends to w what libraries write to os.Stdout and os.Stderr, for the rest of the
// process. The descriptors stay as they are, so the runtime still reports a crash directly.
func captureOutput(w io.Writer) error {
	reader, writer, err := os.Pipe()
	if err != nil {
		return fmt.Errorf("capturing the output of libraries: %w", err)
	}
	go io.Copy(w, reader) //nolint:errcheck // The pipe is never closed, and w never fails.

	os.Stdout, os.Stderr = writer, writer // Several libraries accept no other writer.
	golog.SetupLogging(golog.GetConfig()) // It has kept the former os.Stderr.
	return nil
}
