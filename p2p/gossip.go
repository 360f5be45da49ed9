package p2p

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"runtime"
	"sync"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/peer"
)

// ValidationResult is the result of validating a gossip message.
type ValidationResult uint8

// The verdicts. Reject is only for faults that the delivering peer is responsible for: a relay validates before it forwards, so a
// rejected message lowers its score. An ignored message is not forwarded, has no cost, and is not delivered again for two minutes.
const (
	Accept ValidationResult = iota
	Ignore
	Reject
	Unknown // ignored, because a later release may send such messages; the first one of a peer is logged with the versions of both sides
)

// Message is a message of a topic. Value is set by the validator, so that nothing is decoded twice.
type Message struct {
	From  peer.ID // the peer that delivered it, which need not be its author; the host's own ID for its own messages
	Data  []byte  // must not be modified
	Value any
}

// TopicConfig is the configuration of a topic.
type TopicConfig struct {
	Validate func(ctx context.Context, m *Message) ValidationResult // not called for the host's own messages; nil: accept all
	MaxBytes int                                                    // larger messages are rejected; 0: 64 KiB
	Workers  int                                                    // concurrent validations; 0: one per processor
	Buffer   int                                                    // accepted messages that wait for Next before further ones are dropped; 0: 256

	// Inline validates in the order of arrival and never drops a message because others are being validated: one that was dropped then
	// would count as seen. It is for validators that take milliseconds at most.
	Inline bool
	// Rate limits a peer's traffic on this topic, apart from all other topics; nil: the topic shares the peer's Limits with them.
	Rate    *Rate
	Timeout time.Duration // of a validation, after which the message is ignored; 0: 5 s
	// Foreign reports whether data has the form of another topic's messages. It must be quick, and can be nil. Message
	// ids are shared by all topics, so a copy on the wrong topic would otherwise make the true message count as seen.
	Foreign func(data []byte) bool
}

const (
	defaultTopicBytes   = 64 << 10
	defaultTopicBuffer  = 256
	defaultTopicTimeout = 5 * time.Second

	peersPollInterval = 20 * time.Millisecond

	heartbeatDelay = 50 * time.Millisecond // before the first heartbeat, which grafts the mesh: a local network starts within a second

	// meshDegree is how many peers a host grafts into the mesh of a topic; it accepts up to twelve. Nodes
	// stay connected to all members and flood their own messages, so the mesh mostly carries copies
	// (docs/decisions/0027-ring-of-direct-peers.md).
	meshDegree = 2
)

// Scores. A peer's score falls only for its own faults: messages that it should have rejected itself (P4), and violations of the gossip
// protocol (P7). Nothing is expected of a quiet peer (no P3), and sharing an address is no fault (no P6): both would graylist honest
// peers in small networks. A peer is graylisted after 20 bad messages within ten minutes.
const (
	scoreTopicCap     = 11 // what a peer can earn in all topics together; one topic gives 1 by time, 10 by messages
	scoreMember       = 20 // more than a stranger can earn
	scoreGossip       = -250
	scorePublish      = -500
	scoreGraylist     = -1000
	scoreInvalid      = -2.5 // times the square of the bad messages: 10 stop gossip, 20 graylist
	scoreInvalidDecay = 10 * time.Minute
	scoreBehaviour    = -1
	scoreBehaviourMin = 20 // regrafts are normal while processes restart
	scoreRetain       = 30 * time.Minute
	scoreInspect      = 2 * time.Second
)

func (h *Host) startGossip() error {
	params := pubsub.DefaultGossipSubParams()
	params.HeartbeatInitialDelay = heartbeatDelay
	params.D, params.Dlo, params.Dout = meshDegree, meshDegree, 0 // the library wants Dout below half of D
	ours := regexp.MustCompile("^" + regexp.QuoteMeta(h.cfg.Prefix) + "/")

	ps, err := pubsub.NewGossipSub(h.ctx, h.host,
		pubsub.WithMessageSignaturePolicy(pubsub.StrictNoSign),
		pubsub.WithNoAuthor(),
		pubsub.WithMessageIdFn(messageID),
		pubsub.WithGossipSubParams(params),
		pubsub.WithMaxMessageSize(maxGossip),
		pubsub.WithMaxControlMessageSize(maxControl),
		pubsub.WithSeenMessagesTTL(seenTTL),
		pubsub.WithValidateQueueSize(validationQueue),
		pubsub.WithPeerOutboundQueueSize(outboundQueue),
		pubsub.WithFloodPublish(true), // a node's own bundle reaches a small network in one hop
		pubsub.WithSubscriptionFilter(pubsub.WrapLimitSubscriptionFilter(pubsub.NewRegexpSubscriptionFilter(ours), maxTopics)),
		pubsub.WithAppSpecificRpcInspector(h.inspect),
		pubsub.WithPeerScore(h.scoreParams(), scoreThresholds()),
		pubsub.WithRawTracer(validationTracer{h.validations}),
		pubsub.WithPeerScoreInspect(h.inspectScores, scoreInspect),
		pubsub.WithLogger(slog.New(libraryLog{h.log.Handler()})),
		pubsub.WithRPCLogger(slog.New(libraryLog{h.log.Handler()})),
	)

	if err != nil {
		return fmt.Errorf("start gossip: %w", err)
	}

	h.pubsub = ps
	return nil
}

// messageID is the SHA-256 of a message, which is also the digest in the CID of a bundle.
func messageID(m *pb.Message) string {
	sum := sha256.Sum256(m.GetData())
	return string(sum[:])
}

// messageID gives a message that belongs to another topic an id that no true message has.
func (t *Topic) messageID(m *pb.Message) string {
	t.host.validations.enter(m)
	if t.cfg.Foreign != nil && t.cfg.Foreign(m.GetData()) {
		return "foreign " + messageID(m)
	}
	return messageID(m)
}

// inspect removes messages from the RPC of a peer that exceeds its rate. Subscriptions and control messages stay: they have bounds of
// their own, and losing one could cut the peer off for good. The peers that a peer suggests when it leaves a mesh (peer exchange) are
// removed: no peer can make this host dial others. It asks the DHT for them.
func (h *Host) inspect(from peer.ID, rpc *pubsub.RPC) error {
	for _, p := range rpc.GetControl().GetPrune() {
		p.Peers = nil
	}

	messages := rpc.GetPublish()
	if len(messages) == 0 {
		return nil
	}
	for _, m := range messages {
		m.ProtoReflect().SetUnknown(nil) // No id, rate or validator sees such padding, and it would be relayed.
	}
	rpc.Publish = h.rates.filter(from, h.chargedAddress(from, h.peers.ip(from)), messages)
	if !h.reconnect.contains(from) {
		h.noteUse(from)
		rpc.Publish = h.validations.filter(from, rpc.GetPublish())
	}
	return nil
}

func (h *Host) scoreParams() *pubsub.PeerScoreParams {
	return &pubsub.PeerScoreParams{
		Topics:                    map[string]*pubsub.TopicScoreParams{},
		TopicScoreCap:             scoreTopicCap,
		AppSpecificScore:          h.memberScore,
		AppSpecificWeight:         1,
		BehaviourPenaltyWeight:    scoreBehaviour,
		BehaviourPenaltyThreshold: scoreBehaviourMin,
		BehaviourPenaltyDecay:     pubsub.ScoreParameterDecay(scoreInvalidDecay),
		DecayInterval:             pubsub.DefaultDecayInterval,
		DecayToZero:               pubsub.DefaultDecayToZero,
		RetainScore:               scoreRetain,
		SeenMsgTTL:                seenTTL,
	}
}

// memberScore prefers members in the mesh of each topic, so that strangers who fill it do not stand between two members.
func (h *Host) memberScore(p peer.ID) float64 {
	if h.reconnect.contains(p) {
		return scoreMember
	}
	return 0
}

func scoreThresholds() *pubsub.PeerScoreThresholds {
	return &pubsub.PeerScoreThresholds{
		GossipThreshold: scoreGossip, PublishThreshold: scorePublish, GraylistThreshold: scoreGraylist,
		AcceptPXThreshold: 1, OpportunisticGraftThreshold: 1,
	}
}

func topicScore() *pubsub.TopicScoreParams {
	return &pubsub.TopicScoreParams{
		SkipAtomicValidation:           true,
		TopicWeight:                    1,
		TimeInMeshWeight:               0.01,
		TimeInMeshQuantum:              time.Minute,
		TimeInMeshCap:                  100,
		FirstMessageDeliveriesWeight:   0.1,
		FirstMessageDeliveriesDecay:    pubsub.ScoreParameterDecay(scoreInvalidDecay),
		FirstMessageDeliveriesCap:      100,
		InvalidMessageDeliveriesWeight: scoreInvalid,
		InvalidMessageDeliveriesDecay:  pubsub.ScoreParameterDecay(scoreInvalidDecay),
	}
}

// Topic is a topic that the host has joined and subscribed to.
type Topic struct {
	host            *Host
	name            string
	cfg             TopicConfig
	topic           *pubsub.Topic
	sub             *pubsub.Subscription
	validationSlots chan struct{}
	peerEvents      *pubsub.TopicEventHandler
	stopWatching    context.CancelFunc

	checksMu sync.Mutex
	checks   map[peer.ID]bool // peers that watchPeers will check
}

// Join subscribes to Prefix/name, for example "intents/1".
func (h *Host) Join(name string, c TopicConfig) (*Topic, error) {
	if c.MaxBytes == 0 {
		c.MaxBytes = defaultTopicBytes
	}
	if c.MaxBytes > maxGossip/2 {
		return nil, fmt.Errorf("join %s: messages of %d bytes; gossip carries at most %d", name, c.MaxBytes, maxGossip/2)
	}
	if c.Workers == 0 {
		c.Workers = runtime.GOMAXPROCS(0)
	}
	if c.Buffer == 0 {
		c.Buffer = defaultTopicBuffer
	}
	if c.Timeout == 0 {
		c.Timeout = defaultTopicTimeout
	}

	t := &Topic{host: h, name: h.cfg.Prefix + "/" + name, cfg: c, validationSlots: make(chan struct{}, c.Workers), checks: map[peer.ID]bool{}}
	if c.Rate != nil {
		h.rates.setTopicRate(t.name, *c.Rate)
	}

	if err := t.join(); err != nil {
		return nil, fmt.Errorf("join %s: %w", name, err)
	}

	return t, nil
}

func (t *Topic) join() (err error) {
	ps := t.host.pubsub
	err = ps.RegisterTopicValidator(t.name, t.validate,
		pubsub.WithValidatorConcurrency(validationQueue), pubsub.WithValidatorTimeout(t.cfg.Timeout), pubsub.WithValidatorInline(t.cfg.Inline))
	if err != nil {
		return err
	}

	if t.topic, err = ps.Join(t.name, pubsub.WithTopicMessageIdFn(t.messageID)); err != nil {
		return errors.Join(err, ps.UnregisterTopicValidator(t.name))
	}

	err = t.topic.SetScoreParams(topicScore())
	if err == nil {
		t.sub, err = t.topic.Subscribe(pubsub.WithBufferSize(t.cfg.Buffer))
	}
	if err == nil {
		t.peerEvents, err = t.topic.EventHandler()
	}
	if err != nil {
		return errors.Join(err, t.topic.Close(), ps.UnregisterTopicValidator(t.name))
	}

	ctx, cancel := context.WithCancel(t.host.ctx)
	t.stopWatching = cancel
	t.host.tasks.Go(func() { t.watchPeers(ctx) })
	return nil
}

func (t *Topic) validate(ctx context.Context, from peer.ID, m *pubsub.Message) pubsub.ValidationResult {
	defer t.host.validations.leave(m)

	if len(m.GetData()) > t.cfg.MaxBytes {
		return pubsub.ValidationReject
	}
	if from == t.host.ID() || t.cfg.Validate == nil {
		return pubsub.ValidationAccept
	}

	if !t.cfg.Inline {
		select {
		case t.validationSlots <- struct{}{}:
			defer func() { <-t.validationSlots }()
		case <-ctx.Done():
			return pubsub.ValidationIgnore
		}
	}

	msg := &Message{From: from, Data: m.GetData()}
	switch t.cfg.Validate(ctx, msg) {
	case Accept:
		m.ValidatorData = msg.Value
		return pubsub.ValidationAccept
	case Reject:
		return pubsub.ValidationReject
	case Unknown:
		t.host.noteUnknown(from, t.name)
	case Ignore:
	}

	return pubsub.ValidationIgnore
}

// Publish sends a message to the topic, and to this host's own Next. A message that was seen in the last two minutes is not sent again,
// which is not an error.
func (t *Topic) Publish(ctx context.Context, data []byte) error {
	if len(data) > t.cfg.MaxBytes {
		return fmt.Errorf("publish on %s: %w: %d bytes, at most %d", t.name, ErrTooLarge, len(data), t.cfg.MaxBytes)
	}
	if err := t.topic.Publish(ctx, data); err != nil {
		return fmt.Errorf("publish on %s: %w", t.name, err)
	}
	return nil
}

// Next waits for the next accepted message.
func (t *Topic) Next(ctx context.Context) (Message, error) {
	m, err := t.sub.Next(ctx)
	if err != nil {
		if ctx.Err() == nil {
			err = ErrClosed
		}
		return Message{}, fmt.Errorf("read %s: %w", t.name, err)
	}

	value := m.ValidatorData
	m.ValidatorData = nil // the library caches the message for some heartbeats, and a decoded value can be several times as large
	return Message{From: m.ReceivedFrom, Data: m.GetData(), Value: value}, nil
}

// Peers returns the connected peers that are subscribed.
func (t *Topic) Peers() []peer.ID { return t.topic.ListPeers() }

// WaitPeers waits until n peers are subscribed and can be written to. The library only reports the first one, so this polls.
func (t *Topic) WaitPeers(ctx context.Context, n int) error {
	tick := time.NewTicker(peersPollInterval)
	defer tick.Stop()
	for {
		have := len(t.Peers())
		if have >= n {
			return nil
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("wait for %d peers of %s, %d are there: %w", n, t.name, have, ctx.Err())
		}
	}
}

// Close leaves the topic.
func (t *Topic) Close() error {
	t.stopWatching()
	t.peerEvents.Cancel()
	t.sub.Cancel()
	if err := errors.Join(t.topic.Close(), t.host.pubsub.UnregisterTopicValidator(t.name)); err != nil {
		return fmt.Errorf("leave %s: %w", t.name, err)
	}
	return nil
}
