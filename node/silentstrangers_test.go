package node

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/node/gossip/exchange"
	"github.com/phantom-paradox/paradox/p2p"
)

func TestASilentStrangerDelaysNoExchangeWithAMember(t *testing.T) {
	c := newCluster(t, 1)
	own := c.offerState(seedKey("own", 0), sending(nil))
	member := c.offerState(c.keys[0].Member, sending(nil))
	stranger := c.offerState(seedKey("stranger", 0), sending(nil))
	p := p2p.Protocol{Name: "set/1", Timeout: time.Hour}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	asked := map[*p2p.Host]notify.Notifier{member: notify.New(), stranger: notify.New()}
	for host, n := range asked {
		host.Handle(p, func(ctx context.Context, _ peer.ID, _ []byte) ([]byte, error) {
			n.Notify()
			<-ctx.Done()

			return nil, nil
		})
	}

	x := &exchange.Exchange{
		Host: own, Protocol: p, Logger: slog.New(slog.DiscardHandler), Fresh: notify.New(), Every: 10 * time.Millisecond,
		Own:    func() ([]byte, error) { return nil, nil },
		Member: func(id peer.ID) bool { return id == member.ID() },
	}

	go x.Run(ctx)

	for _, host := range []*p2p.Host{stranger, member} {
		mustConnect(t, host, own.Info())

		c.wait("the peer is asked", func() bool { return len(asked[host]) > 0 })
	}
}
