package clearing

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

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
)

// A Position is what one party has to do in one mint. Amounts are in base units, and leave out what
// is settled.
type Position struct {
	Party intent.Key `json:"party"`
	Mint  intent.Key `json:"mint"`
	// Debts counts the party's debts. Signed counts those with a payment, the Settled ones included.
	Debts   int `json:"debts"`
	Signed  int `json:"signed"`
	Settled int `json:"settled"`

	Owes      uint64 `json:"owes,string"`
	Owed      uint64 `json:"owed,string"`
	Fees      uint64 `json:"fees,string"`
	Spendable uint64 `json:"spendable,string"`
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
		if debtor.Debts++; d.State != Unsigned {
			debtor.Signed++
		}
		if d.State == client.Settled {
			debtor.Settled++
			continue
		}
		debtor.Owes += d.Amount
		debtor.Fees += intent.Fee(d.Amount, r.net.FeeBps)
		creditor.Owed += d.Amount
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
		if d.State != client.Settled {
			open[d.Debtor]++
		}
	}
	return open
}

// Check returns an error if the unsettled debts cannot all wait together and settle in one height.
func (r *Round) Check(limits network.Params) error {
	debts, bytes, entries := 0, 0, map[[2]intent.Key]bool{}
	for _, d := range r.Debts {
		if d.State == client.Settled {
			continue
		}
		if d.Earlier {
			return usererr.Input.Errorf("line %d is signed in another round, and may still settle there; "+
				"wait until that round has ended", d.Line)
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
