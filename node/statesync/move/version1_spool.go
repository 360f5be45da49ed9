package move

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

// maxState bounds what a stream can make the volume hold: far more than any node's state.
const maxState = 64 << 30

// spoolState copies a whole snapshot to a temporary file, which discard removes. An import locks the
// data directory. A provider's shell never ends a command whose sender has gone, so one that waited for
// input with that lock would keep the next attempt out.
func spoolState(c *config.Config, f *network.File, in io.Reader) (_ *os.File, discard func(), _ error) {
	spool, err := os.CreateTemp(c.Home, "move-*.tmp")
	if err != nil {
		return nil, nil, fmt.Errorf("keeping the state: %w", err)
	}
	_ = os.Remove(spool.Name()) // Except on Windows, even a kill now leaves nothing behind.

	discard = func() { _, _ = spool.Close(), os.Remove(spool.Name()) }
	if err := copyState(f, in, spool); err != nil {
		discard()
		return nil, nil, err
	}
	return spool, discard, nil
}

// copyState copies a snapshot to spool, and rewinds that.
func copyState(f *network.File, in io.Reader, spool *os.File) error {
	input := &faultReader{in: io.TeeReader(io.LimitReader(in, maxState), spool)}
	if err := snapshot.Skip(f, input); input.fault != nil {
		return fmt.Errorf("receiving the state: %w", input.fault)
	} else if err != nil {
		return err
	}

	if _, err := spool.Seek(0, io.SeekStart); err != nil {
		return fmt.Errorf("keeping the state: %w", err)
	}
	return nil
}

// A faultReader remembers why reading failed, which a parser reports only as an early end.
type faultReader struct {
	in    io.Reader
	fault error
}

func (r *faultReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		r.fault = err
	}

	return n, err
}
