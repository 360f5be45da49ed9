package move

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/snapshot"
)

// maxState bounds what a stream can make the volume hold: far more than any node's state.
const maxState = 64 << 30

// importState copies a snapshot to a temporary file, and imports it once it is whole. An import locks the
// data directory. A provider's shell never ends a command whose sender has gone, so one that waited for
// input with that lock would keep the next attempt out.
func importState(c *config.Config, f *network.File, in io.Reader) (*snapshot.Info, error) {
	spool, err := os.CreateTemp(c.Home, "move-*.tmp")
	if err != nil {
		return nil, fmt.Errorf("keeping the state: %w", err)
	}
	if os.Remove(spool.Name()) != nil { // Except on Windows, even a kill now leaves nothing behind.
		defer os.Remove(spool.Name())
	}
	defer spool.Close()

	input := &faultReader{in: io.TeeReader(io.LimitReader(in, maxState), spool)}
	if err := snapshot.Skip(f, input); input.fault != nil {
		return nil, fmt.Errorf("receiving the state: %w", input.fault)
	} else if err != nil {
		return nil, err
	}

	if _, err := spool.Seek(0, io.SeekStart); err != nil {
		return nil, fmt.Errorf("keeping the state: %w", err)
	}
	return snapshot.ImportDir(c.DataDir(), f, spool)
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
