package node

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/webhook"
)

// A shop hears from its node that it was paid.
func TestAWebhookHearsOfAPayment(t *testing.T) {
	hearOfAPayment(t, newCluster(t, 1), "wallet.settled", (*cluster).pay)
}

// The call has the wallet's own share, and not the amount of the payment.
func TestAWebhookHearsOfAShare(t *testing.T) {
	hearOfAPayment(t, newCluster(t, 1), "wallet.settled", func(c *cluster, from, to *testWallet, n uint64) *intent.Signed {
		return c.split(from, &testWallet{Public: c.file.FeeOwner}, 500, "", shareFor(to, n))
	})
}

func TestAWebhookHearsOfAConfirmation(t *testing.T) {
	hearOfAPayment(t, newClusterWith(t, 1, func(f *network.File) {
		f.WithdrawDelay, f.DropTime = 36_000, 36_000
		f.Params.SetWindow(5*time.Minute, 1)
	}), "wallet.confirmed", (*cluster).pay)
}

func hearOfAPayment(
	t *testing.T, c *cluster, want string, pay func(c *cluster, from, to *testWallet, amount uint64) *intent.Signed,
) {
	t.Helper()
	calls := make(chan webhook.Message, 16)
	shop := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m webhook.Message
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		calls <- m
	}))
	t.Cleanup(shop.Close)

	payer, payee := c.wallet(0, 1000), c.wallet(1, 0)
	cfg := c.config(0, true)
	cfg.Settings.Webhook.URL, cfg.Settings.Webhook.Wallets = shop.URL, []string{payee.Public.String()}
	cfg.Settings.Webhook.Secret = "whsec_" + strings.Repeat("A", 32)
	cfg.Settings.Webhook.Confirmed = want == "wallet.confirmed"
	if err := c.startConfig(0, cfg); err != nil {
		t.Fatal(err)
	}
	c.seen()
	c.wait("the webhook begins", func() bool {
		_, err := os.Stat(filepath.Join(cfg.Settings.Home, "webhook"))
		return err == nil
	})
	c.submit(0, pay(c, payer, payee, 300))

	select {
	case m := <-calls:
		if m.Type != want {
			t.Errorf("got a call of the type %s, want %s", m.Type, want)
		}
		if list := m.Data.Intents; m.Data.Wallet != payee.Public || len(list) != 1 ||
			*list[0].Amount != 300 || *list[0].Counterparty != payer.Public {
			t.Errorf("the call is %+v, want 300 from %s", m, payer.Public)
		}
	case <-time.After(time.Minute):
		t.Error("no call came, want one about the payment")
	}
}
