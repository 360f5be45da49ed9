package client

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// rateHolds is how long a reported rate is used without asking again, and for how long a refusal ends its use.
const rateHolds = 10 * time.Minute

// A reportedRate is the rate of the fee that the nodes have reported in the latest survey of the committee. A payer
// signs at that rate if it is below that of its file (docs/spec/wishes.md).
type reportedRate struct {
	// bps is nil unless the nodes agree.
	bps atomic.Pointer[uint64]
	// heard and refused are the times of the latest survey and the latest refusal, or nil.
	heard, refused atomic.Pointer[time.Time]
}

// hear takes the rate that most of the answering nodes report. Of several nodes, two must report it: one alone could
// call a payment pending that all others refuse.
func (r *reportedRate) hear(hash intent.Hash, told []*toldCommittee) {
	votes := map[uint64]int{}
	answers := 0

	for _, t := range told {
		if t != nil && t.Hash == hash && t.FeeBps != nil {
			votes[*t.FeeBps]++
			answers++
		}
	}

	var agreed *uint64

	for bps, count := range votes {
		if count > answers/2 && count >= min(len(told), 2) {
			agreed = &bps
		}
	}

	r.bps.Store(agreed)
	r.heard.Store(new(time.Now()))
}

func isRecent(at *time.Time) bool { return at != nil && time.Since(*at) < rateHolds }

// learnRate finds the nodes' rate before the call first signs an intent with a fee.
func (c *call) learnRate(ctx context.Context) {
	if c.rate != nil || !c.remembers || c.net.FeeBps == 0 {
		return
	}

	f, ok := c.net.File.(*network.File)
	if !ok {
		return
	}

	rate := &c.node.committeesOf(f).rate
	if !isRecent(rate.heard.Load()) {
		if !c.isAboutToPayFee() {
			return
		}

		_, _ = c.node.Committee(ctx, f) // Without an answer, the file's rate applies.
	}

	c.rate = rate
}

// isAboutToPayFee reports whether a job that is due to be signed has a fee. Other jobs must not wait for a survey.
func (c *call) isAboutToPayFee() bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	return slices.ContainsFunc(c.due(outboxstate.SignNew, outboxstate.Renew), func(j *job) bool {
		draft, err := j.Draft(1) // Any nonce shows the fee.
		return err == nil && draft.Fee > 0
	})
}

// atLowerRate returns a draft with the fee of the nodes' rate if that is lower, and otherwise the draft itself.
func (c *call) atLowerRate(j *job, draft *intent.Intent) *intent.Intent {
	if c.rate == nil || j.hasFallenBack || isRecent(c.rate.refused.Load()) {
		return draft
	}

	bps := c.rate.bps.Load()
	if bps == nil || *bps >= c.net.FeeBps || intent.Fee(draft.Total(), *bps) >= draft.Fee {
		return draft
	}

	lower := *draft
	lower.Fee = intent.Fee(draft.Total(), *bps)

	return &lower
}

// fallBack makes a job, and the next payments, use the file's rate. A false rate then costs only one more signature.
func (c *call) fallBack(j *job) {
	j.hasFallenBack = true

	if c.rate != nil && j.record.last().Fee < intent.Fee(j.record.last().Total(), c.net.FeeBps) {
		c.rate.refused.Store(new(time.Now()))
	}
}
