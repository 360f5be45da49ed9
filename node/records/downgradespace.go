package records

import (
	"fmt"

	"github.com/dustin/go-humanize"

	"github.com/phantom-paradox/paradox/storage"
)

// TestTheEstimateOfADowngrade compares these figures with the disk.
const (
	// heightGrowth and the next three are the bytes by which the database grows for a height and for each of its rows:
	// their keys, and their share of the round, which is written again.
	heightGrowth  = 1 << 10
	outcomeGrowth = 150
	walletGrowth  = 75
	balanceGrowth = 170
	// journalFrom is the size from which a write goes through the store's journal. That adds a copy of three quarters
	// of the size, which stays until its log is collected.
	journalFrom = 1 << 20
)

// A SpaceError means that the volume is too small for a downgrade.
type SpaceError struct {
	// Need is the estimated growth of the database, Spare the space that it may still use, and Used its size, in bytes.
	Need, Spare, Used uint64
}

// Error names the space that is missing, and the bound on the history under which a downgrade fits.
func (e *SpaceError) Error() string {
	return fmt.Sprintf("the downgrade needs about %s, and the volume has %s to spare; nothing was rewritten. Enlarge "+
		"the volume by %s, or run the node with history.size = %q until it has deleted its oldest heights",
		humanize.IBytes(e.Need), humanize.IBytes(e.Spare), humanize.IBytes(e.Need-e.Spare),
		fmt.Sprintf("%dMiB", e.fittingSize()>>20))
}

// Is reports whether target is the class of the error.
func (*SpaceError) Is(target error) bool { return target == storage.ErrDiskFull }

// fittingSize returns a size of the database whose downgrade fits into the volume, with a tenth in reserve.
func (e *SpaceError) fittingSize() uint64 {
	return uint64(0.9 * float64(e.Used) * float64(e.Used+e.Spare) / float64(e.Used+e.Need))
}

// checkSpace returns a *SpaceError unless a downgrade fits into spare bytes.
func (s *Store) checkSpace(spare uint64) error {
	need, err := s.downgradeGrowth()
	if err != nil || need <= spare {
		return err
	}

	u, err := s.store.Usage()
	if err != nil {
		return err
	}
	return &SpaceError{Need: need, Spare: spare, Used: u.Tree + u.Values}
}

// downgradeGrowth estimates the bytes that a downgrade adds to the database. It reads only the heads of the tables.
func (s *Store) downgradeGrowth() (bytes uint64, err error) {
	heights, err := s.heightsOf(headPrefix)
	if err != nil {
		return 0, err
	}

	for _, height := range heights {
		size := uint64(heightGrowth)

		for kind, growth := range [tableKinds]uint64{outcomeGrowth, walletGrowth, balanceGrowth} {
			t, err := s.table(height, tableKind(kind))
			if err := s.orGap(height, err); err != nil {
				return 0, err
			}

			size += uint64(t.rows) * growth
		}

		if size >= journalFrom {
			size += size * 3 / 4
		}

		bytes += size
	}
	return bytes, nil
}
