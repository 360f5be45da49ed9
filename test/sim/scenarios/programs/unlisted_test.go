package programs

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
	"github.com/phantom-paradox/paradox/sheets/payout"
	"github.com/phantom-paradox/paradox/test/sim/scenarios"
)

// planAgain returns the state that a plan gives the row, and the plan's error.
func planAgain(ctx context.Context, c scenarios.Call) scenarios.Outcome {
	n := must(network.Parse(must(os.ReadFile(filepath.Join(c.Home, "network.json"))))).Intents()
	node := must(client.New(c.Nodes[0])).WithTransport(c.Transport)

	box := must(node.OpenOutbox(c.Outbox))
	defer box.Close()

	text := fmt.Sprintf("address,amount,reference\n%s,%s,rent\n", intent.Key(c.To), scenarios.Amount)
	p := &payout.Payout{
		Sheet:   must(payout.ReadMapped(strings.NewReader(text), n, scenarios.Money, openitems.Options{}, nil)),
		Network: n, Node: node, Outbox: box, Dir: c.Outbox, Rounds: paymenthistory.NewRounds(c.Home, n),
		Key: solana.PrivateKey(c.Key), Timeout: scenarios.Timeout, Now: time.Now,
	}
	must(p.Plan(ctx))

	return scenarios.Outcome{End: scenarios.Taken, Text: fmt.Sprintf("%s %v", p.Sheet.Rows[0].State, p.Unlisted())}
}

func TestAPayoutFailsForAPaidRowThatACompleteHistoryLacks(t *testing.T) {
	for name, mishap := range map[string]func(*scenarios.Script){
		"well": (*scenarios.Script).Heal, "pruned": (*scenarios.Script).Prune, "marked": (*scenarios.Script).Stall,
		"restored": (*scenarios.Script).Restore,
	} {
		for _, runs := range []int{1, 2} { // The second run stores the node's listing of the payment.
			scenarios.Follow(t, Library, scenarios.Wage, func(s *scenarios.Script) {
				s.Copy()

				for range runs {
					s.Call()
				}

				mishap(s)

				got := s.Run(planAgain).Text
				want := name == "restored"

				if !strings.HasPrefix(got, "paid") || strings.Contains(got, "lacks 1 row") != want {
					t.Errorf("%s after %d runs: got %q, want it paid, with an error: %t", name, runs, got, want)
				}
			})
		}
	}
}
