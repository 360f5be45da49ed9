package consensus

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

func promptSessions(f *network.File) { f.Params.PromptSessions = 1 }

// A player has the intents around one session of the rich wallet.
type player struct{ session, payment, revoke *intent.Signed }

func (s *slicer) player(number int) player {
	key := consensustest.NewWallet(number)
	mint := &s.net.Mints[0].Mint
	now := time.Now().Unix()

	return player{
		session: s.signed(intent.Intent{
			Kind: intent.Session, To: &key.Public, Mint: mint, MaxVolume: 100, Actions: []intent.Action{"pay"},
		}),
		payment: consensustest.Sign(s.t, s.net, key.Key, intent.Intent{
			Kind: intent.Pay, From: s.rich.Public, Signer: &key.Public, To: &s.poor.Public, Mint: mint,
			Amount: 1, Fee: intent.Fee(1, s.net.FeeBps), Nonce: 1, Created: now, Expires: now + 1200,
		}),
		revoke: s.signed(intent.Intent{Kind: intent.Revoke, To: &key.Public}),
	}
}

// wantAnswer fails the test unless a wallet that submits an intent gets a code, or "" for no refusal.
func (s *slicer) wantAnswer(when string, signed *intent.Signed, want intent.Code) {
	s.t.Helper()

	verdicts, err := s.admitter.Submit(s.t.Context(), []*intent.Signed{signed})
	s.must(err)

	var got intent.Code
	if verdicts[0].Err != nil {
		got = verdicts[0].Err.Code
	}

	if got != want {
		s.t.Errorf("%s, the %s: got %v, want %q", when, signed.Kind, verdicts[0].Err, want)
	}
}

// wantIgnored fails the test unless a gossiped intent is ignored, which is no fault of its sender.
func (s *slicer) wantIgnored(signed *intent.Signed) {
	s.t.Helper()

	_, err := s.admitter.CheckBundle(s.t.Context(), intent.EncodeList([]*intent.Signed{signed}))
	if !errors.Is(err, admission.ErrIgnored) {
		s.t.Errorf("a gossiped %s: got %v, want it ignored", signed.Kind, err)
	}
}

func TestBeforeItsSliceASessionCanBeRevokedButNotUsed(t *testing.T) {
	s := newSlicer(t, 4, promptSessions) // it decides nothing alone
	p := s.player(9)

	s.wantAnswer("without a session", p.revoke, intent.UnknownSession)
	s.take(p.session)
	s.wantAnswer("with a pooled session", p.payment, intent.UnknownSession)
	s.wantAnswer("with a pooled session", p.revoke, "")
}

func TestGossipThatIsAheadOfASliceIsPooled(t *testing.T) {
	s := newSlicer(t, 4, promptSessions)
	p := s.player(9)

	s.wantIgnored(p.payment)
	s.take(p.revoke)
	s.take(p.session)
	s.take(p.payment)
}

func TestWithoutPromptSessionsOnlyASettledSessionCounts(t *testing.T) {
	s := newSlicer(t, 1)
	p := s.player(9)
	s.confirmed(s.take(p.session))

	for _, signed := range []*intent.Signed{p.payment, p.revoke} {
		s.wantAnswer("with a confirmed session", signed, intent.UnknownSession)
		s.wantIgnored(signed)
	}
}

// A member that has fetched the session's bundle for the slice does not pool it.
func TestAConfirmedSessionCountsAlsoAfterARestartAndOutsideThePool(t *testing.T) {
	s := newSlicer(t, 1, promptSessions)
	p := s.player(9)
	session := s.take(p.session)
	s.confirmed(session)

	s.restart()
	s.confirmed(session)
	s.Pool.Forget([]intent.ID{session})

	s.wantAnswer("with a confirmed session", p.payment, "")
	s.wantAnswer("with a confirmed session", p.revoke, "")
}

func TestAGateOfAMergedHeightStillAdmitsTheRevoke(t *testing.T) {
	s := newSlicer(t, 1, promptSessions)
	p := s.player(9)
	session := s.take(p.session)
	s.confirmed(session)

	var before *ledger.Opening

	s.do(func() { before = s.follower.gate })
	s.pass(testTick)
	s.want("closed after the tick", s.union().Closed(), false)
	s.pass(testWindow)
	s.settled(session)

	old := windowGate{gate{before}, s.Status, s.Pool}
	for _, i := range []*intent.Intent{&p.payment.Intent, &p.revoke.Intent} {
		s.must(old.AdmitSubmitted(i, i.Created))
		s.must(old.Admit(i, time.Now().Unix(), nil))
	}
}

func TestGossipBeyondASessionsVolumeIsPooled(t *testing.T) {
	s := newSlicer(t, 1, promptSessions)
	p := s.player(9)
	s.confirmed(s.take(p.session))

	over := p.payment.Intent
	over.Amount = 101
	signed := consensustest.Sign(t, s.net, consensustest.NewWallet(9).Key, over)

	s.wantAnswer("beyond the volume", signed, intent.SessionVolume)
	s.take(signed)
}
