package gossip

import (
	"context"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
)

// The protocol standing/1 asks a member for its part in the current round. The stream proves who
// answers, since a member's key is its peer id, and that the answer is fresh.

func standingProtocol() p2p.Protocol {
	// A peer's engine, its roll call and its gauge can each have a question open.
	return p2p.Protocol{Name: "standing/1", MaxRequest: 16, MaxResponse: 256, Timeout: 2 * time.Second, PerPeer: 3}
}

type standingResponse struct {
	Epoch      uint32 `cbor:"epoch"`
	Height     uint64 `cbor:"height"`
	Generation uint32 `cbor:"generation"`
	Slice      uint32 `cbor:"slice,omitempty"`
	Voting     bool   `cbor:"voting"`
	Witness    bool   `cbor:"witness"`
	Decided    bool   `cbor:"decided"`
	View       uint32 `cbor:"view"`
	Prepared   uint32 `cbor:"prepared"`
	Locked     uint32 `cbor:"locked"`
}

func encodeStanding(i ledger.Instance, s agreement.Standing) ([]byte, error) {
	return canonical.Encode(standingOf(i, s))
}

func standingOf(i ledger.Instance, s agreement.Standing) standingResponse {
	return standingResponse{
		Epoch: i.Epoch, Height: i.Height, Generation: i.Generation, Slice: i.Slice,
		Voting: s.Voting, Witness: s.Witness, Decided: s.Decided, View: s.View, Prepared: s.Prepared, Locked: s.Locked,
	}
}

func parseStanding(b []byte) (ledger.Instance, agreement.Standing, error) {
	var r standingResponse
	err := canonical.Decode(b, &r, streamLimits())
	inst := ledger.Instance{Epoch: r.Epoch, Height: r.Height, Generation: r.Generation, Slice: r.Slice}
	return inst, agreement.Standing{
		Voting: r.Voting, Witness: r.Witness, Decided: r.Decided, View: r.View, Prepared: r.Prepared, Locked: r.Locked,
	}, err
}

// Standings asks the other members at once, and returns the standings of those that are at the instance.
func (s *Peers) Standings(
	ctx context.Context, inst ledger.Instance, members []network.Member,
) map[intent.Key]agreement.Standing {
	var mu sync.Mutex
	var asking sync.WaitGroup
	out := map[intent.Key]agreement.Standing{}
	for _, m := range members {
		who, err := p2p.PeerID(m.Key[:])
		if err != nil || m.Key == s.Self {
			continue
		}

		asking.Go(func() {
			answer, err := s.Host.Request(ctx, who, standingProtocol(), nil)
			if err != nil {
				s.Logger.Debug("a member does not tell its standing", "peer", who, "err", err)
				return
			}
			if at, standing, err := parseStanding(answer); err == nil && at == inst {
				mu.Lock()
				defer mu.Unlock()
				out[m.Key] = standing
			}
		})
	}

	asking.Wait()
	return out
}
