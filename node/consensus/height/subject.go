package height

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
)

// A subject is what a round decides: a header or a slice. It has the rules in which the two differ.
type subject interface {
	// restore returns the effect that asks for what the disk has of the round.
	restore() Effect
	// resume takes the answer, and returns the certificate of the round's decision if it is known. ok is
	// false if the round cannot begin.
	resume(s Stored) (decided *ledger.Certificate, ok bool)

	// closesAt returns from when the round must lead to the end of its height, whatever the pool holds.
	closesAt(f *Facts) time.Time
	// startsAt returns when what waits is reason to start the round.
	startsAt(f *Facts) time.Time
	// dryRunAt returns when a dry run could show a reason to start it.
	dryRunAt(f *Facts) time.Time
	// isRefused reports whether this node expects no proposal for what waits, until the round closes.
	isRefused(f *Facts) bool
	// mayBeEmpty reports whether a leader would propose although a selection takes nothing.
	mayBeEmpty(f *Facts) bool
	// open prepares the opening on which the leader would select now. It returns nil if there is none.
	open(f *Facts) *ledger.Opening

	// buildAt returns when this node, as the leader, may have something to propose.
	buildAt(f *Facts) time.Time
	// build returns the effect that makes its proposal, or nil if there can be none now.
	build(f *Facts, view uint32) Effect

	// check returns the effect that executes a proposal, or the reason why the proposal is invalid.
	check(v agreement.Validate) (Effect, error)
	// approve lets this member prepare a valid proposal, at once or by a duty.
	approve(v agreement.Validate, p *Proposal)
	// adopt draws the consequences of the executed decision.
	adopt(d *Decision)

	// hearOf notes a message of another instance, and fetched takes the answer to FetchSlices.
	hearOf(inst ledger.Instance)
	fetched(found []*ledger.Certificate, again bool)
}

// newRound returns the next round of a height, which has not begun.
func newRound(h *height) *round {
	r := &round{height: h, inst: h.inst, leaders: h.order}
	if u := h.union(); u != nil && !u.Closed() {
		s := &slice{round: r, union: u}
		r.subject, r.inst, r.leaders = s, u.Next(), s.rotated()
		r.duties = s.ownDuties()
	} else {
		r.subject = newHeader(r)
	}

	r.duties = append(r.duties,
		duty{r.whenToFire, r.fireTimers},
		duty{r.whenToStart, r.startNow},
		duty{r.whenToDryRun, r.dryRun},
		duty{r.whenToSkip, r.skipLeader},
		duty{r.whenToPropose, r.propose},
	)
	return r
}

// ParserOf returns the function that reads the bodies of an instance's proposals.
func ParserOf(inst ledger.Instance) func(body []byte) (agreement.HeaderView, error) {
	if inst.Slice != 0 {
		return parseSlice
	}
	return ParseHeader
}
