package consensus

import (
	"context"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A node that takes a newer state does for the skipped heights what merging them would have done.

const (
	// checkedHeights bounds the skipped heights whose certificates are searched for this key. The
	// votes that a restored home lacks begin right after its own height.
	checkedHeights = 1024
	// checkTime bounds that search.
	checkTime = 10 * time.Second
)

// ownCommits returns the certificates with a commit of this key that peers have of skipped heights.
// The signature proves the vote, so the peers are not trusted. It is called by workers.
func (e *Engine) ownCommits(ctx context.Context, from, through uint64) (own []*decision) {
	if e.Key == nil || network.IndexOf(e.Status.Status().Members(e.File), e.Self) < 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()

	for next := from; next < min(through, from+checkedHeights); {
		asked := next
		err := e.Certificates.Certificates(ctx, next, func(list []*ledger.Certificate) (enough, good bool) {
			for _, c := range list {
				if d := e.signedBySelf(c); d != nil {
					own = append(own, d)
				}
			}
			next += uint64(len(list))
			return len(list) > 0, false
		})

		if err != nil || next == asked {
			break
		}
	}
	return own
}

// signedBySelf returns the decision of a certificate that has a valid commit of this key, or nil.
func (e *Engine) signedBySelf(c *ledger.Certificate) *decision {
	h, err := ledger.ParseHeader(c.Body)
	i := slices.IndexFunc(c.Signatures, func(s ledger.MemberSignature) bool { return s.Member == e.Self })
	if err != nil || i < 0 {
		return nil
	}

	digest := h.Digest()
	if !intent.VerifySignature(e.Self, ledger.CommitMessage(e.Network, h.Instance, c.View, digest), c.Signatures[i].Sig) {
		return nil
	}
	return &decision{cert: c, header: h, digest: digest}
}

// leaveHeight prepares a jump. It compares the vote log with this key's commits of later heights, and
// lets go of the batch that this node has decided and not merged.
func (e *Engine) leaveHeight(own []*decision) {
	e.leave()
	next := e.settled.Height() + 1
	for _, d := range own {
		if d.header.Height >= next { // older votes are pruned
			e.compareVotes(d)
		}
	}

	if c := e.recorded(next); c != nil {
		if h, err := ledger.ParseHeader(c.Body); err == nil {
			e.unpin(h)
		}
	}
}

// releaseSkipped frees what waited for the heights after from, up to the settled one.
func (e *Engine) releaseSkipped(from uint64) {
	e.Pool.Release(from + 1)
	e.recent.forget(e.settled.Cut().Number)
	if e.Settler == nil {
		return
	}
	if err := e.Settler.PruneThrough(e.settled.Height()); err != nil {
		e.Logger.Warn("the settler's journal keeps a skipped height", "height", from+1, "err", err)
	}
}
