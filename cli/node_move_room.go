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
	DryRun         bool `help:"Only show how much room and which settings the move needs."`

	To string `help:"The new home, or the one that has deployed it; stop if it lacks a setting." placeholder:"DIR"`
}

// arrivingFlags are the flags that `move in` and `akash move in` share.
type arrivingFlags struct {
	WithoutHistory bool `help:"Take only the keys, the votes, the state and the webhook's progress."`
	WithoutDuties  bool `help:"Go on although this home lacks a setting of the old one, such as webhook.url."`
}

// describe reports the disk space and the settings that a move needs.
func (f leavingFlags) describe(w io.Writer, room move.Needs) {
	if len(room.Duties) > 0 {
		fmt.Fprintf(w, "The new home needs these settings, whose values do not move: %s.\n", room.Duties)
	}

	if f.WithoutHistory {
		fmt.Fprintln(w, "The history stays behind: the new home serves no earlier receipt.")

		return
	}

	fmt.Fprintf(w, "The file takes about %s, and the new home needs %s of free space besides.\n",
		humanize.IBytes(room.File), humanize.IBytes(room.Volume))
}

// adviseOnData says when the data of the old node may go. what names that data.
func (f leavingFlags) adviseOnData(w io.Writer, what string) {
	if f.WithoutHistory {
		fmt.Fprintf(w, "The file has no history, so keep %s until another node or an export has that.\n", what)

		return
	}

	fmt.Fprintf(w, "Keep %s until the new node serves the history: try `paradox receipt verify` there with an old "+
		"payment.\n", what)
}

// fileBytes returns about the size of the file, or 0 if that is not known.
func (f leavingFlags) fileBytes(room move.Needs) int64 {
	if f.WithoutHistory {
		return 0
	}

	return int64(min(room.File, math.MaxInt64))
}

// checkTarget returns an error if the file cannot be written, while the node still votes.
func (f leavingFlags) checkTarget(path string, room move.Needs) error {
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
