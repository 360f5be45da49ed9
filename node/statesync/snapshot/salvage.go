package snapshot

import (
	"errors"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

// salvage writes the newest state that is left in a data directory which does not open. It checks that state against
// its digest while it writes it.
func salvage(dir string, f *network.File, w io.Writer) (info *Info, err error) {
	written, copied := io.Pipe()
	checked := make(chan error, 1)

	go func() {
		err := Check(written)
		_, _ = io.Copy(io.Discard, written) // a pipe fails only when its writer closes it
		checked <- err
	}()

	err = storage.Salvage(dir, func(store *storage.Store) (err error) {
		info, err = Export(store, f, io.MultiWriter(w, copied))
		return err
	})
	_ = copied.Close() // it always returns nil

	if damage := <-checked; err == nil {
		err = damage
	}
	if err != nil && !errors.Is(err, storage.ErrLocked) {
		return nil, fmt.Errorf("%s is damaged, and no state can be saved from it; move it away and start the node, "+
			"which takes the state from another node: %w", dir, err)
	}
	return info, err
}
