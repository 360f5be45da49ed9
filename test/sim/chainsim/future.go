package chainsim

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/txform"
	"github.com/phantom-paradox/paradox/chain/txform/future"
	"github.com/phantom-paradox/paradox/chain/txid"
)

// The situations of a run in which Solana changes.
const (
	RefusedProcessed = "request at processed that was refused"
	UnreadableEntry  = "entry of a list that cannot be read"
	NamedDeposit     = "watcher that names a deposit which nobody can read"
	NamedMethod      = "pool that names a method which all endpoints refuse"
)

// A change is an unknown future of the cluster. It ends with something that no node can read.
type change struct {
	future.Form

	// from is the index of the first transaction that can have the form. Two in three have it.
	from int
	// signatures has the true signature for the key of each id that was listed.
	signatures map[solana.Signature]solana.Signature

	// last is the deposit that ends the run, or nil until all else is done. Either it cannot be read, or no endpoint
	// lists transactions any more.
	last         *Transaction
	lastAt       time.Duration
	refusesLists bool
}

// drawChange lets the cluster change at some moment.
func (w *world) drawChange() {
	w.After(w.between(0, w.span/2), func() {
		c := w.cluster
		c.change = &change{
			Form: future.Draw(w.Rand), from: len(c.history), signatures: map[solana.Signature]solana.Signature{},
		}

		w.Reach(string(c.change.ID))
		w.note("Solana changes: %+v", c.change.Form)
	})
}

// affects reports whether a transaction has the new form. The change can be nil.
func (c *change) affects(t *Transaction) bool { return c != nil && t.index >= c.from && t.index%3 > 0 }

// signatureOf returns the true signature for a parameter that names a transaction. The change can be nil.
func (c *change) signatureOf(param any) (solana.Signature, bool) {
	key, named := param.(solana.Signature)
	if id, ok := param.(txid.ID); ok {
		key = id.Key()
		named = true
	}

	if c != nil && !c.signatures[key].IsZero() {
		return c.signatures[key], true
	}

	return key, named
}

// refusal returns the error for parameters that the changed cluster does not accept.
func (e *Endpoint) refusal(method string, params []any) error {
	c := e.cluster.change
	if c == nil || len(params) == 0 {
		return nil
	}

	options, _ := params[len(params)-1].(rpc.M)
	until, _ := options["until"].(txid.ID)
	isProcessed := options["commitment"] == rpc.CommitmentProcessed ||
		options["preflightCommitment"] == rpc.CommitmentProcessed

	switch {
	case isProcessed && c.Processed != nil:
		e.env.Reach(RefusedProcessed)

		return c.Processed
	case c.Strict && !c.signatures[until.Key()].IsZero(), c.refusesLists && method == "getSignaturesForAddress":
		return future.InvalidParams()
	default:
		return nil
	}
}

// entry returns a transaction's entry in a list. One of the new form goes through the product's decoder.
func (e *Endpoint) entry(t *Transaction) txform.Entry {
	c := e.cluster.change
	today := &rpc.TransactionSignature{Signature: t.signature(), Slot: t.shown.Slot, Err: t.shown.Meta.Err}

	if !c.affects(t) {
		return txform.EntryOf(today)
	}

	shown := recode[future.Object](today)
	c.ChangeEntry(shown)

	if t.unreadable && c.Reshapes {
		e.env.Reach(UnreadableEntry)

		shown["signature"] = future.Object{"hash": t.index}
	}

	entry := recode[txform.Entry](shown)
	c.signatures[entry.ID.Key()] = t.signature()

	return entry
}

// transactionAs answers getTransaction in the encoding that it asks for.
func (e *Endpoint) transactionAs(id any, options rpc.M) (any, error) {
	c := e.cluster.change
	sig, _ := c.signatureOf(id)

	result, err := e.transaction(sig)
	if err != nil {
		return nil, err
	}

	t := e.cluster.known[sig]

	isNew := t != nil && c.affects(t)
	if isNew {
		if refusal := c.Refusal(options["maxSupportedTransactionVersion"].(uint64)); refusal != nil {
			return nil, refusal
		}
	}

	switch {
	case options["encoding"] != solana.EncodingJSON:
		return result, nil
	case result.Transaction == nil:
		return json.RawMessage("{}"), nil
	}

	parts := recode[future.Object](future.Object{
		"slot": result.Slot, "meta": result.Meta, "transaction": sure(result.Transaction.GetTransaction()),
	})
	if isNew {
		c.ChangeParts(parts)
	}

	return json.RawMessage(sure(json.Marshal(parts))), nil
}

// recode passes a value through JSON.
func recode[T any](value any) (out T) {
	must(json.Unmarshal(sure(json.Marshal(value)), &out))

	return out
}

// hideDeposit makes the last deposit of a run with a change, in the present slot.
func (w *world) hideDeposit() {
	c := w.cluster
	must(c.Execute(c.Addr.Deposit(c.Payer, c.Tokens, c.mint, payee, 1)))

	c.change.last = c.history[len(c.history)-1]
	c.change.last.unreadable = true
	c.change.lastAt = w.now
	c.change.refusesLists = w.oneIn(3)

	w.note("a deposit that cannot be read; lists are refused: %t", c.change.refusesLists)
}

// checkNamed ends the run once each node with faultless endpoints has that deposit from a peer, or says why it has not.
func (w *world) checkNamed() {
	isFaulty := func(e *Endpoint) bool { return e.fault != "" }

	for _, n := range w.nodes {
		if slices.ContainsFunc(n.endpoints, isFaulty) || n.checked == uint64(len(w.cluster.Events)) || n.namesCause() {
			continue
		}

		if w.now > w.cluster.change.lastAt+followTime {
			w.fail("%s lacks a deposit, and does not say what it cannot read: %v", n.name, n.watcher.Err())
		}

		return
	}

	w.done = true
}

// namesCause reports whether a node says why it lacks the last deposit.
func (n *node) namesCause() bool {
	c := n.w.cluster.change
	isList := func(r endpoints.RefusedMethod) bool { return r.Method == "getSignaturesForAddress" }

	switch {
	case c.refusesLists && n.watcher.Err() != nil && slices.ContainsFunc(n.pool.RefusedMethods(), isList):
		n.w.Reach(NamedMethod)
	case strings.Contains(fmt.Sprint(n.watcher.Err()), fmt.Sprintf("of slot %d (", c.last.shown.Slot)):
		n.w.Reach(NamedDeposit)
	default:
		return false
	}

	return true
}
