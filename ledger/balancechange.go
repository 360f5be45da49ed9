package ledger

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
)

// A BalanceChange records how a height changed the balance of one entry: deposits and withdrawals by the vault's events up to its
// cut, the balance with which it opened, and the balance that its batch left. The balance before the events was
// Opening - Deposited + Withdrawn, which is the Closing of the entry's previous BalanceChange.
type BalanceChange struct {
	Mint                 intent.Key
	Entry                uint32
	Deposited, Withdrawn netting.Int128 // by events after the previous cut, up to the height's
	Earned               netting.Int128 // for landing the height before, part of Closing - Opening; less than zero of the fee owner, who pays it
	Opening, Closing     uint64
}

// An entryRef identifies an entry.
type entryRef struct {
	mint  intent.Key
	entry uint32
}

// A vaultFlow sums the amounts that the vault's events paid into an entry and out of it.
type vaultFlow struct{ in, out netting.Int128 }

// recordFlow records a deposit or a withdrawal of an opening.
func (o *Opening) recordFlow(e *Event) {
	at := entryRef{e.Mint, e.Entry}
	v := o.run.flows[at]
	if e.Tag == EventDeposit {
		v.in = v.in.AddUint64(e.Amount)
	} else {
		v.out = v.out.AddUint64(e.Amount)
	}
	o.run.flows[at] = v
}

// BalanceChanges returns the changes of the entries that the vault's events or the batch moved, sorted by mint and number. An
// entry without one closes with the balance with which it closed before.
func (r *Result) BalanceChanges() ([]BalanceChange, error) {
	out := make([]BalanceChange, 0, len(r.Deltas)+len(r.events.flows))
	for k := range r.Deltas {
		d := &r.Deltas[k]
		e, err := writtenEntry(r.writes, d.Mint, d.Entry)
		if err != nil {
			return nil, err
		}
		opening, ok := netting.FromUint64(e.Balance).Sub(d.Amount).Uint64()
		if !ok {
			return nil, fmt.Errorf("entry %d of %s closes with %d after a change of %s", d.Entry, d.Mint, e.Balance, d.Amount)
		}
		v := r.events.flows[entryRef{d.Mint, d.Entry}]
		out = append(out, BalanceChange{Mint: d.Mint, Entry: d.Entry, Deposited: v.in, Withdrawn: v.out,
			Earned: r.earned[entryRef{d.Mint, d.Entry}], Opening: opening, Closing: e.Balance})
	}

	for at, balance := range r.evened {
		v := r.events.flows[at]
		out = append(out, BalanceChange{
			Mint: at.mint, Entry: at.entry, Deposited: v.in, Withdrawn: v.out,
			Earned: r.earned[at], Opening: balance, Closing: balance,
		})
	}

	changed := make(map[entryRef]bool, len(out))
	for k := range out {
		changed[entryRef{out[k].Mint, out[k].Entry}] = true
	}
	for at, v := range r.events.flows {
		if changed[at] {
			continue
		}

		var e Entry // without a balance, if it is closed
		if now, written := r.events.writes[string(entryKey(at.mint, at.entry))]; !written || now != nil {
			var err error
			if e, err = writtenEntry(r.events.writes, at.mint, at.entry); err != nil {
				return nil, err
			}
		}
		out = append(out, BalanceChange{Mint: at.mint, Entry: at.entry, Deposited: v.in, Withdrawn: v.out, Opening: e.Balance, Closing: e.Balance})
	}
	slices.SortFunc(out, func(a, b BalanceChange) int {
		return cmp.Or(bytes.Compare(a.Mint[:], b.Mint[:]), cmp.Compare(a.Entry, b.Entry))
	})
	return out, nil
}

// writtenEntry reads an entry from a set of writes; it is an error if the entry is not in it.
func writtenEntry(writes map[string][]byte, mint intent.Key, number uint32) (Entry, error) {
	key := entryKey(mint, number)
	v := writes[string(key)]
	if v == nil {
		return Entry{}, fmt.Errorf("entry %d of %s moved and was not written", number, mint)
	}
	return parseEntry(key, v)
}
