package proof

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// confirmed adds what a verified confirmation proves.
func (p *Report) confirmed(f *network.File, c *ledger.Confirmation, s *ledger.Slice) error {
	members, _, err := c.Epochs.Members(f)
	if err != nil {
		return invalid("confirmation", err)
	}

	p.Network, p.Height, p.Slice, p.Until = s.Network, s.Height, s.Slice, s.Until(f)
	p.Epoch, p.epochs, p.slice = s.Epoch, c.Epochs, s
	p.signedBy(&c.Certificate, members)
	p.prove("the committee confirmed this intent in slice %d of height %d", s.Slice, s.Height)
	return nil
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
