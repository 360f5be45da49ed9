package mempool

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A lockProbe is a gate that counts its calls, and those during which its pool is locked.
type lockProbe struct {
	openGate
	pool   *Pool
	calls  map[string]int
	locked int
}

func (g *lockProbe) called(method string) {
	g.calls[method]++
	if !g.pool.mu.TryLock() {
		g.locked++
		return
	}
	g.pool.mu.Unlock()
}

func (g *lockProbe) Admit(*intent.Intent, int64, ledger.AskLookup) error {
	g.called("Admit")
	return nil
}
func (g *lockProbe) Funded(intent.Key) bool           { g.called("Funded"); return true }
func (g *lockProbe) Spendable(_, _ intent.Key) uint64 { g.called("Spendable"); return 0 }

// A read of the state can wait for the disk, and all other requests would wait with it.
func TestTheStateIsNotReadUnderThePoolsLock(t *testing.T) {
	gate := &lockProbe{calls: map[string]int{}}
	gate.pool = open(t, newDisk(), gate)
	var list []Candidate
	for nonce := range uint64(MaxPerWalletEmpty + 1) { // the last one makes the pool ask for the wallet's funds
		list = append(list, pay(t, 0, nonce+1, 1))
	}

	gate.pool.Add(t.Context(), list, 1)
	gate.pool.Check([]Candidate{pay(t, 0, 100, 1)}, 1)
	gate.pool.Precheck(list[0].Signed, 1)
	if len(gate.calls) != 3 || gate.locked > 0 {
		t.Errorf("got the calls %v, %d of them under the lock; want calls of three methods, none under the lock", gate.calls, gate.locked)
	}
}

func TestFundsAreReadOncePerState(t *testing.T) {
	gate := &lockProbe{calls: map[string]int{}}
	gate.pool = open(t, newDisk(), gate)
	add := func(nonce uint64) error { return gate.pool.Add(t.Context(), []Candidate{pay(t, 0, nonce, 1)}, 1)[0] }
	for nonce := range uint64(MaxPerWalletEmpty + 10) {
		must(t, add(nonce+1))
	}
	if got := gate.calls["Funded"]; got != 1 {
		t.Errorf("got %d reads of the wallet's funds, want 1", got)
	}

	gate.pool.SetGate(openGate{poor: map[intent.Key]bool{keyOf("w", 0): true}})
	if err := add(1000); err == nil {
		t.Error("the wallet has lost its funds: got its intent pooled, want it refused")
	}
}
