package records

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/storage"
)

// Totals are the sums over all heights that this node has merged without a gap, from Since to Height.
type Totals struct {
	Since, Height uint64
	Intents       uint64
	Legs          uint64          // transfers that the intents make
	Changes       uint64          // balance changes that settle them
	Volumes       []ledger.Volume // by mint, in the order in which the mints first moved
	Savings       Savings
}

// Savings are the sums over all heights that this node has merged with a record of what they owed. They go on after a
// gap, so they never shrink.
type Savings struct {
	Since, Heights uint64
	Mints          []MintSavings // Mints are in the order in which they first moved.
}

// MintSavings are the sums of one mint.
type MintSavings struct {
	Mint   intent.Key
	Netted netting.Netted
}

func (s *Savings) add(height uint64, o *ledger.Outcome) {
	s.Since = cmp.Or(s.Since, height)
	s.Heights++

	for _, v := range o.Volumes {
		netted, ok := v.Netted()
		if !ok {
			continue
		}

		at := slices.IndexFunc(s.Mints, func(m MintSavings) bool { return m.Mint == v.Mint })
		if at < 0 {
			at = len(s.Mints)
			s.Mints = append(s.Mints, MintSavings{Mint: v.Mint})
		}

		s.Mints[at].Netted = s.Mints[at].Netted.Add(netted)
	}
}

// Totals returns the sums up to the last height that was merged. They are zero before the first.
func (s *Store) Totals() (*Totals, error) {
	t := new(Totals)
	if _, err := s.get([]byte{totalsPrefix}, t); err != nil {
		return nil, fmt.Errorf("reading the totals: %w", err)
	}
	return t, nil
}

// addTotals adds a height to the sums in a write batch. After a gap, as a snapshot leaves it, all but
// the savings begin anew.
func (s *Store) addTotals(batch *storage.Batch, height uint64, o *ledger.Outcome) error {
	t, err := s.Totals()
	if err != nil {
		return err
	}
	if height > t.Height { // A height that is merged again is counted already.
		t.Savings.add(height, o)
	}
	if t.Height+1 != height {
		*t = Totals{Since: height, Savings: t.Savings}
	}
	t.add(height, o)

	data, err := cbor.Marshal(t)
	if err != nil {
		return fmt.Errorf("encoding the totals: %w", err)
	}
	batch.Set(s.bucket, []byte{totalsPrefix}, data)
	return nil
}

func (t *Totals) add(height uint64, o *ledger.Outcome) {
	t.Since, t.Height = max(t.Since, 1), height
	t.Intents += uint64(len(o.Accepted))
	t.Legs += uint64(o.Legs)
	t.Changes += uint64(len(o.Deltas))
next:
	for _, v := range o.Volumes {
		for i := range t.Volumes {
			if sum := &t.Volumes[i]; sum.Mint == v.Mint {
				sum.Gross, sum.Net = sum.Gross.Add(v.Gross), sum.Net.Add(v.Net)
				continue next
			}
		}
		t.Volumes = append(t.Volumes, ledger.Volume{Mint: v.Mint, Gross: v.Gross, Net: v.Net})
	}
}
