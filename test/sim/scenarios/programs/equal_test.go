package programs

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/test/sim/scenarios"
)

// payWithoutMemo pays a row for which no payment from elsewhere has the reference as its memo.
func payWithoutMemo(ctx context.Context, c scenarios.Call) scenarios.Outcome {
	r := &run{Call: c, file: must(network.Parse(must(os.ReadFile(filepath.Join(c.Home, "network.json")))))}
	r.node = must(client.New(c.Nodes[0])).WithTransport(c.Transport)

	r.box = must(r.node.OpenOutbox(c.Outbox))
	defer r.box.Close()

	return r.paySheet(ctx, fmt.Sprintf("address,amount,reference,memo\n%s,%s,rent,\n", intent.Key(c.To), scenarios.Amount))
}

func TestAPayoutObjectsToARowWhoseNonceAnEqualPaymentHas(t *testing.T) {
	scenarios.Follow(t, payWithoutMemo, scenarios.Wage, func(s *scenarios.Script) {
		s.Expire()
		s.PayElsewhere(scenarios.Amount)

		if got := s.Renew(); !strings.Contains(got.Text, "it resembles the payment") || s.Payments() != 1 {
			t.Errorf("got %q and %d payments, want an objection and 1", got.Text, s.Payments())
		}
	})
}
