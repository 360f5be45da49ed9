package rpc_test

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
)

// A conduct is how a provider treats a request. The zero value answers it at once.
type conduct struct {
	name   string
	delay  time.Duration
	status int
	// body replaces the right answer.
	body       string
	retryAfter time.Duration

	// refuses is set if a transaction does not go out. Otherwise it does, whatever the answer is.
	refuses bool
	// hangsUp closes the connection, isForeign shows another genesis hash, and lags shows an old slot.
	hangsUp, isForeign, lags bool
}

func errorBody(code int, message string) string {
	return fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"error":{"code":%d,"message":%q}}`, code, message)
}

func conducts() []conduct {
	return []conduct{
		{name: "works"},
		{name: "hangs", delay: time.Hour},
		{name: "hangs up", hangsUp: true},
		{name: "is of another cluster", isForeign: true},
		{name: "shows an old slot", lags: true},
		{name: "fails", status: http.StatusBadGateway, body: "down"},
		{name: "fails slowly", delay: 3 * time.Second, status: http.StatusBadGateway, body: "down"},
		{name: "blames the request", status: http.StatusBadGateway, body: errorBody(-32602, "Invalid params")},
		{name: "loses its node", body: errorBody(-32002, "upstream timed out")},
		{name: "serves a page", body: "<html>"},
		{name: "answers nothing", body: `{"jsonrpc":"2.0","id":1}`},
		{name: "is behind", refuses: true, body: errorBody(-32005, "Node is behind")},
		{name: "lacks the method", refuses: true, body: errorBody(-32601, "Method not found")},
		{name: "lacks its storage", refuses: true, body: errorBody(-32019, "Try again")},
		{name: "limits", refuses: true, status: http.StatusTooManyRequests, body: "slow down"},
		{name: "limits a method", refuses: true, body: errorBody(429, "Too many requests for a specific RPC call")},
		{name: "has no quota left", refuses: true, body: errorBody(-32003, "daily request limit reached")},
		{name: "asks for a pause", refuses: true, status: http.StatusTooManyRequests, retryAfter: 10 * time.Second},
		{name: "asks for a day", refuses: true, status: http.StatusTooManyRequests, retryAfter: 24 * time.Hour},
		{name: "rejects", refuses: true, body: errorBody(-32002, "Transaction simulation failed")},
	}
}

// longestPause is the longest time for which a pool may leave an endpoint alone.
const longestPause = 2 * time.Minute

// A provider is an endpoint with drawn faults. It fails the test if it gets a request that a pool must not send.
type provider struct {
	t      *testing.T
	number uint64
	// sent has the transactions that any provider has let out.
	sent *sync.Map

	mu     sync.Mutex
	random *rand.Rand
	// fault applies to one request in faultEvery.
	fault      conduct
	faultEvery int
	isVerified bool
	// pausedAt and pausedUntil bound the pause that it has last asked for.
	pausedAt, pausedUntil time.Time
}

func (p *provider) set(fault conduct, every int) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.fault = fault
	p.faultEvery = every
}

// receive checks that a request is allowed, and draws its treatment.
func (p *provider) receive(method string) (c conduct) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.random.IntN(p.faultEvery) == 0 {
		c = p.fault
	}

	now := time.Now()
	if now.After(p.pausedAt) && now.Before(p.pausedUntil) {
		p.t.Errorf("endpoint %d: got %s during its Retry-After, want no request", p.number, method)
	}

	if c.retryAfter > 0 {
		p.pausedAt = now
		p.pausedUntil = now.Add(min(c.retryAfter, longestPause))
	}

	if method == "getGenesisHash" {
		p.isVerified = p.isVerified || (!c.isForeign && c.body == "" && c.status == 0)
	} else if !p.isVerified {
		p.t.Errorf("endpoint %d: got %s, want a check of its cluster first", p.number, method)
	}

	return c
}

func (p *provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request struct {
		Method string `json:"method"`
		Params []any  `json:"params"`
	}

	if body, err := io.ReadAll(r.Body); err != nil || json.Unmarshal(body, &request) != nil {
		return // The caller has given up.
	}

	c := p.receive(request.Method)
	if request.Method == "sendTransaction" && !c.refuses {
		p.sent.Store(request.Params[0], true)
	}

	select {
	case <-time.After(c.delay):
		p.answer(w, request.Method, c)
	case <-r.Context().Done():
	}
}

func (p *provider) answer(w http.ResponseWriter, method string, c conduct) {
	if c.hangsUp {
		panic(http.ErrAbortHandler)
	}

	w.Header().Set("Retry-After", fmt.Sprint(c.retryAfter.Seconds()))
	w.WriteHeader(max(c.status, http.StatusOK))

	if c.body != "" {
		fmt.Fprint(w, c.body)
		return
	}

	fmt.Fprintf(w, `{"jsonrpc":"2.0","id":1,"result":%s}`, p.result(method, c))
}

// result returns the JSON of an answer. As its block height, a provider names its number.
func (p *provider) result(method string, c conduct) string {
	switch {
	case method == "getGenesisHash" && c.isForeign:
		return fmt.Sprintf("%q", solana.Hash{2})
	case method == "getGenesisHash":
		return fmt.Sprintf("%q", solana.Hash{1})
	case method == "sendTransaction":
		return fmt.Sprintf("%q", solana.Signature{1})
	case method == "getSlot" && c.lags:
		return "1"
	case method == "getSlot":
		return fmt.Sprint(time.Now().UnixMilli() / 400)
	}

	return fmt.Sprint(p.number)
}
