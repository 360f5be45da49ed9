package batch_test

import (
	"context"
	"crypto/ed25519"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/storage"
)

// stateGate is the mempool's gate over an opening.
type stateGate struct{ *ledger.Opening }

func (g stateGate) Funded(intent.Key) bool { return true }

func (g stateGate) Spendable(wallet, mint intent.Key) uint64 {
	e, _, _ := g.Account(wallet, mint)
	return e.Spendable()
}

// A line is a pool from which one leader after another chooses.
type line struct {
	t      testing.TB
	file   *network.File
	op     *ledger.Opening
	pool   *mempool.Pool
	nonces map[int]uint64
	now    int64 // unix milliseconds
}

const attackers = 30

func testKey(n int) ed25519.PrivateKey {
	seed := make([]byte, ed25519.SeedSize)
	seed[0], seed[1] = byte(n), 1
	return ed25519.NewKeyFromSeed(seed)
}

func publicKey(n int) intent.Key { return intent.Key(testKey(n).Public().(ed25519.PublicKey)) }

// newLine has a state in which the honest wallet (0), its payee and the attackers have money.
func newLine(t testing.TB, maxIntents int) *line {
	t.Helper()
	mint, start := intent.Key{7}, int64(1_763_800_000)
	f := &network.File{Version: network.Version, Name: "fairness", Mints: []intent.Mint{{Mint: mint, Symbol: "USDC", Decimals: 6}},
		MaxAge: intent.MaxAge{Default: 3600, Ask: 3600, Session: 3600}, Time: start, Params: network.LocalParams()}
	f.Params.MaxIntents, f.Params.MaxWallets = maxIntents, 40
	state, err := ledger.Load(f, &ledger.MemStore{})
	if err != nil {
		t.Fatal(err)
	}

	var events []ledger.Event
	emit := func(e ledger.Event) {
		e.Number, e.Slot, e.Mint = uint64(len(events)+1), uint64(len(events)+1), mint
		events = append(events, e)
	}
	for n := range attackers + 2 {
		emit(ledger.Event{Tag: ledger.EventOpen, Entry: uint32(n), Owner: publicKey(n)})
		emit(ledger.Event{Tag: ledger.EventDeposit, Entry: uint32(n), Amount: 1_000_000})
	}
	op, err := state.Open(events)
	if err != nil {
		t.Fatal(err)
	}

	store, err := storage.Open(t.TempDir(), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	disk, err := mempool.OpenDisk(mempool.DiskConfig{Store: store}) // a new pool reads no bundle
	if err != nil {
		t.Fatal(err)
	}
	pool, err := mempool.New(f.Intents(), disk, stateGate{op})
	if err != nil {
		t.Fatal(err)
	}
	return &line{t: t, file: f, op: op, pool: pool, nonces: map[int]uint64{}, now: start * 1000}
}

// pay pools payments of a wallet, in a bundle of their own, and returns the last.
func (l *line) pay(from, count int) intent.ID { return l.payAmount(from, count, 1) }

func (l *line) payAmount(from, count int, amount uint64) (id intent.ID) {
	l.t.Helper()
	l.now++
	n, to := l.file.Intents(), publicKey((from+1)%(attackers+2))
	var list []mempool.Candidate

	for k := range count {
		l.nonces[from]++
		s, err := intent.Sign(testKey(from), n, intent.Intent{Kind: intent.Pay, From: publicKey(from), To: &to, Mint: &n.Mints[0].Mint, Amount: amount,
			Nonce: l.nonces[from], Created: l.file.Time, Expires: l.file.Time + 3000})
		if err != nil {
			l.t.Fatal(err)
		}
		if id, err = s.ID(n); err != nil {
			l.t.Fatal(err)
		}
		ref := mempool.Ref{Bundle: ledger.BlockCID([]byte(id.String())), Index: k, Received: l.now}
		list = append(list, mempool.Candidate{ID: id, Signed: s, Wire: s.Encode(), Ref: &ref})
	}

	for _, err := range l.pool.Add(context.Background(), list, l.now) {
		if err != nil {
			l.t.Fatal(err)
		}
	}
	return id
}

// decide takes what the next leader chooses out of the pool, as a settled height does.
func (l *line) decide(height uint64) []intent.ID {
	l.t.Helper()
	l.now++
	var ids []intent.ID
	for _, b := range l.selection().Intents {
		ids = append(ids, b.ID)
	}
	l.pool.Reserve(ids, height, l.now)
	l.pool.Forget(ids)
	return ids
}

// TestACoveredIntentWaitsForABoundedNumberOfHeights has attackers who know the rule of docs/spec/batch.md: each filled its places
// before the honest payment came, pays for all of it, and puts another payment in the place of each that a height takes.
func TestACoveredIntentWaitsForABoundedNumberOfHeights(t *testing.T) {
	l := newLine(t, 20)
	for n := range attackers {
		l.pay(n+2, 30)
	}
	honest := l.pay(0, 1)

	room := min(l.file.Params.MaxIntents/2, l.file.Params.MaxWallets/16)
	bound := 1 + attackers/room
	for height := 1; height <= bound; height++ {
		taken := l.decide(uint64(height))
		if slices.Contains(taken, honest) {
			return
		}
		for n := range attackers {
			l.pay(n+2, 1)
		}
	}
	t.Errorf("the honest payment is in none of %d heights, which is the most that it may wait for", bound)
}
