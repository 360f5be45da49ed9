package node

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func TestAKeyPaysInTheHeightOfItsSessionAndCanBeRevoked(t *testing.T) {
	c := newClusterWith(t, 4, func(f *network.File) {
		f.WithdrawDelay = 36_000
		f.DropTime = 36_000
		f.Params.SetWindow(5*time.Minute, 4)
		f.Params.Tick = 250 // Only the revoke ends the height.
		f.Params.PromptSessions = 1
	})
	for i := range 4 {
		c.start(i)
	}

	owner := c.wallet(0, 1_000_000)
	shop := c.wallet(1, 0)
	key := c.wallet(2, 0)
	mint := &c.file.Mints[0].Mint
	now := time.Now().Unix()

	c.seen()

	session := c.take(0, c.signAs(owner.Key, intent.Intent{
		Kind: intent.Session, From: owner.Public, To: &key.Public, Mint: mint, MaxVolume: 50_000,
		Actions: []intent.Action{"pay"}, Nonce: 1, Created: now, Expires: now + 1200,
	}))[0]
	height := c.confirmedAt(1, session)

	payment := c.take(1, c.signAs(key.Key, intent.Intent{
		Kind: intent.Pay, From: owner.Public, Signer: &key.Public, To: &shop.Public, Mint: mint,
		Amount: 10_000, Fee: intent.Fee(10_000, c.net.FeeBps), Nonce: 1, Created: now, Expires: now + 1200,
	}))[0]
	if got := c.confirmedAt(2, payment); got != height {
		t.Fatalf("the key's first payment: got height %d, want %d, that of its session", got, height)
	}

	revoke := c.take(2, c.signAs(owner.Key, intent.Intent{
		Kind: intent.Revoke, From: owner.Public, To: &key.Public, Nonce: 2, Created: now, Expires: now + 1200,
	}))[0]
	c.settledIn(map[intent.ID]uint64{session: height, payment: height, revoke: height + 1})

	// A newcomer executes both heights from their batches alone.
	c.observer()

	state := c.agreed(height + 1).State
	if left, err := state.Sessions(owner.Public); err != nil || len(left) != 0 {
		t.Errorf("after the revoke: got the sessions %+v, %v, want none", left, err)
	}

	if paid, _, err := state.Account(shop.Public, *mint); err != nil || paid.Balance != 10_000 {
		t.Errorf("the shop: got %+v, %v, want a balance of 10000", paid, err)
	}
}
