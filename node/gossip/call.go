package gossip

import (
	"context"
	"errors"

	libp2p "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/p2p"
)

// Call asks one node for its standing. A node of 0.2.0 cannot say, and is taken to be voting at this node's instance.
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

	answer, err := s.Host.Request(ctx, who, p, request)
	if err == nil {
		return answer, nil
	}

	if own := s.Status.Status().Opening; own != nil && s.predatesStandings(who, err) {
		return encodeStanding(own.Instance(), agreement.Standing{Voting: true})
	}

	return nil, err
}

// predatesStandings reports whether a request has failed because the peer's release lacks standing/1. A later release
// that is still starting lacks members/1 too.
func (s *Peers) predatesStandings(who peer.ID, failure error) bool {
	if _, unsupported := errors.AsType[multistream.ErrNotSupported[protocol.ID]](failure); !unsupported {
		return false
	}

	found, err := s.Host.LibP2P().Peerstore().FirstSupportedProtocol(who, protocol.ID(s.File.Prefix()+"/members/1"))

	return err == nil && found != ""
}
