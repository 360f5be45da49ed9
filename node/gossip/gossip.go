package gossip

import (
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/failurelog"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/gossip/relay"
	"github.com/phantom-paradox/paradox/node/history/blocks"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/p2p"
)

// The two topics: bundles of intents, and round messages. docs/spec/gossip.md.
const (
	TopicIntents = "intents/1"
	TopicRound   = "round/2"
)

// outboxSize bounds this node's round messages that wait to be published. It has room for several views. The machine repeats messages that do not
// fit.
const outboxSize = 256

// bundlesAtOnce is how many gossiped bundles are stored at the same time. Each waits for a flush of the disk, and concurrent ones share it.
const bundlesAtOnce = 4

// Config has the parts that gossip connects.
type Config struct {
	Network  intent.Hash
	Key      ed25519.PrivateKey // signs the envelopes of this node's round messages
	Self     intent.Key
	Host     *p2p.Host
	Peers    *Peers
	Filter   Filter
	Inbox    chan<- consensus.Arrival // the engine's
	Admitter *admission.Admitter
	Pins     *admission.BundlePins
	Pool     *mempool.Pool
	Records  *records.Store
	Vault    Vault
	Blocks   *blocks.Store
	Metrics  metrics.Gossip
	Logger   *slog.Logger
	Clock    func() time.Time
	// Serves reports whether an encoded certificate of Records may go to peers. If it is nil, all may.
	Serves func(certificate []byte) bool
}

// A Filter decides which round messages are processed and passed on. RoundFilter implements it. The value is an *agreement.Message or an
// *agreement.Evidence.
type Filter interface {
	Admit(data []byte) (value any, verdict p2p.ValidationResult)
}

// A Vault has the events that this node serves to others.
type Vault interface {
	Head() (cut ledger.Cut, slot uint64)
	// Events returns the events with after < number <= to.
	Events(after, to uint64) ([]ledger.Event, error)
}

// Gossip is a node's part in the two topics and the two request protocols. Join makes one, its Tasks are run, Close leaves the topics.
type Gossip struct {
	Config
	intents *p2p.Topic
	round   *p2p.Topic
	out     chan []byte
	unused  unusedBundles

	relay relay.Policy
	// neighboursHearAll is true while every peer on the round's topic announces that it needs no relayed votes.
	neighboursHearAll atomic.Bool

	mu       sync.Mutex // guards the fields below
	seq      agreement.Sequence
	signed   uint64              // the latest slot in which seq was used
	unstored failurelog.Failures // of gossiped bundles
}

// Join joins the topics and serves the request protocols.
func Join(cfg Config) (*Gossip, error) {
	g := &Gossip{Config: cfg, out: make(chan []byte, outboxSize), unused: newUnusedBundles()}
	var err error
	bundles := p2p.TopicConfig{Validate: g.validateBundle, MaxBytes: intent.MaxListBytes, Foreign: hasMajorType(cborMap)}
	if g.intents, err = g.Host.Join(TopicIntents, bundles); err != nil {
		return nil, err
	}
	g.round, err = g.Host.Join(TopicRound, p2p.TopicConfig{Validate: g.validateRound, Inline: true, Rate: roundRate(), MaxBytes: agreement.MaxEnvelopeBytes,
		Buffer: consensus.InboxSize, Foreign: hasMajorType(cborList)})
	if err != nil {
		return nil, errors.Join(err, g.intents.Close())
	}
	g.serve()
	return g, nil
}

// The major types of CBOR that tell the topics apart: a bundle is a list, and a round message is a map.
const (
	cborList = 4
	cborMap  = 5
)

func hasMajorType(major byte) func([]byte) bool {
	return func(data []byte) bool { return len(data) > 0 && data[0]>>5 == major }
}

// Close leaves the topics.
func (g *Gossip) Close() error { return errors.Join(g.round.Close(), g.intents.Close()) }

// Tasks returns the functions that have to run concurrently until ctx ends. They process the messages of topics and peers, and publish those of
// this node.
func (g *Gossip) Tasks() []func(ctx context.Context) error {
	tasks := []func(context.Context) error{g.runRound, g.runOutbox, g.runPool(true), g.runPool(false)}
	for range bundlesAtOnce {
		tasks = append(tasks, g.runIntents)
	}
	if g.hasWindow() {
		tasks = append(tasks, g.runRelay)
	}
	return tasks
}

// Publish gossips a bundle of this node's own.
func (g *Gossip) Publish(ctx context.Context, data []byte) error { return g.intents.Publish(ctx, data) }

// validateBundle is the gossip validator of bundles. It attaches the result of its checks to the message.
func (g *Gossip) validateBundle(ctx context.Context, m *p2p.Message) p2p.ValidationResult {
	list, err := g.Admitter.CheckBundle(ctx, m.Data)
	switch {
	case err == nil:
		m.Value = list
		return p2p.Accept
	case errors.Is(err, admission.ErrRejected):
		g.Metrics.BundlesRejected.Inc()
		g.Logger.Debug("a gossiped bundle is rejected", "from", m.From, "err", err)
		return p2p.Reject
	case errors.Is(err, admission.ErrUnknown):
		return p2p.Unknown
	default:
		return p2p.Ignore
	}
}

// validateRound is the gossip validator of round messages.
func (g *Gossip) validateRound(_ context.Context, m *p2p.Message) p2p.ValidationResult {
	value, verdict := g.Filter.Admit(m.Data)
	if verdict != p2p.Accept {
		g.Metrics.RoundRefused.Inc()
		return verdict
	}
	m.Value = value
	if g.takeWithoutRelay(m) {
		return p2p.Ignore
	}
	return p2p.Accept
}

// runIntents stores and pools bundles that passed validation, one after the other; bundlesAtOnce of it run.
func (g *Gossip) runIntents(ctx context.Context) error {
	for {
		m, err := g.intents.Next(ctx)
		if err != nil {
			return err
		}
		list, ok := m.Value.([]admission.Checked)
		if !ok {
			continue // this node's own, pooled already
		}
		g.takeBundle(ctx, m.Data, list)
	}
}

func (g *Gossip) takeBundle(ctx context.Context, data []byte, list []admission.Checked) {
	g.Metrics.BundleBytes.Add(float64(len(data)))
	_, _, err := g.Pins.Pin(ctx, data, func(cid ledger.CID) error { return g.Admitter.AddBundle(ctx, cid, list) })
	if ctx.Err() == nil {
		g.noteStored(ctx, err)
	}
}

// noteStored logs once that bundles cannot be stored, and again if that lasts: on a full disk none can, and many come each second.
func (g *Gossip) noteStored(ctx context.Context, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if err == nil {
		g.unstored.Passed()
		return
	}
	if level, news := g.unstored.Record(g.Clock(), "store"); news {
		g.Logger.Log(ctx, level, "gossiped bundles could not be stored", "err", err)
	}
}

// runRound passes round messages to the engine.
func (g *Gossip) runRound(ctx context.Context) error {
	for {
		in, err := g.round.Next(ctx)
		if err != nil {
			return err
		}

		g.Metrics.RoundBytes.Add(float64(len(in.Data)))
		var a consensus.Arrival
		switch m := in.Value.(type) {
		case *agreement.Evidence:
			a.Evidence = m
		case *agreement.Message:
			a.Message, a.At = m, g.Clock().UnixMilli()
		default:
			continue
		}

		select {
		case g.Inbox <- a:
		case <-ctx.Done():
			return nil
		}
	}
}

// runOutbox publishes this node's round messages.
func (g *Gossip) runOutbox(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case data := <-g.out:
			if err := g.round.Publish(ctx, data); err != nil && ctx.Err() == nil {
				g.Logger.Debug("a round message could not be gossiped", "err", err)
			}
		}
	}
}

// Broadcast queues a round message of this node's own.
func (g *Gossip) Broadcast(m *agreement.Message) {
	g.observe(m, g.Self)
	g.queue(g.SignEnvelope(m))
}

// SignEnvelope returns an envelope for a message, with the next sequence number.
func (g *Gossip) SignEnvelope(m *agreement.Message) []byte {
	return agreement.SignEnvelope(g.Network, g.Self, g.nextSequence(), m, g.sign).Encode()
}

// nextSequence returns the number of an envelope. It follows a clock that is set back, as it would after a restart:
// peers throttle numbers that are ahead of their window.
func (g *Gossip) nextSequence() uint64 {
	g.mu.Lock()
	defer g.mu.Unlock()

	now := g.Clock()
	if g.signed > agreement.SequenceAt(now.Add(windowAhead)) {
		g.seq = agreement.Sequence{}
		g.signed = 0
	}

	g.signed = max(g.signed, agreement.SequenceAt(now))
	return g.seq.Next(now)
}

// BroadcastEvidence queues evidence.
func (g *Gossip) BroadcastEvidence(e agreement.Evidence) { g.queue(e.Encode()) }

func (g *Gossip) queue(data []byte) {
	select {
	case g.out <- data:
	default:
		g.Metrics.Unsent.Inc()
	}
}

func (g *Gossip) sign(message []byte) (sig intent.Signature) {
	copy(sig[:], ed25519.Sign(g.Key, message))
	return sig
}
