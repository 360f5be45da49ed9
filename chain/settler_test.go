package chain_test

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// keys are those of a store under a prefix.
func keysOf(t *testing.T, s *memStore, prefix string) (out []string) {
	t.Helper()
	must(t, s.Iterate([]byte(prefix), func(k, _ []byte) bool { out = append(out, string(k)); return true }))
	return out
}

// poll waits for a condition that no watcher tells of.
func (w *world) poll(what string, ok func() bool) {
	w.t.Helper()
	deadline := time.After(stall)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for !ok() {
		select {
		case <-deadline:
			w.t.Fatalf("waited in vain until %s", what)
		case <-tick.C:
		}
	}
}

// TestForgottenJobsLeaveNothing: whatever the settler does when a job is forgotten, its journal is empty then and stays so.
func TestForgottenJobsLeaveNothing(t *testing.T) { virtual(forgottenJobsLeaveNothing)(t) }

func forgottenJobsLeaveNothing(t *testing.T) {
	w := newWorld(t, 4, 2)
	x := w.watcher(&memStore{})
	w.run(x.Run)
	w.until(x, "deposits are seen", func() bool { c, _ := x.Head(); return c.Number == 5 && x.Err() == nil })
	cut, _ := x.Head()
	j := w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, w.transfer(firstWallet, firstWallet+1, 5), 3)

	for n := range 40 { // each life is ended by Forget at another of the settler's operations
		store := &memStore{}
		ctx, cancel := context.WithCancel(t.Context())
		var z *settle.Settler
		forgotten := make(chan error, 1)
		b := &budget{left: n, kill: func() {
			err := z.PruneThrough(1)
			select {
			case forgotten <- err:
			default: // it is killed at each operation from then on
			}
		}}

		z, err := settle.New(settle.Config{File: w.file, RPC: &mortal{w.rpc, b}, Store: store, Payer: key(keyPayer), Watcher: x, Poll: time.Millisecond})
		must(t, err)
		must(t, z.Submit(j))
		ended := make(chan error, 1)
		go func() { ended <- z.Run(ctx) }()
		over := false
		select {
		case err := <-forgotten:
			must(t, err)
		case <-settled(z):
			over = true
		}

		cancel()
		<-ended
		must(t, z.PruneThrough(1))
		if left := append(keysOf(t, store, "s/j"), keysOf(t, store, "s/t")...); len(left) != 0 {
			t.Fatalf("after %d operations: got %q in the journal, want nothing", n, left)
		}
		if over {
			return
		}
	}
}

// settled is closed when a job of height 1 is over.
func settled(z *settle.Settler) <-chan struct{} {
	done := make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(time.Millisecond)
		defer tick.Stop()
		for range tick.C {
			if st, ok := z.Status(1); !ok || st.Stage == settle.StageSettled {
				return
			}
		}
	}()
	return done
}

// lines is a log.
type lines struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lines) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

// warnings are the lines at WARN and above, and the failures that would become warnings if they lasted.
func (l *lines) warnings(t *testing.T) (out []string) {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, line := range strings.Split(strings.TrimSpace(l.b.String()), "\n") {
		var r struct{ Level, Msg string }
		if line != "" && json.Unmarshal([]byte(line), &r) == nil && (r.Level != "INFO" && r.Level != "DEBUG" || strings.HasSuffix(r.Msg, "failed")) {
			out = append(out, line)
		}
	}
	return out
}

// TestManyWhoSubmit: members that bring the same height at the same time settle it once, and none warns of the others.
func TestManyWhoSubmit(t *testing.T) { virtual(manyWhoSubmit)(t) }

func manyWhoSubmit(t *testing.T) {
	w := newWorld(t, 11, 2)
	x := w.watcher(&memStore{})
	w.run(x.Run)
	log := &lines{}
	var all []*settle.Settler
	for i := range uint64(4) {
		must(t, w.wallet.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, key(50+i).PublicKey()))
		z, err := settle.New(settle.Config{File: w.file, RPC: w.rpc, Store: &memStore{}, Payer: key(50 + i), Watcher: x, Poll: 2 * time.Millisecond,
			Logger: slog.New(slog.NewJSONHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))})
		must(t, err)
		all = append(all, z)
		w.run(z.Run)
	}

	previous := w.file.Hash()
	for h := uint64(1); h <= 3; h++ {
		w.until(x, "everything before is seen", func() bool { c, _ := x.Head(); return c.Number == 4+h && x.Err() == nil })
		cut, _ := x.Head()
		j := w.job(ledger.Instance{Height: h}, previous, cut, w.transfer(firstWallet, firstWallet+1, 10), 9)
		previous = j.Header.Digest()
		for _, z := range all {
			must(t, z.Submit(j))
		}
		w.until(x, "the height is settled", func() bool { _, ok := x.Settled(h); return ok })
	}

	if a := w.available(firstWallet + 1); a != 1030 {
		t.Fatalf("the second wallet: got %d, want 1030", a)
	}
	if bad := log.warnings(t); len(bad) != 0 {
		t.Fatalf("got warnings, want none:\n%s", strings.Join(bad, "\n"))
	}
}

// TestPayerWithoutSOL: nothing can be sent, which is told, and once there is SOL the height settles without anything else.
func TestPayerWithoutSOL(t *testing.T) { virtual(payerWithoutSOL)(t) }

func payerWithoutSOL(t *testing.T) {
	w := newWorld(t, 4, 2)
	x := w.watcher(&memStore{})
	z, err := settle.New(settle.Config{File: w.file, RPC: w.rpc, Store: &memStore{}, Payer: key(60), Watcher: x, Poll: 2 * time.Millisecond})
	must(t, err)
	w.run(x.Run, z.Run)
	w.until(x, "deposits are seen", func() bool { c, _ := x.Head(); return c.Number == 5 && x.Err() == nil })
	cut, _ := x.Head()
	must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, w.transfer(firstWallet, firstWallet+1, 10), 3)))
	w.poll("the reason is in the status", func() bool { st, _ := z.Status(1); return st.LastError != "" })
	w.pass(2 * w.file.DropTime) // a payer that comes late is no reason to undo
	must(t, w.wallet.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, key(60).PublicKey()))
	w.until(x, "the height is settled", func() bool { _, ok := x.Settled(1); return ok })
	if head, _ := x.Head(); head.Number != 6 || w.available(firstWallet+1) != 1010 {
		t.Fatalf("got event %d and a balance of %d, want 6 and 1010", head.Number, w.available(firstWallet+1))
	}
}

// TestSettlersAreNamed: where the network pays for settling, the events name the fee payer once for each chunk, before the height is settled.
func TestSettlersAreNamed(t *testing.T) { virtual(settlersAreNamed)(t) }

func settlersAreNamed(t *testing.T) {
	w := newWorld(t, 4, 2, func(f *network.File) { f.Params.SettlerBps = 5000 })
	x := w.watcher(&memStore{})
	z := w.settler(&memStore{}, x)
	w.run(x.Run, z.Run)
	w.until(x, "deposits are seen", func() bool { c, _ := x.Head(); return c.Number == 5 && x.Err() == nil })
	cut, _ := x.Head()
	must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, w.transfer(firstWallet, firstWallet+1, 10), 3)))
	w.until(x, "the height is settled", func() bool { _, ok := x.Settled(1); return ok })

	events, err := x.Events(cut.Number, cut.Number+3)
	must(t, err)
	var tags []ledger.EventTag
	for _, e := range events {
		tags = append(tags, e.Tag)
		if e.Tag == ledger.EventLanded && e.Settler != pub(keyPayer) {
			t.Errorf("event %d: got settler %s, want the fee payer %s", e.Number, e.Settler, pub(keyPayer))
		}
	}
	if want := []ledger.EventTag{ledger.EventLanded, ledger.EventLanded, ledger.EventSettled}; !slices.Equal(tags, want) {
		t.Errorf("got events %v, want %v", tags, want)
	}
	if st, _ := z.Status(1); st.Transactions != 1 {
		t.Errorf("got %d transactions, want 1", st.Transactions)
	}
}
