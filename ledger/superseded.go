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
	return v.supersededAfter(Stamp{}, ask)
}

// supersededAfter is supersededAsk after the seller has bought the item with a further buy.
func (v *cutoffView) supersededAfter(buy Stamp, ask *intent.Intent) *intent.Error {
	if ask.Quantity != 0 {
		return nil
	}

	c := v.cutoff(Subject{Wallet: ask.From, Item: ask.Item}).with(Cutoff{Bought: buy})
	if c.supersedesAsk(stampOf(ask)) || c.supersedesBid(ask) {
		return refuse(intent.AskTaken, "ask", "the ask dates from before its seller last parted with the item")
	}

	return nil
}

// supersededBuy returns the refusal of a buy that is superseded whatever its seller buys next, or nil.
func (v *cutoffView) supersededBuy(buy, ask *intent.Intent) *intent.Error {
	return cmp.Or(v.supersededAfter(stampOf(ask), ask), v.supersededBid(buy, ask))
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
		if ev.intents[n].Kind == intent.Revoke {
			ev.noteCutoffs(v.expected, n)
		}
	}

	set = ev.without(set, func(n int32) *intent.Error {
		e := v.supersededOfKey(ev.ids[n], ev.intents[n])
		if ask := ev.itemAskOf(n); ask != nil && e == nil {
			return v.supersededBuy(ev.intents[n], ask)
		}

		return e
	})
	ev.setRefusedApart()

	set = ev.withoutBuyBacks(set)

	// Only the buys that are left count, since anyone who has kept a dead one can pool it.
	for _, n := range set {
		if ask := ev.itemAskOf(n); ask != nil {
			v.expectBuy(ev.intents[n], ask)
		}
	}

	set = ev.without(set, func(n int32) *intent.Error {
		ask := ev.itemAskOf(n)
		if ask == nil {
			return nil
		}

		e := v.supersededAsk(ask)
		_, buysBack := v.expected[GoodsOf(ask.From, ask)]
		ev.apart[n] = e != nil && !buysBack && !ev.lacksGoods(n)

		return e
	})

	return ev.withoutSecondSales(set, v.expected)
}

// expectBuy counts a buy that is still to be taken.
func (v *cutoffView) expectBuy(buy, ask *intent.Intent) {
	v.expected.add(Subject{Wallet: buy.From, Item: ask.Item}, Cutoff{Bought: v.buyStamp(buy)})
}

// setRefusedApart marks the candidates that are refused so far.
func (ev *batchEvaluation) setRefusedApart() {
	for n, e := range ev.refused {
		ev.apart[n] = e != nil
	}
}

// without removes from a set the candidates that have a refusal, and records it.
func (ev *batchEvaluation) without(set []int32, refusal func(n int32) *intent.Error) []int32 {
	return slices.DeleteFunc(set, func(n int32) bool {
		ev.refused[n] = refusal(n)
		return ev.refused[n] != nil
	})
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
