package unsettled

import (
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/records"
)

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
