package clearing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/payout"
	"github.com/phantom-paradox/paradox/sheets/workbook"
)

// maxStarts bounds the set-offs that are computed to find the one that a round's payments belong to.
const maxStarts = 32

// Funds has, by mint, the most that each party puts in. Parties are their keys as bytes.
type Funds map[intent.Key]map[string]netting.Int128

// ReadFunds reads a CSV file of parties and amounts.
func (r *Round) ReadFunds(f File, o Options) (Funds, error) {
	funds := Funds{}
	parties := map[[2]intent.Key]bool{}

	for _, d := range slices.Concat(r.Debts, r.absent, r.cancelled) {
		parties[[2]intent.Key{d.Debtor, d.Mint}] = true
		parties[[2]intent.Key{d.Creditor, d.Mint}] = true
	}

	f.Options.IsContact = o.Contacts.Knows
	hidden := map[intent.Key]string{}

	in, err := workbook.Open(f, &f.Options)
	if err != nil {
		return nil, err
	}

	err = openitems.ReadFunds(in, f.Options, payout.Tokens(r.net), func(row openitems.Fund) error {
		if o.SkipOutsiders && o.Contacts.Lacks(row.Party) {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s line %d does not count: %s is outside the round",
				f.Name, row.Line, row.Party))

			return nil
		}

		party, err := o.Contacts.Payee(row.Party)
		if err != nil {
			return err
		}

		if row.Hidden != "" {
			hidden[party] = fmt.Sprintf("%s line %d: %s", f.Name, row.Line, row.Hidden)
		}

		name := ""
		if len(row.Units) == 0 || row.Units[0].Guess {
			name = cmp.Or(o.Mint, r.onlyMint())
		}

		m, err := payout.MintOf(r.net, name, row.Units)
		if err != nil {
			return err
		}

		if !parties[[2]intent.Key{party, m.Mint}] {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s line %d does not count: %s has no debts or claims in %s",
				f.Name, row.Line, row.Party, m.Symbol))
		}

		return funds.add(party, m, row)
	})

	// Hidden funds would pay their party's debts, so those are in doubt.
	for _, d := range r.Debts {
		if warning := hidden[d.Debtor]; warning != "" {
			d.guess = strings.TrimSuffix(warning+"; "+d.guess, "; ")
		}
	}

	return funds, err
}

func (f Funds) add(party intent.Key, m intent.Mint, row openitems.Fund) error {
	base, err := row.Amount.BaseUnits(int(m.Decimals))
	if err != nil {
		return err
	}

	if _, isTwice := f[m.Mint][string(party[:])]; isTwice {
		return fmt.Errorf("%s has a row in %s already; add up its funds", row.Party, m.Symbol)
	}

	if f[m.Mint] == nil {
		f[m.Mint] = map[string]netting.Int128{}
	}

	f[m.Mint][string(party[:])] = netting.FromUint64(base)

	return nil
}

// onlyMint returns the address of the mint that all debts are in, or "".
func (r *Round) onlyMint() string {
	if len(r.Debts) == 0 || slices.ContainsFunc(r.Debts, func(d *Debt) bool { return d.Mint != r.Debts[0].Mint }) {
		return ""
	}

	return r.Debts[0].Mint.String()
}

// SetOff lowers what each debt pays so that the funds are enough, and the most debt is discharged.
//
// The result must not change while its own payments settle, and must leave out those of an attempt before
// it. So the set-off begins at the lowest height after which all the round's payments agree with it.
func (r *Round) SetOff(funds Funds) error {
	starts := []uint64{0}

	for _, d := range r.Debts {
		if d.isDone() {
			starts = append(starts, d.Verdict.Own.Height)
		}
	}

	slices.Sort(starts)

	if starts = slices.Compact(starts); len(starts) > maxStarts {
		starts = append(starts[:maxStarts-1], starts[len(starts)-1])
	}

	for k, start := range starts {
		shares, err := r.shares(funds, start)
		if err != nil {
			return err
		}

		agrees := !slices.ContainsFunc(r.Debts, func(d *Debt) bool {
			share, isPart := shares[d]
			return isPart && d.Verdict.Own != nil && d.Verdict.Own.Amount != share
		})
		if agrees || k == len(starts)-1 {
			r.takeShares(shares)
			break
		}
	}

	return nil
}

// shares returns what each debt pays in a set-off of those that had no settled payment at a height. A pair's
// share goes to its debts in the order of the list.
func (r *Round) shares(funds Funds, start uint64) (map[*Debt]uint64, error) {
	owed := map[intent.Key]*netting.Flows{}
	debts := slices.DeleteFunc(slices.Clone(r.Debts), func(d *Debt) bool {
		return d.isDone() && d.Verdict.Own.Height <= start
	})

	for _, d := range debts {
		if owed[d.Mint] == nil {
			owed[d.Mint] = netting.NewFlows("", true)
		}

		owed[d.Mint].Add(string(d.Debtor[:]), string(d.Creditor[:]), d.due())
	}

	paid := map[intent.Key]*netting.Flows{}

	for mint, flows := range owed {
		var err error
		if paid[mint], err = flows.SetOff(funds[mint]); err != nil {
			return nil, err
		}
	}

	shares := make(map[*Debt]uint64, len(debts))
	used := map[pair]uint64{}

	for _, d := range debts {
		all := paid[d.Mint].Between(string(d.Debtor[:]), string(d.Creditor[:])).Lo // Read has bounded the sums.
		shares[d] = min(d.due(), all-used[d.pair()])
		used[d.pair()] += shares[d]
	}

	return shares, nil
}

func (r *Round) takeShares(shares map[*Debt]uint64) {
	for d, share := range shares {
		if d.Verdict.Own == nil {
			d.Pays = share
		} else if d.Verdict.Own.Amount != share && d.Verdict.Own.State != client.Settled {
			d.conflict = "it is signed with another amount than this set-off gives it, and may still settle; " +
				"wait until that attempt has ended"
		}
	}
}
