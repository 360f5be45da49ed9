package client

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

type webhookCall struct {
	Why, Body, Type string
	Secret          *string
	Headers         map[string]string
	Payments        int
	Shares          int
	Unreadable      int
}

type webhookCalls struct {
	Secret  string
	Now     int64
	Payment struct {
		ID             intent.ID
		From, To, Mint intent.Key
		Memo           string
		BaseUnits      uint64 `json:"base_units,string"`
	}
	Valid, Invalid []webhookCall
}

func readWebhookCalls(t testing.TB) (v webhookCalls) {
	t.Helper()
	readVectors(t, "../../../clients/testdata/webhook.json", &v)
	return v
}

func TestWebhookCalls(t *testing.T) {
	n, v := vectorNetwork(t).Intents(), readWebhookCalls(t)
	read := func(c webhookCall) (*WebhookEvent, error) {
		r := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(c.Body))
		for name, value := range c.Headers {
			r.Header.Set(name, value)
		}
		return ReadWebhook(n, *cmp.Or(c.Secret, &v.Secret), r)
	}
	p := v.Payment
	want := WebhookPayment{ID: p.ID, From: p.From, To: p.To, Mint: p.Mint, Amount: p.BaseUnits, Memo: p.Memo}

	synctest.Test(t, func(t *testing.T) {
		<-time.After(time.Until(time.Unix(v.Now, 0)))
		for _, c := range v.Valid {
			e, err := read(c)
			if err != nil || e.Type != c.Type || len(e.Payments) != c.Payments || c.Payments > 0 && e.Payments[0] != want {
				t.Errorf("%s: got %+v, %v, want %s with %d of %+v", c.Why, e, err, c.Type, c.Payments, want)
			} else if len(e.Unreadable) != c.Unreadable {
				t.Errorf("%s: got the unreadable payments %v, want %d", c.Why, e.Unreadable, c.Unreadable)
			} else if len(e.Shares) != c.Shares || c.Shares > 0 && e.Shares[0].Amount != want.Amount {
				t.Errorf("%s: got the shares %+v, want %d of %+v", c.Why, e.Shares, c.Shares, want)
			}
		}
		for _, c := range v.Invalid {
			if _, err := read(c); !errors.Is(err, ErrWebhook) {
				t.Errorf("%s: got %v, want %v", c.Why, err, ErrWebhook)
			}
		}
	})
}

func TestAWebhookBodyIsBounded(t *testing.T) {
	n, secret := vectorNetwork(t).Intents(), readWebhookCalls(t).Secret
	for declared, mostRead := range map[int64]int{-1: maxWebhookBody + 1, maxWebhookBody + 2: 0} {
		body := strings.NewReader(strings.Repeat(" ", maxWebhookBody+2))
		r := httptest.NewRequest(http.MethodPost, "/", body)
		r.ContentLength = declared

		_, err := ReadWebhook(n, secret, r)
		if read := int(body.Size()) - body.Len(); read > mostRead || !strings.Contains(fmt.Sprint(err), "16 MiB") {
			t.Errorf("length %d: got %v after %d bytes, want the bound after at most %d", declared, err, read, mostRead)
		}
	}
}

func TestAWebhookPaymentPaysOnlyItsRequest(t *testing.T) {
	to, mint := intent.Key{1}, intent.Key{2}
	p := WebhookPayment{To: to, Mint: mint, Amount: 50, Memo: "a"}
	for r, want := range map[Request]bool{
		{To: to, Mint: mint, Amount: 50, Reference: "a"}:   true,
		{To: to, Mint: mint, Amount: 51, Reference: "a"}:   false,
		{To: to, Mint: mint, Amount: 50, Reference: "b"}:   false,
		{To: to, Mint: to, Amount: 50, Reference: "a"}:     false,
		{To: mint, Mint: mint, Amount: 50, Reference: "a"}: false,
	} {
		if got := p.Pays(&r); got != want {
			t.Errorf("%+v: got %t, want %t", r, got, want)
		}
	}
}

func FuzzParseWebhook(f *testing.F) {
	n, v := vectorNetwork(f).Intents(), readWebhookCalls(f)
	for _, c := range append(v.Valid, v.Invalid...) {
		f.Add([]byte(c.Body))
	}

	f.Fuzz(func(t *testing.T, body []byte) {
		e, err := parseWebhook(n, body)
		if err != nil {
			return
		}
		for _, p := range e.Payments {
			if _, ok := n.MintOf(p.Mint); !ok {
				t.Errorf("got the mint %s, want one of the network", p.Mint)
			}
		}
	})
}
