package records

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/storage"
)

// A Gap is a run of settled heights of which a node has no records: it has pruned them, it took
// a newer state instead of re-executing them, or they are damaged.
type Gap struct {
	// First and Last are the ends of the gap, and both are part of it.
	First, Last uint64
}

// Gaps are the gaps in a node's history, in ascending order. A held height lies between any two.
type Gaps []Gap

// A GapError means that an answer depends on heights of which this node has no records.
type GapError struct{ Gap }

// Error names the missing heights.
func (e *GapError) Error() string {
	return fmt.Sprintf("this node has no records of heights %d to %d", e.First, e.Last)
}

// Find returns the gap that contains a height, and reports whether there is one.
func (g Gaps) Find(height uint64) (Gap, bool) {
	for _, gap := range g {
		if gap.First <= height && height <= gap.Last {
			return gap, true
		}
	}
	return Gap{}, false
}

// Holds reports whether a height is in no gap. That is also true of heights that are not settled yet.
func (g Gaps) Holds(height uint64) bool {
	_, missing := g.Find(height)
	return !missing
}

// Next returns the lowest height that is at least the given one and in no gap.
func (g Gaps) Next(height uint64) uint64 {
	if gap, missing := g.Find(height); missing {
		return gap.Last + 1
	}
	return height
}

// Within returns the parts of the gaps that lie between two heights, both included.
func (g Gaps) Within(first, last uint64) Gaps {
	var out Gaps
	for _, gap := range g {
		if part := (Gap{max(gap.First, first), min(gap.Last, last)}); part.First <= part.Last {
			out = append(out, part)
		}
	}
	return out
}

// end returns the last missing height, 0 if there is none.
func (g Gaps) end() uint64 {
	if len(g) == 0 {
		return 0
	}
	return g[len(g)-1].Last
}

// with appends a gap that begins no earlier than the last one, and joins the two if they touch.
func (g Gaps) with(gap Gap) Gaps {
	switch {
	case gap.First > gap.Last:
		return g
	case len(g) == 0 || gap.First > g.end()+1:
		return append(g, gap)
	}
	g[len(g)-1].Last = max(g.end(), gap.Last)
	return g
}

// gapSize is the size of a stored gap: its two heights, big-endian.
const gapSize = 16

func (g Gaps) encode() []byte {
	var data []byte
	for _, gap := range g {
		data = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(data, gap.First), gap.Last)
	}
	return data
}

// Gaps returns the settled heights of which this node has no records.
func (s *Store) Gaps() (Gaps, error) {
	damaged, err := s.damaged()
	if err != nil {
		return nil, err
	}
	deleted, err := s.Deleted()
	if err != nil {
		return nil, err
	}

	var gaps Gaps
	for _, height := range damaged {
		for ; len(deleted) > 0 && deleted[0].First <= height; deleted = deleted[1:] {
			gaps = gaps.with(deleted[0])
		}
		gaps = gaps.with(Gap{height, height})
	}
	for _, gap := range deleted {
		gaps = gaps.with(gap)
	}
	return gaps, nil
}

// Deleted returns the gaps that hold nothing to prune: those of Gaps without the damaged heights.
func (s *Store) Deleted() (Gaps, error) {
	// A jump writes the origin and the list at once. Read in this order, the list is never the older.
	origin, err := s.SnapshotHeight()
	if err != nil {
		return nil, err
	}
	skipped, err := s.bucket.Get([]byte{gapsPrefix})
	if err != nil {
		return nil, err
	}

	kept, err := s.bucket.Get([]byte{keptPrefix})
	if err != nil {
		return nil, err
	}
	if len(skipped)%gapSize != 0 || kept != nil && len(kept) != 8 {
		return nil, fmt.Errorf("reading which heights are kept: %w", errDecode)
	}

	var gaps Gaps
	if kept != nil {
		gaps = gaps.with(Gap{1, binary.BigEndian.Uint64(kept) - 1})
	}
	for ; len(skipped) > 0; skipped = skipped[gapSize:] {
		gaps = gaps.with(Gap{binary.BigEndian.Uint64(skipped), binary.BigEndian.Uint64(skipped[8:])})
	}

	if origin > gaps.end() { // a version without the list took the state, and keeps nothing below it
		return Gaps{{1, origin}}, nil
	}
	return gaps, nil
}

// complete returns a GapError unless this node holds all heights from first to last.
func (s *Store) complete(first, last uint64) error {
	gaps, err := s.Gaps()
	if err != nil {
		return err
	}
	if missing := gaps.Within(first, last); len(missing) > 0 {
		return &GapError{missing[0]}
	}
	return nil
}

// skipThrough adds the gap between the last settled round and a height to a write batch. It deletes
// a round that is decided and not settled, since the vault may have settled another header there.
// It returns the first height of the gap.
func (s *Store) skipThrough(batch *storage.Batch, height uint64) (skipped uint64, err error) {
	gaps, err := s.Deleted()
	if err != nil {
		return 0, err
	}

	var own uint64
	err = s.bucket.Scan(storage.Range{Prefix: []byte{roundPrefix}, Reverse: true, KeysOnly: true}, func(k, _ []byte) bool {
		own = binary.BigEndian.Uint64(k[1:])
		return false
	})
	if err != nil {
		return 0, err
	}

	var newest storedRound // without its body, which may be lost
	has, err := s.get(heightKey(roundPrefix, own), &newest)
	if isDamage(err) { // it joins the gap
		has = true
		err = nil
	}
	if err != nil {
		return 0, err
	}
	if has && !newest.Settlement.Settled {
		batch.Delete(s.bucket, heightKey(roundPrefix, own))
		batch.Delete(s.bucket, heightKey(certificatePrefix, own))
		own--
	}

	// A crash can leave pages and a round's body of the first skipped height, which nothing would prune.
	skipped = max(own, gaps.end()) + 1
	if err := errors.Join(s.deleteTables(batch, skipped), s.deleteRound(batch, skipped)); err != nil {
		return 0, err
	}

	batch.Set(s.bucket, []byte{gapsPrefix}, gaps.with(Gap{skipped, height}).encode())
	return skipped, nil
}
