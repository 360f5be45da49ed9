package cli

import (
	"context"
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/test/sim/scenarios"
)

// A commandRun changes the call of a script, and can answer at a terminal.
type commandRun struct {
	change  func(*scenarios.Call)
	answers string
}

func (r commandRun) in(s *scenarios.Script) scenarios.Outcome {
	run := func(ctx context.Context, home string, args []string) (int, string) {
		if r.answers == "" {
			return ExecuteIn(ctx, home, args)
		}

		var said strings.Builder

		a := &app{out: &said, err: &said, environ: []string{"PARADOX_HOME=" + home}, userDir: home, now: time.Now}
		a.in = strings.NewReader(r.answers)
		a.readSecret = func(string) (string, error) { return "", nil }
		exit := execute(ctx, a, slices.DeleteFunc(args, func(arg string) bool { return arg == "--yes" }))

		return exit, said.String()
	}

	return s.Run(func(ctx context.Context, c scenarios.Call) scenarios.Outcome {
		r.change(&c)
		return scenarios.Commands(run, nil).Current(ctx, c)
	})
}

func withReference(reference string) commandRun {
	return commandRun{change: func(c *scenarios.Call) { c.Reference = reference }}
}

func forgetting(reference string) commandRun {
	return commandRun{change: func(c *scenarios.Call) {
		c.Wish = scenarios.Forget
		c.Reference = reference
	}}
}

func wantPayments(
	t *testing.T, s *scenarios.Script, got scenarios.Outcome, end scenarios.End, text string, payments int,
) {
	t.Helper()

	if got.End != end || !strings.Contains(got.Text, text) || s.Payments() != payments {
		t.Errorf("got %s: %q and %d payments, want %s: %q and %d", got.End, got.Text, s.Payments(), end, text, payments)
	}
}

// loseAnswer lets a command without a reference pay and fail, and a week pass. It returns the error.
func loseAnswer(s *scenarios.Script) string {
	s.Mute()

	got := withReference("").in(s)

	s.Heal()
	s.Wait(7 * 24 * time.Hour)

	return got.Text
}

func TestALateRepeatOfAFailedCommandStops(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		said := loseAnswer(s)
		if strings.Contains(said, "is safe") {
			t.Errorf("got %q, want no promise that a plain repeat is safe", said)
		}

		reference := namedReference(t, said)
		wantPayments(t, s, withReference("").in(s), scenarios.Failed, "add --reference "+reference, 1)
		wantPayments(t, s, withReference("second").in(s), scenarios.Paid, "", 2)
		wantPayments(t, s, withReference("").in(s), scenarios.Failed, "add --reference "+reference, 2)
		wantPayments(t, s, withReference(reference).in(s), scenarios.Paid, "", 2)
		wantPayments(t, s, withReference("").in(s), scenarios.Paid, "", 3)
	})
}

func TestATerminalAsksAboutAFailedCommand(t *testing.T) {
	for answers, want := range map[string]struct {
		end      scenarios.End
		payments int
	}{
		"c\n": {scenarios.Paid, 1}, "a\ny\n": {scenarios.Paid, 2},
		"\n": {scenarios.Failed, 1}, "y\ny\n": {scenarios.Failed, 1},
	} {
		scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
			loseAnswer(s)

			repeat := withReference("")
			repeat.answers = answers
			wantPayments(t, s, repeat.in(s), want.end, "", want.payments)
		})
	}
}

func TestAForgottenCommandStopsNoOther(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		wantPayments(t, s, forgetting(namedReference(t, loseAnswer(s))).in(s), scenarios.Taken, "", 1)
		wantPayments(t, s, withReference("").in(s), scenarios.Paid, "", 2)
		wantPayments(t, s, forgetting("rent").in(s), scenarios.Failed, "has signed nothing", 2)

		s.Call()
		wantPayments(t, s, forgetting("rent").in(s), scenarios.Failed, "it stays paid", 3)
	})
}

func TestACommandThatHasSignedNothingStopsNoOther(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		s.Stop()

		if got := withReference("").in(s); strings.Contains(got.Text, "--reference") {
			t.Errorf("got %q, want no reference", got.Text)
		}

		s.Heal()
		wantPayments(t, s, withReference("").in(s), scenarios.Paid, "", 1)
	})
}

// asUnnamed stores the one record of a home as 0.10.0 stores an uncertain payment without a reference.
func asUnnamed(t *testing.T) commandRun {
	return commandRun{change: func(c *scenarios.Call) {
		files, _ := filepath.Glob(filepath.Join(c.Outbox, "*.intent"))
		must(t, os.Rename(files[0], filepath.Join(c.Outbox, rand.Text()+".open")))

		c.Reference = ""
	}}
}

func TestAnUncertainPaymentOfTheLastReleaseStopsEachEqualCommand(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		loseAnswer(s)

		reference := namedReference(t, asUnnamed(t).in(s).Text)
		wantPayments(t, s, s.Call(), scenarios.Failed, "paradox intent forget "+reference, 1)

		for range 2 {
			wantPayments(t, s, withReference(reference).in(s), scenarios.Paid, "", 1)
		}

		wantPayments(t, s, withReference("").in(s), scenarios.Paid, "", 2)
	})
}

func payingAgain(reference string) commandRun {
	return commandRun{change: func(c *scenarios.Call) {
		c.Reference = reference
		c.PayAgain = true
	}}
}

func TestAReferenceStopsAtTheNewestEqualPaymentOfAnotherHome(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		s.PayElsewhere(scenarios.Amount)
		wantPayments(t, s, withReference("January").in(s), scenarios.Failed, "pass --pay-again", 1)
		wantPayments(t, s, payingAgain("January").in(s), scenarios.Paid, "", 2)
		wantPayments(t, s, withReference("February").in(s), scenarios.Paid, "", 3)
		wantPayments(t, s, withReference("").in(s), scenarios.Paid, "", 4)
		wantPayments(t, s, withReference("March").in(s), scenarios.Paid, "", 5)

		s.PayElsewhere("1")
		wantPayments(t, s, withReference("April").in(s), scenarios.Paid, "", 7)

		s.PayElsewhere(scenarios.Amount)
		wantPayments(t, s, withReference("April").in(s), scenarios.Paid, "", 8)
		wantPayments(t, s, withReference("May").in(s), scenarios.Failed, "pass --pay-again", 8)
	})
}

func TestAnExpiredReferenceIsNotRenewedBesideANewerEqualPayment(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		s.Deafen()
		s.Call()
		s.Heal()
		s.Wait(time.Hour)
		s.PayRowAhead()

		wantPayments(t, s, s.Call(), scenarios.Failed, "pass --pay-again", 1)
		wantPayments(t, s, payingAgain("rent").in(s), scenarios.Paid, "", 2)
	})
}

func TestAReferenceStopsIfMissingHeightsMayHideItsPayment(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		withReference("January").in(s)
		s.Prune()
		wantPayments(t, s, withReference("February").in(s), scenarios.Paid, "", 2)

		s.PayElsewhere(scenarios.Amount)
		s.Prune()
		wantPayments(t, s, withReference("March").in(s), scenarios.Failed, "may have paid it unseen", 3)
		wantPayments(t, s, payingAgain("March").in(s), scenarios.Paid, "", 4)

		s.Prune()
		wantPayments(t, s, withReference("April").in(s), scenarios.Paid, "", 5)

		s.Copy()
		s.Stall()
		wantPayments(t, s, withReference("May").in(s), scenarios.Failed, "may have paid it unseen", 5)
	})
}
