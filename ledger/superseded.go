package ledger

import (
	"cmp"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// A cutoffView has the cutoffs at an opening: the settled ones, those of its events and of the union under it, and
// those that intents which are still to be taken would add.
type cutoffView struct {
	*checker
	settled  Cutoffs
	read     map[Subject]Cutoff
	expected cutoffChanges
}

func newCutoffView(c *checker, settled Cutoffs) *cutoffView {
	return &cutoffView{checker: c, settled: settled, read: map[Subject]Cutoff{}, expected: cutoffChanges{}}
}

func (v *cutoffView) cutoff(s Subject) Cutoff {
	c, ok := v.read[s]
	if !ok {
		stored, err := v.settled.Cutoff(s)
		v.fail(err)

		withdrawn, _ := v.o.Plain().run.cutoff(s)
		c = stored.with(v.dated(s, withdrawn)).with(v.o.under.cutoffs[s])
		v.read[s] = c
	}

	return c.with(v.expected[s])
}

// supersededAsk returns the refusal of an ask that a cutoff supersedes, which is also that of its buys, or nil.
func (v *cutoffView) supersededAsk(ask *intent.Intent) *intent.Error {
	if ask.Quantity != 0 {
		return nil
	}

	if c := v.cutoff(Subject{Wallet: ask.From, Item: ask.Item}); c.supersedesAsk(stampOf(ask)) || c.supersedesBid(ask) {
		return refuse(intent.AskTaken, "ask", "the ask dates from before its seller last parted with the item")
	}

	return nil
}

// supersededOfKey returns the refusal of a session, or of a session key's move, that a cutoff supersedes, or nil.
func (v *cutoffView) supersededOfKey(id intent.ID, i *intent.Intent) *intent.Error {
	key, ok := keySubject(i)
	if !ok {
		return nil
	}

	c := v.cutoff(key)
	leftOver := slices.Contains(c.Intents, id)

	switch {
	case isMove(i) && leftOver:
		return refuse(intent.SessionExpired, "signer", "it was signed under an earlier session of the key")
	case isMove(i):
		return nil
	case stampOf(i).before(c.Ended):
		return refuse(intent.SessionExpired, "created", "it was signed before the wallet revoked the key")
	case leftOver || stampOf(i).before(v.cutoff(Subject{Wallet: i.From, Key: *i.To, Mint: *i.Mint}).Ended):
		return refuse(intent.SessionExists, "to", "it was signed while the key had another session in this mint")
	}

	return nil
}

// withoutSuperseded returns the candidates of a set that no cutoff supersedes. The set's own revokes and buys count.
func (ev *batchEvaluation) withoutSuperseded(set []int32, settled Cutoffs) []int32 {
	if settled == nil {
		return set
	}

	v := newCutoffView(ev.checker, settled)

	for _, n := range set {
		i := ev.intents[n]
		if i.Kind == intent.Revoke {
			ev.noteCutoffs(v.expected, n)
		}

		if ask := ev.itemAskOf(n); ask != nil {
			v.expected.add(Subject{Wallet: i.From, Item: ask.Item}, Cutoff{Bought: ev.buyStamp(i)})
		}
	}

	set = slices.DeleteFunc(set, func(n int32) bool {
		ev.refused[n] = v.supersededOfKey(ev.ids[n], ev.intents[n])
		if ask := ev.itemAskOf(n); ask != nil && ev.refused[n] == nil {
			ev.refused[n] = cmp.Or(v.supersededAsk(ask), v.supersededBid(ev.intents[n], ask))
		}

		return ev.refused[n] != nil
	})

	return ev.withoutSecondSales(set, v.expected)
}

// withoutSecondSales keeps a wallet from selling an item, buying it back and losing it to another old ask, all within
// one selection. Of the asks that it has signed before its buy, only the newest that has a buyer stays.
func (ev *batchEvaluation) withoutSecondSales(set []int32, buys cutoffChanges) []int32 {
	newest := map[Subject]Stamp{}

	for _, n := range set {
		ask := ev.itemAskOf(n)
		if ask == nil {
			continue
		}

		if s := (Subject{Wallet: ask.From, Item: ask.Item}); stampOf(ask).before(buys[s].Bought) {
			newest[s] = laterStamp(newest[s], stampOf(ask))
		}
	}

	return slices.DeleteFunc(set, func(n int32) bool {
		if ask := ev.itemAskOf(n); ask != nil && stampOf(ask).before(newest[Subject{Wallet: ask.From, Item: ask.Item}]) {
			ev.refused[n] = refuse(intent.AskTaken, "ask", "a newer ask of the seller for the item goes first")
		}

		return ev.refused[n] != nil
	})
}
