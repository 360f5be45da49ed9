//go:build compat

package compat

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/wire"
)

// A subscription is an hourly one that a merchant has charged once. Its customer's key is subscriptions/NAME.json.
type subscription struct {
	Name     string `json:"name"`
	Language string `json:"language"`
	// Store is a path within the fixture, or empty for PostgreSQL.
	Store  string `json:"store,omitempty"`
	Charge charge `json:"charge"`
}

// A charge is a payment with the time that it has bought, in Unix seconds.
type charge struct {
	ID    string `json:"id"`
	From  int64  `json:"from"`
	Until int64  `json:"until"`
}

func (s subscription) customer() string { return "subscriptions/" + s.Name }

func (f *fixture) subscriptionJob(t *testing.T, tr tree, s subscription, node, database string) job {
	j := job{
		Node: node, Network: f.path("net/network.json"), Key: f.path(s.customer() + ".json"), Store: f.path(s.Store),
		To: f.address(t, tr, "payee"), Amount: "2", Reference: "customer " + s.Name,
		Secret: strings.Repeat("a secret of a test", 2),
	}
	if s.Store == "" {
		j.Store = database
	}

	return j
}

// approve lets the customer approve the subscription of a merchant's job, as the wallet page does.
func approve(t *testing.T, tr tree, j job) {
	t.Helper()

	j.Store = ""
	_, err := output(program(t.Context(), t, tr, javaScript, "subscription", j))
	must(t, err)
}

// charged runs a merchant's job until it answers "paid". It answers "waiting" in the last seconds of a period.
func charged(t *testing.T, tr tree, net *process, language string, j job) (c charge) {
	t.Helper()

	net.until(t, "a paid subscription for "+j.Reference, func() bool {
		out, err := output(program(t.Context(), t, tr, language, "subscription", j))
		must(t, err)

		if out == "waiting" {
			return false
		}

		if _, err := fmt.Sscanf(out, "paid %s %d %d", &c.ID, &c.From, &c.Until); err != nil {
			t.Fatalf("%s: got %q, want a paid subscription", j.Reference, out)
		}

		return true
	})

	return c
}

// storeSubscriptions charges a subscription in each kind of outbox.
func (f *fixture) storeSubscriptions(t *testing.T, release tree, net *process, database string) {
	must(t, os.Mkdir(f.path("subscriptions"), 0o700))

	for _, s := range []subscription{
		{Name: "js", Language: javaScript, Store: "subscriptions/js"},
		{Name: "python", Language: python, Store: "subscriptions/python.db"},
		{Name: "js-postgres", Language: javaScript},
		{Name: "python-postgres", Language: python},
	} {
		net.await(t, "/api/wallets/"+f.newWallet(t, release, s.customer()), funded)

		j := f.subscriptionJob(t, release, s, net.api, database)
		approve(t, release, j)

		s.Charge = charged(t, release, net, s.Language, j)
		net.await(t, "/api/intents/"+s.Charge.ID, settled)

		f.Subscriptions = append(f.Subscriptions, s)
	}
}

// openSubscriptions charges each subscription at the time of its freezing, and then today.
func (f *fixture) openSubscriptions(t *testing.T, current tree, net *process, database string) {
	for _, s := range f.Subscriptions {
		fr := f.front(t, net.api, rewinding)
		j := f.subscriptionJob(t, current, s, fr.url, database)
		j.Clock = f.Time

		if got := charged(t, current, net, s.Language, j); got != s.Charge || len(fr.ids()) > 0 {
			t.Errorf("%s in its paid time: got %+v and the new intents %v, want only %+v", j.Reference, got, fr.ids(), s.Charge)
		}

		f.wantContinued(t, current, s, net, database)
	}
}

// wantContinued checks that a subscription is charged again only once its stored time is over, and then once.
func (f *fixture) wantContinued(t *testing.T, current tree, s subscription, net *process, database string) {
	route := "/api/wallets/" + f.address(t, current, s.customer())
	j := f.subscriptionJob(t, current, s, net.api, database)

	// An approval lasts for a year, so its customer has to renew it by then.
	sessions := get[wire.Wallet](t, net, route).StandingSessions
	if len(sessions) == 0 || time.Until(time.Unix(sessions[0].Expires, 0)) < time.Hour {
		approve(t, current, j)
	}

	got := charged(t, current, net, s.Language, j)
	want := []string{s.Charge.ID}

	if got != s.Charge {
		if got.From < s.Charge.Until {
			t.Errorf("%s today: got %+v, want no time that %+v has paid for", j.Reference, got, s.Charge)
		}

		net.await(t, "/api/intents/"+got.ID, settled)
		want = []string{got.ID, s.Charge.ID}
	}

	var paid []string
	for _, row := range get[wire.History](t, net, route+"/history?kind=pay").History {
		paid = append(paid, row.ID.String())
	}

	if !slices.Equal(paid, want) {
		t.Errorf("%s: got the payments %v, want %v", j.Reference, paid, want)
	}
}
