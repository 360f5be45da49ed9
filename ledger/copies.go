package ledger

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/internal/jsoncopy"
)

// ErrAltered means that a readable field of a receipt or a confirmation differs from its signed body.
var ErrAltered = errors.New("it has been altered")

// checkCopies compares the JSON from which a proof was read with the JSON that its signed bodies give.
func checkCopies(text []byte, proof json.Marshaler) error {
	signed, err := proof.MarshalJSON()
	if err != nil {
		return nil //nolint:nilerr // A body that does not decode has nothing to compare with, and never verifies.
	}

	r, err := jsoncopy.Compare(text, signed)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrEncoding, err)
	}

	const members = "header.members" // A header that changes no members has no such field.
	if slices.Contains(r.Extra, members) {
		r.Differing = append(r.Differing, members)
	}

	if err := r.Err(); err != nil {
		return fmt.Errorf("%w: %w", ErrAltered, err)
	}

	return nil
}
