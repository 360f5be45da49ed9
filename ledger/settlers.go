package ledger

import (
	"math/big"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
)

// maxSettlers bounds the wallets that a height pays for landing the one before, because each of them may add an entry to change in every mint.
// The members of a committee are at most 21.
const maxSettlers = 32

// A landing counts the chunks of the previous height that a settler landed.
type landing struct {
	settler intent.Key
	chunks  uint64
}

// recordLanding counts a chunk that a settler landed.
func (o *Opening) recordLanding(settler intent.Key) {
	o.landed++
	k := slices.IndexFunc(o.landings, func(l landing) bool { return l.settler == settler })
	switch {
	case k >= 0:
		o.landings[k].chunks++
	case len(o.landings) < maxSettlers:
		o.landings = append(o.landings, landing{settler, 1})
	}
}

// paySettlers returns what netting changes, after the fee owner has passed a part of the height's fees on to the settlers of the height before
// (docs/spec/batch.md).
func (ev *batchEvaluation) paySettlers(r *Result) []netting.NumberedDelta {
	if ev.o.file.Params.SettlerBps == 0 || ev.o.landed == 0 {
		return ev.outcome.Deltas
	}

	fees := make(map[int32]netting.Int128) // by the fee owner's account
	for _, n := range ev.moves {
		if fee := ev.intents[n].Fee; fee > 0 {
			at := ev.lookups[n].fee
			fees[at] = fees[at].AddUint64(fee)
		}
	}
	p := payout{batchEvaluation: ev, result: r, deltas: slices.Clone(ev.outcome.Deltas)}
	for from, sum := range fees {
		p.share(from, sum)
	}
	p.noteEvened()

	return slices.DeleteFunc(p.deltas, func(d netting.NumberedDelta) bool { return d.Amount.Sign() == 0 })
}

// A payout changes the deltas of a height.
type payout struct {
	*batchEvaluation
	result *Result
	deltas []netting.NumberedDelta
}

// share divides the settlers' part of the fees of one mint. The same amount goes to each chunk. What does not divide stays with the fee owner,
// and so does the part of a settler without an entry.
func (p *payout) share(from int32, fees netting.Int128) {
	part := new(big.Int).Mul(fees.Big(), big.NewInt(p.o.file.Params.SettlerBps))
	part.Div(part, big.NewInt(network.MaxFeeBps))

	owner := p.accounts[from]
	left := netting.FromUint64(owner.Spendable()).Add(*p.delta(from)).Big() // it may have spent its fees within the height
	if part.Cmp(left) > 0 {
		part = left
	}
	each := part.Div(part, new(big.Int).SetUint64(p.o.landed)).Uint64()
	if each == 0 {
		return
	}

	for _, l := range p.o.landings {
		to := p.account(p.keyNumber(l.settler), owner.Mint)
		if to != from && p.accounts[to].ok {
			p.move(from, netting.Int128{}.SubUint64(each*l.chunks))
			p.move(to, netting.FromUint64(each*l.chunks))
		}
	}
}

// move changes an account, and notes why.
func (p *payout) move(account int32, amount netting.Int128) {
	d := p.delta(account)
	*d = d.Add(amount)

	if p.result.earned == nil {
		p.result.earned = make(map[entryRef]netting.Int128)
	}
	at := entryRef{p.accounts[account].Mint, p.accounts[account].Number}
	p.result.earned[at] = p.result.earned[at].Add(amount)
}

// noteEvened notes the entries whose change the settlers' pay has cancelled out. Their histories must still show it.
func (p *payout) noteEvened() {
	p.result.evened = make(map[entryRef]uint64)

	for _, d := range p.deltas {
		if d.Amount.Sign() != 0 {
			continue
		}

		a := &p.accounts[d.Account]
		if at := (entryRef{a.Mint, a.Number}); p.result.earned[at].Sign() != 0 {
			p.result.evened[at] = a.Balance
		}
	}
}

// delta returns what changes an account so far.
func (p *payout) delta(account int32) *netting.Int128 {
	k := slices.IndexFunc(p.deltas, func(d netting.NumberedDelta) bool { return d.Account == uint32(account) })
	if k < 0 {
		k = len(p.deltas)
		p.deltas = append(p.deltas, netting.NumberedDelta{Account: uint32(account)})
	}
	return &p.deltas[k].Amount
}
