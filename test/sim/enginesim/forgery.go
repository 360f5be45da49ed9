package enginesim

import (
	"math"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
)

// A forgery makes a liar's proposals of one turn. They are well formed, because the real ledger computes them.
type forgery struct {
	*process
	liar    *liar
	turn    turn
	opening *ledger.Opening
	// union is nil on a network without a window.
	union *ledger.Union
	// told has the lies that the proposals contain.
	told Lie
}

type body struct {
	bytes  []byte
	digest intent.Hash
}

// bodies returns nothing, one proposal, or two that contradict each other.
func (f *forgery) bodies() []body {
	build := f.header
	if f.turn.inst.Slice != 0 {
		build = f.slice
	}

	candidates := f.Pool.Proposable(math.MaxInt64)
	if len(candidates) > 0 && f.w.oneIn(2) && f.lies(Steal) {
		candidates = append(candidates, f.theft())
	}

	out := build(candidates)
	if len(out) > 0 && f.lies(Equivocate) {
		out = append(out, build(append(candidates, f.ownPayment()))...)
	}

	for lie := Mute; lie < endOfLies && len(out) > 0; lie <<= 1 {
		if f.told&lie != 0 {
			f.w.note("%v lies: %v", f.node, lie)
			f.w.reach(lie.String())
		}
	}
	return out
}

// lies decides whether this proposal has a lie. Some have none, so that the liar goes on to lead the next slice.
func (f *forgery) lies(lie Lie) bool {
	if !f.liar.tells(lie) || f.w.oneIn(4) {
		return false
	}

	f.told |= lie
	return true
}

// time returns the time of a proposal that should be some time ahead of the clock, in unix seconds.
func (f *forgery) time(ahead time.Duration) int64 {
	if f.lies(WrongTime) {
		ahead += pick(f.w.dice, wrongTimes()...)
	}
	return f.clock().Add(ahead).Unix()
}

func (f *forgery) slice(candidates []ledger.Candidate) []body {
	u, op := f.union, f.opening
	open, due := u.Newest() != nil, u.Time()
	if open {
		op = u.Opening()
	} else {
		due = f.time(f.w.scenario.Window)
	}
	if open && f.liar.hurried < maxHurried && f.lies(Hurry) {
		f.liar.hurried++
		candidates = append(candidates, f.ownPayment())
	}

	now, lingers := f.clock().Unix(), f.liar.tells(Linger)
	if open && lingers && now > f.liar.lingered {
		f.liar.lingered = now
		candidates = append(candidates, f.ownPayment())
		if now > due {
			f.told |= Linger
		}
	}

	top, err := u.Top(op, due)
	if err != nil {
		return nil
	}

	selection := sure(top.Select(candidates, ledger.SelectParams{Time: top.MinTime()}))
	selection = f.withTrades(f.withBudgetIntents(f.withOwnSession(selection)))
	s := u.NewSlice(top, selection)
	s.View, s.Leader = f.turn.view, f.Self
	s.Last = !lingers && (open && now >= due || (open || len(candidates) > 0) && f.lies(CloseEarly))
	if len(selection.Intents) == 0 && !s.Last {
		return nil
	}
	return []body{{s.Body(), s.Digest()}}
}

func (f *forgery) header(candidates []ledger.Candidate) []body {
	if f.union == nil || len(f.union.Intents()) == 0 {
		if f.w.scenario.amends() && f.w.oneIn(2) {
			return f.falseAdoption(candidates)
		}
		return f.freeHeader(candidates, f.time(0))
	}
	if f.lies(OmitUnion) {
		return f.freeHeader(append(candidates, f.ownPayment()), pick(f.w.dice, f.union.Time(), f.clock().Unix()))
	}

	p, err := f.Executor.Seal(f.w.ctx, batch.BuildRequest{Prover: f.vrf, Self: f.Self, View: f.turn.view}, f.union)

	f.told = 0
	if err != nil {
		return nil
	}
	return []body{{p.Body, p.Digest}}
}

// freeHeader returns a header with a selection of the candidates, or nothing if none can be taken.
func (f *forgery) freeHeader(candidates []ledger.Candidate, at int64) []body {
	if len(candidates) == 0 {
		return nil
	}

	op, height := f.opening, f.turn.inst.Height
	output, proof, err := f.vrf.Prove(leader.Alpha(f.Network, height, op.Seed()))
	must(err)

	in := &ledger.Input{Time: max(at, op.MinTime()), VRFOutput: output}
	params := ledger.SelectParams{Time: in.Time, Seed: output, PreviousBatch: f.w.oracle.batchOf(height - 1)}
	selection := sure(op.Select(candidates, params))
	if len(selection.Intents) == 0 {
		return nil
	}

	root := f.store(selection.Root.Encode())
	h := sure(selection.Execute(in)).Header(in, ledger.HeaderFields{
		View: f.turn.view, Leader: f.Self, VRFProof: proof, Batch: root, Bytes: selection.Bytes,
	})
	return []body{{h.Body(), h.Digest()}}
}

// ownPayment returns a valid payment of the liars' wallet, which no pool has.
func (f *forgery) ownPayment() ledger.Candidate {
	u := f.w.wallets
	payment := u.payment(u.ofLiars(), u.all[0], 1)
	payment.Created = startTime - 1 // so that a height which is overdue can take it
	return f.candidateOf(optional(u.sign(u.ofLiars(), payment)))
}

// theft returns a payment to the liars whose signature is not the payer's.
func (f *forgery) theft() ledger.Candidate {
	u := f.w.wallets
	victim := pick(f.w.dice, u.all[:fundedWallets]...)
	payment := u.payment(victim, u.ofLiars(), 1000)
	payment.Nonce = ledger.NonceWindow/2 + uint64(len(u.orders)) // one that the victim will not use

	o := optional(u.sign(victim, payment))
	if f.opening.File().Version > network.StrictVersion || o.number%2 == 0 {
		o.Sig[0]++
	} else {
		u.craft(victim.keyPair, o.Signed) // The strict rule refuses it, although the key has made it.
	}

	o.forged = true
	return f.candidateOf(o)
}

// candidateOf stores a bundle with one intent, which the other nodes can fetch.
func (f *forgery) candidateOf(o *order) ledger.Candidate {
	bundle := f.store(intent.EncodeList([]*intent.Signed{o.Signed}))
	return ledger.Candidate{ID: o.id, Signed: o.Signed, Size: len(o.Encode()), Bundle: bundle}
}

// store stores a block. If the liar crashes at that, it proposes what nobody can fetch.
func (f *forgery) store(data []byte) ledger.CID {
	_, _ = f.blocks.Put(f.w.ctx, "liar", data)
	return ledger.BlockCID(data)
}
