package clearing

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// pendingWithoutBalance is how many pending payments a node keeps of a wallet that has no balance.
	pendingWithoutBalance = 64
	// paymentBytes is the most that a payment takes in a batch, apart from its memo.
	paymentBytes = 330
	// maxProblems bounds the problems that are listed. Most have one cause and one remedy.
	maxProblems = 20
)

// due returns what earlier payments have left of a debt.
func (d *Debt) due() uint64 { return d.Amount - min(d.covered, d.Amount) }

// isDone reports whether the debt's payment in this round is settled.
func (d *Debt) isDone() bool { return d.Verdict.Own != nil && d.Verdict.Own.State == client.Settled }

// isLeft reports whether the round has a payment for the debt that is not settled.
func (d *Debt) isLeft() bool { return d.Pays > 0 && !d.isDone() }

// fee returns the fee of the debt's payment. One that a node lists may be of an earlier rate.
func (d *Debt) fee(n *intent.Network) uint64 {
	if own := d.Verdict.Own; own != nil && own.Amount == d.Pays && own.Fee != nil {
		return *own.Fee
	}

	return intent.Fee(d.Pays, n.FeeBps)
}

// StaysOpen returns what is still owed once the round has settled.
func (d *Debt) StaysOpen() uint64 { return d.due() - min(d.Pays, d.due()) }

// A Position is what one party has to do in one mint. Amounts are in base units, and leave out what
// is settled.
type Position struct {
	Party intent.Key `json:"party"`
	Mint  intent.Key `json:"mint"`
	// Debts counts the party's debts, without those of which a set-off pays nothing. Signed counts those with a
	// payment, the Settled ones included.
	Debts   int `json:"debts"`
	Signed  int `json:"signed"`
	Settled int `json:"settled"`
	// Name is that of the party among the contacts, or empty.
	Name string `json:"name,omitempty"`

	Owes      uint64 `json:"owes,string"`
	Owed      uint64 `json:"owed,string"`
	Fees      uint64 `json:"fees,string"`
	Spendable uint64 `json:"spendable,string"`
	// StaysOpen is what the party still owes after the round.
	StaysOpen uint64 `json:"stays_open,string"`
	// Deposit is what the party lacks if all others pay.
	Deposit uint64 `json:"deposit,string"`
}

// Positions returns those of all parties, by mint and party.
func (r *Round) Positions(v *View) []*Position {
	all := map[[2]intent.Key]*Position{}
	of := func(party, mint intent.Key) *Position {
		key := [2]intent.Key{party, mint}
		if all[key] == nil {
			all[key] = &Position{Party: party, Mint: mint}
		}
		return all[key]
	}

	for _, d := range r.Debts {
		debtor, creditor := of(d.Debtor, d.Mint), of(d.Creditor, d.Mint)
		debtor.StaysOpen += d.StaysOpen()
		if d.Pays == 0 && d.Rest > 0 {
			continue
		}

		if debtor.Debts++; d.Verdict.Own != nil || d.Pays == 0 {
			debtor.Signed++
		}
		if d.Rest == 0 {
			debtor.Settled++
		}
		if d.isLeft() {
			debtor.Owes += d.Pays
			debtor.Fees += d.fee(r.net)
			creditor.Owed += d.Pays
		}
	}

	list, open := slices.Collect(maps.Values(all)), r.open()
	for _, p := range list {
		p.fund(v.Wallets[p.Party], open[p.Party])
	}
	slices.SortFunc(list, func(a, b *Position) int {
		return cmp.Or(compareKeys(a.Mint, b.Mint), compareKeys(a.Party, b.Party))
	})
	return list
}

// fund sets what a party has and lacks. open counts its unsettled debts in all mints.
func (p *Position) fund(w *client.Wallet, open int) {
	hasBalance := false
	for _, e := range w.Entries {
		if hasBalance = hasBalance || e.Balance > 0; e.Mint == p.Mint {
			p.Spendable = e.Spendable
		}
	}

	need := p.Owes + p.Fees
	p.Deposit = need - min(need, p.Owed+p.Spendable)
	if !hasBalance && open > pendingWithoutBalance && p.Signed < p.Debts {
		p.Deposit = max(p.Deposit, 1)
	}
}

// open counts the unsettled debts of each debtor.
func (r *Round) open() map[intent.Key]int {
	open := map[intent.Key]int{}
	for _, d := range r.Debts {
		if d.isLeft() {
			open[d.Debtor]++
		}
	}
	return open
}

// Problems returns what speaks against paying the debts that are not settled, up to maxProblems.
func (r *Round) Problems() []string {
	problems := slices.Concat(r.problems, r.sharedPayments())
	for _, d := range r.Rows() {
		switch {
		case d.Earlier && d.State != PaidEarlier && d.State != PaidInPart:
			problems = append(problems, d.Place()+" is signed in another round or payment, which may still settle; "+
				"wait until that has ended")
		case d.conflict != "" && d.Rest > 0:
			problems = append(problems, d.Place()+": "+d.conflict)
		case d.doubt != "" && d.Rest > 0 && d.Verdict.Own == nil:
			problems = append(problems, d.doubt)
		}
	}

	problems = slices.Compact(problems)
	if more := len(problems) - maxProblems; more > 0 {
		return append(problems[:maxProblems], fmt.Sprintf("and %d more", more))
	}
	return problems
}

// Check returns an error if the round has problems, or if the unsettled debts cannot all wait together and
// settle in one height.
func (r *Round) Check(limits network.Params) error {
	if problems := r.Problems(); len(problems) > 0 {
		return usererr.Input.Errorf("the plan would be wrong:\n%s", strings.Join(problems, "\n"))
	}

	debts, bytes, entries := 0, 0, map[[2]intent.Key]bool{}
	for _, d := range r.Debts {
		if !d.isLeft() {
			continue
		}
		debts, bytes = debts+1, bytes+paymentBytes+len(d.Reference)
		entries[[2]intent.Key{d.Debtor, d.Mint}], entries[[2]intent.Key{d.Creditor, d.Mint}] = true, true
		entries[[2]intent.Key{{}, d.Mint}] = true // the fee owner's
	}

	var errs []error
	exceeds := func(have, most int, what, remedy string) {
		if have > most {
			errs = append(errs, fmt.Errorf("it has %d %s, and at most %d fit; %s", have, what, most, remedy))
		}
	}
	const merge = "add up the debts between the same two parties, or split the file"
	exceeds(debts, limits.MaxIntents, "debts for one height (max_intents)", merge)
	exceeds(bytes, limits.MaxBatchBytes, "bytes for one height (max_batch_bytes)", merge)
	exceeds(len(entries), limits.MaxWallets, "balances for one height (max_wallets)", "leave parties out")

	open := r.open()
	for _, party := range slices.SortedFunc(maps.Keys(open), compareKeys) {
		exceeds(open[party], ledger.NonceWindow, "debts of "+party.String(), merge)
	}
	if len(errs) == 0 {
		return nil
	}
	return usererr.Input.Errorf("the round does not fit the network: %w", errors.Join(errs...))
}
