package proof

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/internal/jsoncopy"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/ledger"
)

// decode reads a receipt or a confirmation. An altered one fails the check, and any other fault is the input's.
func decode(what string, data []byte, proof any) error {
	err := json.Unmarshal(data, proof)

	switch {
	case errors.Is(err, ledger.ErrAltered):
		return fmt.Errorf("%w: the %s does not hold: %w", usererr.Check, what, err)
	case err != nil:
		return usererr.Input.Errorf("it is not a %s: %w", what, userfile.Explain(err))
	}

	return nil
}

// fieldsOf returns the fields of a JSON object, or none for another value. A struct would also match names in
// another case, which the comparison does not.
func fieldsOf(data []byte) map[string]json.RawMessage {
	var fields map[string]json.RawMessage
	if json.Unmarshal(data, &fields) != nil {
		return nil
	}

	return fields
}

// compareFile compares a whole file with what it proves, and notes the fields that no signature covers.
func (p *Report) compareFile(file []byte, proved any) error {
	signed, err := json.Marshal(proved)
	if err != nil {
		return fmt.Errorf("encoding the proof: %w", err)
	}

	r, err := jsoncopy.Compare(file, signed)
	if err != nil {
		return usererr.Input.Wrap(err)
	}

	if err := r.Err(); err != nil {
		return fmt.Errorf("%w: the answer beside the receipt: %w", usererr.Check, err)
	}

	// addIntent checks the intent.
	p.Uncovered = slices.DeleteFunc(slices.Compact(r.Extra), func(path string) bool { return path == "intent" })

	return nil
}

// Limits returns all that a reader must not take as proved: the uncovered fields, and then NotProved.
func (p *Report) Limits() []string {
	if len(p.Uncovered) == 0 {
		return p.NotProved
	}

	return append([]string{jsoncopy.Phrase(p.Uncovered) + ", which this check does not cover"}, p.NotProved...)
}
