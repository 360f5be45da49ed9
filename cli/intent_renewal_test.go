package cli

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/test/sim/scenarios"
)

// scripted runs a script with the command pay.
func scripted(t *testing.T, wish scenarios.Wish, script func(*scenarios.Script)) {
	scenarios.Follow(t, scenarios.Commands(ExecuteIn, nil).Current, wish, script)
}

func wantEqualNamed(t *testing.T, got scenarios.Outcome, equal intent.ID) {
	t.Helper()

	if !strings.Contains(got.Text, "equal payment "+equal.String()) || strings.Contains(got.Text, "--renew") {
		t.Errorf("got %q, want a warning of %s in place of the advice", got.Text, equal)
	}
}

func TestPayNamesAnEqualPaymentThatHasItsNonce(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		s.Expire()

		equal := s.PayElsewhere(scenarios.Amount)
		wantEqualNamed(t, s.Call(), equal)

		if got := s.Renew(); got.End != scenarios.Paid || s.Payments() != 2 {
			t.Errorf("the renewal of a second debt: got %q and %d payments, want 2", got.Text, s.Payments())
		}
	})
}

func TestPayNamesAnEqualPaymentThatWinsDuringItsWait(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		got, equal := s.Race()
		wantEqualNamed(t, got, equal)
	})
}

func TestPayAdvisesARenewalAfterAnotherPayment(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		s.Expire()
		s.PayElsewhere("1")

		if got := s.Call(); !strings.Contains(got.Text, "repeat the command with --renew") {
			t.Errorf("got %q, want the advice to renew", got.Text)
		}
	})
}

func TestPayPaysAnUndonePaymentOnce(t *testing.T) {
	for _, wish := range []scenarios.Wish{scenarios.Invoice, scenarios.Job} {
		scripted(t, wish, func(s *scenarios.Script) {
			s.Copy()
			s.Call()
			s.Restore()

			if got := s.Glance(); strings.Contains(got.Text, "is settled") {
				t.Errorf("%s: got %q, want it pending", wish, got.Text)
			}

			if got := s.Renew(); got.End != scenarios.Paid || s.Payments() != 1 {
				t.Errorf("%s: got %q and %d payments, want 1", wish, got.Text, s.Payments())
			}
		})
	}
}

func TestPayRenewsAnUndonePaymentThatHasLostItsNonce(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		s.Copy()
		s.Call()
		s.Restore()
		s.PayElsewhere("1")

		if got := s.Glance(); !strings.Contains(got.Text, "--renew") {
			t.Errorf("got %q, want the advice to renew", got.Text)
		}

		if got := s.Renew(); got.End != scenarios.Paid || s.Payments() != 2 {
			t.Errorf("got %q and %d payments, want it paid beside the other", got.Text, s.Payments())
		}
	})
}

func TestASettledPaymentStaysSoAtANodeThatCannotTell(t *testing.T) {
	for name, mishap := range map[string]func(*scenarios.Script){
		"offline": (*scenarios.Script).Stop, "lagging": (*scenarios.Script).Lag, "pruned": (*scenarios.Script).Prune,
	} {
		scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
			s.Copy()
			s.Call()
			s.Heal()
			mishap(s)

			if got := s.Glance(); got.End != scenarios.Taken || !strings.Contains(got.Text, "settled") || s.Payments() != 1 {
				t.Errorf("%s: got %q and %d payments, want it settled once", name, got.Text, s.Payments())
			}
		})
	}
}
