package thinning

import (
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/storage"
)

// A Mode says when a home thins.
type Mode int

// The modes.
const (
	// Never is for archives, and for homes without a bound.
	Never Mode = iota
	// WhenFull thins only when the store is about to refuse writes, and pruning cannot prevent that. It is for the homes
	// of releases that promised to keep all certificates.
	WhenFull
	// WhenLarge thins while certificates, events and their index exceed two fifths of the volume.
	WhenLarge
	// Always thins every height that may be thinned.
	Always
)

// ModeOf returns the mode of a home. One without a bound keeps everything, as an archive does while it skips heights.
func ModeOf(h *config.History, store Volume) (Mode, error) {
	if h.Thin && !h.Archive {
		return Always, nil
	}

	if h.Archive || (h.Bytes() == 0 && h.Heights == 0 && h.Days == 0) {
		return Never, nil
	}

	isOld, err := store.PredatesThinning()
	if err != nil {
		return Never, err
	}

	if isOld {
		return WhenFull, nil
	}

	return WhenLarge, nil
}

// allowance returns the bytes above which WhenLarge thins. What others have put on the volume is not part of it.
func allowance(u storage.Usage) uint64 { return (u.Tree + u.Values + u.Free) / 5 * 2 }

// shortfall returns the bytes that WhenFull frees: none before the last margin of the volume is in use, and then enough
// for twice the store's minimum, so that compactions are rare.
func shortfall(u storage.Usage) uint64 {
	if u.Free >= u.Min+u.Margin() {
		return 0
	}

	return 2*u.Min - u.Free
}

// OnArrival returns a function that reports whether a joining node stores a number of earlier events thinned.
func OnArrival(h *config.History, store Volume) func(events uint64) bool {
	return func(events uint64) bool {
		mode, err := ModeOf(h, store)
		if err != nil || mode == Never || mode == WhenFull {
			return false
		}

		u, err := store.Usage()

		return err == nil && events > allowance(u)/typicalEventBytes
	}
}
