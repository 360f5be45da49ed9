package enginesim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A player is a wallet that uses its session as soon as a node confirms it.

// What players do.
const (
	Play          ActKind = "session whose key pays once it is confirmed"
	PlayAndRevoke ActKind = "session that is used and revoked once it is confirmed"
	RevokeAtOnce  ActKind = "session with its revoke right behind it"
	PlayAndRenew  ActKind = "session that is used up and replaced"
)

const (
	// playerStream separates these choices from the other choices of a seed.
	playerStream = 7
	// calmMargin is how long before a calm height is due a payment is sure to be confirmed in it: the pace of slices,
	// and about ten messages.
	calmMargin = 600 * time.Millisecond
)

// players draws whether a network with a window has prompt_sessions, and turns some of its payments into players.
func (g *generator) players() {
	if g.s.Window == 0 {
		return
	}

	g.dice = dice{rand.New(rand.NewPCG(g.s.Seed, playerStream))}
	g.s.PromptSessions = !g.oneIn(4)

	if g.s.PromptSessions && g.oneIn(12) {
		g.calm()
		return
	}

	// The first payment is the one that a plot has placed, where a void or a fall-back meets it.
	first := slices.IndexFunc(g.s.Acts, func(a Act) bool { return a.Kind == Pay })
	voids := slices.ContainsFunc(g.s.Acts, func(a Act) bool { return a.Kind == Crowd })

	if first >= 0 && (g.oneIn(3) || (voids && g.s.PromptSessions)) {
		g.s.Acts[first].Kind = pick(g.dice, Play, Play, PlayAndRevoke, PlayAndRevoke, RevokeAtOnce, PlayAndRenew)
	}
}

// calm replaces the scenario with players on a sound network.
func (g *generator) calm() {
	g.s = Scenario{
		Seed: g.s.Seed, Nodes: slices.Repeat([]Role{{Weight: 1}}, 4), PromptSessions: true, Calm: true, SubmitsOnce: true,
		Window: 2 * time.Second, MaxIntents: 1000, Latency: 40 * time.Millisecond, Finality: 1,
	}

	for range 3 {
		g.add(Play, g.between(time.Second, 2*time.Second), 0, g.IntN(2))
	}
}

// play opens a session, and plans what follows it.
func (u *wallets) play(kind ActKind, x, other *wallet) {
	key := &sessionKey{keyPair: newKeyPair(fmt.Sprint("session ", len(u.orders)))}
	session := u.sign(x, u.session(key))
	revoke := func() { u.submit(u.sign(x, intent.Intent{Kind: intent.Revoke, To: &key.public})) }
	pay := func(amount uint64) *order { return u.payByKey(key, u.payment(x, other, amount)) }

	session.onConfirmed = func(at *node, due int64) {
		first := pay(u.firstAmount(kind))
		if u.w.scenario.Calm && time.Unix(due, 0).Sub(u.w.time()) > calmMargin {
			first.confirmBy = at.process.status().Height + 1
		}

		u.submitTo(at, []*order{first}) // before the other nodes have decided the slice

		if kind == PlayAndRenew {
			u.submit(optional(u.sign(x, u.session(key))))
			u.submit(optional(pay(1)))
		}

		if kind == PlayAndRevoke {
			u.w.after(u.w.between(0, 5*u.w.scenario.Latency), func() {
				revoke()
				u.submit(pay(1))
			})
		}
	}

	u.submit(session)

	if kind == RevokeAtOnce {
		u.w.after(u.w.between(0, 2*u.w.scenario.Latency), revoke)
	}
}

// firstAmount returns the amount of a player's first payment.
func (u *wallets) firstAmount(kind ActKind) uint64 {
	if kind == PlayAndRenew {
		return sessionVolume - intent.Fee(sessionVolume, u.w.file.FeeBps)
	}

	return 1 + u.w.Uint64N(sessionVolume/2)
}

func (u *wallets) session(key *sessionKey) intent.Intent {
	return intent.Intent{
		Kind: intent.Session, To: &key.public, Mint: &u.w.file.Mints[0].Mint, MaxVolume: sessionVolume,
		Actions: []intent.Action{"pay"},
	}
}

func (u *wallets) payByKey(key *sessionKey, payment intent.Intent) *order {
	key.nonce++
	payment.Signer = &key.public
	payment.Nonce = key.nonce

	return u.signBy(key.keyPair, payment)
}

// withOwnSession returns a liar's selection or, once in a run, one that no honest leader makes: a session together with
// its key's payment or its revoke. Only a payment within the volume is valid, and only with prompt_sessions.
func (f *forgery) withOwnSession(selection *ledger.Selection) *ledger.Selection {
	if f.liar.opened || len(selection.Intents) == 0 || !f.w.scenario.PromptSessions || !f.w.oneIn(2) {
		return selection
	}

	f.liar.opened = true
	f.w.reach(LiarsSession)

	u := f.w.wallets
	key := &sessionKey{keyPair: newKeyPair(fmt.Sprint("session ", len(u.orders)))}
	session := optional(u.sign(u.ofLiars(), u.session(key)))

	if f.w.oneIn(3) {
		return f.selectionOf(session, optional(u.sign(u.ofLiars(), intent.Intent{Kind: intent.Revoke, To: &key.public})))
	}

	payment := u.payment(u.ofLiars(), u.all[0], pick[uint64](f.w.dice, 1, sessionVolume+1))

	return f.selectionOf(session, optional(u.payByKey(key, payment)))
}

// selectionOf returns a selection that takes intents unchecked, from a bundle that the other nodes can fetch.
func (f *forgery) selectionOf(orders ...*order) *ledger.Selection {
	var (
		out  ledger.Selection
		ref  ledger.BundleRef
		list []*intent.Signed
	)

	for i, o := range orders {
		ref.Add(i)

		list = append(list, o.Signed)
		out.Intents = append(out.Intents, ledger.BatchIntent{ID: o.id, Signed: o.Signed})
		out.Bytes += uint64(len(o.Encode()))
	}

	ref.Bundle = f.store(intent.EncodeList(list))
	out.Root = &ledger.BatchRoot{Network: f.Network, Height: f.turn.inst.Height, Bundles: []ledger.BundleRef{ref}}
	out.Bytes += uint64(len(out.Root.Encode()))

	return &out
}
