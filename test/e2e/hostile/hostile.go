// Package hostile has peers that attack a network without a vote in it, one kind for each thing that strangers can do to nodes over libp2p.
// It is for tests and measurements on networks of one's own.
package hostile

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ipfs/go-cid"
	libp2p "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
)

// A Kind is a way to attack.
type Kind string

// The kinds. Each does one thing as fast as pace allows, to every node that it knows.
const (
	FalseBundles  Kind = "false bundles"  // gossips intents whose signatures are false
	DustBundles   Kind = "dust bundles"   // gossips payments of a wallet that has money, each of one base unit
	SlowReaders   Kind = "slow readers"   // asks for much, and reads a byte a second
	SilentStreams Kind = "silent streams" // opens thousands of streams, and says nothing
	MeshStorms    Kind = "mesh storms"    // joins and leaves each topic's mesh without a pause
	FalseRecords  Kind = "false records"  // fills the DHT with records of blocks that do not exist
	FakeProviders Kind = "fake providers" // announces the network's own blocks, and ends each request for them
	SilentBitswap Kind = "silent bitswap" // announces them too, and takes requests that it never answers
	WalletCrowds  Kind = "wallet crowds"  // connects dozens of wallets, which keep asking
)

// Kinds returns all kinds.
func Kinds() []Kind {
	return []Kind{
		FalseBundles, DustBundles, SlowReaders, SilentStreams, MeshStorms, FalseRecords, FakeProviders, SilentBitswap,
		WalletCrowds,
	}
}

// Config has an attacker's knowledge of a network.
type Config struct {
	File   *network.File
	Blocks func(ctx context.Context) []cid.Cid // the newest batches, which anyone can ask a node for
	Wallet ed25519.PrivateKey                  // with money, for DustBundles
}

// pace is the pause between two deeds of a peer: a home line does not carry more, and the victims share the attackers' processors in a test.
const pace = 10 * time.Millisecond

// A Peer is an attacker with an identity and an address of its own.
type Peer struct {
	Kind Kind

	cfg     Config
	host    *p2p.Host
	victims []peer.ID // all members
	attack  attack
	stop    context.CancelFunc

	wg     sync.WaitGroup
	deeds  atomic.Uint64
	failed atomic.Uint64
	last   atomic.Pointer[error]
}

// New connects a peer to the network. It listens at an address in a subnet of its own, 127.x.0.1, from which it also dials. Attack begins its attack.
func New(ctx context.Context, kind Kind, cfg Config, number int) (*Peer, error) {
	prepare := attacks()[kind]
	if prepare == nil {
		return nil, fmt.Errorf("%q is not a known attack", string(kind))
	}
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("making a peer's key: %w", err)
	}

	h, err := p2p.New(ctx, p2p.Config{
		Key: key, Prefix: cfg.File.Prefix(), Bootstrap: cfg.File.Bootstrap, Agent: "paradox-hostile", Logger: slog.New(slog.DiscardHandler),
		Listen: []string{fmt.Sprintf("/ip4/127.%d.0.1/tcp/0", 1+number%255)},
	})
	if err != nil {
		return nil, fmt.Errorf("starting a hostile peer: %w", err)
	}

	p := &Peer{Kind: kind, cfg: cfg, host: h, stop: func() {}}
	for _, address := range cfg.File.Bootstrap {
		if info, err := peer.AddrInfoFromString(address); err == nil && !slices.Contains(p.victims, info.ID) {
			p.victims = append(p.victims, info.ID)
		}
	}
	p.attack = prepare(p)
	return p, nil
}

// Attack begins the peer's attack, which lasts until ctx ends or the peer is closed.
func (p *Peer) Attack(ctx context.Context) {
	ctx, p.stop = context.WithCancel(ctx)
	p.wg.Go(func() { p.run(ctx) })
}

// An attack does one deed, and reports whether the network let it. Victims are the members to which the peer is connected.
type attack func(ctx context.Context, victims []peer.ID) error

var errNoVictim = errors.New("no node is connected")

func (p *Peer) run(ctx context.Context) {
	t := time.NewTicker(pace)
	defer t.Stop()
	for {
		err := errNoVictim
		if victims := p.connected(); len(victims) > 0 {
			err = p.attack(ctx, victims)
		}
		if err == nil {
			p.deeds.Add(1)
		} else {
			p.failed.Add(1)
			p.last.Store(&err)
		}

		select {
		case <-t.C:
		case <-ctx.Done():
			return
		}
	}
}

func (p *Peer) connected() []peer.ID {
	away := func(id peer.ID) bool { return p.host.LibP2P().Network().Connectedness(id) != libp2p.Connected }
	return slices.DeleteFunc(slices.Clone(p.victims), away)
}

// Deeds returns how many deeds the network let the peer do, and how many it did not, with the newest reason.
func (p *Peer) Deeds() (done, failed uint64, why error) {
	if last := p.last.Load(); last != nil {
		why = *last
	}
	return p.deeds.Load(), p.failed.Load(), why
}

// Close ends the attack.
func (p *Peer) Close() error {
	p.stop()
	err := p.host.Close()
	p.wg.Wait()
	return err
}
