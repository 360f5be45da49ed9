package testnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/gcpace"
	"github.com/phantom-paradox/paradox/testnet/traffic"
)

// pacedRole is the role of a node whose collector runs as that of `paradox run` does.
const pacedRole = "paced node"

// libp2p's meters share one goroutine that runs as long as the process.
func TestMain(m *testing.M) {
	if os.Getenv(role) == "" {
		os.Setenv(role, "node")
		goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("github.com/libp2p/go-flow-metrics.(*sweeper).run"))
		return
	}
	if os.Getenv(role) == pacedRole {
		go gcpace.Run(context.Background())
	}
	if err := runNode(os.Args[len(os.Args)-1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// gossipFunc is a publisher.
type gossipFunc func(list []*intent.Signed) error

func (g gossipFunc) Publish(_ context.Context, list []*intent.Signed) error { return g(list) }

// a run of a driver against a fake network, in the fake network's time.
type driven struct {
	*driver
	net   *fakeNetwork
	said  []string
	round *rounds
}

func drive(t *testing.T, intents int) *driven {
	t.Helper()
	n := &intent.Network{
		Name: "fake-net", Hash: intent.Hash{9}, FeeBps: 10,
		Mints:  []intent.Mint{{Mint: intent.Key{1}, Symbol: "USD", Decimals: 6}, {Mint: intent.Key{2}, Symbol: "GEM"}},
		MaxAge: intent.MaxAge{Default: 3600, Ask: 7 * 86400, Session: 30 * 86400},
	}
	wallets := traffic.NewWallets([32]byte{4}, 12)
	f := &fakeNetwork{
		net: n, now: time.Unix(1_800_000_000, 0), known: map[intent.ID]*fakeIntent{}, money: map[intent.Key]bool{}, poor: map[intent.Key]bool{},
		stuck: map[intent.Key]bool{}, stranger: wallets.Stranger.Public(), counts: map[uint64]int{}, down: map[int]bool{},
	}

	cfg := traffic.Config{Seed: 7, Run: "a", Network: n, Wallets: wallets, Opening: map[traffic.Account]uint64{}}
	for _, w := range wallets.Traders {
		for _, m := range n.Mints {
			cfg.Opening[traffic.Account{Wallet: w.Public(), Mint: m.Mint}] = 1_000_000
		}
	}
	for _, w := range wallets.Poor {
		f.poor[w.Public()] = true
	}
	for _, w := range wallets.Stuck {
		f.stuck[w.Public()] = true
	}

	g, err := traffic.NewGenerator(cfg)
	if err != nil {
		t.Fatal(err)
	}

	d := &driven{net: f}
	say := func(format string, args ...any) { d.said = append(d.said, fmt.Sprintf(format, args...)) }
	now := func() time.Time { f.mu.Lock(); defer f.mu.Unlock(); return f.now }
	nodes := f.serve(t, 3)
	d.driver = &driver{
		net: n, nodes: nodes, source: g, intents: intents, window: 1000, now: now, say: say,
		deposit: func(_ context.Context, x traffic.Deposit) error {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.money[x.Wallet] = true

			return nil
		},
		gossip: gossipFunc(func(list []*intent.Signed) error {
			f.mu.Lock()
			defer f.mu.Unlock()
			for _, s := range list {
				f.admit(s)
			}
			return nil
		}),
	}

	d.round = newRounds(t.Context(), nodes, now, say)
	return d
}

// run continues until all intents have ended, for at most a number of steps.
func (d *driven) run(t *testing.T, beats int) {
	t.Helper()
	for range beats {
		more, err := d.step(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		d.round.collect(t.Context())
		if !more {
			return
		}
		d.net.beat(time.Second)
	}
	t.Fatalf("not at its end after %d beats: %s\n%q", beats, d.tally.String(), d.unfinished(t.Context()))
}

func TestEveryIntentIsFollowedToItsEnd(t *testing.T) {
	d := drive(t, 600)
	d.run(t, 100)
	c := &d.tally
	if c.submitted != 600 || c.pending() != 0 {
		t.Errorf("got %d intents submitted, %d pending, want 600 and none", c.submitted, c.pending())
	}
	if c.settled == 0 || c.refused == 0 || c.dropped == 0 {
		t.Errorf("got %d settled, %d refused, %d dropped, want some of each", c.settled, c.refused, c.dropped)
	}

	if err := c.verdict(); err != nil {
		t.Error(err)
	}
	if r := d.round; r.heights == 0 || uint64(r.heights) != d.net.height || len(r.batches) != r.heights || r.txs != 3*r.heights {
		t.Errorf("got %d heights, %d batches, %d transactions, want %d, as many batches, and 3 transactions each", r.heights, len(r.batches), r.txs, d.net.height)
	}
	digests, err := d.round.agree(t.Context(), nil, nil)
	if err != nil || len(digests) != 3 {
		t.Errorf("got state digests %v, %v, want 3", digests, err)
	}
}

func TestFullPoolsAndDeadNodesCostTimeOnly(t *testing.T) {
	d := drive(t, 200)
	d.net.full = 60
	d.net.down[1] = true
	for range 5 {
		if _, err := d.step(t.Context()); err != nil {
			t.Fatal(err)
		}
		d.net.beat(time.Second)
	}

	d.net.mu.Lock()
	d.net.down[1] = false
	d.net.mu.Unlock()
	d.run(t, 100)
	if c := &d.tally; c.submitted != 200 || c.pending() != 0 {
		t.Errorf("got %d intents submitted, %d pending, want 200 and none", c.submitted, c.pending())
	}
	if err := d.tally.verdict(); err != nil {
		t.Error(err)
	}
}

func TestLostGossipGoesOverHTTP(t *testing.T) {
	d := drive(t, 100)
	d.gossip = gossipFunc(func([]*intent.Signed) error { return nil })
	d.run(t, 100)
	if err := d.tally.verdict(); err != nil {
		t.Error(err)
	}
	if !strings.Contains(strings.Join(d.said, "\n"), "now over HTTP") {
		t.Error("no line was logged")
	}
	d = drive(t, 100)
	d.gossip = gossipFunc(func([]*intent.Signed) error { return errors.New("no peers") })
	d.run(t, 100)
	if err := d.tally.verdict(); err != nil {
		t.Error(err)
	}
}

// Nodes do not flush gossiped intents at once, so a crash of all nodes can lose some that were already pending.
func TestGossipThatACrashHasLostGoesOverHTTP(t *testing.T) {
	d := drive(t, 100)
	if _, err := d.step(t.Context()); err != nil {
		t.Fatal(err)
	}

	at := slices.IndexFunc(d.inFlight, func(j *job) bool { return j.gossip && j.state == client.Pending })
	if at < 0 {
		t.Fatal("got no gossiped intent that is pending, want one")
	}

	lost := d.inFlight[at].id
	delete(d.net.known, lost)
	d.net.order = slices.DeleteFunc(d.net.order, func(id intent.ID) bool { return id == lost })

	d.run(t, 100)

	if err := d.tally.verdict(); err != nil {
		t.Error(err)
	}
}

func TestSurprisesAreToldOff(t *testing.T) {
	d := drive(t, 100)
	for key := range d.net.stuck { // money falls from the sky
		delete(d.net.stuck, key)
	}
	d.run(t, 100)
	err := d.tally.verdict()
	if !errors.Is(err, ErrUnexpected) || !strings.Contains(err.Error(), "settled instead of dropped as expired") {
		t.Errorf("got %v, want %v for a settled intent that should have expired", err, ErrUnexpected)
	}
}

func TestRateIsKept(t *testing.T) {
	d := drive(t, 1000)
	d.rate = 10
	for range 5 {
		if _, err := d.step(t.Context()); err != nil {
			t.Fatal(err)
		}
		d.net.beat(time.Second)
	}
	if d.drawn < 40 || d.drawn > 50 {
		t.Errorf("%d intents in four seconds at ten a second, want 40 to 50", d.drawn)
	}
}

func TestAnEndlessStreamForgets(t *testing.T) {
	d := drive(t, -1)
	d.window = 100
	for range 15 {
		if _, err := d.step(t.Context()); err != nil {
			t.Fatal(err)
		}
		d.net.beat(time.Second)
	}
	if d.tally.submitted < 5*d.window || len(d.jobs) > 5*d.window {
		t.Errorf("got %d intents submitted, %d remembered, want %d or more, and at most that many", d.tally.submitted, len(d.jobs), 5*d.window)
	}
	if err := d.tally.verdict(); err != nil {
		t.Error(err)
	}
}

func TestDisagreementIsAnError(t *testing.T) {
	d := drive(t, 10)
	d.net.down[2] = true
	give := make(chan struct{})
	close(give)
	if _, err := d.round.agree(t.Context(), nil, give); err == nil || !strings.Contains(err.Error(), "do not agree") {
		t.Errorf("got %v, want an error that says that the nodes do not agree", err)
	}
}
