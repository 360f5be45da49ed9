package health

import (
	"context"
	"math/rand/v2"
	"time"

	libnetwork "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

// Voting costs nothing, so members go on confirming payments that none of them can pay to settle. A node knows only its
// own fee payer, and asks about the others by pays/1 (docs/spec/streams.md).

// payersEvery is how often a node that cannot pay looks for a member that can. It usually takes one request.
const payersEvery = 5 * time.Second

func paysProtocol() p2p.Protocol {
	return p2p.Protocol{Name: "pays/1", MaxRequest: 16, MaxResponse: 16, Timeout: 2 * time.Second}
}

// paysAnswer is the answer of pays/1.
type paysAnswer struct {
	Pays bool `cbor:"pays"`
}

// WatchPayers answers pays/1, and finds out whether any member can pay for settling, until ctx ends. It does nothing on
// a network without a window.
func (hm *Monitor) WatchPayers(ctx context.Context) error {
	if hm.File.Params.Slice == 0 {
		return nil
	}
	hm.Host.Handle(paysProtocol(), func(context.Context, peer.ID, []byte) ([]byte, error) {
		return canonical.Encode(paysAnswer{hm.canPay()})
	})

	for backoff.Sleep(ctx, payersEvery) == nil {
		unpaid := hm.noMemberPays(ctx)
		hm.mu.Lock()
		hm.unpaid = unpaid
		hm.mu.Unlock()
	}
	return nil
}

// canPay reports whether this node submits settlements, and is not known to lack the SOL for it.
func (hm *Monitor) canPay() bool {
	hm.mu.Lock()
	defer hm.mu.Unlock()
	return hm.Settings.Chain.Submit && (!hm.feeKnown || hm.lamports >= feeNone)
}

// noMemberPays reports whether enough members are there to confirm payments, and none of them can pay for settling.
func (hm *Monitor) noMemberPays(ctx context.Context) bool {
	members := hm.Members()
	if network.IndexOf(members, hm.Self) >= 0 && hm.canPay() {
		return false
	}

	var weight uint32
	for _, i := range rand.Perm(len(members)) { //nolint:gosec // The order only spreads the requests.
		present, pays := true, false
		if members[i].Key != hm.Self {
			present, pays = hm.askPays(ctx, members[i].Key)
		}
		if pays {
			return false
		}
		if present {
			weight += uint32(members[i].Weight)
		}
	}
	return network.IsQuorum(weight, members)
}

// askPays asks another member whether it can pay. One that is connected and gives no answer is assumed to.
func (hm *Monitor) askPays(ctx context.Context, member intent.Key) (present, pays bool) {
	id, err := p2p.PeerID(member[:])
	if err != nil || hm.Host.LibP2P().Network().Connectedness(id) != libnetwork.Connected {
		return false, false
	}

	var answer paysAnswer
	data, err := hm.Host.Request(ctx, id, paysProtocol(), nil)
	if err == nil {
		err = canonical.Decode(data, &answer, canonical.Limits{Nested: 4, List: 16, Pairs: 16})
	}
	return true, err != nil || answer.Pays
}

// payersChecks warns while no member can pay for settling. The caller holds hm.mu.
func (hm *Monitor) payersChecks() []wire.Check {
	if !hm.unpaid {
		return nil
	}
	return []wire.Check{check("payers", wire.Degraded,
		"members confirm payments, but none that this node reaches can pay for settling them",
		"A member must turn chain.submit on and have SOL in its fee payer. Meanwhile anyone can run paradox vault settle.")}
}
