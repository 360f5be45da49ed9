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
	"github.com/phantom-paradox/paradox/test/sim/lives"
)

// payWithoutMemo pays a row for which no payment from elsewhere has the reference as its memo.
func payWithoutMemo(ctx context.Context, c lives.Call) lives.Outcome {
	r := &run{Call: c, file: must(network.Parse(must(os.ReadFile(filepath.Join(c.Home, "network.json")))))}
	r.node = must(client.New(c.Nodes[0])).WithTransport(c.Transport)

	r.box = must(r.node.OpenOutbox(c.Outbox))
	defer r.box.Close()

	return r.paySheet(ctx, fmt.Sprintf("address,amount,reference,memo\n%s,%s,rent,\n", intent.Key(c.To), lives.Amount))
}

func TestAPayoutObjectsToARowWhoseNonceAnEqualPaymentHas(t *testing.T) {
	lives.Follow(t, payWithoutMemo, lives.Wage, func(s *lives.Script) {
		s.Expire()
		s.PayElsewhere(lives.Amount)

		if got := s.Renew(); !strings.Contains(got.Text, "it resembles the payment") || s.Payments() != 1 {
			t.Errorf("got %q and %d payments, want an objection and 1", got.Text, s.Payments())
		}
	})
}
