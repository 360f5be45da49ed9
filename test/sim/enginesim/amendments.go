package enginesim

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/consensus"
)

// Amend is the act in which the operators of all honest members approve an amendment. Its Who chooses one of two, so
// two acts in one epoch are rivals.
const Amend ActKind = "approval of an amendment"

// The situations of a run with amendments.
const (
	Adoption          = "adopted amendment"
	RivalAdoption     = "amendment that was adopted in the place of a rival"
	UndoneAdoption    = "adoption that the vault has undone"
	SkippedAdoption   = "adoption that came with a peer's state"
	OtherAmendment    = "proposal of an amendment that nobody has approved"
	AmendmentWithLoad = "proposal of an amendment with intents"
	NoAmendment       = "proposal that repeats the members without an amendment"
)

// AmendmentSituations returns the situations that a hundred seeds of GenerateAmending reach. Lies are rarer.
func AmendmentSituations() []string {
	return []string{Adoption, RivalAdoption, UndoneAdoption, SkippedAdoption}
}

// amendingShare is one in how many of Generate's seeds have amendments.
const amendingShare = 8

// GenerateAmending is Generate with amendments in every seed that measures no times.
func GenerateAmending(seed uint64) Scenario {
	s := Generate(seed, 0)
	if !s.amends() {
		s.drawAmendments(1)
		slices.SortStableFunc(s.Acts, func(a, b Act) int { return cmp.Compare(a.At, b.At) })
	}

	return s
}

// drawAmendments adds approvals to one in so many scenarios, each shortly before or after another act. It has dice
// of its own, so it changes no other choice.
func (s *Scenario) drawAmendments(oneIn int) {
	const stream = 13

	d := dice{Rand: rand.New(rand.NewPCG(s.Seed, stream))}
	if s.isTimed() || !d.oneIn(oneIn) {
		return
	}

	for range 1 + d.IntN(2) {
		at := max(0, pick(d, s.Acts...).At+d.between(-time.Second, time.Second))
		s.Acts = append(s.Acts, Act{Kind: Amend, At: at, Who: d.IntN(2)})

		if d.oneIn(2) {
			s.Acts = append(s.Acts, Act{Kind: Amend, At: at + d.between(0, 300*time.Millisecond), Who: d.IntN(2)})
		}
	}
}

func (s *Scenario) amends() bool {
	return slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Kind == Amend })
}

// approveAmendment performs an Amend. The approvals are of the vault's present epoch, and spread with links.sync.
func (w *world) approveAmendment(a Act) {
	rules := w.oracle.rulesAfter(uint64(len(w.oracle.settled)))
	name := fmt.Sprint("M", len(rules.Mints))

	amendment := &network.Amendment{
		MaxIntents: 2 * rules.Params.MaxIntents, Mint: &intent.Mint{Mint: address(name), Symbol: name},
	}
	if a.Who == 1 {
		amendment = &network.Amendment{MaxItems: rules.Params.MaxItems + 1, FeeBps: new(rules.FeeBps - 1)}
		if rules.Version < network.Version {
			amendment.Version = network.Version
		}
	}

	epoch := w.oracle.epoch()

	for _, n := range w.honestNodes() {
		now := w.time().Add(n.role.Skew).Unix()
		n.amendments = append(n.amendments, membership.Sign(n.key.private, w.net.Hash, membership.Approval{
			Epoch: epoch, Change: membership.Change{Amend: amendment}, Made: now, Expires: now + lifetime,
		}))
	}

	w.links.sync()
}

// approved returns the different amendments that operators have approved in an epoch.
func (w *world) approved(epoch uint32) (list []*network.Amendment) {
	for _, a := range w.honestNodes()[0].amendments {
		if a.Epoch == epoch && !hasAmendment(list, a.Change.Amend) {
			list = append(list, a.Change.Amend)
		}
	}

	return list
}

func hasAmendment(list []*network.Amendment, a *network.Amendment) bool {
	return a != nil && slices.ContainsFunc(list, func(b *network.Amendment) bool {
		return bytes.Equal(a.Encode(), b.Encode())
	})
}

// isAmended reports whether the engine has ended for its node to start with new rules.
func (p *process) isAmended() bool { return errors.Is(p.engine.Err(), consensus.ErrAmended) }

// restart stands in for a node that assembles its parts again. Unlike that node, it loses its deferred writes.
func (p *process) restart() {
	if origin := sure(p.Records.SnapshotHeight()); origin == p.status().Height {
		p.w.reach(SkippedAdoption)
	}

	a := Act{Kind: Crash, At: p.w.now, For: p.w.between(0, 300*time.Millisecond)}
	if p.crash != nil {
		a = *p.crash
	}

	p.node.crash(a)
}

// epoch returns the epoch after the settled heights.
func (c *oracle) epoch() (epoch uint32) {
	for _, d := range c.settled {
		if d.Members != nil {
			epoch++
		}
	}

	return epoch
}

// membersAfter returns the members after a settled height.
func (c *oracle) membersAfter(height uint64) []network.Member {
	for _, d := range slices.Backward(c.settled[:height]) {
		if d.Members != nil {
			return d.Members
		}
	}

	return c.w.file.Members
}

// rulesAfter returns the rules after a settled height.
func (c *oracle) rulesAfter(height uint64) *network.File {
	rules := c.w.file

	for _, d := range c.settled[:height] {
		if d.amendment != nil {
			rules = sure(rules.Amended(network.Adoption{Height: d.Height, Time: d.Time, Amendment: *d.amendment}))
		}
	}

	return rules
}

// checkAdoption checks that a header repeats the members exactly if it adopts an approved amendment, and nothing else.
func (c *oracle) checkAdoption(p *process, d *decision) {
	if !slices.Equal(d.Members, c.membersAfter(d.Height-1)) {
		return // checkRules would notice an amendment under another header.
	}

	d.amendment = sure(ledger.ParseBatchRoot(p.blocks.held(d.Batch))).Amendment

	if !hasAmendment(c.w.approved(d.Epoch), d.amendment) || len(d.orders) > 0 {
		c.w.fail("%s repeats the members with %v and the amendment %+v, and operators have approved %+v",
			describe(d.Instance), d.orders, d.amendment, c.w.approved(d.Epoch))
	}
}

// countAdoption notes the situations of a settled height.
func (c *oracle) countAdoption(d *decision) {
	for _, other := range c.decided {
		if other.Height == d.Height && other != d && other.amendment != nil {
			c.w.reach(UndoneAdoption)
		}
	}

	if d.amendment == nil {
		return
	}

	c.w.reach(Adoption)

	if len(c.w.approved(d.Epoch)) > 1 {
		c.w.reach(RivalAdoption)
	}
}

// checkRules checks that a node's state has the amendments that the vault has settled, and that its parts run with no
// others.
func (c *oracle) checkRules(p *process, s *consensus.Status) {
	if s.State == nil || s.State == p.seen.state {
		return
	}

	p.seen.state = s.State
	want := c.rulesAfter(s.Height).Amendments
	isSame := func(a, b network.Adoption) bool { return a.Height == b.Height && bytes.Equal(a.Encode(), b.Encode()) }

	if got := s.State.File().Amendments; !slices.EqualFunc(got, want, isSame) {
		c.w.fail("%v has the amendments %+v at height %d, and the vault has settled %+v", p.node, got, s.Height, want)
	}

	if p.engine.Err() == nil && !slices.EqualFunc(p.File.Amendments, want, isSame) {
		c.w.fail("%v goes on with the amendments %+v, and its state has %+v", p.node, p.File.Amendments, want)
	}
}

// falseAdoption returns a header that repeats the members, and is wrong about its amendment. The ledger computes all
// that it can of it.
func (f *forgery) falseAdoption(candidates []ledger.Candidate) []body {
	op := f.opening
	height := f.turn.inst.Height
	output, proof, err := f.vrf.Prove(leader.Alpha(f.Network, height, op.Seed()))
	must(err)

	in := &ledger.Input{Time: max(f.clock().Unix(), op.MinTime()), VRFOutput: output, Members: op.Members()}
	root := &ledger.BatchRoot{Network: f.Network, Height: height, Previous: f.w.oracle.batchOf(height - 1)}
	approved := f.w.approved(op.Instance().Epoch)
	lie := pick(f.w.dice, OtherAmendment, AmendmentWithLoad, NoAmendment)

	var load uint64 // the bytes of the intents

	switch {
	case lie == OtherAmendment:
		in.Amendment = &network.Amendment{SettlerBps: network.MaxFeeBps}
		root.Amendment = in.Amendment
	case lie == AmendmentWithLoad && len(approved) > 0:
		params := ledger.SelectParams{Time: in.Time, Seed: output, PreviousBatch: root.Previous}
		selection := sure(op.Select(append(candidates, f.ownPayment()), params))

		if len(selection.Intents) == 0 {
			return nil
		}

		load = selection.Bytes - uint64(len(selection.Root.Encode()))
		in.Intents = selection.Intents
		root = selection.Root
		root.Amendment = approved[0]
	default:
		lie = NoAmendment
	}

	f.w.note("%v lies: %s", f.node, lie)
	f.w.reach(lie)

	block := root.Encode()
	h := sure(op.Execute(in)).Header(in, ledger.HeaderFields{
		View: f.turn.view, Leader: f.Self, VRFProof: proof, Batch: f.store(block), Bytes: load + uint64(len(block)),
	})

	return []body{{bytes: h.Body(), digest: h.Digest()}}
}
