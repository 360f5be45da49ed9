package payout

import (
	"fmt"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// recallOthers compares each row that this network has not taken with what the home has signed for its reference in
// other networks.
func (p *Payout) recallOthers() error {
	for _, r := range p.Sheet.Rows {
		if r.State == Paid || r.State == Invalid || (r.ID != nil && p.past.Listed(*r.ID) != nil) {
			continue
		}

		found, err := networks.Find(p.Others, p.Wallet(), r.Reference)
		if err != nil {
			return err
		} else if found == nil {
			continue
		}

		number, err := p.past.NumberIn(found.Network, r.To, r.Reference)
		if err != nil {
			return err
		}

		e := &paid.Payment{ID: found.Network.ID(found.Signed), Time: found.Signed.Created, Network: found.Network.String()}
		if r.State == Unpaid && found.Pays(p.draftOf(r)) && !paid.OtherNumber(r.number, number) {
			r.adoptFromOther(e)
		} else {
			r.object(e, found.Explain())
			r.other = e
		}
	}

	return nil
}

// skipForOther settles a row by a payment of another network, or objects to the row if that is in doubt.
func (p *Payout) skipForOther(r *Row, e *paid.Payment) {
	if e.State == client.Settled && r.State == Unpaid {
		r.adoptFromOther(e)
		return
	}

	r.object(e, fmt.Sprintf("it has the payment of %s; if that has ended unpaid, give the row a new reference",
		e.Describe(p.Network)))
}

// adoptFromOther takes a settled payment of another network as the row's.
func (r *Row) adoptFromOther(e *paid.Payment) {
	r.State = Paid
	r.ID = &e.ID
	r.Network = e.Network
	r.other = e
}
