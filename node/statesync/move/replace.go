package move

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// A home without keys can have a database. A move replaces it only if it holds nothing of a network, or if it is the
// copy that an interrupted move has left. Its vote log always stays, so that no file can make a key forget a vote.

// arrivedMark is a file in a data directory whose database has come from a move file.
const arrivedMark = "MOVED-IN"

// isLeftover reports whether a data directory has come from a move file, and no node has run on it.
func isLeftover(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, arrivedMark))

	return err == nil && !records.IsBoundDir(dir)
}

// checkReplaceable returns an error if a data directory has something that a move must not delete.
func (a arrival) checkReplaceable() error {
	dir := a.home.DataDir()
	if err := records.CheckNetwork(dir, a.file); err != nil || isLeftover(dir) {
		return err
	}

	isUsed, err := records.DirHasNetworkData(dir)
	if err == nil && isUsed {
		return usererr.Input.Errorf("%s has the data of a node, which the file would replace; "+
			"move that directory away, or take another home", dir)
	}

	return err
}

// clearData frees the space of a leftover, since the volume may not have room for a second copy.
func (a arrival) clearData() error {
	if err := a.checkReplaceable(); err != nil || !isLeftover(a.home.DataDir()) {
		return err
	}

	// Like any write that frees space, it may use half of what must stay free.
	empty, err := storage.Receive(a.home.DataDir(), storage.Options{MinFree: storage.MinFreeOn(a.home.DataDir()) / 2})
	if err != nil {
		return err
	}
	defer empty.Discard() //nolint:errcheck // the next start deletes what is left

	return a.install(empty)
}

// install makes an incoming database the home's.
func (a arrival) install(incoming *storage.Incoming) error {
	if err := a.checkReplaceable(); err != nil {
		return err
	}

	if err := atomicfile.Write(filepath.Join(a.home.DataDir(), arrivedMark), nil, 0o600); err != nil {
		return fmt.Errorf("marking the data directory: %w", err)
	}

	return incoming.Install(records.VoteKeys())
}
