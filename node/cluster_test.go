package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/node/history/audit"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// A cluster is a committee in this process, over real sockets and disks.
type cluster struct {
	t     testing.TB
	file  *network.File
	net   *intent.Network
	vault *consensustest.Vault
	dir   string
	keys  []*keys.Keys
	nodes []*running
	peers []string // more addresses to dial

	// memory carries the HTTP connections of a cluster in virtual time, whose node has no peers.
	memory *memnet.Network

	stopVault func()

	longWait time.Duration // lengthens the bound of each wait

	engine func(*consensus.Config) // changes what the engine of the next node works with
	gossip func(*gossip.Config)    // changes what the gossip of the next node works with
	made   func(*Node)             // is shown the next node before it runs

	rpc     string // of a model of Solana, instead of the vault in memory
	settles bool   // nodes on it bring settlements there
}

type running struct {
	*Node
	stop context.CancelFunc
	done chan error
}

// The keys of clusters, always the same.
var seedKey, publicOf = consensustest.NewKey, consensustest.Public

// everyWindow is for make test-window, which runs the tests that must hold in both modes.
var everyWindow = flag.Duration("window", 0, "give the network of every cluster a window of this length")

// A testWallet signs payments.
type testWallet = consensustest.Wallet

func newCluster(t testing.TB, members int) *cluster {
	t.Helper()
	return newClusterWith(t, members, func(*network.File) {})
}

// largeCommittee is from how many members on a cluster computes as much as a small machine can, and its test runs alone.
const largeCommittee = 7

// newClusterWith changes the network file first. The test of a small committee runs beside others from here on, because it waits for its timers more
// than it computes.
func newClusterWith(t testing.TB, members int, change func(*network.File)) *cluster {
	t.Helper()
	needs.Time(t)

	if test, ok := t.(*testing.T); ok && members < largeCommittee {
		test.Parallel()
	}
	c := &cluster{t: t, dir: t.TempDir()}
	f, committee := consensustest.NewNetwork(t, members, func(f *network.File) {
		if *everyWindow > 0 {
			f.Params.SetWindow(*everyWindow, members)
		}
		change(f)
	})

	for i, m := range committee {
		m.Key = seedKey(t.Name()+" member", i) // Clusters that run at the same time must not share peer IDs.
		f.Members[i].Key = publicOf(m.Key)
		c.keys = append(c.keys, &keys.Keys{Member: m.Key, VRF: m.VRF, FeePayer: seedKey("payer", i)})
	}
	c.file, c.net, c.vault = f, f.Intents(), consensustest.New(f)
	c.nodes = make([]*running, members)

	c.runVault()
	t.Cleanup(func() {
		for i := range c.nodes {
			c.halt(i)
		}
		c.stopVault()
	})
	return c
}

// runVault lets the vault's slots pass until stopVault is called.
func (c *cluster) runVault() {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	vault := c.vault

	wg.Go(func() { vault.Run(ctx) })
	c.stopVault = func() {
		cancel()
		wg.Wait()
	}
}

func (c *cluster) start(i int) { c.startWith(i, true) }

// startWith starts a node; without log its key comes without the vote log that was made with it.
func (c *cluster) startWith(i int, log bool) {
	c.t.Helper()
	if err := c.startConfig(i, c.config(i, log)); err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) startConfig(i int, cfg Config) error {
	ctx, cancel := context.WithCancel(memnet.With(context.Background(), c.memory))
	n, err := New(ctx, cfg)
	if err != nil {
		cancel()
		return err
	}
	if c.made != nil {
		c.made(n)
	}
	r := &running{Node: n, stop: cancel, done: make(chan error, 1)}
	go func() { r.done <- n.Run(ctx) }()
	c.nodes[i] = r
	return nil
}

// config is the configuration of a node that bootstraps from those that run.
func (c *cluster) config(i int, log bool) Config {
	c.t.Helper()
	s := &config.Config{Home: filepath.Join(c.dir, fmt.Sprint(i))}
	if c.memory == nil {
		s.P2P.Listen = []string{"/ip4/127.0.0.1/tcp/0"}
	}
	s.API.Listen, s.Admin.Listen = "127.0.0.1:0", "127.0.0.1:0"
	s.P2P.Bootstrap = c.addresses()
	if log {
		if err := records.InitVoteLog(s.DataDir(), publicOf(c.keys[i].Member)); err != nil {
			c.t.Fatal(err)
		}
	}

	level := slog.LevelWarn
	if os.Getenv("CLUSTER_LOG") != "" {
		level = slog.LevelDebug
	}
	logger := slog.New(slog.NewTextHandler(c.t.Output(), &slog.HandlerOptions{Level: level})).With("node", i)
	if c.rpc != "" {
		s.Chain.RPC, s.Chain.Submit = []string{c.rpc}, c.settles
		return Config{Settings: s, File: c.file, Keys: c.keys[i], Version: "test", Logger: logger}
	}
	return Config{Settings: s, File: c.file, Keys: c.keys[i], Version: "test", Logger: logger, engine: c.engine, gossip: c.gossip, vault: func() (vaultView, settler) {
		v := c.vault.View()
		return v, v
	}}
}

// addresses are those of all that run.
func (c *cluster) addresses() []string {
	out := slices.Clone(c.peers)
	for _, n := range c.nodes {
		if n != nil {
			out = append(out, n.host.Addrs()...)
		}
	}
	return out
}

// observer starts a node without a vote.
func (c *cluster) observer() {
	c.newcomer()
	c.start(len(c.nodes) - 1)
}

// newcomer makes the keys of a node without a vote.
func (c *cluster) newcomer() {
	n := len(c.keys)
	m := consensustest.NewMember(c.t, c.t.Name()+" observer", n)
	c.keys, c.nodes = append(c.keys, &keys.Keys{Member: m.Key, VRF: m.VRF, FeePayer: seedKey("payer", n)}), append(c.nodes, nil)
}

func (c *cluster) halt(i int) {
	c.t.Helper()
	r := c.nodes[i]
	if r == nil {
		return
	}
	c.nodes[i] = nil
	r.stop()
	if err := <-r.done; err != nil {
		c.t.Errorf("node %d: %v", i, err)
	}
	if err := r.Close(); err != nil {
		c.t.Errorf("closing node %d: %v", i, err)
	}
}

// wait polls until ok; what is waited for is named in the failure.
func (c *cluster) wait(what string, ok func() bool) {
	c.t.Helper()
	deadline := time.After(max(c.longWait, 3*time.Minute))
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()

	for !ok() {
		select {
		case <-tick.C:
		case <-deadline:
			for i, n := range c.nodes {
				if n != nil {
					c.t.Logf("node %d: %+v", i, n.status.Status())
				}
			}
			c.t.Fatalf("waited in vain until %s", what)
		}
	}
}

// wallet returns the nth wallet, with an entry in the vault.
func (c *cluster) wallet(n int, funds uint64) *testWallet { return c.vault.Wallet(n, funds) }

// pay signs a payment that is valid for ten minutes.
func (c *cluster) pay(from, to *testWallet, amount uint64) *intent.Signed {
	c.t.Helper()
	return from.Pay(c.t, c.net, to.Public, amount, 600)
}

// signAs signs an intent as it is.
func (c *cluster) signAs(key ed25519.PrivateKey, i intent.Intent) *intent.Signed {
	c.t.Helper()
	return consensustest.Sign(c.t, c.net, key, i)
}

// seen waits until all running nodes judge by the vault's newest event.
func (c *cluster) seen() {
	c.t.Helper()
	c.wait("all nodes see the vault", func() bool {
		number := c.vault.Cut().Number
		for _, n := range c.nodes {
			if n == nil {
				continue
			}
			if s := n.status.Status(); s.Opening == nil || s.Opening.Cut().Number < number {
				return false
			}
		}
		return true
	})
}

func (c *cluster) submit(i int, list ...*intent.Signed) []outcome.Verdict {
	c.t.Helper()
	var out []outcome.Verdict
	c.wait("the node is ready", func() bool {
		var err error
		out, err = c.nodes[i].admitter.Submit(context.Background(), list)
		return err == nil
	})
	return out
}

// agreed waits until the running nodes stand at one height, at least min, with one state.
func (c *cluster) agreed(least uint64) *consensus.Status {
	c.t.Helper()
	var first *consensus.Status
	c.wait(fmt.Sprintf("the nodes agree at height %d or above", least), func() bool {
		first = nil
		for _, n := range c.nodes {
			if n == nil {
				continue
			}
			s := n.status.Status()
			if s.Height < least {
				return false
			}

			if first == nil {
				first = s
			}
			if s.Height != first.Height || s.StateDigest != first.StateDigest {
				return false
			}
		}
		return first != nil
	})
	return first
}

// settled waits until all running nodes know the intents as settled, and show their heights.
func (c *cluster) settled(ids []intent.ID) {
	c.t.Helper()
	c.wait("all intents are settled on all nodes", func() bool {
		for _, n := range c.nodes {
			if n == nil {
				continue
			}
			for _, id := range ids {
				s, ok, err := n.records.Outcome(id)
				if err != nil || !ok || s.State != outcome.Settled || n.status.Status().Height < s.Height {
					return false
				}
			}
		}
		return true
	})
}

// take submits and fails the test unless every intent is pooled.
func (c *cluster) take(i int, list ...*intent.Signed) (ids []intent.ID) {
	c.t.Helper()
	for k, v := range c.submit(i, list...) {
		if v.Err != nil {
			c.t.Fatalf("intent %d: got %v, want no error", k, v.Err)
		}
		ids = append(ids, *v.ID)
	}
	return ids
}

func TestMain(m *testing.M) {
	// These tests mostly wait for timers. Two at a time would outlast the ten minutes of a plain go test.
	if runtime.GOMAXPROCS(0) < 4 {
		_ = flag.Set("test.parallel", "4") // The command line is parsed later, and overrides it.
	}

	// One sweeper a process, of the library that measures bandwidth.
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("github.com/libp2p/go-flow-metrics.(*sweeper).run"))
}

func TestFourMembersSettlePayments(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 4 {
		c.start(i)
	}
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	var ids []intent.ID
	for k := range 20 {
		ids = append(ids, c.take(k%4, c.pay(a, b, 1000), c.pay(b, a, 10))...)
	}

	c.settled(ids)
	last := c.agreed(1)
	entry, ok, err := last.State.Account(b.Public, c.file.Mints[0].Mint)
	if want := uint64(20*1000 - 20*10); err != nil || !ok || entry.Balance != want {
		t.Fatalf("the payee: got %+v, %v, %v, want a balance of %d", entry, ok, err, want)
	}
}

func TestASilentMemberIsOutvoted(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 4 {
		c.start(i)
	}

	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.halt(2)
	var ids []intent.ID
	for h := range 4 { // it leads one of these heights, or another would do as well
		ids = append(ids, c.take(0, c.pay(a, b, 1000))...)
		c.settled(ids)
		c.agreed(uint64(h) + 1)
	}
	c.start(2)
	c.settled(ids)
	c.agreed(4)
}

func TestARestartOfAllLosesNothing(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 4 {
		c.start(i)
	}

	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	ids := c.take(0, c.pay(a, b, 1000))
	c.settled(ids)
	for range 3 {
		ids = append(ids, c.take(1, c.pay(a, b, 1000))...) // acknowledged, perhaps not even gossiped
		for i := range 4 {
			c.halt(i)
		}
		for i := range 4 {
			c.start(i)
		}
	}
	c.settled(ids)
	c.agreed(1)
}

func TestWhatTheChainUndoesIsDecidedAgain(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 4 {
		c.start(i)
	}

	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.vault.Refuse(true)
	ids := c.take(0, c.pay(a, b, 1000))
	c.wait("height 1 is decided", func() bool {
		for _, n := range c.nodes {
			if s := n.status.Status(); !s.Provisional {
				return false
			}
		}
		return true
	})

	rec, err := c.nodes[0].records.Round(1)
	if err != nil || rec == nil {
		t.Fatalf("the record of height 1: got %+v, %v, want one", rec, err)
	}
	digest, err := rec.Certificate.Digest()
	if err != nil {
		t.Fatal(err)
	}
	if e, ok := c.nodes[0].pool.Get(ids[0]); !ok || e.ReservedBy != 1 {
		t.Fatalf("the decided intent is not held: %+v", e)
	}

	c.vault.Drop(1, digest)
	c.wait("the intent is pending again", func() bool {
		e, ok := c.nodes[0].pool.Get(ids[0])
		return ok && (e.ReservedBy == 0 && e.Code == intent.Undone || c.nodes[0].status.Status().Generation == 1)
	})
	c.vault.Resume()
	c.settled(ids)
	if last := c.agreed(1); last.Generation != 1 {
		t.Fatalf("settled in generation %d, want 1", last.Generation)
	}
}

func TestAnObserverCatchesUp(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 4 {
		c.start(i)
	}

	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	var ids []intent.ID
	for h := range 5 {
		ids = append(ids, c.take(0, c.pay(a, b, 1000))...)
		c.settled(ids)
		c.agreed(uint64(h) + 1)
	}
	c.observer()
	c.settled(ids)
	ids = append(ids, c.take(4, c.pay(a, b, 1000))...) // an observer's door is as good
	c.settled(ids)
	c.agreed(6)
}

func TestAKeyWithoutItsLogIsSilentForAHeight(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 3 {
		c.start(i)
	}
	// Its endpoint shows the vault as it was about the time of the start: what is settled there may have been settled long ago.
	c.vault.ShowTime(time.Now().Unix())
	c.startWith(3, false)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.wait("it is silent", func() bool { return c.nodes[3].status.Status().Voting == consensus.Silent })
	for h := range uint64(2) {
		c.settled(c.take(0, c.pay(a, b, 1000)))
		c.agreed(h + 1)
	}

	silent := func() bool { return c.nodes[3].status.Status().Voting == consensus.Silent }
	height := func(n uint64) func() bool { return func() bool { return c.nodes[3].status.Status().RoundHeight == n } }
	c.wait("it is at height 3", height(3))
	if !silent() {
		t.Fatal("it votes by a view of the vault that may be older than its start, want it silent")
	}
	c.nodes[3].vault.(*consensustest.View).SetTime(0)
	c.wait("it knows until when to be silent", func() bool { return c.nodes[3].status.Status().SilentUntil == 3 })

	if !silent() {
		t.Fatal("it votes on a height that may have begun before its start")
	}
	c.settled(c.take(0, c.pay(a, b, 1000)))
	c.wait("it votes", func() bool { return !silent() })
	c.halt(0) // now its vote is needed
	c.settled(c.take(1, c.pay(a, b, 1000)))
	c.agreed(4)
}

func TestAnAuditReExecutesEverything(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 4 {
		c.start(i)
	}
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	for h := range 3 {
		c.settled(c.take(0, c.pay(a, b, 1000)))
		c.agreed(uint64(h) + 1)
	}
	want, err := c.nodes[1].records.Round(2)
	if err != nil {
		t.Fatal(err)
	}

	h, err := ledger.ParseHeader(want.Certificate.Body)
	if err != nil {
		t.Fatal(err)
	}
	reexecute := func(batch ledger.CID) (*audit.Report, error) {
		c.newcomer()
		i := len(c.nodes) - 1
		return Audit(t.Context(), c.config(i, true), batch, 0, func(uint64) {})
	}

	got, err := reexecute(h.Batch)
	if err != nil {
		t.Fatal(err)
	}
	if got.Height != 2 || got.StateDigest != h.StateDigest || len(got.Signers) < 3 {
		t.Fatalf("got report %+v, want height 2, state %s and 3 signers or more", got, h.StateDigest)
	}
	if _, err := reexecute(ledger.BlockCID([]byte("no batch"))); !errors.Is(err, audit.ErrNoSuchBatch) {
		t.Fatalf("got %v, want %v", err, audit.ErrNoSuchBatch)
	}
}

// voteAgain ends the silence of a committee of one whose history was made without its node. The settled headers bear the node's signature,
// which its vote log does not hold, so it is silent until a height that began after its start is settled; and no other member settles one.
func (c *cluster) voteAgain() {
	c.t.Helper()
	c.wait("it finds a vote that it does not know", func() bool { return c.nodes[0].status.Status().Voting == consensus.Silent })
	c.halt(0)
	if err := c.renewVotes(0); err != nil {
		c.t.Fatal(err)
	}
	c.start(0)
}

// renewVotes makes the vote log of a node that does not run whole.
func (c *cluster) renewVotes(i int) (err error) {
	store, err := storage.Open(c.dataDir(i), storage.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	key := publicOf(c.keys[i].Member)
	votes, err := records.OpenVoteLog(store, key)
	if err != nil {
		return err
	}
	return errors.Join(votes.MarkComplete(key), votes.Close())
}
