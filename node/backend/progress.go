package backend

import (
	"context"

	"golang.org/x/time/rate"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/mempool"
)

const (
	// holdersRate and holdersBurst bound how many intents a second the members are asked about. Each question costs every member an exchange,
	// and clients cause them: a stranger's requests must not become the committee's work.
	holdersRate  = 20
	holdersBurst = 40
)

func newHoldersLimit() *rate.Limiter { return rate.NewLimiter(holdersRate, holdersBurst) }

// Holders asks the members whether they have an intent, this node included if it is one.
func (be *Backend) Holders(ctx context.Context, id intent.ID) *api.Holders {
	if be.PeerHolders == nil || !be.holdersLimit.Allow() {
		return nil
	}

	members := be.members()
	out := &api.Holders{Members: len(members)}
	out.Held, out.Answered = be.PeerHolders(ctx, id)
	if network.IndexOf(members, be.Self) >= 0 {
		out.Answered++
		if _, ok := be.Pool.Get(id); ok {
			out.Held++
		}
	}
	return out
}

// pooledProgress returns the progress of a pooled intent that no decided height has taken. why is the reason why it waits, nil if none is known.
func (be *Backend) pooledProgress(e mempool.Entry, why *api.Why) *api.Progress {
	s := be.Engine.Status()
	out := &api.Progress{Step: api.StepHeld, Next: api.NextHeight, Height: s.Height + 1, Expires: e.Signed.Expires}
	if s.Provisional {
		out.Height = s.RoundHeight + 1
	}

	switch {
	case s.Proposes(e.ID):
		out.Step, out.Next, out.Height = api.StepProposed, api.NextDecision, s.RoundHeight
	case e.Code == intent.Uncovered:
		short := e
		if why != nil && why.BlockedBy != nil {
			if first, ok := be.Pool.Get(*why.BlockedBy); ok {
				short = first
			}
		}
		out.Next, out.Funds = api.NextFunds, be.shortfall(&short.Signed.Intent)
	case e.Signed.Kind == intent.Ask:
		out.Next = api.NextBuyer
	}

	return out
}

// shortfall returns what a payment or a purchase needs and what its wallet can spend, or nil if that cannot be read now.
func (be *Backend) shortfall(i *intent.Intent) *api.Shortfall {
	if i.Mint == nil {
		return nil
	}
	v, _, err := be.view()
	if err != nil {
		return nil
	}
	e, ok, err := v.Account(i.From, *i.Mint)
	if err != nil || !ok {
		return nil
	}
	return &api.Shortfall{Mint: *i.Mint, Needs: api.Decimal(i.Amount + i.Fee), Has: api.Decimal(e.Spendable())}
}

// takenProgress returns the progress of an intent that a decided height has taken.
func (be *Backend) takenProgress(k *kept) *api.Progress {
	t := be.settlementView(k.header, k.rec)
	out := &api.Progress{Step: api.StepDecided, Next: api.NextSettlement, Height: k.height, Chunks: t.Chunks, Applied: t.Applied}
	switch {
	case t.State == settle.StageSettled:
		out.Step, out.Next = api.StepFinal, ""
	case t.Chunks > 0 && t.Applied == t.Chunks:
		out.Step, out.Next = api.StepOnChain, api.NextFinality
	}
	return out
}
