//go:build compat

package compat

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// openSales checks that each x402 payer learns of its charge, and gets the answer that its seller has stored.
func (f *fixture) openSales(t *testing.T, current tree, net *process) {
	for language, id := range f.Sales {
		fr := f.front(t, net.api, rewinding)
		j := f.saleJob(t, current, language, fr.url)
		j.Clock = f.Time
		want := []string{id, "stored"}

		if f.Version == "0.4.0" { // Its payer has not stored the request, so it cannot ask again.
			j.Resume = true
			want = want[:1]
		}

		out, err := output(program(t.Context(), t, current, language, "sale", j))
		if got := lines(out); err != nil || !slices.Equal(got, want) {
			t.Errorf("x402 in %s: got %q, %v, want %q", language, got, err, want)
		}
	}
}

// openOutboxes opens each outbox at the time of its freezing, and then today.
func (f *fixture) openOutboxes(t *testing.T, current tree, net *process, database string) {
	for _, o := range f.Outboxes {
		if !f.isLive {
			f.wantResumed(t, current, o, net, database)
			f.wantStoredIDs(t, current, o, net, database)
		}

		f.wantEachPaidOnce(t, current, o, net, database)
	}
}

// wantResumed checks that a restart sends the uncertain payments as they are stored, and that it does not send a
// payment which its caller has given up. If a record does not show which of the two it is, it is not sent.
func (f *fixture) wantResumed(t *testing.T, current tree, o outbox, net *process, database string) {
	if o.Language == python { // It has no such call.
		return
	}

	fr := f.front(t, net.api, rewinding)
	j := f.job(o, fr.url, database, payment{})
	j.Resume = true
	f.callThen(t, current, o, j)

	sent := fr.ids()
	for _, p := range o.Payments {
		isSent := slices.Contains(sent, p.ID)
		mustBeSent := p.Outcome == uncertain && (p.Reference == "" || o.Store == "" || f.ShowsRefusals)

		if p.Outcome != paid && isSent != mustBeSent {
			t.Errorf("%s, resuming: got sent = %t for %+v, want %t", o.Name, isSent, p, !isSent)
		}
	}

	o.wantOnlyStored(t, sent)
}

// repeat returns the job that makes a payment again, and reports whether its program would. The job of an uncertain
// payment without a reference comes back with one.
func (f *fixture) repeat(o outbox, node, database string, p payment) (job, bool) {
	j := f.job(o, node, database, p)
	if p.Reference == "" && p.Outcome == uncertain {
		j.Reference = "named-since"
		j.Continues = true
	}

	return j, j.Reference != ""
}

// wantStoredIDs repeats each job at the time of the freezing.
func (f *fixture) wantStoredIDs(t *testing.T, current tree, o outbox, net *process, database string) {
	fr := f.front(t, net.api, rewinding)

	for _, p := range o.Payments {
		j, isRepeated := f.repeat(o, fr.url, database, p)
		if !isRepeated {
			continue
		}

		if got := f.callThen(t, current, o, j); got != p.ID {
			t.Errorf("%s, repeating %s: got intent %s, want %s", o.Name, j.Reference, got, p.ID)
		}
	}

	o.wantOnlyStored(t, fr.ids())
}

func (o outbox) wantOnlyStored(t *testing.T, sent []string) {
	t.Helper()

	for _, id := range sent {
		if !slices.ContainsFunc(o.Payments, func(p payment) bool { return p.ID == id }) {
			t.Errorf("%s: got the new intent %s, want only stored ones", o.Name, id)
		}
	}
}

// wantEachPaidOnce repeats each job today, when an open one may have expired, and reads the wallet's history.
func (f *fixture) wantEachPaidOnce(t *testing.T, current tree, o outbox, net *process, database string) {
	var ids []string

	var want, got []uint64

	for _, p := range o.Payments {
		j, isRepeated := f.repeat(o, net.api, database, p)
		if isRepeated || p.Outcome == paid {
			want = append(want, uint64(p.Amount)*unit)
		}

		if !isRepeated {
			continue
		}

		id := f.callNow(t, current, o, j)
		if (p.Outcome == paid || f.isLive) && id != p.ID {
			t.Errorf("%s, repeating %s today: got intent %s, want %s", o.Name, j.Reference, id, p.ID)
		}

		ids = append(ids, id)
	}

	for _, id := range ids {
		net.await(t, "/api/intents/"+id, settled)
	}

	var history wire.History

	route := "/api/wallets/" + f.address(t, current, "outboxes/"+o.Name) + "/history"
	must(t, json.Unmarshal([]byte(net.await(t, route, `"history"`)), &history))

	for _, row := range slices.Concat(history.History, history.Unsettled) {
		if row.Type == "intent" {
			got = append(got, *row.Amount)
		}
	}

	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("%s: got payments of %v, want %v", o.Name, got, want)
	}
}

// continuation matches the advice of a command that has stopped at an equal payment without a reference.
var continuation = regexp.MustCompile(`add --reference (\S+) to continue`)

// callNow makes a call with the checkout's client or command, and returns the id of its payment.
func (f *fixture) callNow(t *testing.T, current tree, o outbox, j job) string {
	t.Helper()

	if o.Language == goLanguage {
		return f.callGo(t, j)
	}

	id, err := f.pay(t, current, o, j)
	if found := continuation.FindStringSubmatch(fmt.Sprint(err)); found != nil && j.Continues {
		j.Reference = found[1]
		id, err = f.pay(t, current, o, j)
	}

	must(t, err)

	return id
}

// callThen is callNow at the time of the freezing. No command has a clock to set, so the Go client opens its outbox.
func (f *fixture) callThen(t *testing.T, current tree, o outbox, j job) (id string) {
	t.Helper()

	j.Clock = f.Time
	if o.Language == javaScript || o.Language == python {
		return f.callNow(t, current, o, j)
	}

	synctest.Test(t, func(t *testing.T) {
		<-time.After(time.Until(time.Unix(j.Clock, 0)))

		id = f.callGo(t, j)
	})

	return id
}

// callGo does a job with the Go client of this process.
func (f *fixture) callGo(t *testing.T, j job) string {
	node, err := client.New(j.Node)
	must(t, err)

	// An idle connection would keep virtual time from advancing.
	box, err := node.WithTransport(&http.Transport{DisableKeepAlives: true}).OpenOutbox(j.Store)
	must(t, err)

	defer box.Close()

	if j.Resume {
		_, err := box.Resume(t.Context())
		must(t, err)

		return ""
	}

	key := readKey(t, j.Key)
	payer := intent.Key(key[ed25519.SeedSize:])
	net := f.network(t).Intents()

	wish := client.Wish{Reference: j.Reference, Wallet: payer, Signer: payer}
	wish.Sign = func(i *intent.Intent) (*intent.Signed, error) { return intent.Sign(key, net, *i) }
	wish.Draft = func(nonce uint64) (*intent.Intent, error) {
		b := draft.Builder{From: payer, Signer: payer, Nonce: nonce, Now: time.Now()}
		return b.Pay(net, j.Amount, "TUSD", j.To)
	}

	sent := box.SubmitAll(t.Context(), net, []client.Wish{wish})[0]
	if e, ok := errors.AsType[*client.UnfinishedError](sent.Err); ok && j.Continues {
		wish.Reference = e.Reference
		sent = box.SubmitAll(t.Context(), net, []client.Wish{wish})[0]
	}

	if sent.Err != nil || sent.Code != "" {
		t.Fatalf("repeating %s in %s: got %v %s, want an intent", j.Reference, j.Store, sent.Err, sent.Detail)
	}

	return sent.ID.String()
}

func readKey(t *testing.T, path string) (key ed25519.PrivateKey) {
	text, err := os.ReadFile(path)
	must(t, err)
	must(t, json.Unmarshal(text, &key))

	return key
}
