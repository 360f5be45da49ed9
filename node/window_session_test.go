package node

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

func TestASessionShowsItsConfirmedPayments(t *testing.T) {
	c := newClusterWith(t, 4, func(f *network.File) {
		f.WithdrawDelay, f.DropTime = 36_000, 36_000
		f.Params.SetWindow(5*time.Minute, 4)
		f.Params.Tick = 1000 // A session closes its height after a tick, and a payment does not.
	})
	for i := range 4 {
		c.start(i)
	}

	a, b, key := c.wallet(0, 1_000_000), c.wallet(1, 0), c.wallet(2, 0)
	c.seen()

	mint, now := &c.file.Mints[0].Mint, time.Now().Unix()
	c.settled(c.take(1, c.signAs(a.Key, intent.Intent{Kind: intent.Session, From: a.Public, To: &key.Public, Mint: mint,
		MaxVolume: 50_000, Actions: []intent.Action{"pay"}, Nonce: 1, Created: now, Expires: now + 1200})))

	fee := intent.Fee(10_000, c.net.FeeBps)
	c.submitConfirmed(1, c.signAs(key.Key, intent.Intent{Kind: intent.Pay, From: a.Public, Signer: &key.Public,
		To: &b.Public, Mint: mint, Amount: 10_000, Fee: fee, Nonce: 1, Created: now, Expires: now + 1200}))

	got := answerTo[wire.Wallet](c, "/api/wallets/"+a.Public.String()).Sessions
	want := 10_000 + fee
	if len(got) != 1 || got[0].Used != 0 || got[0].ConfirmedUsed == nil || *got[0].ConfirmedUsed != want {
		t.Errorf("got the sessions %+v, want one with nothing settled and %d confirmed", got, want)
	}
}
