package chain_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/watch"
)

// The methods by which a watcher reads.
const (
	readAccounts     = "getMultipleAccounts"
	listSignatures   = "getSignaturesForAddress"
	readTransactions = "getTransaction"
)

// A shape is something that an endpoint answers and should not.
type shape struct {
	name   string
	method string // empty: all
	change func(answer []byte) []byte
}

// body answers something else than JSON-RPC, or another answer altogether.
func body(text string) func([]byte) []byte { return func([]byte) []byte { return []byte(text) } }

// result replaces the result of an answer.
func result(text string) func([]byte) []byte {
	return body(`{"jsonrpc":"2.0","id":1,"result":` + text + `}`)
}

// change gives the decoded result of an answer to fn, and answers what that returns.
func change[T any](fn func(T) any) func([]byte) []byte {
	return func(answer []byte) []byte {
		d := json.NewDecoder(bytes.NewReader(answer))
		d.UseNumber()
		var a struct {
			ID     any `json:"id"`
			Result T   `json:"result"`
		}
		if d.Decode(&a) != nil {
			return answer
		}

		out, err := json.Marshal(map[string]any{"jsonrpc": "2.0", "id": a.ID, "result": fn(a.Result)})
		if err != nil {
			panic(err) // it was JSON before
		}
		return out
	}
}

type object = map[string]any

// value changes the list of accounts in an answer.
func value(fn func([]any) any) func([]byte) []byte {
	return change(func(r object) any {
		list, _ := r["value"].([]any)
		r["value"] = fn(list)
		return r
	})
}

// slotOf changes the slot at which accounts were read.
func slotOf(slot any) func([]byte) []byte {
	return change(func(r object) any { r["context"] = object{"slot": slot}; return r })
}

// data changes the data of the i-th account.
func data(i int, fn func([]byte) any) func([]byte) []byte {
	return value(func(list []any) any {
		account, _ := list[i].(object)
		pair, _ := account["data"].([]any)
		if len(pair) == 2 {
			text, _ := pair[0].(string)
			raw, _ := base64.StdEncoding.DecodeString(text)
			account["data"] = fn(raw)
		}
		return list
	})
}

func inBase64(b []byte) any { return []string{base64.StdEncoding.EncodeToString(b), "base64"} }

// each changes every entry of a list.
func each(fn func(object)) func([]byte) []byte {
	return change(func(list []object) any {
		for _, e := range list {
			fn(e)
		}
		return list
	})
}

// field sets a field of the result.
func field(name string, v any) func([]byte) []byte {
	return change(func(r object) any {
		if r == nil {
			return nil
		}
		r[name] = v
		return r
	})
}

// fails answers a JSON-RPC error.
func fails(code int, text string) func([]byte) []byte {
	return body(fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"error":{"code":%d,"message":%q}}`, code, text))
}

// remembering gives fn the first answer that it saw, and the number of the call, beside the answer of now.
func remembering(fn func(first, now []byte, call int) []byte) func([]byte) []byte {
	var mu sync.Mutex
	var first []byte
	call := 0
	return func(now []byte) []byte {
		mu.Lock()
		defer mu.Unlock()
		if first == nil {
			first = now
		}
		call++
		return fn(first, now, call)
	}
}

// inTurns answers every second call as two backends behind one address do, of which one stands still.
func inTurns() func([]byte) []byte {
	return remembering(func(first, now []byte, call int) []byte {
		if call%2 == 0 {
			return first
		}
		return now
	})
}

// withAllBefore answers the signatures that it showed before as well: an endpoint that does not know the one to stop at goes on to the oldest.
func withAllBefore() func([]byte) []byte {
	var mu sync.Mutex
	var all []object
	return change(func(l []object) any {
		mu.Lock()
		defer mu.Unlock()
		for _, e := range slices.Backward(l) {
			if !slices.ContainsFunc(all, func(o object) bool { return o["signature"] == e["signature"] }) {
				all = append([]object{e}, all...)
			}
		}
		return slices.Clone(all)
	})
}

// reported are answers from public reports on Solana's endpoints, with the repository and number of each.
func reported() []shape {
	old := func(first, _ []byte, _ int) []byte { return first }
	return []shape{
		{"accounts of two backends in turns (solana-labs/solana 15705)", readAccounts, inTurns()},
		{"signatures of two backends in turns (solana-labs/solana 22110)", listSignatures, inTurns()},
		{"signatures behind the one to stop at (solana-labs/solana 24620)", listSignatures, withAllBefore()},
		{"another transaction than was asked for", readTransactions, remembering(old)},
		{"a list that stands still (solana-labs/solana 21442)", listSignatures, remembering(old)},

		{"no history (solana-labs/solana 17494)", readTransactions, fails(-32011, "Transaction history is not available from this node")},
		{"no history of the address", listSignatures, fails(-32011, "Transaction history is not available from this node")},
		{"a block that was lost (solana-labs/solana 22840)", readTransactions, fails(-32009, "Slot 7 was skipped, or missing in long-term storage")},
		{"a block that is not there yet (solana-labs/solana 11963)", readTransactions, fails(-32004, "Block not available for slot 7")},
		{"a slot that is not reached (jet-lab/jet-v2 814)", readAccounts, fails(-32016, "Minimum context slot has not been reached")},
		{rateLimited, "", fails(429, "Too many requests for a specific RPC call")},
		{"a method that is not sold", readTransactions, fails(-32601, "Method not found")},

		{"no called instructions", readTransactions, change(func(r object) any {
			if meta, _ := r["meta"].(object); meta != nil {
				meta["innerInstructions"] = nil
			}
			return r
		})},
	}
}

// TestOddAnswersThatAreTrue: what proxies before an endpoint do to numbers and fields that this program does not need holds nothing up.
func TestOddAnswersThatAreTrue(t *testing.T) { virtual(oddAnswersThatAreTrue)(t) }

func oddAnswersThatAreTrue(t *testing.T) {
	w := newWorld(t, 4, 1)
	number := uint64(3)
	p := w.proxy(rpctest.Faults{})
	x := w.watcherWith(watch.Config{Store: &memStore{}, Sources: w.pooled(p), RetryPause: time.Millisecond})
	w.run(x.Run)
	w.seen(x, number)

	account := func(name string, v any) func([]byte) []byte {
		return value(func(l []any) any {
			for _, a := range l {
				if a, _ := a.(object); a != nil {
					a[name] = v
				}
			}
			return l
		})
	}

	for _, s := range []shape{
		{"a rent epoch of 2^64 - 1", readAccounts, account("rentEpoch", json.Number("18446744073709551615"))},
		{"a rounded rent epoch (anza-xyz/agave 2950)", readAccounts, account("rentEpoch", json.Number("18446744073709552000"))},
		{"no rent epoch", readAccounts, account("rentEpoch", nil)},
		{"a field of the future", readAccounts, account("color", "blue")},
		{"no block time", readTransactions, field("blockTime", nil)},
		{"signatures without a time", listSignatures, each(func(e object) { e["blockTime"] = nil; delete(e, "memo") })},
	} {
		p.Set(s.faults())
		w.more(number)
		number++
		w.seen(x, number)
	}
}

// shapes are answers that endpoints have given: absent, future, past, contradictory, truncated and malformed ones.
func shapes() []shape {
	const far = uint64(1) << 60
	return append(reported(), []shape{
		{"no body", "", body("")}, {"null", "", body("null")}, {"a page in HTML", "", body("<html><body>502 Bad Gateway</body></html>")},
		{"half an answer", "", func(a []byte) []byte { return a[:len(a)/2] }}, {"a list", "", body("[]")}, {"a number", "", body("7")},
		{"neither result nor error", "", body(`{"jsonrpc":"2.0","id":1}`)}, {"another call's error", "", body(`{"jsonrpc":"2.0","id":null,"error":{"code":-32700,"message":"Parse error"}}`)},
		{"behind", "", body(`{"jsonrpc":"2.0","id":1,"error":{"code":-32005,"message":"Node is behind by 150 slots"}}`)},
		{"a code as text", "", body(`{"jsonrpc":"2.0","id":1,"error":{"code":"busy","message":5}}`)},
		{"an empty result", "", result(`{}`)}, {"a result that is text", "", result(`"ok"`)},

		{"no accounts", readAccounts, result(`{"context":{"slot":5},"value":null}`)}, {"an empty list", readAccounts, value(func([]any) any { return []any{} })},
		{"one account too few", readAccounts, value(func(l []any) any { return l[:1] })}, {"one too many", readAccounts, value(func(l []any) any { return append(l, l[0]) })},
		{"accounts that are absent", readAccounts, value(func([]any) any { return []any{nil, nil} })},
		{"a vault that is absent", readAccounts, value(func(l []any) any { return []any{nil, l[1]} })},
		{"no clock", readAccounts, value(func(l []any) any { return []any{l[0], nil} })},
		{"accounts in another order", readAccounts, value(func(l []any) any { slices.Reverse(l); return l })},
		{"no context", readAccounts, field("context", nil)}, {"slot 0", readAccounts, slotOf(0)}, {"a slot in the future", readAccounts, slotOf(far)},
		{"a negative slot", readAccounts, slotOf(-1)},
		{"half a vault", readAccounts, data(0, func(b []byte) any { return inBase64(b[:len(b)/2]) })}, {"an empty vault", readAccounts, data(0, func([]byte) any { return inBase64(nil) })},
		{"a vault of zeros", readAccounts, data(0, func(b []byte) any { return inBase64(make([]byte, len(b))) })},
		{"a vault that is no base64", readAccounts, data(0, func([]byte) any { return []string{"?", "base64"} })}, {"a vault without data", readAccounts, data(0, func([]byte) any { return nil })},
		{"a clock in the future", readAccounts, data(1, func(b []byte) any { return inBase64(bytes.Repeat([]byte{0x7f}, len(b))) })},

		{"no signatures", listSignatures, result(`null`)}, {"an empty list of signatures", listSignatures, result(`[]`)}, {"a signature that is null", listSignatures, result(`[null]`)},
		{"the newest signature missing", listSignatures, change(func(l []object) any { return l[min(1, len(l)):] })},
		{"one in the midst missing", listSignatures, change(func(l []object) any { return append(l[:len(l)/2:len(l)/2], l[min(len(l), len(l)/2+1):]...) })},
		{"each signature twice", listSignatures, change(func(l []object) any { return slices.Concat(l, l) })},
		{"the oldest signature first", listSignatures, change(func(l []object) any { slices.Reverse(l); return l })},
		{"a page that never ends", listSignatures, change(func(l []object) any {
			for len(l) > 0 && len(l) < 1000 {
				l = append(l, l...)
			}
			return l[:min(len(l), 1000)]
		})},
		{"signatures of slot 0", listSignatures, each(func(e object) { e["slot"] = 0 })}, {"signatures of the future", listSignatures, each(func(e object) { e["slot"] = far })},
		{"all failed", listSignatures, each(func(e object) { e["err"] = "AccountNotFound" })},
		{"signatures that are zero", listSignatures, each(func(e object) { delete(e, "signature") })},

		{"no transaction", readTransactions, result(`null`)}, {"a transaction without content", readTransactions, field("transaction", nil)},
		{"no metadata", readTransactions, field("meta", nil)}, {"empty metadata", readTransactions, field("meta", object{})},
		{"a transaction of slot 0", readTransactions, field("slot", 0)}, {"a transaction of the future", readTransactions, field("slot", far)},
		{"a transaction of one byte", readTransactions, field("transaction", []string{"gQ==", "base64"})},
	}...)
}

func (s *shape) faults() rpctest.Faults {
	return rpctest.Faults{Rewrite: func(method string, answer []byte) []byte {
		if s.method != "" && method != s.method || method == "getGenesisHash" {
			return answer
		}
		return s.change(answer)
	}}
}

// rateLimited is the name of the shape that makes a pool pause, for twice as long each time.
const rateLimited = "a limit within an answer"

// meetings returns how many polls are to meet the shape: the usual number, or one of a rate limit.
func (s *shape) meetings(usual int) int {
	if s.name == rateLimited {
		return 1
	}
	return usual
}

// pooled are sources as a node has them: the endpoints of one pool.
func (w *world) pooled(ps ...*rpctest.Proxy) (out []chain.Source) {
	w.t.Helper()
	cfg := endpoints.Config{Genesis: w.net.GenesisHash(), Rest: time.Millisecond}
	for _, p := range ps {
		cfg.Endpoints = append(cfg.Endpoints, p.URL())
	}
	pool, err := endpoints.New(w.context(), cfg)
	must(w.t, err)
	w.t.Cleanup(func() { must(w.t, pool.Close()) })
	for _, e := range pool.Endpoints() {
		out = append(out, chain.Source{Name: e.Name, RPC: e})
	}
	return out
}

// shapesPerWorld is how many shapes one world sees: each adds an event, and every fresh watcher reads all events anew.
const shapesPerWorld = 10

// TestAnswersAreNotBelieved: whatever one endpoint answers, a watcher that has no other believes nothing that is not so, and goes on
// when the endpoint is well again, without a restart.
func TestAnswersAreNotBelieved(t *testing.T) {
	for some := range slices.Chunk(shapes(), shapesPerWorld) {
		t.Run("from "+some[0].name,
			virtual(func(t *testing.T) { answersAreNotBelieved(t, some) }))
	}
}

func answersAreNotBelieved(t *testing.T, list []shape) {
	w := newWorld(t, 4, 1)
	full := w.watcher(&memStore{})
	w.run(full.Run)
	w.seen(full, 3)
	number := uint64(3)

	for _, s := range list {
		for _, fresh := range []bool{true, false} {
			p := w.proxy(rpctest.Faults{})
			x := w.watcherWith(watch.Config{Store: &memStore{}, Sources: w.pooled(p), RetryPause: time.Millisecond})
			if fresh {
				p.Set(s.faults())
			}

			stop := w.run(x.Run)
			if !fresh {
				w.seen(x, number)
				p.Set(s.faults())
				w.more(number)
				number++
				w.seen(full, number)
			}

			polls := p.Calls(readAccounts) + s.meetings(7)
			w.poll(s.name+" is met again and again", func() bool { return p.Calls(readAccounts) >= polls })
			w.believesNoLie(s.name, x, full)
			p.Set(rpctest.Faults{})
			w.until(x, s.name+" is over", func() bool {
				c, slot := x.Head()
				return c.Number == number && x.Err() == nil && slot <= w.net.Slot()
			})
			w.believesNoLie(s.name, x, full)
			stop()
		}
	}
}

func (w *world) believesNoLie(what string, x, full *watch.Watcher) {
	w.t.Helper()
	got, _ := x.Head()
	if want, ok := full.Cut(got.Number); !ok || got != want {
		w.t.Errorf("%s: event %d with hash %s is believed, want %s", what, got.Number, got.Hash, want.Hash)
	}
}

// TestOneOfThreeAnswersAnything: the other two go on, whatever the first endpoint answers.
func TestOneOfThreeAnswersAnything(t *testing.T) { virtual(oneOfThreeAnswersAnything)(t) }

func oneOfThreeAnswersAnything(t *testing.T) {
	w := newWorld(t, 4, 1)
	number := uint64(3)
	bad := w.proxy(rpctest.Faults{})
	sources := w.pooled(bad, w.proxy(rpctest.Faults{}), w.proxy(rpctest.Faults{}))
	x := w.watcherWith(watch.Config{Store: &memStore{}, Sources: sources, RetryPause: 10 * time.Millisecond})
	w.run(x.Run)
	w.seen(x, number)

	for _, s := range shapes() {
		bad.Set(s.faults())
		w.more(number)
		number++
		w.until(x, s.name+" holds nothing up", func() bool {
			c, slot := x.Head()
			return c.Number == number && x.Err() == nil && slot <= w.net.Slot()
		})
	}

	bad.Set(rpctest.Faults{})
	w.poll("all is well", func() bool { return x.Err() == nil && len(x.Dissents()) == 0 })
}

// TestOneOfTwoAnswersAnything: with two endpoints nothing counts that one of them alone shows. The watcher waits for the other to be well
// again, and then goes on by itself.
func TestOneOfTwoAnswersAnything(t *testing.T) { virtual(oneOfTwoAnswersAnything)(t) }

func oneOfTwoAnswersAnything(t *testing.T) {
	w := newWorld(t, 4, 1)
	full := w.watcher(&memStore{})
	w.run(full.Run)
	number := uint64(3)
	bad := w.proxy(rpctest.Faults{})
	x := w.watcherWith(watch.Config{Store: &memStore{}, Sources: w.pooled(bad, w.proxy(rpctest.Faults{})), RetryPause: time.Millisecond})
	w.run(x.Run)
	w.seen(x, number)

	for _, s := range shapes() {
		bad.Set(s.faults())
		w.more(number)
		number++
		w.seen(full, number)
		polls := bad.Calls(readAccounts) + s.meetings(3)
		w.poll(s.name+" is met again and again", func() bool { return bad.Calls(readAccounts) >= polls })
		w.believesNoLie(s.name, x, full)

		bad.Set(rpctest.Faults{})
		w.until(x, s.name+" is over", func() bool {
			c, slot := x.Head()
			return c.Number == number && x.Err() == nil && slot <= w.net.Slot()
		})
	}
}
