package p2p

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"testing"

	"github.com/libp2p/go-libp2p"
	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"google.golang.org/protobuf/encoding/protodelim"
)

// numbered returns n different messages of a topic.
func numbered(to *Topic, prefix string, n int) []*pb.Message {
	var list []*pb.Message
	for i := range n {
		list = append(list, &pb.Message{Topic: &to.name, Data: fmt.Append(nil, prefix, i)})
	}

	return list
}

// newSender returns a connected peer that has no gossip of its own, whose stream would replace that of sendAtOnce.
func newSender(t *testing.T, ctx context.Context, to *Host) host.Host {
	t.Helper()

	h, err := libp2p.New(libp2p.NoListenAddrs)
	check(t, err)
	t.Cleanup(func() { check(t, h.Close()) })
	h.SetStreamHandler(pubsub.GossipSubID_v11, func(s network.Stream) { _, _ = io.Copy(io.Discard, s) })
	check(t, h.Connect(ctx, to.Info()))

	return h
}

// sendAtOnce sends messages in one RPC, and returns when the receiver has queued or dropped them. The subscription
// in the same RPC shows that.
func sendAtOnce(t *testing.T, ctx context.Context, from host.Host, to *Topic, messages []*pb.Message) {
	t.Helper()

	s, err := from.NewStream(ctx, to.host.ID(), pubsub.GossipSubID_v11)
	check(t, err)

	subscription := []*pb.RPC_SubOpts{{Subscribe: new(true), Topicid: &to.name}}
	_, err = protodelim.MarshalTo(s, &pb.RPC{Subscriptions: subscription, Publish: messages})
	check(t, err)
	waitFor(t, "the subscription", func() bool { return slices.Contains(to.Peers(), from.ID()) })
}

func TestStrangersWhoFillTheValidationQueueKeepNoPeerOut(t *testing.T) {
	const strangers = 3

	for name, inline := range map[string]bool{"votes": true, "bundles": false} {
		t.Run(name, func(t *testing.T) {
			ctx := testContext(t)
			server := newHost(t, "server", nil)
			member := newSender(t, ctx, server)
			server.StayConnected(member.ID())

			gate := make(chan struct{})

			open := sync.OnceFunc(func() { close(gate) })
			defer open()

			slowly := func(ctx context.Context, m *Message) ValidationResult {
				<-gate

				return verdicts(ctx, m)
			}
			topic := join(t, server, TopicConfig{Inline: inline, Timeout: testTime, Validate: slowly})

			for n := range strangers {
				junk := numbered(topic, fmt.Sprint("ignored ", n, " "), validationQueue)
				sendAtOnce(t, ctx, newSender(t, ctx, server), topic, junk)
			}

			sendAtOnce(t, ctx, member, topic, numbered(topic, "member ", 8))
			sendAtOnce(t, ctx, newSender(t, ctx, server), topic, numbered(topic, "wallet ", 1))
			open()

			for got := range 9 {
				if _, err := topic.Next(ctx); err != nil {
					t.Fatalf("got %d messages and %v, want 8 of the member and 1 of a wallet", got, err)
				}
			}
		})
	}
}

func TestEveryEndOfAMessageFreesItsSlot(t *testing.T) {
	ctx := testContext(t)
	server := newHost(t, "server", nil)
	topic := join(t, server, TopicConfig{Validate: verdicts, MaxBytes: 16})
	messages := []*pb.Message{
		{Topic: new(topic.name + "/other"), Data: []byte("unsubscribed")},
		{Topic: &topic.name, Data: []byte("signed"), Signature: []byte{1}},
	}

	for _, data := range []string{"accepted", "accepted", "rejected", "ignored", "longer than the topic allows"} {
		messages = append(messages, &pb.Message{Topic: &topic.name, Data: []byte(data)})
	}

	for range 2 { // The messages of the second have been seen.
		sendAtOnce(t, ctx, newSender(t, ctx, server), topic, messages)
		waitFor(t, "free slots", func() bool {
			server.validations.mu.Lock()
			defer server.validations.mu.Unlock()

			return len(server.validations.entered)+len(server.validations.perPeer) == 0
		})
	}
}
