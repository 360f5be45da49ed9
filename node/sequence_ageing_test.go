package node

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/history/retention"
)

// In these steps a permission ends, time passes, and its conditions return. They need virtual time.

// longLife outlasts every run, in seconds. All other lifetimes are about an hour at most, and end when hours pass.
const longLife = 6 * 86400

// passHours stops the network for longer than a payment or a bid can live. A sale then makes the node sweep
// its cutoffs.
func (s *sequence) passHours() {
	s.t.Log("  hours pass")
	s.settle()
	s.halt(0)
	s.stopVault()

	<-time.After(2*time.Hour + time.Duration(s.IntN(3600))*time.Second)

	s.runVault()
	s.startNode(0)
	s.align()
	s.model.age()

	old := s.nodes[0].status.Status().Height

	s.buy(s.stranger(), s.offer())
	s.settle()

	if s.prunes {
		s.pruneThrough(old)
	}
}

// sparedHeights is how many heights a node keeps whatever its limits.
const sparedHeights = 8

// pruneThrough makes the node delete a height and all before it.
func (s *sequence) pruneThrough(height uint64) {
	s.t.Log("  the node deletes its history")
	s.checkEnds()

	n := s.nodes[0]
	for n.status.Status().Height < height+sparedHeights {
		s.must(s.sendRaw(sequenceUsers, walletKey(sequenceUsers), intent.Intent{
			Kind: intent.Issue, To: &s.shop, Item: fmt.Sprint(s.item, n.status.Status().Height),
		}))
	}

	n.pruner.SetLimits(retention.Limits{Heights: sparedHeights})
	s.wait("old heights are deleted", func() bool { return n.pruner.Report().First > height })
	n.pruner.SetLimits(retention.Limits{})

	for _, b := range s.model.bids {
		b.won = false // A repeated closing cannot report a deleted sale, and must sell nothing.
	}
}

// interlude draws what happens between the end of a permission and the attempt to use it.
func (s *sequence) interlude() {
	switch s.IntN(4) {
	case 0:
		s.passHours()
	case 1:
		s.settle()
	}
}

// outliveSession lets a key bid, ends its session in a drawn way, and opens the next one.
func (s *sequence) outliveSession() {
	user := s.stranger()
	endings := []func(int){s.revokeBesideSpare, s.useUpBesideSpare, s.revokeBackdated, s.replaceByDelegation}

	var end func(int)

	if k := s.IntN(len(endings) + 1); k < len(endings) {
		end = endings[k]

		s.open(user, 1)
	} else {
		end = s.openBriefly(user)
	}

	b := &bid{bidder: user, byKey: true, price: 1 + s.Uint64N(s.model.left[user])}

	s.nextSecond()
	s.place(b)
	s.nextSecond()
	end(user)

	s.interlude()
	s.replay()
	s.open(user, 1)
	s.force(b)
}

// openBriefly opens a session, and returns the wait for its expiry.
func (s *sequence) openBriefly(user int) func(int) {
	lifetime := 20 + s.Int64N(10)

	s.revoke(user)
	s.nextSecond()

	expired := time.After(time.Duration(lifetime+1) * time.Second)

	s.settles(user, order{Do: "open", Amount: sessionLimit, Lifetime: lifetime})
	s.model.approve(user, sessionLimit)

	return func(int) {
		<-expired
		s.model.revoke(user)

		if s.IntN(2) == 0 {
			s.spend(user)
		}
	}
}

// signSpare signs a further approval of a user's key. Only the hoarder gets it, so no client can cancel it in time.
func (s *sequence) signSpare(user int) {
	_, free := s.nonces(user, walletKey(user))

	s.submitted.Store(s.signRaw(user, walletKey(user), intent.Intent{
		Kind: intent.Session, To: new(publicOf(seedKey("session", user))), Mint: &s.file.Mints[0].Mint,
		MaxVolume: 2 * sessionLimit, Actions: []intent.Action{"pay"},
		Nonce: free[len(free)/5], Expires: time.Now().Unix() + longLife,
	}), true)
	s.nextSecond()
}

func (s *sequence) revokeBesideSpare(user int) {
	s.signSpare(user)
	s.revoke(user)
}

func (s *sequence) useUpBesideSpare(user int) {
	s.signSpare(user)
	s.pay(user, s.model.left[user])
}

// revokeBackdated revokes a key with a date that can lie before its bid.
func (s *sequence) revokeBackdated(user int) {
	s.t.Log("  the wallet revokes with a drawn date")
	s.settle()
	s.must(s.sendRaw(user, walletKey(user), intent.Intent{
		Kind: intent.Revoke, To: new(publicOf(seedKey("session", user))), Created: s.pastDate(),
	}))
	s.model.revoke(user)
}

// replaceByDelegation renews a key's session on the chain.
func (s *sequence) replaceByDelegation(user int) {
	s.t.Log("  a delegation replaces the session")
	s.settle()

	mint := s.file.Mints[0].Mint
	entry, _, err := s.agreed(1).State.Account(publicOf(walletKey(user)), mint)
	s.check(err)

	s.vault.Delegate(mint, entry.Number, ledger.Delegation{
		Key: publicOf(seedKey("session", user)), Actions: ledger.ActionBits([]intent.Action{"buy", "cancel", "pay"}),
		Volume: sessionLimit, End: uint64(time.Now().Unix() + s.sessionLifetime(user)),
	})
	s.seen()
	s.spend(user) // The next height dates the event.

	s.model.revoke(user)
	s.model.approve(user, sessionLimit)
}

// outliveOffer tries to buy an offer that has just expired.
func (s *sequence) outliveOffer() {
	lifetime := 8 + s.Int64N(4)
	o := s.offerFor(s.price(), lifetime)

	<-time.After(time.Until(time.Unix(s.signedAs(reply{ID: o.id}).Expires+1, 0)))
	s.model.withdraw(o)
	s.buyRaw(s.stranger(), o, 0)
}

// outliveSale sells the item beside a lasting offer. The seller gets it back without a client, which would cancel that
// offer, and another user tries it.
func (s *sequence) outliveSale() {
	seller := s.model.owner
	offers := []*offer{s.offerFor(s.price(), longLife), s.offerFor(s.price(), longLife)}
	sold := s.IntN(len(offers))

	s.nextSecond()
	s.buy(s.stranger(), offers[sold])
	s.interlude()

	switch {
	case s.model.owner == seller:
	case s.model.left[seller] > 1:
		s.buyByKey(seller, s.offerFor(1, 0))
	default:
		s.buyRaw(seller, s.offer(), 0)
	}

	s.buyRaw(s.stranger(), offers[1-sold], 0)
}
