package gossip

import (
	"context"

	libp2p "github.com/libp2p/go-libp2p/core/network"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/p2p"
)

// Call asks one node for its standing.
func (s *Peers) Call(ctx context.Context, key intent.Key) (ledger.Instance, agreement.Standing, error) {
	answer, err := s.call(ctx, key, standingProtocol(), nil)
	if err != nil {
		return ledger.Instance{}, agreement.Standing{}, err
	}

	return parseStanding(answer)
}

func (s *Peers) call(ctx context.Context, key intent.Key, p p2p.Protocol, request []byte) ([]byte, error) {
	who, err := p2p.PeerID(key[:])
	if err != nil {
		return nil, err
	}

	// Two members behind routers may have only a relay between them. A candidate must show a link that carries votes.
	if s.isMember(who) {
		ctx = libp2p.WithAllowLimitedConn(ctx, "roll call")
	}

	return s.Host.Request(ctx, who, p, request)
}
