package unsettled

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
)

// maxEvidence bounds the intents and slices that are carried of the voids of settled heights, so that old voids
// cannot make the file too large for a move. Each has about a kilobyte.
const maxEvidence = 100_000

// A Void is a generation of a height whose confirmations are void, with their evidence.
type Void struct {
	_       struct{} `cbor:",toarray"`
	Record  records.Void
	Intents []records.VoidIntent
	// Slices are encoded certificates.
	Slices [][]byte
	// Ended has the intents that have since been settled or dropped, or may have been. They must not wait again.
	Ended map[intent.ID]bool
}

// voidsOf returns all voids, the oldest first. Those below the open height have their evidence as far as maxEvidence
// allows, beginning with the newest.
func voidsOf(recs *records.Store, open uint64) (voids []Void, err error) {
	err = recs.Voids(func(v records.Void) bool {
		voids = append(voids, Void{Record: v})
		return true
	})
	if err != nil {
		return nil, err
	}

	left := maxEvidence
	for i, v := range slices.Backward(voids) {
		if v.Record.Height < open {
			size := v.Record.Intents + int(v.Record.Slices)
			if size > left {
				continue
			}
			left -= size
		}
		if err := voids[i].read(recs, open); err != nil {
			return nil, fmt.Errorf("reading the void of height %d: %w", v.Record.Height, err)
		}
	}
	return voids, nil
}

// read adds the evidence that the store has of a void.
func (v *Void) read(recs *records.Store, open uint64) error {
	r := v.Record
	for number := range r.Slices {
		data, err := recs.EncodedSlice(ledger.Instance{Height: r.Height, Generation: r.Generation, Slice: number + 1})
		if err != nil {
			return err
		}
		if data != nil {
			v.Slices = append(v.Slices, data)
		}
	}

	err := recs.VoidIntents(r.Height, r.Generation, func(x records.VoidIntent) bool {
		v.Intents = append(v.Intents, x)
		return true
	})
	if err != nil || r.Height >= open {
		return err
	}

	first, err := recs.FirstComplete()
	if err != nil {
		return err
	}
	v.Ended = map[intent.ID]bool{}
	for _, x := range v.Intents {
		_, recorded, err := recs.Outcome(x.ID)
		if err != nil {
			return err
		}
		v.Ended[x.ID] = recorded || first > r.Height
	}
	return nil
}

// writeVoids stores voids in their order, so that an intent's latest void counts.
func writeVoids(recs *records.Store, voids []Void) error {
	for _, v := range voids {
		for _, data := range v.Slices {
			if _, err := putSlice(recs, data); err != nil {
				return fmt.Errorf("storing the void of height %d: %w", v.Record.Height, err)
			}
		}
		if err := recs.PutVoid(&v.Record, v.Intents); err != nil {
			return err
		}
	}
	return nil
}
