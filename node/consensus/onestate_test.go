package consensus

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

func TestAStatusCountsAWindowOnceAfterItsHeightIsMerged(t *testing.T) {
	s := newSlicer(t, 1)
	first := s.payment(5)
	s.confirmed(first)
	s.pass(testWindow)
	s.settled(first)
	s.pass(testWindow)

	second := s.payment(7)
	s.confirmed(second)
	old := s.Status.Status()
	s.pass(testWindow)
	s.settled(second)

	e, _, err := old.Opening.Account(s.poor.Public, s.File.Mints[0].Mint)
	if confirmed := old.Union.Spendable(e); err != nil || e.Balance != 5 || confirmed != 12 {
		t.Errorf("got a balance of %d with %d confirmed, %v, want 5 with 12", e.Balance, confirmed, err)
	}
}

func TestAGateDoesNotSeeHalfOfANewSession(t *testing.T) {
	s := newSlicer(t, 1)
	key := consensustest.NewWallet(7)
	payment := s.pay(key, s.poor, 1).Intent
	payment.From = s.rich.Public
	payment.Signer = &key.Public

	session := s.take(s.signed(intent.Intent{
		Kind: intent.Session, To: &key.Public, Mint: payment.Mint, MaxVolume: 100, Actions: []intent.Action{"pay"},
	}))
	s.confirmed(session)
	old := s.Status.Status().Opening
	s.pass(testWindow)
	s.settled(session)

	err := old.Admit(&payment, payment.Created, nil)
	if refusal, ok := errors.AsType[*intent.Error](err); !ok || refusal.Code != intent.UnknownSession {
		t.Errorf("the gate before the session: got %v, want %s", err, intent.UnknownSession)
	}

	if err := s.Status.Status().Opening.Admit(&payment, payment.Created, nil); err != nil {
		t.Errorf("the gate after the session: got %v, want the payment admitted", err)
	}
}

// The vault shows a second height that no peer has, so the node never opens the newest cut.
func TestANodeThatIsBehindAnswersFromTheHeightThatItShows(t *testing.T) {
	s := newSlicer(t, 4)
	id := s.payment(5)
	rival := s.rivalHeader()

	var shown *Status

	s.change(func() {
		s.Certificates = onePeer{rival.Certificate}
		s.vault.Settle(rival)
		s.Vault = oneAhead{s.vault}
	})
	s.settled(id)
	s.do(func() { shown = s.Status.Status() })

	e, _, err := shown.Opening.Account(s.poor.Public, s.File.Mints[0].Mint)
	if got := shown.Opening.SettledHeight(); err != nil || shown.Height != 1 || got != 1 || e.Balance != 5 {
		t.Errorf("got height %d with the gate of %d and a balance of %d, %v, want 1, 1 and 5",
			shown.Height, got, e.Balance, err)
	}
}

// oneAhead is a vault with one more event, which settles height 2.
type oneAhead struct{ Vault }

func (v oneAhead) Head() (ledger.Cut, uint64) {
	head, slot := v.Vault.Head()
	return head.After(&ledger.Event{Number: head.Number + 1, Tag: ledger.EventSettled, Height: 2}), slot
}

func (v oneAhead) Events(after, to uint64) ([]ledger.Event, error) {
	head, _ := v.Vault.Head()
	list, err := v.Vault.Events(min(after, head.Number), min(to, head.Number))

	if to > head.Number {
		list = append(list, ledger.Event{Number: to, Tag: ledger.EventSettled, Height: 2})
	}

	return list, err
}
