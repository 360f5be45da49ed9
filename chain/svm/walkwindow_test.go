package svm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
)

// A windowed is a triple whose committee confirms slices before it decides a height.
type windowed struct {
	*triple
	// union has the confirmed slices; nil before the first.
	union  *ledger.Union
	slices uint32
}

// window is the longest that the vault's delays allow, in seconds.
const window = min(withdrawDelay, dropTime) / 5

// candidates returns a pool whose ids and bundle are new, and whose nonces mostly are.
func (o *windowed) candidates(op *ledger.Opening) []ledger.Candidate {
	o.slices++
	pool, skip := o.pool(op), o.rand.Uint64N(40)
	for k := range pool {
		c := &pool[k]
		binary.BigEndian.PutUint32(c.ID[1:], o.slices)
		if c.Signed.Ask != nil {
			binary.BigEndian.PutUint32(c.Signed.Ask[1:], o.slices)
		}
		c.Bundle, c.Signed.Nonce = ledger.BlockCID(fmt.Append(nil, o.slices)), c.Signed.Nonce+skip
		c.Signed.Expires += window
	}
	return pool
}

// confirm adds a slice at any cut from the floor on that the union allows.
func (o *windowed) confirm(v *vault.Vault) {
	least, u := max(v.Floor, o.state.Cut().Number), o.union
	if u != nil {
		least = u.Opening().Cut().Number
	}
	op, err := o.state.Open(o.events[o.state.Cut().Number : least+o.rand.Uint64N(v.EventNumber-least+1)])
	must(o, err)
	if u == nil {
		u = op.NewUnion("")
	}

	top, err := u.Top(op, int64(o.time+window))
	if errors.Is(err, ledger.ErrBatch) {
		o.count["cut kept"]++
		top, err = u.Top(u.Opening(), 0)
	}
	must(o, err)
	s, err := top.Select(o.candidates(op), ledger.SelectParams{Time: top.MinTime()})
	must(o, err)

	if len(s.Intents) > 0 {
		o.union, err = u.Extend(top.Plain(), u.NewSlice(top, s), s.Intents)
		must(o, err)
		o.count["slices"]++
	}
}

// close decides the header of the union.
func (o *windowed) close() {
	op := o.union.Opening()
	_, intents, _ := o.union.Batch()
	var err error
	o.result, err = op.Execute(&ledger.Input{Intents: intents, Time: o.union.Time()})
	must(o, err)

	o.decided = o.next(o.result.Chunks...)
	o.decided.Instance, o.decided.Cut = op.Instance(), op.Cut().Number
}

// step lets the committee confirm, close or settle, at any time.
func (o *windowed) step(v *vault.Vault) {
	switch {
	case o.decided != nil:
		o.committee(v)
	case o.union != nil && o.rand.IntN(4) == 0:
		o.close()
	default:
		o.confirm(v)
	}
}

// regret lets the signer of a confirmed intent try to take its money out of the vault first.
func (o *windowed) regret() {
	intents := o.union.Intents()
	i := intents[o.rand.IntN(len(intents))].Signed
	e, _, err := o.union.Opening().Account(i.From, *i.Mint)
	must(o, err)

	owner, own := solana.PublicKey(i.From), o.accounts[fmt.Sprint(o.nameOf(i.From), *i.Mint)]
	o.try("regret", o.Request(owner, *i.Mint, e.Number, max(1, e.Balance)))
	o.try("withdraw (confirmed)", o.Withdraw(owner, own, *i.Mint, e.Number))
}

// judge compares the vault with the ledger, and ends a union that has settled or become void.
func (o *windowed) judge() *vault.Vault {
	v := o.compare()
	if o.union == nil {
		return v
	}

	switch inst := o.union.Opening().Instance(); {
	case v.Height == inst.Height:
		equal(o, v.Generation, inst.Generation)
		o.count["windows settled"]++
		o.union = nil
	case v.Generation != inst.Generation:
		o.count["windows voided"]++
		o.union = nil
	}
	return v
}

// Whatever wallets request, withdraw, close or delegate between its slices, the vault applies a union.
// Only a change of generation voids it.
func TestConfirmedIntentsSettleUnlessTheGenerationChanges(t *testing.T) {
	t.Parallel()
	o := &windowed{triple: newTriple(t, vault.Revision2)}
	o.file.Params.MaxWait = window * 1000

	for range setting(t, "PARADOX_SVM_STEPS", 600) {
		switch v, n := o.judge(), o.rand.IntN(100); {
		case n < 1:
			o.jump(withdrawDelay - 1 - o.rand.Uint64N(window))
		case n < 8:
			o.jump(1 + o.rand.Uint64N(window))
		case n < 10:
			o.inflate(v)
		case n < 14 && o.union != nil:
			o.regret()
		case n < 50:
			o.step(v)
		default:
			o.wallets(map[bool]string{true: " (confirmed)"}[o.union != nil])
		}
	}

	t.Log(o.count)
	for _, what := range []string{"windows settled", "cut kept", "request (confirmed)", "withdraw (confirmed)"} {
		if o.count[what] == 0 && testseed.AreDefault() {
			t.Errorf("%s: got none in this walk, want some", what)
		}
	}
}
