package paymenthistory

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// An otherNetwork has what the home knows of the wallet's payments in another network, for which it has no node.
type otherNetwork struct {
	networks.Network

	// home has the outbox, the numbers and the sheets of that network.
	home     *Facts
	payments map[intent.ID]*paid.Payment
}

// paymentsInOthers returns the payments that the home knows from its other networks. Each has the names that the home
// has for it, as far as they can concern some debts.
func (f *Facts) paymentsInOthers(debts []paid.Debt) (list []*paid.Payment, _ error) {
	for _, n := range f.Others {
		home, err := Sources{Wallet: f.Wallet, Dir: n.OutboxDir(f.Wallet), Rounds: f.Rounds}.open()
		home.payee = f.payee

		old := &otherNetwork{Network: n, home: home, payments: map[intent.ID]*paid.Payment{}}
		if err == nil {
			err = old.read(debts)
		}

		if err != nil {
			return nil, fmt.Errorf("reading the payments in %s: %w", n, err)
		}

		list = slices.AppendSeq(list, maps.Values(old.payments))
	}

	return list, nil
}

// NumberIn returns the invoice number with which the home has signed a reference in another network, or "".
func (f *Facts) NumberIn(n networks.Network, payee intent.Key, reference string) (_ string, err error) {
	if f.otherNumbers[n.Hash] == nil {
		f.otherNumbers[n.Hash], err = readNumbers(n.OutboxDir(f.Wallet))
	}

	return f.otherNumbers[n.Hash][entry{payee: payee, text: reference}], err
}

func (old *otherNetwork) read(debts []paid.Debt) error {
	if err := cmp.Or(old.addRemembered(), old.addOwn(debts)); err != nil {
		return err
	}

	references := old.home.references(debts)
	for _, d := range debts {
		references[d.Reference] = true
	}

	for reference := range references {
		signed, settled, err := old.home.outbox.Lookup(reference)
		if err != nil {
			return err
		}

		if signed != nil {
			old.add(signed, settled).Reference = reference
		}
	}

	for _, p := range old.payments {
		p.Network = old.String()
		p.Height = 0 // The heights of two networks cannot be compared.

		if p.State != client.Settled || !old.IsLinked {
			p.State = ""
			p.IsUncertain = true
		}

		if err := old.home.addRecords(p); err != nil {
			return err
		}
	}

	return nil
}

// addOwn adds the payments of the network's outbox that can concern some debts.
func (old *otherNetwork) addOwn(debts []paid.Debt) error {
	add := func(s *intent.Signed, settled bool) { old.add(s, settled) }
	err := old.home.eachOwn(add)

	for _, d := range debts {
		if old.home.payee != nil && d.Memo != "" {
			err = cmp.Or(err, old.home.eachSplitWith(d.Memo, add))
		}
	}

	return err
}

// addRemembered adds the settled payments that a node of the network has listed to a payout.
func (old *otherNetwork) addRemembered() error {
	m, err := readMemory(old.home.Dir)
	if err != nil {
		return err
	}

	for _, p := range m.Payments {
		if m.Unproven[p.ID.String()] {
			p.State = ""
		}

		if payee := old.home.payee; payee == nil || p.Pays(*payee) {
			old.payments[p.ID] = &p
		}
	}

	return nil
}

// add notes an intent of the outbox if it is a payment, and returns it as one.
func (old *otherNetwork) add(s *intent.Signed, settled bool) *paid.Payment {
	p := paid.PaymentOf(old.ID(s), &s.Intent)
	p.IsLocal = true

	if s.Kind != intent.Pay {
		return p
	}

	if known := old.payments[p.ID]; settled || (known != nil && known.State == client.Settled) {
		p.State = client.Settled
	}

	old.payments[p.ID] = p

	return p
}
