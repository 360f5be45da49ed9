package cli

import (
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/phantom-paradox/paradox/cli/internal/transfer"
	"github.com/phantom-paradox/paradox/node/statesync/move"
	"github.com/phantom-paradox/paradox/storage"
)

// leavingFlags are the flags that `move out` and `akash move out` share.
type leavingFlags struct {
	WithoutHistory bool `help:"Write only the keys, the votes, the state and the webhook's progress."`
	DryRun         bool `help:"Only show how much room the move needs."`
}

// arrivingFlags are the flags that `move in` and `akash move in` share.
type arrivingFlags struct {
	WithoutHistory bool `help:"Take only the keys, the votes, the state and the webhook's progress."`
}

// describe says how much room a move needs.
func (f leavingFlags) describe(w io.Writer, room move.Room) {
	if f.WithoutHistory {
		fmt.Fprintln(w, "The history stays behind: the new home serves no earlier receipt.")

		return
	}

	fmt.Fprintf(w, "The file takes about %s, and the new home needs %s of free space besides.\n",
		humanize.IBytes(room.File), humanize.IBytes(room.Volume))
}

// fileBytes returns about the size of the file, or 0 if that is not known.
func (f leavingFlags) fileBytes(room move.Room) int64 {
	if f.WithoutHistory {
		return 0
	}

	return int64(min(room.File, math.MaxInt64))
}

// checkTarget returns an error if the file cannot be written, while the node still votes.
func (f leavingFlags) checkTarget(path string, room move.Room) error {
	if _, err := os.Lstat(path); err == nil {
		return badInput("%s exists; name another file, or delete it if an interrupted move has left it", path)
	}

	dir := filepath.Dir(path)

	// A directory that cannot be measured is reported when the file is made.
	if free, err := storage.FreeBytes(dir); err == nil && free < uint64(f.fileBytes(room)) {
		return badInput("the file takes about %s, and %s has %s free; nothing has changed, so write it to another "+
			"volume, or pass --without-history", humanize.IBytes(room.File), dir, humanize.IBytes(free))
	}

	return nil
}

// transferOf describes a transfer whose bar goes to standard error, if that is a terminal.
func (a *app) transferOf(name string, size int64, maxStall time.Duration) transfer.Config {
	cfg := transfer.Config{Name: name, Size: size, MaxStall: maxStall}
	if a.tty && !a.json {
		cfg.Terminal = a.err
	}

	return cfg
}

// sizeOf returns the size of a file, or 0 if it has none.
func sizeOf(file *os.File) int64 {
	info, err := file.Stat()
	if err != nil {
		return 0
	}

	return info.Size()
}
