package rpc_test

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	sol "github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
)

// proxied returns a proxy before an endpoint that is at slot 1.
func proxied(t *testing.T) *rpctest.Proxy {
	t.Helper()
	p, err := rpctest.Start(newNode(t, solana.Hash{1}, 1).URL)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.Close() })
	return p
}

func rateLimits() map[string]rpctest.Answer {
	return map[string]rpctest.Answer{
		"a bare 429": {}, "public": rpctest.PublicLimit(), "Helius": rpctest.HeliusLimit(),
		"QuickNode by the day":    rpctest.QuickNodeLimit(),
		"QuickNode by the second": {Status: http.StatusOK, Code: -32007, Message: "15/second request limit reached"},
	}
}

func TestRateLimitsFailOver(t *testing.T) {
	for name, refusal := range rateLimits() {
		a, b := proxied(t), newNode(t, solana.Hash{1}, 2)
		p := pool(t, rpc.Config{Endpoints: []string{a.URL(), b.URL}})
		a.Set(rpctest.Faults{Refuse: 1, Refusal: refusal})
		if got := slot(t, p); got != 2 || p.Failovers() != 1 {
			t.Errorf("%s: got slot %d after %d failovers, want the second endpoint's after 1", name, got, p.Failovers())
		}

		read := func(_ *http.Request, r *http.Response) error {
			if body, err := io.ReadAll(r.Body); err != nil || !strings.Contains(string(body), "Method not found") {
				t.Errorf("%s: a callback got %q (%v), want the second endpoint's answer", name, body, err)
			}
			return nil
		}
		if err := p.RPCCallWithCallback(t.Context(), "getBalance", nil, read); err != nil {
			t.Errorf("%s: got %v with a callback, want no error", name, err)
		}
	}
}

func TestARefusedRequestIsKnownNotToHaveGoneOut(t *testing.T) {
	for name, refusal := range rateLimits() {
		a := proxied(t)
		p := pool(t, rpc.Config{Endpoints: []string{a.URL()}, Patience: time.Millisecond})
		a.Set(rpctest.Faults{Refuse: 1, Refusal: refusal})

		for _, c := range []chain.Client{p, p, p.Endpoints()[0], sol.New(a.URL())} {
			_, err := c.GetSlot(t.Context(), "")
			if !rpc.IsRateLimit(err) || !rpc.IsUndelivered(err) || !chain.IsTransient(err) {
				t.Errorf("%s, %T: got %v, want a transient rate limit of an undelivered request", name, c, err)
			}
		}
	}
}

func TestARequestThatWasCutMayHaveGoneOut(t *testing.T) {
	a, b := proxied(t), proxied(t)
	p := pool(t, rpc.Config{Endpoints: []string{a.URL(), b.URL()}, Patience: time.Millisecond})
	a.Set(rpctest.Faults{Refuse: 1})
	b.Set(rpctest.Faults{Cut: 1})
	if _, err := p.GetSlot(t.Context(), ""); !errors.Is(err, rpc.ErrNoEndpoint) || rpc.IsUndelivered(err) {
		t.Errorf("got %v, undelivered %t; want ErrNoEndpoint, and not undelivered", err, rpc.IsUndelivered(err))
	}
}

func TestARejectionIsNotFinalAfterASendThatMayHaveGoneOut(t *testing.T) {
	a, b := proxied(t), proxied(t)
	sends := []string{"sendTransaction"}
	b.Set(rpctest.Faults{Refuse: 1, Refusal: rpctest.Answer{Status: http.StatusOK, Code: -32002}, Methods: sends})
	for want, first := range map[bool]rpctest.Faults{true: {Cut: 1, Methods: sends}, false: {Refuse: 1, Methods: sends}} {
		a.Set(first)
		p := pool(t, rpc.Config{Endpoints: []string{a.URL(), b.URL()}})
		_, err := p.SendRawTransaction(t.Context(), []byte{1})
		if got := errors.Is(err, rpc.ErrNoEndpoint); err == nil || got != want || rpc.IsUndelivered(err) {
			t.Errorf("cut at the first endpoint %t: got %v, want ErrNoEndpoint %t", want, err, want)
		}
	}
}

func TestAgavesMeaningOfSharedCodesIsFinal(t *testing.T) {
	for code, text := range map[int]string{
		-32003: "Transaction signature verification failure",
		-32007: "Slot 5 was skipped, or missing due to ledger jump to recent snapshot",
	} {
		a := proxied(t)
		p := pool(t, rpc.Config{Endpoints: []string{a.URL()}})
		a.Set(rpctest.Faults{Refuse: 1, Refusal: rpctest.Answer{Status: http.StatusOK, Code: code, Message: text}})
		if _, err := p.GetSlot(t.Context(), ""); err == nil || rpc.IsUndelivered(err) || chain.IsTransient(err) {
			t.Errorf("code %d: got %v, want a final answer", code, err)
		}
	}
}

func TestAPoolWaitsOutARateLimit(t *testing.T) {
	a := proxied(t)
	a.Set(rpctest.Faults{Plan: rpctest.Plan{Calls: 1, Window: time.Second}, Refusal: rpctest.HeliusLimit()})
	for range 2 { // The second meets the limit with its first request, that for the genesis hash.
		slot(t, pool(t, rpc.Config{Endpoints: []string{a.URL()}}))
	}
}

func TestWhatOneEndpointLacksComesFromAnother(t *testing.T) {
	for _, code := range []int{-32001, -32004, -32009, -32010, -32011, -32019, -32020, -32601, -32615} {
		a, b := proxied(t), newNode(t, solana.Hash{1}, 2)
		p := pool(t, rpc.Config{Endpoints: []string{a.URL(), b.URL}})
		a.Set(rpctest.Faults{Refuse: 1, Refusal: rpctest.Answer{Status: http.StatusOK, Code: code}})
		for range 5 {
			if got := slot(t, p); got != 2 {
				t.Errorf("code %d: got slot %d, want the second endpoint's", code, got)
			}
		}
		if h := p.Health()[0]; h.Paused {
			t.Errorf("code %d: got %+v, want the first endpoint in use", code, h)
		}
	}
}

func TestANullTransactionIsAskedOfTheNextEndpoint(t *testing.T) {
	a, b := proxied(t), proxied(t)
	p := pool(t, rpc.Config{Endpoints: []string{a.URL(), b.URL()}})
	for _, proxy := range []*rpctest.Proxy{a, b} {
		proxy.Set(rpctest.Faults{Rewrite: func(string, []byte) []byte { return []byte(`{"result":null}`) }})
	}

	_, err := p.GetTransaction(t.Context(), solana.Signature{1}, nil)
	if n := b.Calls("getTransaction"); n != 1 || !errors.Is(err, sol.ErrNotFound) || chain.IsTransient(err) {
		t.Errorf("got %v after %d calls to the second endpoint, want a final ErrNotFound after 1", err, n)
	}
}

func TestUnreachableStorageIsAskedAgain(t *testing.T) {
	a := proxied(t)
	p := pool(t, rpc.Config{Endpoints: []string{a.URL()}})
	a.Set(rpctest.Faults{Refuse: 1, Refusal: rpctest.StorageUnreachable()})
	if _, err := p.GetSlot(t.Context(), ""); !chain.IsTransient(err) || a.Calls("getSlot") != 3 {
		t.Errorf("got %v after %d calls, want a transient error after 3", err, a.Calls("getSlot"))
	}
}

// ownFailures are errors that say nothing about the request, though some have the code of one that does.
func ownFailures() map[string]rpctest.Answer {
	return map[string]rpctest.Answer{
		"a revoked key":          {Status: http.StatusUnauthorized, Code: -32401, Message: "invalid api key provided"},
		"a key as a parameter":   {Status: http.StatusUnauthorized, Code: -32602, Message: "invalid api key"},
		"a blocked address":      {Status: http.StatusForbidden, Code: 403, Message: "Access forbidden"},
		"a gateway without node": {Status: http.StatusServiceUnavailable, Code: -32603, Message: "Internal error"},
		"a broken store":         {Status: http.StatusOK, Code: -32603, Message: "Internal error"},
		"a timeout":              {Status: http.StatusOK, Code: -32002, Message: "request timed out"},
		"a code of the future":   {Status: http.StatusOK, Code: -32099, Message: "?"},
	}
}

func TestAProvidersOwnFailureGoesToTheNextEndpoint(t *testing.T) {
	for name, failure := range ownFailures() {
		a, b := proxied(t), newNode(t, solana.Hash{1}, 2)
		p := pool(t, rpc.Config{Endpoints: []string{a.URL(), b.URL}, Rest: time.Hour})
		a.Set(rpctest.Faults{Refuse: 1, Refusal: failure})
		for range 10 {
			if got, err := p.GetSlot(t.Context(), ""); got != 2 {
				t.Fatalf("%s: got slot %d, %v, want the second endpoint's", name, got, err)
			}
		}
		if h := p.Health()[0]; !h.Paused || !strings.Contains(h.Error, failure.Message) {
			t.Errorf("%s: got health %+v, want the first endpoint paused, with its error", name, h)
		}
	}
}

func TestAProvidersOwnFailureLeavesASendOpenAndPausesNothing(t *testing.T) {
	for name, failure := range ownFailures() {
		a := proxied(t)
		p := pool(t, rpc.Config{Endpoints: []string{a.URL()}, Rest: time.Hour})
		a.Set(rpctest.Faults{Refuse: 1, Refusal: failure, Methods: []string{"sendTransaction"}})
		for _, c := range []*sol.Client{p.Client, p.Client, p.Client, p.Endpoints()[0].Client} {
			_, err := c.SendRawTransaction(t.Context(), []byte{1})
			if rpc.IsRejection(err) || rpc.IsUndelivered(err) || !chain.IsTransient(err) {
				t.Errorf("%s: got %v, want a transient error after which the transaction can land", name, err)
			}
		}
		slot(t, p)
	}
}

func TestAnEmptyAnswerGoesToTheNextEndpoint(t *testing.T) {
	a, b := proxied(t), newNode(t, solana.Hash{1}, 2)
	p := pool(t, rpc.Config{Endpoints: []string{a.URL(), b.URL}})
	a.Set(rpctest.Faults{Rewrite: func(string, []byte) []byte { return []byte(`{"jsonrpc":"2.0","id":1}`) }})
	if got := slot(t, p); got != 2 {
		t.Errorf("got slot %d, want the second endpoint's", got)
	}
}
