package cli

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/cli/internal/lives"
	"github.com/phantom-paradox/paradox/intent"
)

// scripted runs a script with the command pay.
func scripted(t *testing.T, wish lives.Wish, script func(*lives.Script)) {
	lives.Follow(t, lives.Commands(ExecuteIn, nil).Current, wish, script)
}

func wantEqualNamed(t *testing.T, got lives.Outcome, equal intent.ID) {
	t.Helper()

	if !strings.Contains(got.Text, "equal payment "+equal.String()) || strings.Contains(got.Text, "--renew") {
		t.Errorf("got %q, want a warning of %s in place of the advice", got.Text, equal)
	}
}

func TestPayNamesAnEqualPaymentThatHasItsNonce(t *testing.T) {
	scripted(t, lives.Invoice, func(s *lives.Script) {
		s.Expire()

		equal := s.PayElsewhere(lives.Amount)
		wantEqualNamed(t, s.Call(), equal)

		if got := s.Renew(); got.End != lives.Paid || s.Payments() != 2 {
			t.Errorf("the renewal of a second debt: got %q and %d payments, want 2", got.Text, s.Payments())
		}
	})
}

func TestPayNamesAnEqualPaymentThatWinsDuringItsWait(t *testing.T) {
	scripted(t, lives.Invoice, func(s *lives.Script) {
		got, equal := s.Race()
		wantEqualNamed(t, got, equal)
	})
}

func TestPayAdvisesARenewalAfterAnotherPayment(t *testing.T) {
	scripted(t, lives.Invoice, func(s *lives.Script) {
		s.Expire()
		s.PayElsewhere("1")

		if got := s.Call(); !strings.Contains(got.Text, "repeat the command with --renew") {
			t.Errorf("got %q, want the advice to renew", got.Text)
		}
	})
}
