package gossip

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/p2p"
)

// The protocol has/1 asks a node whether it has an intent, so that a wallet learns how far the intent has spread.

// holdersTime bounds the question to all members: a person waits for the answer, and a member that is slower counts as silent.
const holdersTime = time.Second

func hasProtocol() p2p.Protocol {
	return p2p.Protocol{Name: "has/1", MaxRequest: 64, MaxResponse: 16, Timeout: holdersTime}
}

var errBadID = errors.New("an intent's id has 32 bytes")

type hasRequest struct {
	Intent []byte `cbor:"intent"` // the 32 bytes of the id's digest
}

type hasResponse struct {
	Has bool `cbor:"has"`
}

// serveHas answers whether an intent is pooled here and on disk, or this node knows what became of it.
func (g *Gossip) serveHas(_ context.Context, _ peer.ID, request []byte) ([]byte, error) {
	id, err := parseHasRequest(request)
	if err != nil {
		return nil, p2p.ErrUndecodable
	}

	_, has := g.Pool.Get(id)
	if has {
		err = g.Pool.Sync()
	} else {
		_, has, err = g.Records.Outcome(id)
	}
	if err != nil {
		return nil, err
	}
	return canonical.Encode(hasResponse{Has: has})
}

func parseHasRequest(b []byte) (id intent.ID, err error) {
	var in hasRequest
	if err := canonical.Decode(b, &in, streamLimits()); err != nil {
		return id, err
	}
	if len(in.Intent) != len(id) {
		return id, errBadID
	}
	return intent.ID(in.Intent), nil
}

// Holders asks the other members that are connected whether they have an intent. It returns how many have it and how many answered within a
// second. The answers are claims, which prove nothing.
func (s *Peers) Holders(ctx context.Context, id intent.ID) (held, answered int) {
	request, err := canonical.Encode(hasRequest{Intent: id[:]})
	if err != nil {
		s.Logger.Error("a question for an intent could not be encoded", "err", err)
		return 0, 0
	}
	ctx, cancel := context.WithTimeout(ctx, holdersTime)
	defer cancel()

	var have, said atomic.Int64
	var asking sync.WaitGroup
	for _, m := range s.members() {
		if m.Key == s.Self || !s.Connected(m.Key) {
			continue
		}
		who, err := p2p.PeerID(m.Key[:])
		if err != nil {
			continue
		}

		asking.Go(func() {
			has, err := s.has(ctx, who, request)
			if err != nil {
				s.Logger.Debug("a member does not say whether it has an intent", "peer", who, "err", err)
				return
			}
			said.Add(1)
			if has {
				have.Add(1)
			}
		})
	}

	asking.Wait()
	return int(have.Load()), int(said.Load())
}

func (s *Peers) has(ctx context.Context, who peer.ID, request []byte) (bool, error) {
	b, err := s.Host.Request(ctx, who, hasProtocol(), request)
	if err != nil {
		return false, err
	}
	var out hasResponse
	err = canonical.Decode(b, &out, streamLimits())
	return out.Has, err
}
