package gossip

import (
	"context"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/node/consensus"
)

// progressRequest asks on standing/1 for a node's progress.
const progressRequest = "\x01"

// A progressResponse is a claim. A member that rejoins needs the testimony that an empty request gets.
type progressResponse struct {
	standingResponse

	Seen int64 `cbor:"seen,omitempty"`
}

// A ProgressSource has what a node needs to answer on standing/1. All fields are required.
type ProgressSource struct {
	// Standing returns the node's testimony on its instance.
	Standing func(context.Context) (ledger.Instance, agreement.Standing, error)
	// CanVote reports whether the node could help to decide a fresh proposal, if it has a vote.
	CanVote func(*consensus.Status) bool
}

// ServeProgress answers on standing/1 with the node's standing, or with its progress if a peer asks for that.
func (s *Peers) ServeProgress(from ProgressSource) {
	s.Host.Handle(standingProtocol(), func(ctx context.Context, _ peer.ID, request []byte) ([]byte, error) {
		inst, own, err := from.Standing(ctx)
		if err != nil {
			return nil, err
		}

		if string(request) != progressRequest {
			return encodeStanding(inst, own)
		}

		status := s.Status.Status()
		r := progressResponse{standingResponse: standingOf(inst, own), Seen: status.ClusterTime}

		if !from.CanVote(status) {
			r.Voting = false

			if !status.Member { // A candidate never says that it votes, so only its height can show that it could not.
				r.Height = 0
			}
		}

		return canonical.Encode(r)
	})
}

// Progress asks one node how far it has come, and whether it votes.
func (s *Peers) Progress(ctx context.Context, key intent.Key, timeout time.Duration) (liveness.Answer, error) {
	p := standingProtocol()
	p.Timeout = timeout

	answer, err := s.call(ctx, key, p, []byte(progressRequest))
	if err != nil {
		return liveness.Answer{}, err
	}

	return parseProgress(answer)
}

func parseProgress(b []byte) (liveness.Answer, error) {
	var r progressResponse
	if err := canonical.Decode(b, &r, streamLimits()); err != nil {
		return liveness.Answer{}, err
	}

	return liveness.Answer{Epoch: r.Epoch, Height: r.Height, Voting: r.Voting, Seen: r.Seen}, nil
}
