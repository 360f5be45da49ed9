package peers

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"google.golang.org/protobuf/encoding/protodelim"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const (
	gossipProtocol = "/meshsub/1.1.0"
	// gossipNodes is how many nodes get a bundle, besides the one to which it was submitted.
	gossipNodes = heldNodes - 1
	// maxQueued bounds the bundles that wait to be gossiped. Further ones are dropped: the outbox still has them.
	maxQueued = 64

	// takenDelay lets a node pass on what it has taken first. A second copy at the same moment would be verified and
	// stored while the members confirm the first.
	takenDelay = 100 * time.Millisecond

	gossipTimeout = 5 * time.Second
	flushTimeout  = time.Second
	// restTime is how long a node gets no gossip after it has failed to take some.
	restTime = 30 * time.Second
)

// A bundle is a list of intents that was submitted to a node.
type bundle struct {
	data        []byte
	submittedTo *node
	due         time.Time
}

// A gossip publishes submitted intents to other nodes, so that one node cannot lose or withhold them.
type gossip struct {
	topic string
	nodes []*node
	queue chan bundle

	finish    func()
	finishing chan struct{}
	finished  chan struct{}
	failed    sync.Map // failed has the time.Time of the last failure by *node.
}

func newGossip(file *network.File, nodes []*node) *gossip {
	finishing := make(chan struct{})

	return &gossip{
		topic: file.Prefix() + "/intents/1", nodes: nodes, queue: make(chan bundle, maxQueued),
		finish: sync.OnceFunc(func() { close(finishing) }), finishing: finishing, finished: make(chan struct{}),
	}
}

// spread queues intents that were submitted to a node. They leave after a delay, which flush cuts short.
func (g *gossip) spread(to *node, list []*intent.Signed, delay time.Duration) {
	if len(list) == 0 {
		return
	}

	select {
	case g.queue <- bundle{data: intent.EncodeList(list), submittedTo: to, due: time.Now().Add(delay)}:
	default:
	}
}

// decodeIntents returns the intents of a submission in either of its forms, or nil if one of them is malformed.
func decodeIntents(request []byte, net *intent.Network) []*intent.Signed {
	if list, err := intent.DecodeList(request); err == nil {
		return list
	}

	var form struct{ Intents []json.RawMessage }
	if json.Unmarshal(request, &form) != nil {
		return nil
	}

	var list []*intent.Signed

	for _, text := range form.Intents {
		signed, err := intent.ParseJSON(text, net)
		if err != nil {
			return nil
		}

		list = append(list, signed)
	}

	return list
}

// taken returns the intents that an answer shows as pending. Other nodes already have those in a later state.
func taken(list []*intent.Signed, answer []byte) []*intent.Signed {
	var told struct {
		Results []struct{ Code, State string }
	}

	if json.Unmarshal(answer, &told) != nil || len(told.Results) != len(list) {
		return nil
	}

	var pending []*intent.Signed

	for i, result := range told.Results {
		if result.Code == "" && result.State == "pending" {
			pending = append(pending, list[i])
		}
	}

	return pending
}

// run publishes queued bundles until flush is called and the queue is empty.
func (g *gossip) run(ctx context.Context) {
	defer close(g.finished)

	for ctx.Err() == nil {
		select {
		case b := <-g.queue:
			select {
			case <-time.After(time.Until(b.due)):
			case <-g.finishing:
			}

			g.publish(ctx, b)
		case <-g.finishing:
			if len(g.queue) == 0 {
				return
			}
		}
	}
}

// flush ends run, and waits for it for at most flushTimeout.
func (g *gossip) flush() {
	g.finish()

	select {
	case <-g.finished:
	case <-time.After(flushTimeout):
	}
}

// publish sends a bundle to the first gossipNodes other nodes that take it.
func (g *gossip) publish(ctx context.Context, b bundle) {
	candidates := make(chan *node, len(g.nodes))

	for _, n := range slices.DeleteFunc(slices.Clone(g.nodes), g.isResting) {
		if n != b.submittedTo {
			candidates <- n
		}
	}

	close(candidates)

	var senders sync.WaitGroup

	for range gossipNodes {
		senders.Go(func() {
			for n := range candidates {
				if g.send(ctx, n, b.data) == nil {
					return
				}

				g.failed.Store(n, time.Now())
			}
		})
	}

	senders.Wait()
}

func (g *gossip) isResting(n *node) bool {
	at, ok := g.failed.Load(n)

	return ok && time.Since(at.(time.Time)) < restTime
}

// send writes one GossipSub message on a stream of its own, which the node closes once it has read the message. The
// GossipSub library has no such signal, so a command could exit before its message had left.
func (g *gossip) send(ctx context.Context, n *node, data []byte) (err error) {
	ctx, cancel := context.WithTimeout(ctx, gossipTimeout)
	defer cancel()

	s, err := n.open(ctx, gossipProtocol)
	if err != nil {
		return err
	}
	defer s.Close()
	defer func() { n.noteExchange(err) }()

	_, err = protodelim.MarshalTo(s, &pb.RPC{Publish: []*pb.Message{{Data: data, Topic: &g.topic}}})
	if err := errors.Join(err, s.CloseWrite()); err != nil {
		return err
	}

	_, err = io.ReadAll(io.LimitReader(s, 1))

	return err
}
