package retention

import (
	"sort"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// byHeight returns the first height that the bounds on number and age allow to keep, at least first.
func (k *Pruner) byHeight(l Limits, first uint64) (uint64, error) {
	settled := k.Status().Height
	to := first
	if l.Heights > 0 && settled >= l.Heights {
		to = max(to, settled-l.Heights+1)
	}
	if l.Age == 0 {
		return to, nil
	}

	since := k.Clock().Add(-l.Age).Unix()
	return k.search(to, settled+1, func(height uint64) (bool, error) {
		c, err := k.Records.Certificate(height)
		if err != nil || c == nil {
			return false, err
		}
		h, err := ledger.ParseHeader(c.Body)
		return err == nil && h.Time >= since, err
	})
}

// bySize returns the bound in bytes that applies, and the first height that can stay under it, first if all can. It takes all heights for
// equally large; the next pass corrects what that is wrong by.
// holes are the gaps above first.
func (k *Pruner) bySize(l Limits, first uint64, holes ...records.Gap) (bound, to uint64, err error) {
	u, err := k.measure()
	if err != nil || l.Bytes == 0 {
		return 0, first, err
	}
	if bound = boundOn(u, l); u.Tree+u.Values <= bound {
		return bound, first, nil
	}

	if u.Tree+u.Values >= k.compacted+worthwhile { // much of it may be deleted already
		if u, err = k.reclaim(); err != nil {
			return 0, 0, err
		}
	}
	used := u.Tree + u.Values
	if used <= bound {
		return bound, first, nil
	}
	kept := k.Status().Height + 1 - first
	for _, gap := range holes {
		kept -= gap.Last + 1 - gap.First
	}

	excess := used - bound + bound*slack/100
	to = first + uint64(float64(kept)*min(1, float64(excess)/float64(used))) + 1
	for _, gap := range holes {
		if gap.First < to {
			to += gap.Last + 1 - gap.First
		}
	}
	return bound, to, nil
}

// reclaim returns the space of deleted data to the disk, and measures what is left.
func (k *Pruner) reclaim() (storage.Usage, error) {
	if err := k.Disk.Compact(); err != nil {
		return storage.Usage{}, err
	}
	u, err := k.measure()
	k.compacted = u.Tree + u.Values
	return u, err
}

// measure returns the use of the disk, and reports it.
func (k *Pruner) measure() (storage.Usage, error) {
	u, err := k.Disk.Usage()
	if err != nil {
		return u, err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.report.Used = u.Tree + u.Values
	return u, nil
}

// boundOn returns the operator's bound, or less on a small volume. Writes go on during a compaction, so it gets room of
// its own: as much as must stay free anyway, or as the database has if that is less.
func boundOn(u storage.Usage, l Limits) uint64 {
	used := u.Tree + u.Values
	available := used + u.Free // Other files take the rest of the volume.

	bytes := l.Bytes
	if l.MayGrow {
		bytes = max(bytes, available-min(available, u.Volume/100*(100-volumeShare)))
	}

	usable := available - min(available, u.Min)
	fitting := min(usable*volumeShare/100, usable-min(u.Min, usable/2))
	if !u.IsWorthFreeing(used) {
		fitting = max(fitting, used, u.Margin())
	}
	return min(bytes, fitting)
}

// RoomFor returns the free space that a database needs on a volume of its own, so that no height is deleted.
func RoomFor(size uint64) uint64 {
	usable := (size*100 + volumeShare - 1) / volumeShare

	return storage.DefaultMinFree + max(usable, size+min(size, storage.DefaultMinFree))
}

// spared returns the first height up to wanted that must stay: one of the newest, or one that was settled within the longest exit. Within that
// time a wallet may want to prove what it owns, and a node that was off comes back without a snapshot.
func (k *Pruner) spared(first, wanted uint64) (uint64, error) {
	s, since := k.Status(), k.Vault.Time()-int64(k.File.WithdrawDelay+k.File.DropTime)
	if s.Height < first+leastHeights {
		return first, nil
	}
	return k.search(first, min(wanted, s.Height+1-leastHeights), func(height uint64) (bool, error) {
		for ; height <= s.Height; height++ { // a round that is lost was settled no later than the next one
			if r, err := k.Records.Settlement(height); r != nil || err != nil {
				return r != nil && k.Vault.TimeAt(r.Slot) > since, err
			}
		}
		return true, nil
	})
}

// search returns the first height in [from, to) for which ok, which stays true once it is, or to.
// A height in a gap has the answer of the held height before it.
func (k *Pruner) search(from, to uint64, ok func(uint64) (bool, error)) (uint64, error) {
	if from >= to {
		return from, nil
	}
	gaps, bad := k.Records.Deleted()
	n := sort.Search(int(to-from), func(i int) bool {
		height := from + uint64(i)
		if gap, missing := gaps.Find(height); missing {
			height = gap.First - 1
		}

		yes, err := ok(height)
		if err != nil {
			bad = err
		}
		return yes
	})
	return from + uint64(n), bad
}
