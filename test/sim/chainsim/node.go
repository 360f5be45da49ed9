package chainsim

import (
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/ledger"
)

// The settings of a node. Pages and pauses are short, so that a short run has long replays and retries.
const (
	watcherPoll = time.Second
	settlerPoll = 500 * time.Millisecond
	retryPause  = 4 * time.Second
	replayPage  = 4
	readRate    = 10
)

var errDisk = errors.New("the disk fails")

// A node is a watcher and a settler, with their endpoints and their disk.
type node struct {
	w     *world
	name  string
	key   solana.PrivateKey
	payer solana.PublicKey

	endpoints []*Endpoint
	sound     int // sound is the index of the endpoint that never lies.
	peers     *Peers

	store     *Store
	diskFails time.Duration // diskFails is until when some writes fail.
	isDamaged bool          // isDamaged is set if the log has lost an event since the last start.

	// process is nil while the node is down.
	process *Process
	pool    *endpoints.Pool
	watcher *watch.Watcher
	settler *settle.Settler
	wakes   [2]notify.Notifier

	checked uint64          // checked is the newest event of its log that has been compared with the chain's.
	polls   []time.Duration // polls has the times of its latest polls.
}

func newNode(w *world, name string) *node {
	n := &node{w: w, name: name, key: Key(name), wakes: [2]notify.Notifier{notify.New(), notify.New()}}
	n.payer = solana.PublicKey(n.key[ed25519.SeedSize:])
	w.cluster.SetBalance(n.payer, w.funds)

	n.drawEndpoints()

	latency := pick(w.Env, 2*time.Millisecond, 40*time.Millisecond, 300*time.Millisecond)
	n.peers = &Peers{Env: w.Env, Cluster: w.cluster, Latency: latency, Honest: w.oneIn(2), Endpoints: n.endpoints}
	if !w.oneIn(4) {
		n.peers.Lie = pick(w.Env, peerLies()...)
	}

	n.replaceDisk()
	w.note("%s: %d endpoints, e%d is sound; honest peer: %t; %s",
		name, len(n.endpoints), n.sound, n.peers.Honest, n.peers.Lie)

	return n
}

func (n *node) replaceDisk() {
	for _, d := range n.w.decisions() {
		d.spent[n].raised = nil
	}

	n.store = &Store{Fails: func() error {
		if n.process != nil && n.w.now < n.diskFails && n.w.oneIn(2) {
			return errDisk
		}

		return nil
	}}
}

// damageLog loses one event of the log.
func (n *node) damageLog() {
	n.isDamaged = true
	key := binary.BigEndian.AppendUint64([]byte("w/e"), 1+n.w.Uint64N(n.checked+1))
	must(n.store.Apply([]ledger.Change{{Key: key}}))
}

func (n *node) start() {
	if n.process != nil {
		return
	}

	w := n.w
	p := &Process{Env: w.Env, Clock: w.time, Stepped: n.stepped}

	// With stored marks, a start would not notice damage to an old event, and only a later one would repair it.
	if !n.isDamaged && w.sizes.IntN(2) == 0 {
		p.recentEvents = uint16(1 + w.sizes.IntN(4))
		p.markEvents = uint16(1 + w.sizes.IntN(3))
	}

	pool := p.NewPool(w.ctx, n.endpoints)
	logger := w.logger(n.name)

	n.watcher = sure(watch.New(watch.Config{
		File: w.file, Sources: WatchedSources(pool), History: n.peers, Store: n.store, SettledCut: n.checked,
		Wake: n.wakes[0], Poll: watcherPoll, Logger: logger, Driver: p,
		ReplayPage: replayPage, RetryPause: retryPause, ReadRate: readRate, ReadBurst: 2 * replayPage,
	}))
	n.settler = sure(settle.New(settle.Config{
		File: w.file, RPC: pool, Store: n.store, Payer: n.key, Watcher: n.watcher,
		Wake: n.wakes[1], Poll: settlerPoll, Logger: logger, Driver: p,
	}))

	w.note("%s starts", n.name)
	must(errors.Join(n.watcher.Run(w.ctx), n.settler.Run(w.ctx)))

	n.process = p
	n.pool = pool
	n.checked = 0
	n.polls = nil
	n.isDamaged = false

	for _, d := range w.decisions() {
		d.spent[n].starts++
	}
}

func (n *node) stop() {
	if n.process != nil {
		n.checkOldEvents()
		n.process.Kill()
		n.process = nil
	}
}

// wake is a notification of the vault's subscription.
func (n *node) wake() {
	if n.process != nil {
		n.wakes[0].Notify()
		n.wakes[1].Notify()
		n.process.Poke()
	}
}

func (n *node) stepped() {
	if len(n.watcher.Updates()) > 0 {
		<-n.watcher.Updates()
		n.checkLog()
	}
}

// canFollow reports whether enough of the node's endpoints show the vault once the faults have ended.
func (n *node) canFollow() bool {
	spoiled := 0

	for _, e := range n.endpoints {
		if e.fault.spoilsAccount() {
			spoiled++
		}
	}

	return len(n.endpoints)-spoiled >= min(len(n.endpoints), chain.AgreeingSources)
}
