package cli

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/node/webhook"
)

// A customer pays a shop one order after the other, and repeats each until it is confirmed.
type customer struct {
	confirmed chan struct{} // confirmed gets a value after a payment, if somebody waits for one.
	done      sync.WaitGroup
	finish    context.CancelFunc
	paid      []string // paid has the ids of the payments. It may be read after stop.
}

func (o operators) startCustomer(shop string) *customer {
	goesOn, finish := context.WithCancel(o.t.Context())
	c := &customer{confirmed: make(chan struct{}), finish: finish}
	o.t.Cleanup(c.stop)

	c.done.Go(func() {
		for isOpen := false; isOpen || goesOn.Err() == nil; {
			var result struct{ ID string }

			out, err := paradox(o.t, o.words("pay 0.01 TUSD %s --reference order-%d --key ./anna.json --home ./net/you "+
				"--wait confirmed --timeout 10s --yes --json", shop, len(c.paid))...).Output()
			if isOpen = err != nil || json.Unmarshal(out, &result) != nil; !isOpen {
				c.paid = append(c.paid, result.ID)

				select {
				case c.confirmed <- struct{}{}:
				default:
				}
			}

			if backoff.Sleep(o.t.Context(), 100*time.Millisecond) != nil {
				return
			}
		}
	})

	return c
}

// awaitPayment waits for a payment that has begun after the call.
func (c *customer) awaitPayment(t *testing.T) {
	t.Helper()

	for range 2 {
		select {
		case <-c.confirmed:
		case <-time.After(patience):
			t.Fatal("got no confirmed payment, want the network to go on")
		}
	}
}

func (c *customer) stop() {
	c.finish()
	c.done.Wait()
}

// settledAtWebhook starts a shop's service, and returns its address and the ids that it has heard of as settled.
func settledAtWebhook(t *testing.T) (url string, heard *sync.Map) {
	heard = new(sync.Map)
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m webhook.Message
		if json.NewDecoder(r.Body).Decode(&m) != nil {
			w.WriteHeader(http.StatusBadRequest)
		}

		for _, payment := range m.Data.Intents {
			if m.Type == "wallet.settled" {
				heard.Store(payment.ID.String(), true)
			}
		}
	}))
	t.Cleanup(service.Close)

	return service.URL, heard
}

// movesIn takes ./node.move into a new home with the settings of another, and starts its node.
func (o operators) movesIn(home, settingsOf string) *process {
	o.t.Helper()

	settings, err := os.ReadFile(filepath.Join(o.home, settingsOf, "config.toml"))
	must(o.t, err)
	must(o.t, os.Mkdir(filepath.Join(o.home, home), 0o700))
	o.saves(home+"/config.toml", string(settings))

	o.gets(exitOK, "with the state of height", "move in ./node.move --home %s --passphrase-file ./pass", home)
	must(o.t, os.Remove(filepath.Join(o.home, "node.move")))

	return o.starts("run --home %s", home)
}

func (o operators) movesOut(home string) {
	o.t.Helper()
	o.gets(exitOK, "of free space", "move out ./node.move --home %s --seal ./pass --yes", home)
}

// Both members must vote, so each payment shows that the one that has moved does.
func TestAllNodesMoveTwiceUnderLoadAndNothingIsLost(t *testing.T) {
	t.Parallel()

	const first, second = "./net/nodes/member1", "./net/nodes/member2"

	o := newOperators(t, 2, "--window 1s")
	site := httptest.NewServer(http.FileServer(http.Dir(filepath.Join(o.home, "net"))))
	t.Cleanup(site.Close)

	shop := o.newWallet("./shop.json")
	o.newWallet("./anna.json")
	o.saves("pass", "some words\n")

	service, heard := settledAtWebhook(t)
	for _, setting := range []string{
		"webhook.secret whsec_" + strings.Repeat("A", 32), "webhook.wallets " + shop, "admin.listen " + freeAddress(t),
	} {
		o.does("config set %s --home %s", setting, first)
	}

	o.does("config set webhook.url %s --home %s", service, first)

	one := o.starts("run --home %s", first)
	two := o.starts("run --home %s", second)

	o.deploys(site.URL+"/network.json", "--await-keys")
	o.awaits("its calls began at height 1", "health --home %s", first)

	anna := o.startCustomer(shop)
	anna.awaitPayment(t)
	o.awaits(`"height":1`, "statement 1 %s --json --home ./net/you", shop)

	o.movesOut(first) // It runs.
	one.stop()
	one = o.movesIn("./second-home", first)

	anna.awaitPayment(t)

	two.stop()
	o.movesOut(second)
	o.does("akash move in ./node.move --home ./cloud --passphrase-file ./pass")
	must(t, os.Remove(filepath.Join(o.home, "node.move")))
	anna.awaitPayment(t)

	one.stop()
	o.movesOut("./second-home")
	o.movesIn("./third-home", first)
	anna.awaitPayment(t)

	o.gets(exitOK, "of free space", "akash move out ./node.move --home ./cloud --seal ./pass --yes")
	o.movesIn("./back-home", second)
	anna.awaitPayment(t) // The old lease is still open.
	o.does("akash close --home ./cloud --yes")
	anna.stop()

	for _, home := range []string{"./third-home", "./back-home"} {
		o.does("intent show %s --wait settled --home %s", anna.paid[len(anna.paid)-1], home)

		for _, id := range anna.paid {
			o.does("receipt verify %s --home %s", id, home)
		}

		o.does("batch export --all --out %s-exports --home %s", home, home)
		o.does("batch verify --from %s-exports --home %[1]s", home)
	}

	o.awaitCalls(heard, anna.paid)
	o.awaits("its calls began at height 1", "health --home ./third-home")
}

// awaitCalls waits until a webhook has heard of some payments.
func (o operators) awaitCalls(heard *sync.Map, ids []string) {
	o.t.Helper()

	ctx, cancel := context.WithTimeout(o.t.Context(), patience)
	defer cancel()

	for i, id := range ids {
		for _, ok := heard.Load(id); !ok; _, ok = heard.Load(id) {
			if backoff.Sleep(ctx, 50*time.Millisecond) != nil {
				o.t.Fatalf("got no call about order %d, want one for each of %d", i, len(ids))
			}
		}
	}
}
