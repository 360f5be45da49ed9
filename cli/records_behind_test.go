package cli

import (
	"context"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
	"github.com/phantom-paradox/paradox/test/sim/scenarios"
	"github.com/phantom-paradox/paradox/wire"
)

func TestHistoryWarnsOfANodeThatIsBehind(t *testing.T) {
	for flag, want := range map[string]string{"--limit=5": wire.BehindNotice, "--json": `"behind":true`} {
		history := func(ctx context.Context, c scenarios.Call) scenarios.Outcome {
			args := []string{"history", intent.Key(c.Wallet).String(), "--node", c.Nodes[0], flag}

			exit, output := ExecuteIn(ctx, c.Home, args)
			if exit != 0 {
				t.Errorf("%s: got exit %d and %q, want 0", flag, exit, output)
			}

			return scenarios.Outcome{Text: output}
		}

		scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
			if got := s.Run(history); strings.Contains(got.Text, want) {
				t.Errorf("at a node that is in step: got %q, want no %s", got.Text, want)
			}

			s.Copy()
			s.Stall()

			if got := s.Run(history); !strings.Contains(got.Text, want) {
				t.Errorf("got %q, want %s", got.Text, want)
			}
		})
	}
}

func TestPayStopsAtANodeThatIsBehindAndCachesNothing(t *testing.T) {
	payInvoice := func(number string) scenarios.Program {
		return func(ctx context.Context, c scenarios.Call) (got scenarios.Outcome) {
			c.Reference = number
			c.IsHasty = true

			scenarios.Commands(func(ctx context.Context, home string, args []string) (exit int, _ string) {
				exit, got.Text = ExecuteIn(ctx, home, args)
				return exit, got.Text
			}, nil).Current(ctx, c)

			return got
		}
	}

	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		s.Copy()
		s.Stall()

		if got := s.Run(payInvoice("RE-1")); !strings.Contains(got.Text, wire.BehindNotice) || s.Payments() != 0 {
			t.Errorf("got %q and %d payments, want none, and the reason", got.Text, s.Payments())
		}

		s.Heal()

		if got := s.Run(payInvoice("RE-2")); strings.Contains(got.Text, wire.BehindNotice) {
			t.Errorf("once the node is in step: got %q, want no warning", got.Text)
		}
	})
}

// TestAMarkedHistoryIsIncomplete covers the commands of a clearing round, which print that reason.
func TestAMarkedHistoryIsIncomplete(t *testing.T) {
	scripted(t, scenarios.Invoice, func(s *scenarios.Script) {
		s.Copy()
		s.Stall()
		s.Run(func(ctx context.Context, c scenarios.Call) scenarios.Outcome {
			node, _ := client.New(c.Nodes[0])

			known, err := paymenthistory.Sources{Node: node.WithTransport(c.Transport), Wallet: c.Wallet,
				Dir: c.Outbox}.Read(ctx)
			if err != nil || known.Incomplete != wire.BehindNotice {
				t.Errorf("got %+v and %v, want %q", known, err, wire.BehindNotice)
			}

			return scenarios.Outcome{}
		})
	})
}
