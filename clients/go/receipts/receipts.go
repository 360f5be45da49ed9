// Package receipts checks a saved receipt or confirmation with the network file alone. `paradox receipt verify` uses
// it, and the verifiers in JavaScript and Python give the same verdicts. docs/spec/receipt.md has the rules.
package receipts

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/jsoncopy"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A Proven is what a file proves. It has either Receipt and Header, or Confirmation and Slice.
type Proven struct {
	ID intent.ID
	// Intent says who pays whom how much. It is nil if the file has only the intent's id.
	Intent *intent.Signed
	// Uncovered has the paths of the file's fields that no signature covers.
	Uncovered []string

	Receipt *ledger.Receipt
	Header  *ledger.Header

	Confirmation *ledger.Confirmation
	Slice        *ledger.Slice
}

// Verify checks a file that has a receipt or a confirmation, alone or in a node's answer about an intent. A
// confirmation must count at the time now. Every past committee passes.
func Verify(f *network.File, file []byte, now time.Time) (*Proven, error) {
	p, err := VerifyAtAnyTime(f, file)
	if err != nil || p.Slice == nil {
		return p, err
	}

	if err := p.Slice.CheckAhead(f, now); err != nil {
		return nil, fmt.Errorf("%w: the confirmation does not hold: %w", usererr.Check, err)
	}

	if now.Unix() >= p.Slice.Until(f) {
		return nil, fmt.Errorf("%w: the confirmation no longer counts; ask a node for the receipt", usererr.Check)
	}

	return p, nil
}

// VerifyAtAnyTime is [Verify] for a caller that checks the time of a confirmation itself.
func VerifyAtAnyTime(f *network.File, file []byte) (*Proven, error) {
	file, err := strictJSON(file)
	if err != nil {
		return nil, usererr.Input.Errorf("it is not a receipt: %w", err)
	}

	fields := fieldsOf(file)

	p, signed, err := verifyProof(f, file, fields)
	if err != nil {
		return nil, err
	}

	if p.Uncovered, err = compare(file, signed); err != nil {
		return nil, err
	}

	if raw := fields["intent"]; raw != nil {
		if p.Intent, err = verifyIntent(f.Intents(), p.ID, raw); err != nil {
			return nil, err
		}
	}

	return p, nil
}

// verifyProof checks the proof in a file. signed has the file's other fields as that proof gives them. A receipt proves
// more than a confirmation beside it, and is checked in its place.
func verifyProof(f *network.File, file []byte, fields map[string]json.RawMessage) (p *Proven, signed any, err error) {
	switch accepted := fieldsOf(fields["accepted"]); {
	case accepted != nil && accepted["proof"] == nil:
		return nil, nil, usererr.Remedy(usererr.Input.Errorf("it names a height and has no proof"),
			"`paradox receipt verify ID` asks a node for it")
	case accepted != nil:
		if p, err = verifyReceipt(f, accepted["proof"]); err != nil {
			return nil, nil, err
		}

		return p, map[string]any{"id": p.ID, "accepted": map[string]any{"height": p.Header.Height, "time": p.Header.Time,
			"view": p.Receipt.Certificate.View, "batch": p.Header.Batch.String(), "proof": p.Receipt}}, nil
	case fields["slice_body"] != nil:
		if p, err = verifyConfirmation(f, file); err != nil {
			return nil, nil, err
		}

		return p, p.Confirmation, nil
	case fieldsOf(fields["confirmed"]) != nil:
		if p, err = verifyConfirmation(f, fields["confirmed"]); err != nil {
			return nil, nil, err
		}

		return p, map[string]any{"id": p.ID, "confirmed": p.Confirmation}, nil
	}

	if p, err = verifyReceipt(f, file); err != nil {
		return nil, nil, err
	}

	return p, p.Receipt, nil
}

func verifyReceipt(f *network.File, data []byte) (*Proven, error) {
	var r ledger.Receipt
	if err := decode("receipt", data, &r); err != nil {
		return nil, err
	}

	if len(r.Certificate.Body) == 0 {
		return nil, usererr.Remedy(usererr.Input.Errorf("it is not a receipt: it has no header"),
			"paradox intent show ID --json prints one once the intent is accepted")
	}

	header, err := r.Verify(f)
	if err != nil {
		return nil, &InvalidError{What: "receipt", Cause: err}
	}

	return &Proven{ID: r.ID, Receipt: &r, Header: header}, nil
}

func verifyConfirmation(f *network.File, data []byte) (*Proven, error) {
	var c ledger.Confirmation
	if err := decode("confirmation", data, &c); err != nil {
		return nil, err
	}

	slice, err := c.Verify(f)
	if err != nil {
		return nil, &InvalidError{What: "confirmation", Cause: err}
	}

	return &Proven{ID: c.ID, Confirmation: &c, Slice: slice}, nil
}

// An InvalidError means that the network file's committee has not signed a proof, or that its path is wrong.
type InvalidError struct {
	What  string // What is "receipt" or "confirmation".
	Cause error
}

// Error implements error.
func (e *InvalidError) Error() string { return "the " + e.What + " does not hold: " + e.Cause.Error() }

// Unwrap returns the cause.
func (e *InvalidError) Unwrap() error { return e.Cause }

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

// compare compares a whole file with what it proves, and returns the fields that no signature covers.
func compare(file []byte, proved any) ([]string, error) {
	signed, err := json.Marshal(proved)
	if err != nil {
		return nil, fmt.Errorf("encoding the proof: %w", err)
	}

	r, err := jsoncopy.Compare(file, signed)
	if err != nil {
		return nil, usererr.Input.Wrap(err)
	}

	if err := r.Err(); err != nil {
		return nil, fmt.Errorf("%w: the answer beside the receipt: %w", usererr.Check, err)
	}

	// verifyIntent checks the intent.
	return slices.DeleteFunc(slices.Compact(r.Extra), func(path string) bool { return path == "intent" }), nil
}

// verifyIntent returns the intent beside a proof, which must be signed and have the proof's id.
func verifyIntent(n *intent.Network, want intent.ID, raw json.RawMessage) (*intent.Signed, error) {
	if err := (&client.IntentStatus{ID: want, Intent: raw}).CheckReadableBy(n); err != nil {
		return nil, err
	}

	s, err := intent.ParseJSON(raw, n)
	if err == nil {
		err = client.VerifySignature(n, s)
	}

	if err != nil {
		return nil, fmt.Errorf("%w: the intent beside the receipt: %w", usererr.Check, err)
	}

	if id, err := s.ID(n); err != nil || id != want {
		return nil, fmt.Errorf("%w: the intent beside the receipt is another one: %s", usererr.Check, id)
	}

	return s, nil
}
