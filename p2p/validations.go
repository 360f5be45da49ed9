package p2p

import (
	"slices"
	"sync"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
)

// The library has one validation queue for all peers and topics, and drops what does not fit. One RPC within a
// stranger's rate could fill it, so the bounds below keep half of it for members. The excess is removed before the
// library sees it: a message that a validator drops counts as seen, also when a member delivers it later.
const (
	// strangerValidations bounds the messages of all other peers that wait for validation or are being validated.
	strangerValidations = validationQueue / 2
	// sharedValidations is the part of those that any of them can take. The rest is for peers that have none there.
	sharedValidations = strangerValidations / 2
)

// A validationLimiter bounds the messages of strangers in the library's validation. It is safe for concurrent use.
type validationLimiter struct {
	mu sync.Mutex
	// offered has the messages of the latest RPC. The library may discard those without a trace, so they count
	// only from enter on. It handles one RPC at a time.
	offered map[*pb.Message]peer.ID
	entered map[*pb.Message]peer.ID
	perPeer map[peer.ID]int
}

func newValidationLimiter() *validationLimiter {
	return &validationLimiter{
		offered: map[*pb.Message]peer.ID{}, entered: map[*pb.Message]peer.ID{}, perPeer: map[peer.ID]int{},
	}
}

// filter returns those messages of a stranger's RPC that are within the bounds.
func (l *validationLimiter) filter(from peer.ID, messages []*pb.Message) []*pb.Message {
	l.mu.Lock()
	defer l.mu.Unlock()

	free := max(0, sharedValidations-len(l.entered))
	if l.perPeer[from] == 0 && len(l.entered) < strangerValidations {
		free = max(free, 1)
	}

	messages = slices.Delete(messages, min(free, len(messages)), len(messages))

	clear(l.offered)

	for _, m := range messages {
		l.offered[m] = from
	}

	return messages
}

// enter counts a message whose id the library asks for, which is its last step before the queue.
func (l *validationLimiter) enter(m *pb.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if from, ok := l.offered[m]; ok {
		delete(l.offered, m)
		l.entered[m] = from
		l.perPeer[from]++
	}
}

// leave ends the count of a message. It can be called for any message, and more than once.
func (l *validationLimiter) leave(m *pubsub.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()

	delete(l.offered, m.Message)

	from, ok := l.entered[m.Message]
	if !ok {
		return
	}

	delete(l.entered, m.Message)

	if l.perPeer[from]--; l.perPeer[from] == 0 {
		delete(l.perPeer, from)
	}
}

// A validationTracer is a [pubsub.RawTracer] that reports the messages which end without reaching a validator.
type validationTracer struct{ limiter *validationLimiter }

func (t validationTracer) DeliverMessage(m *pubsub.Message)          { t.limiter.leave(m) }
func (t validationTracer) DuplicateMessage(m *pubsub.Message)        { t.limiter.leave(m) }
func (t validationTracer) RejectMessage(m *pubsub.Message, _ string) { t.limiter.leave(m) }

func (validationTracer) OnNewOutboundStream(peer.ID, protocol.ID) {}
func (validationTracer) OnClosedOutboundStream(peer.ID)           {}
func (validationTracer) Join(string)                              {}
func (validationTracer) Leave(string)                             {}
func (validationTracer) Graft(peer.ID, string)                    {}
func (validationTracer) Prune(peer.ID, string)                    {}
func (validationTracer) ValidateMessage(*pubsub.Message)          {}
func (validationTracer) ThrottlePeer(peer.ID)                     {}
func (validationTracer) RecvRPC(*pubsub.RPC)                      {}
func (validationTracer) SendRPC(*pubsub.RPC, peer.ID)             {}
func (validationTracer) DropRPC(*pubsub.RPC, peer.ID)             {}
func (validationTracer) UndeliverableMessage(*pubsub.Message)     {}

func (validationTracer) SendRPCCompleted(*pubsub.RPC, peer.ID, time.Duration) {}
