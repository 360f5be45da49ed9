package proof

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// confirmationIn returns the confirmation that a file is or has, or nil. A receipt beside it proves
// more, and is checked in its place.
func confirmationIn(data []byte) (confirmation, signed json.RawMessage) {
	fields := fieldsOf(data)

	switch {
	case fields["accepted"] != nil:
		return nil, nil
	case fields["slice_body"] != nil:
		return data, fields["intent"]
	}

	return fields["confirmed"], fields["intent"]
}

// verifyConfirmation checks the confirmation of a file, and the intent beside it if there is one.
func verifyConfirmation(f *network.File, file, confirmation, signed json.RawMessage) (*Report, error) {
	var c ledger.Confirmation
	if err := decode("confirmation", confirmation, &c); err != nil {
		return nil, err
	}
	s, err := c.Verify(f)
	if err != nil {
		return nil, invalid("confirmation", err)
	}
	members, _, err := c.Epochs.Members(f)
	if err != nil {
		return nil, invalid("confirmation", err)
	}

	p := &Report{ID: &c.ID, Network: s.Network, Height: s.Height, Slice: s.Slice, Until: s.Until(f)}
	p.Epoch, p.epochs, p.slice = s.Epoch, c.Epochs, s
	p.signedBy(&c.Certificate, members)
	p.prove("the committee confirmed this intent in slice %d of height %d", s.Slice, s.Height)

	var proved any = &c
	if len(confirmation) < len(file) {
		proved = map[string]any{"id": c.ID, "confirmed": &c}
	}

	if err := p.compareFile(file, proved); err != nil {
		return nil, err
	}

	return p, p.addIntent(f.Intents(), signed)
}

// CheckAhead refuses a confirmation whose time is too far ahead of now.
func (p *Report) CheckAhead(f *network.File, now time.Time) error {
	if err := p.slice.CheckAhead(f, now); err != nil {
		return fmt.Errorf("%w: the confirmation does not hold: %w", usererr.Check, err)
	}
	return nil
}

// CheckTime adds what a confirmation proves at a time, and reports whether it still counts.
func (p *Report) CheckTime(now time.Time) bool {
	until := time.Unix(p.Until, 0).UTC().Format(time.DateTime) + " UTC"
	if p.Lapsed = now.Unix() >= p.Until; p.Lapsed {
		p.LeaveOpen("that it settles: the confirmation counted until %s, which has passed; only a receipt counts now", until)
		return false
	}

	p.prove("the confirmation counts until %s", until)
	p.LeaveOpen("that the members of epoch %d have not been replaced: `paradox vault status` shows the current ones",
		p.Epoch)
	p.LeaveOpen("that height %d is final: ask for the receipt once it is due", p.Height)
	return true
}
