package consensus

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

func TestASecondRequestDoesNotHideAnOldOne(t *testing.T) {
	s := newSlicer(t, 4)
	look := func() {
		s.vault.SetTime(s.Clock().Unix())
		s.follow()
		s.step()
	}

	s.do(func() {
		look()
		s.vault.RequestItem(consensustest.Public(consensustest.NewKey("item", 0)), s.rich.Public)
		s.vault.Pass(1)
		s.micros.Add((5 * time.Minute).Microseconds())
		look()
		s.vault.RequestItem(consensustest.Public(consensustest.NewKey("item", 1)), s.rich.Public)
		s.vault.Pass(1)
		look()

		if got := s.follower.objection; !errors.Is(got, ErrOldRequest) {
			t.Errorf("got the objection %v, want %v", got, ErrOldRequest)
		}
	})
}

func TestASessionKeysCancelLeavesTheWalletsOwnPayment(t *testing.T) {
	m := newMember(t, 1)
	rich, poor := m.wallets()
	key := consensustest.NewWallet(7)
	m.settled(m.take(m.sign(rich, intent.Intent{
		Kind: intent.Session, To: &key.Public, Mint: &m.net.Mints[0].Mint, MaxVolume: 100,
		Actions: []intent.Action{"cancel", "pay"},
	})))

	waiting := m.pay(rich, poor, 5_000_000)
	id := m.take(waiting)
	m.settled(m.take(consensustest.Sign(t, m.net, key.Key, intent.Intent{
		Kind: intent.Cancel, From: rich.Public, Signer: &key.Public, Nonce: waiting.Nonce,
		Created: waiting.Created, Expires: waiting.Expires,
	})))

	if s, ended, _ := m.Records.Outcome(id); ended {
		t.Errorf("got the payment %s as %s, want it pending: its nonce is unused, so it can still settle", s.State, s.Code)
	}
}
