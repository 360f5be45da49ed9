package rpctest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"
)

// An Answer is a JSON-RPC error with the HTTP status that it comes with.
type Answer struct {
	Status  int
	Code    int
	Message string
}

// PublicLimit returns the rate limit of Solana's public endpoints, as their users have recorded it.
func PublicLimit() Answer {
	return Answer{http.StatusTooManyRequests, 429, "Too many requests for a specific RPC call"}
}

// HeliusLimit returns the rate limit of Helius, which also comes with status 200.
func HeliusLimit() Answer { return Answer{http.StatusOK, -32429, "rate limited"} }

// QuickNodeLimit returns QuickNode's answer to an exhausted quota.
func QuickNodeLimit() Answer {
	return Answer{http.StatusTooManyRequests, -32003, "daily request limit reached - upgrade your account"}
}

// StorageUnreachable returns Agave's answer when Bigtable fails (rpc-client-api/src/custom_error.rs).
func StorageUnreachable() Answer {
	return Answer{http.StatusOK, -32019, "Failed to query long-term storage; please try again"}
}

// A Plan has the limits of a provider's plan. Its zero value has none.
type Plan struct {
	// Calls is how many requests of one method are answered in any Window.
	Calls  int
	Window time.Duration
	// Accounts is how many accounts one getMultipleAccounts may name. QuickNode's free plan allows 5.
	Accounts int
	// TooMany is the answer to more accounts than that. The zero value stands for QuickNode's.
	TooMany Answer
}

// Total returns how many requests the proxy has received, and how many of them it refused.
func (p *Proxy) Total() (calls, refused int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, n := range p.calls {
		calls += n
	}
	return calls, p.refused
}

// Sockets returns how many WebSockets are open.
func (p *Proxy) Sockets() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.sockets)
}

// enforce answers a request that exceeds the plan or names a pruned transaction, and reports
// whether it did.
func (p *Proxy) enforce(ctx context.Context, w http.ResponseWriter, c *call, f Faults) bool {
	if f.Plan.Calls > 0 && f.touches(c.Method) && !p.admit(c.Method, f.Plan) {
		p.refuse(w, c, f)
		return true
	}

	var keys []string
	if most := f.Plan.Accounts; most > 0 && c.Method == "getMultipleAccounts" && c.param(0, &keys) && len(keys) > most {
		text := fmt.Sprintf("getMultipleAccounts is limited to a %d range, upgrade from discover plan", most)
		cmp.Or(f.Plan.TooMany, Answer{http.StatusRequestEntityTooLarge, -32615, text}).write(w, c)
		return true
	}

	// Agave refuses a bound that its ledger lacks (rpc/src/rpc.rs, get_signatures_for_address).
	var bounds struct{ Before, Until string }
	if f.Pruned == 0 || c.Method != "getSignaturesForAddress" || !c.param(1, &bounds) {
		return false
	}
	for _, sig := range []string{bounds.Before, bounds.Until} {
		if sig != "" && p.isBefore(ctx, sig, f.Pruned) {
			Answer{http.StatusOK, -32020, "Transaction " + sig + " not found"}.write(w, c)
			return true
		}
	}
	return false
}

// param decodes a parameter, and reports whether the call has one of that shape.
func (c *call) param(i int, into any) bool {
	return len(c.Params) > i && json.Unmarshal(c.Params[i], into) == nil
}

// admit counts a request if the plan allows it now.
func (p *Proxy) admit(method string, plan Plan) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	recent := p.admitted[method]
	for len(recent) > 0 && time.Since(recent[0]) >= plan.Window {
		recent = recent[1:]
	}

	if len(recent) >= plan.Calls {
		return false
	}
	p.admitted[method] = append(recent, time.Now())
	return true
}

// isBefore reports whether the target has a transaction in a slot before this one.
func (p *Proxy) isBefore(ctx context.Context, sig string, slot uint64) bool {
	params := []json.RawMessage{encode([]string{sig}), encode(map[string]bool{"searchTransactionHistory": true})}
	raw, err := p.forward(ctx, encode(call{"2.0", encode(1), "getSignatureStatuses", params}))

	var a struct {
		Result struct{ Value []*struct{ Slot uint64 } }
	}
	if err != nil || json.Unmarshal(raw, &a) != nil || len(a.Result.Value) != 1 {
		return false
	}
	return a.Result.Value[0] != nil && a.Result.Value[0].Slot < slot
}

// refuse answers a request with the refusal of the faults.
func (p *Proxy) refuse(w http.ResponseWriter, c *call, f Faults) {
	p.mu.Lock()
	p.refused++
	p.mu.Unlock()

	if f.RetryAfter > 0 || f.Refusal == (Answer{}) {
		w.Header().Set("Retry-After", strconv.Itoa(int(f.RetryAfter/time.Second)))
	}
	if f.Refusal == (Answer{}) {
		http.Error(w, "Too Many Requests", http.StatusTooManyRequests)
		return
	}
	f.Refusal.write(w, c)
}

// write sends the answer to a call.
func (a Answer) write(w http.ResponseWriter, c *call) {
	said := map[string]any{"code": a.Code, "message": a.Message}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(a.Status)
	_, _ = w.Write(encode(map[string]any{"jsonrpc": "2.0", "id": c.ID, "error": said})) // The client may be gone.
}
