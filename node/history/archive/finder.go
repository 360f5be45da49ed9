package archive

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/ipfs/go-cid"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/epochs"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// maxAsked bounds the strangers that one search asks, and those that are remembered.
	maxAsked = 32
	// maxArchives bounds the archives that one search looks for in the DHT, and the addresses that a wallet is given.
	maxArchives = 8
	// searchEvery is how often all peers are asked, and archives looked for unless a member or bootstrap peer is one.
	searchEvery = time.Minute
	// firstPause follows the first search, and doubles up to searchEvery: the DHT learns of a peer a little later than the node does.
	firstPause = time.Second
	// searchTime bounds a search in the DHT.
	searchTime = 10 * time.Second
	// announceEvery is how often an archive announces itself: the records of the DHT last for a day.
	announceEvery = 6 * time.Hour
	// eventBuffer is how many events of peers may wait; what is lost waits for the next search.
	eventBuffer = 16
)

// Config has the parts that a directory works with.
type Config struct {
	Host    *p2p.Host
	Store   *storage.Store
	File    *network.File
	Records *records.Store
	Status  *consensus.LatestStatus
	Archive bool   // this node means to keep all heights
	URL     string // of its HTTP API, for wallets that look for an archive; "": it names none
	Logger  *slog.Logger
	// NoStates is set if peers get no state until ServeStates is called. Otherwise they get it as it is stored.
	NoStates bool
}

// A Peer is a connected node and what it keeps.
type Peer struct {
	ID peer.ID
	Info
}

// A Finder knows which nodes keep which heights. It is safe for concurrent use.
type Finder struct {
	Config

	// turn replaces firstTurn in tests.
	turn time.Duration

	mu    sync.Mutex
	peers []Peer // ordered by rank; replaced, never changed
}

// New returns a directory, and begins to answer peers. Run announces an archive.
func New(cfg Config) *Finder {
	d := &Finder{Config: cfg}
	cfg.Host.Handle(historyProtocol(), func(context.Context, peer.ID, []byte) ([]byte, error) {
		info, err := d.info()
		if err != nil {
			return nil, err
		}
		return canonical.Encode(info)
	})
	if !cfg.NoStates {
		d.ServeStates(func(w io.Writer) (*snapshot.Info, error) { return snapshot.Export(d.Store, d.File, w) })
	}
	return d
}

// info returns what this node tells of itself.
func (d *Finder) info() (Info, error) {
	first, err := d.Records.FirstComplete()
	info := Info{First: first, Height: d.Status.Status().Height}
	if d.Archive {
		info.Archive, info.URL = first == 1, d.URL
	}
	return info, err
}

// ServeStates answers peers that ask for a state with the snapshot that export writes.
func (d *Finder) ServeStates(export func(io.Writer) (*snapshot.Info, error)) {
	d.Host.HandleDownload(snapshotProtocol(), func(_ context.Context, w io.Writer) error {
		_, err := export(w)
		if errors.Is(err, snapshot.ErrNothingSettled) || errors.Is(err, epochs.ErrUnproved) {
			return &p2p.Refusal{Text: err.Error()}
		}
		return err
	})
}

// member reports whether a peer is a member. Members are asked first, since anyone can be a peer many times over.
func (d *Finder) member(id peer.ID) bool {
	return network.IndexOf(d.Status.Status().Members(d.File), membership.PeerKey(id)) >= 0
}

// Ranks of peers, in the order in which they are listed.
const (
	rankMember = iota
	rankBootstrap
	rankStranger
)

func (d *Finder) rank(id peer.ID) int {
	switch {
	case d.member(id):
		return rankMember
	case d.Host.IsBootstrap(id):
		return rankBootstrap
	default:
		return rankStranger
	}
}

// key is the CID that archives of a network provide in its DHT. The DHT is the network's own, so the key needs no name.
func key() cid.Cid { return storage.CIDOf([]byte("\x6fparadox/archive")) }

// Run keeps the directory up to date, and announces this node in the DHT while it is an archive, from the first peer on until ctx ends.
func (d *Finder) Run(ctx context.Context) error {
	events, cancel := d.Host.Events(eventBuffer)
	defer cancel()
	trusted, stop := d.Host.Events(eventBuffer)
	defer stop()
	next := time.NewTimer(searchEvery)
	defer next.Stop()
	hadPeer := len(d.connected()) > 0
	if hadPeer {
		next.Reset(0)
	}

	var greeting sync.WaitGroup
	defer greeting.Wait()
	greeting.Go(func() { d.greetTrusted(ctx, trusted) })

	var announced time.Time
	for pause := (backoff.Pause{First: firstPause, Longest: searchEvery}); ; {
		select {
		case <-ctx.Done():
			return nil
		case e := <-events:
			if e.Kind != p2p.PeerReady {
				continue
			}

			if d.rank(e.Peer) == rankStranger {
				d.add(d.askAll(ctx, []peer.ID{e.Peer}))
			}
			if hadPeer {
				continue
			}
			hadPeer = true
			pause.Reset()
		case <-next.C:
		}

		d.search(ctx)
		if time.Since(announced) >= announceEvery && d.announce(ctx) {
			announced = time.Now()
		}
		next.Reset(pause.Next())
	}
}

// greetTrusted asks each member and bootstrap peer that connects what it keeps.
// Run can be waiting for silent strangers.
func (d *Finder) greetTrusted(ctx context.Context, events <-chan p2p.Event) {
	for {
		select {
		case <-ctx.Done():
			return
		case e := <-events:
			if e.Kind == p2p.PeerReady && d.rank(e.Peer) != rankStranger {
				d.add(d.askAll(ctx, []peer.ID{e.Peer}))
			}
		}
	}
}

// announce reports whether this node was announced, or has nothing to announce.
func (d *Finder) announce(ctx context.Context) bool {
	info, err := d.info()
	if err == nil && info.Archive {
		err = d.Host.Routing().Provide(ctx, key(), true)
	}
	if err != nil {
		d.Logger.Debug("this archive could not be announced", "err", err)
	}
	return err == nil
}

// Peers returns connected nodes and what they kept a minute ago or later. If it knows none, it asks.
func (d *Finder) Peers(ctx context.Context) []Peer {
	if list := d.known(); len(list) > 0 {
		return list
	}
	d.add(d.askAll(ctx, d.connected()))
	return d.known()
}

// search asks all connected nodes again, and looks for archives unless a member or bootstrap peer is one.
func (d *Finder) search(ctx context.Context) {
	asked := d.connected()
	list := d.askAll(ctx, asked)
	if !hasTrustedArchive(list, d.rank) {
		list = append(list, d.askAll(ctx, d.findArchives(ctx))...)
	}
	since := slices.DeleteFunc(d.connected(), func(id peer.ID) bool { return slices.Contains(asked, id) })

	d.mu.Lock()
	defer d.mu.Unlock()
	greeted := slices.DeleteFunc(slices.Clone(d.peers), func(p Peer) bool { return !slices.Contains(since, p.ID) })
	d.peers = ranked(append(greeted, list...), d.rank)
}

func hasTrustedArchive(list []Peer, rank func(peer.ID) int) bool {
	return slices.ContainsFunc(list, func(p Peer) bool { return p.Archive && p.First <= 1 && rank(p.ID) != rankStranger })
}

// ranked returns the last entry of each peer: all members, all bootstrap peers, and then the last maxAsked strangers.
func ranked(list []Peer, rank func(peer.ID) int) []Peer {
	var byRank [rankStranger + 1][]Peer
	for i, p := range list {
		if !slices.ContainsFunc(list[i+1:], func(later Peer) bool { return later.ID == p.ID }) {
			r := rank(p.ID)
			byRank[r] = append(byRank[r], p)
		}
	}

	strangers := byRank[rankStranger]
	return slices.Concat(byRank[rankMember], byRank[rankBootstrap], strangers[max(0, len(strangers)-maxAsked):])
}

// add puts what peers have told into the directory, in place of what they told before.
func (d *Finder) add(list []Peer) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.peers = ranked(slices.Concat(d.peers, list), d.rank)
}

func (d *Finder) known() []Peer {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.peers
}

// URLs returns the HTTP APIs of the archives with all heights that the last search found, for a wallet.
func (d *Finder) URLs() []string { return d.URLsFor(1) }

// URLsFor returns the HTTP APIs of the nodes that claim to keep a height and all after it. Archives
// with all heights come first.
func (d *Finder) URLsFor(height uint64) []string {
	var out []string
	for _, complete := range []bool{true, false} {
		for _, p := range d.known() {
			keeps := p.Archive && p.First <= 1
			if !complete {
				keeps = p.First > 1 && p.First <= height
			}
			if keeps && p.URL != "" && len(out) < maxArchives && !slices.Contains(out, p.URL) {
				out = append(out, p.URL)
			}
		}
	}
	return out
}

// Lowest returns the lowest height that a node keeps which the last search found, 0 if it found none.
func (d *Finder) Lowest() uint64 {
	list := d.known()
	lowest := uint64(0)
	for _, p := range list {
		if lowest == 0 || p.First < lowest {
			lowest = p.First
		}
	}
	return lowest
}

func (d *Finder) connected() []peer.ID {
	var first, others []peer.ID
	for _, p := range d.Host.Peers() {
		switch {
		case p.Version == 0: // no node
		case d.rank(p.ID) != rankStranger:
			first = append(first, p.ID)
		default:
			others = append(others, p.ID)
		}
	}
	return append(first, others[:min(len(others), maxAsked)]...)
}

// findArchives connects to the archives that the DHT knows.
func (d *Finder) findArchives(ctx context.Context) []peer.ID {
	ctx, cancel := context.WithTimeout(ctx, searchTime)
	defer cancel()
	var ids []peer.ID
	for p := range d.Host.Routing().FindProvidersAsync(ctx, key(), maxArchives) {
		if p.ID == d.Host.ID() {
			continue
		}
		if err := d.Host.ConnectFound(ctx, p); err != nil {
			d.Logger.Debug("an archive cannot be reached", "peer", p.ID, "err", err)
			continue
		}
		ids = append(ids, p.ID)
	}
	return ids
}

// askAll asks peers at once what they keep, and leaves out those that do not answer.
func (d *Finder) askAll(ctx context.Context, ids []peer.ID) []Peer {
	found := make([]*Info, len(ids))
	var all sync.WaitGroup
	for i, id := range ids {
		all.Go(func() {
			var err error
			if found[i], err = d.ask(ctx, id); err != nil {
				d.Logger.Debug("a peer does not tell what it keeps", "peer", id, "err", err)
			}
		})
	}
	all.Wait()

	var out []Peer
	for i, info := range found {
		if info != nil {
			out = append(out, Peer{ids[i], *info})
		}
	}
	return out
}

func (d *Finder) ask(ctx context.Context, id peer.ID) (*Info, error) {
	answer, err := d.Host.Request(ctx, id, historyProtocol(), nil)
	if err != nil {
		return nil, err
	}
	return ParseInfo(answer)
}
