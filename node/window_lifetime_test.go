package node

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

func TestWhatEndsWithinTheWindowIsRefusedAtOnce(t *testing.T) {
	c := newClusterWith(t, 1, func(f *network.File) {
		f.WithdrawDelay, f.DropTime = 36_000, 36_000
		f.Params.SetWindow(5*time.Minute, 1)
		f.Params.Tick = 100
	})

	c.start(0)
	a, b, key := c.wallet(0, 1_000_000), c.wallet(1, 0), consensustest.NewWallet(9)
	c.seen()
	c.wait("the node is ready", c.nodes[0].status.Ready)
	mint := &c.net.Mints[0].Mint
	admitter := *c.nodes[0].admitter // a copy, whose clock the test may set
	refused := func(what string, s *intent.Signed, want intent.Code) {
		t.Helper()
		// A short list would join the group of the original, with its clock.
		verdicts, err := admitter.Submit(t.Context(), slices.Repeat([]*intent.Signed{s}, 100))
		if err != nil {
			t.Fatal(err)
		}

		got := verdicts[0].Err
		if got == nil || got.Code != want || !strings.Contains(got.Detail, "the least lifetime is 302 s") {
			t.Errorf("%s: got %v, want %s with the least lifetime", what, got, want)
		}
	}
	payment := func(nonce uint64, age, left int64) intent.Intent {
		now := time.Now().Unix()
		return intent.Intent{Kind: intent.Pay, From: a.Public, To: &b.Public, Mint: mint, Amount: 1,
			Fee: intent.Fee(1, c.net.FeeBps), Nonce: nonce, Created: now - age, Expires: now + left}
	}

	refused("a short lifetime", c.signAs(a.Key, payment(1, 0, 200)), intent.Expired)
	refused("the end of a long lifetime", c.signAs(a.Key, payment(1, 1000, 200)), intent.Expired)

	now := time.Now().Unix()
	c.settled(c.take(0, c.signAs(a.Key, intent.Intent{Kind: intent.Session, From: a.Public, To: &key.Public, Mint: mint,
		MaxVolume: 100, Actions: []intent.Action{"pay"}, Nonce: 1, Created: now, Expires: now + 400})))
	bySession := payment(1, 0, 1000)
	bySession.Signer = &key.Public
	admitter.Clock = func() time.Time { return time.Unix(now+200, 0) }
	refused("the end of a session", c.signAs(key.Key, bySession), intent.SessionExpired)
}
