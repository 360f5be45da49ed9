package height

import (
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/verdict"
)

// proposals has what a round knows of its proposals. One is in checks until it has a verdict, and in good
// once this node has executed or built it.
type proposals struct {
	checks []*check
	good   []*Proposal
	// decision does not change once it is set, but for its Proposal.
	decision *Decision
	// stuck is why the decision cannot be executed, unless that is a matter of time.
	stuck error
}

// DisagreementFormat begins the reason of a halt at a height that this node cannot reproduce. It takes the height and
// the word "certified" or "settled". These words are stored data: every release has written them to its vote log, and
// an upgraded node parses them to end the halt. Rewording them would leave that member silent.
const DisagreementFormat = "height %d is %s but this node computes otherwise:"

// A check is a proposal without a verdict.
type check struct {
	agreement.Validate
	// views are the views that wait for the verdict. again are the views that have re-proposed this proposal while it
	// was being checked as a fresh one. They are kept apart because only a fresh proposal may be rejected for its
	// time, so they get a check of their own if this one fails.
	views, again []uint32
	// held is set if the host is not working on it: it waits for events of the vault, or for the next try.
	held bool
}

func (p *proposals) checkOf(digest intent.Hash) *check {
	if i := slices.IndexFunc(p.checks, func(c *check) bool { return c.Header.Digest == digest }); i >= 0 {
		return p.checks[i]
	}
	return nil
}

func (p *proposals) executed(digest intent.Hash) *Proposal {
	if i := slices.IndexFunc(p.good, func(g *Proposal) bool { return g.Digest == digest }); i >= 0 {
		return p.good[i]
	}
	return nil
}

func (p *proposals) held() (n int) {
	for _, c := range p.checks {
		if c.held {
			n++
		}
	}
	return n
}

// awaitsExecution reports whether a proposal is decided and not executed.
func (p *proposals) awaitsExecution(digest intent.Hash) bool {
	return p.decision != nil && p.decision.Digest == digest && p.decision.Proposal == nil
}

// validate answers the agreement's question about a proposal. One that is being checked is not checked twice.
func (r *round) validate(v agreement.Validate) {
	p, c := r.executed(v.Header.Digest), r.checkOf(v.Header.Digest)
	switch {
	case p != nil:
		r.subject.approve(v, p)
	case c == nil:
		r.add(&check{Validate: v, views: []uint32{v.View}})
	case c.Fresh && !v.Fresh:
		c.again = append(c.again, v.View)
	default:
		c.views = append(c.views, v.View)
	}
}

func (r *round) add(c *check) {
	r.checks = append(r.checks, c)
	r.run(c)
}

func (r *round) run(c *check) {
	c.held = false
	if effect, err := r.subject.check(c.Validate); err != nil {
		r.checked(c.Header.Digest, nil, fmt.Errorf("%w: %w", verdict.ErrInvalid, err))
	} else {
		r.emit(effect)
	}
}

// retry runs the held checks again. A proposal that a quorum has prepared meanwhile is no longer fresh, and
// so does not wait for a vault that cannot be followed.
func (r *round) retry() {
	for _, c := range slices.Clone(r.checks) {
		if !c.held {
			continue
		}
		if len(c.again) > 0 {
			c.Fresh = false
			c.views = append(c.views, c.again...)
			c.again = nil
		}
		r.run(c)
	}
}

func (r *round) checked(digest intent.Hash, p *Proposal, err error) {
	c := r.checkOf(digest)
	if errors.Is(err, verdict.ErrBehind) {
		c.held = true
		return
	}

	r.checks = slices.DeleteFunc(r.checks, func(other *check) bool { return other == c })
	if err != nil {
		r.reject(c, err)
		return
	}

	r.keep(p)
	if r.awaitsExecution(digest) {
		r.conclude(p)
	}

	for _, view := range slices.Concat(c.views, c.again) {
		if view == c.View {
			r.subject.approve(c.Validate, p)
		} else {
			r.answer(view, digest, nil)
		}
	}
}

// keep notes a proposal that this node has executed.
func (r *round) keep(p *Proposal) {
	if r.executed(p.Digest) == nil {
		r.good = append(r.good, p)
	}
	r.emit(Keep{Proposal: p})
}

// reject handles a proposal that has failed its check. What the clock says of a fresh proposal says nothing
// of a later view or a decision: for those it is checked again.
func (r *round) reject(c *check, err error) {
	digest := c.Header.Digest
	r.emit(Note{What: BadProposal, Instance: r.inst, View: c.View, Member: c.Header.Leader, Err: err})
	if r.awaitsExecution(digest) && !c.Fresh {
		r.postpone(c, err)
	}

	for _, view := range c.views {
		r.answer(view, digest, err)
	}
	if len(c.again) > 0 && r.checkOf(digest) == nil {
		next := &check{Validate: c.Validate, views: c.again}
		next.Fresh = false
		r.add(next)
	}
}

// postpone handles a decision that this node could not execute. Blocks that are late are asked for again.
// A result that differs is for a person to judge, and ends the voting. It too is tried again, since the
// fault may be in what was read.
func (r *round) postpone(c *check, err error) {
	if errors.Is(err, network.ErrLaterRules) { // It needs an upgrade, and no judgement.
		r.stuck = err
	}
	if errors.Is(err, verdict.ErrInvalid) {
		r.stuck = err
		r.agreement.Silence()
		r.emit(Halt{Reason: fmt.Sprintf(DisagreementFormat+" %v", r.inst.Height, "certified", err)})
	}

	r.checks = append(r.checks, &check{Validate: c.Validate, held: true})
}

func (r *round) answer(view uint32, digest intent.Hash, err error) {
	r.feed(func() []agreement.Effect { return r.agreement.Validated(view, digest, err) })
}

// decide takes the agreement's decision.
func (r *round) decide(d agreement.Decide) {
	digest := d.Header.Digest
	r.decision = &Decision{Certificate: d.Certificate, Digest: digest, At: r.now}
	r.wanted = nil
	if len(r.heard) > 0 { // a stored or fetched certificate shows nothing of who is present now
		for _, m := range r.members {
			r.presence.miss(m.Key, 1)
		}
	}

	switch p, c := r.executed(digest), r.checkOf(digest); {
	case c != nil && c.held:
		c.Fresh = false // it is decided, whatever this node's clock and view of the vault say of a first proposal
		c.views = append(c.views, d.Header.View)
		r.run(c)
	case p != nil:
		r.conclude(p)
	default:
		r.validate(agreement.Validate{View: d.Header.View, Header: d.Header, Body: d.Certificate.Body})
	}
}

func (r *round) conclude(p *Proposal) {
	r.decision.Proposal = p
	r.stuck = nil
	r.subject.adopt(r.decision)
}
