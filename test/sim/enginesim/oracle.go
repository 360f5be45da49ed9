package enginesim

import (
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/outcome"
)

// An oracle sees what all nodes say and what the vault does, and checks the invariants. This file has those on
// decisions and answers; the other files have the rest.
type oracle struct {
	w *world
	// digests has what was decided in each instance, and bodies what was proposed, by digest.
	digests map[ledger.Instance]intent.Hash
	bodies  map[intent.Hash][]byte
	// decided has the decided headers by digest, and settled those that the vault has settled, from height 1 on.
	decided map[intent.Hash]*decision
	settled []*decision

	confirmations []*confirmation
	// generations has the cluster's time at which each generation ended, and the event that ended it.
	generations []generationEnd
	sessions    sessions
	books       books
	// sessionsCut is the number of the last event that the sessions count.
	sessionsCut uint64

	// probes counts the payments that have tried the recovered network, and probedAt is when the last was made.
	probes   int
	probedAt time.Duration
	// spoiledProbes counts the payments that probes leaves out.
	spoiledProbes int
}

// A decision is a header with its intents.
type decision struct {
	*ledger.Header
	orders []*order
	// event is the number of the vault's event that has settled it, or 0.
	event uint64
	// amendment is what it adopts, or nil.
	amendment *network.Amendment
}

// observed is what the oracle has last seen of a process.
type observed struct {
	state  *ledger.State
	union  *ledger.Union
	pooled []*order
	// revokes has those that it could propose when the worker ran whose result it is taking.
	revokes []*order

	// height has the height and the generation of its last round.
	height ledger.Instance
	rejoin rejoin
	memory memoryCheck
	// restored is set once its standing has been compared with its votes.
	restored bool
	// unexecuted is the instance of a decision that it could have executed since unexecutedSince.
	unexecuted      ledger.Instance
	unexecutedSince time.Duration
	// lateAnswer lasts while a peer answers over a link that was not sound when the node asked.
	lateAnswer period

	silent, halted bool
	// paused is set while it waits for room, and ready if it answered wallets before that.
	paused, ready bool
}

func newOracle(w *world) *oracle {
	return &oracle{
		w: w, digests: map[ledger.Instance]intent.Hash{}, bodies: map[intent.Hash][]byte{},
		decided: map[intent.Hash]*decision{}, sessions: sessions{}, books: newBooks(),
	}
}

// describe names an instance in the story.
func describe(i ledger.Instance) string {
	if i.Slice == 0 {
		return fmt.Sprintf("header %d.%d", i.Height, i.Generation)
	}
	return fmt.Sprintf("slice %d of %d.%d", i.Slice, i.Height, i.Generation)
}

// observe looks at a process after a step.
func (c *oracle) observe(p *process) {
	for len(p.events) > 0 {
		if e := <-p.events; p.honest() {
			c.heightEvent(p, e)
		}
	}
	if !p.honest() || p.dead {
		return
	}

	s := p.status()
	if s.Halted != "" && !p.seen.halted {
		c.halted(p, s.Halted)
	}
	if s.Union != p.seen.union && s.Union != nil && s.Union.Newest() != nil {
		c.agree(p, s.Union.Newest().Instance, s.Union.Newest().Digest())
		c.checkReserved(p, s.Union)
	}
	if s.Voting == consensus.Silent && !p.seen.silent {
		c.w.reach(Silence)
	}

	p.seen.union, p.seen.silent = s.Union, s.Voting == consensus.Silent
	c.checkRules(p, s)
	c.checkPause(p, s)
	c.readAnswers(p)
	c.checkSilence(p)
	c.checkRestored(p)
	c.checkMemory(p, s)

	if p.engine.Err() == nil {
		c.checkPool(p, s)
	}
}

func (c *oracle) heightEvent(p *process, e consensus.HeightEvent) {
	c.w.record([]byte{byte(e.Kind), byte(e.Height)})
	c.checkEventIsKept(p, e)

	switch e.Kind {
	case consensus.Confirmed:
		c.agree(p, e.Union.Newest().Instance, e.Union.Newest().Digest())
		c.confirmed(p, e.Union)
		c.confirmedSessions(p, e.Union)
	case consensus.Decided:
		c.decide(p, e)
	case consensus.Settled:
		if e.Height > uint64(len(c.settled)) || c.settled[e.Height-1].Digest() != e.Header.Digest() {
			c.w.fail("%v calls a header of height %d settled that the vault has not settled", p.node, e.Height)
		}
		c.checkOwnCommit(p, &e.Round.Certificate)
		c.checkVolumes(p)
	case consensus.Undone:
		c.w.reach(UndoneHeight)
	case consensus.Voided:
		c.voided(p, e)
		c.checkSessionsReturn(p, e)
	}
}

func (c *oracle) decide(p *process, e consensus.HeightEvent) {
	digest := e.Header.Digest()
	if c.agree(p, e.Header.Instance, digest); c.decided[digest] != nil {
		return
	}

	c.decided[digest] = &decision{Header: e.Header, orders: c.ordersOf(e.Round.Outcome.Accepted)}
	c.checkTime(describe(e.Header.Instance), e.Header.Time)
	c.checkChunks(e.Header, len(e.Round.Chunks))
	c.w.note("%s has %v", describe(e.Header.Instance), c.decided[digest].orders)
	c.checkAdoption(p, c.decided[digest])
	c.decidedSessions(c.decided[digest])
	if e.Round.Certificate.View > 0 {
		c.w.reach(LaterView)
	}
}

func (c *oracle) ordersOf(ids []intent.ID) []*order {
	out := make([]*order, len(ids))
	for i, id := range ids {
		out[i] = c.w.wallets.byID[id]
	}
	return out
}

// agree checks that no honest node has decided something else in an instance.
func (c *oracle) agree(p *process, inst ledger.Instance, digest intent.Hash) {
	if earlier, ok := c.digests[inst]; ok && earlier != digest {
		c.w.fail("%v decides %x as %s, and another node has decided %x", p.node, digest[:3], describe(inst), earlier[:3])
	}

	c.digests[inst] = digest
}

// noteBody remembers what a member proposes.
func (c *oracle) noteBody(m *agreement.Message) {
	if m.Kind == agreement.Propose {
		c.bodies[m.Digest] = m.Body
	}
}

// vaultEvent follows the vault.
func (c *oracle) vaultEvent(e *ledger.Event) {
	switch forced := int(e.Generation) > len(c.generations); {
	case e.Tag == ledger.EventSettled:
		c.w.note("the vault settles height %d", e.Height)
		c.decided[e.Digest].event = e.Number
		c.settle(c.decided[e.Digest])
	case e.Tag == ledger.EventDropped:
		c.endGeneration(DroppedHeight)
	case e.Tag == ledger.EventWithdraw && forced:
		c.endGeneration(ForcedWithdrawal)
	case e.Tag == ledger.EventWithdraw:
		c.w.note("the vault pays %d out of entry %d", e.Amount, e.Entry)
		c.w.reach(Withdrawal)
	}
}

// settle checks a height that the vault has settled.
func (c *oracle) settle(d *decision) {
	c.settled = append(c.settled, d)
	c.checkSigners(d)
	c.checkBalances(d)
	c.checkItems(d)
	c.checkShares(d)
	c.countWaiting(d)

	for _, o := range d.orders {
		if o.droppedBy != nil {
			c.w.fail("%v has settled in height %d, and %v had called it dropped", o, d.Height, o.droppedBy)
		}

		o.settledIn = d.Height
	}

	for _, x := range c.confirmations {
		c.checkConfirmation(x)
	}
	c.count(d)
	c.countAdoption(d)
}

// count notes the situations that a settled height shows.
func (c *oracle) count(d *decision) {
	confirmed := func(x *confirmation) bool { return x.slice.OfHeader() == d.Instance }
	has := func(match func(*order) bool) bool { return slices.ContainsFunc(d.orders, match) }
	ofKind := func(kind intent.Kind) bool { return has(func(o *order) bool { return o.Kind == kind }) }
	wasVoid := func(x *confirmation) bool {
		return !confirmed(x) && has(func(o *order) bool { return slices.Contains(x.orders, o) })
	}

	for what, is := range map[string]bool{
		SettledHeight:    true,
		EmptyHeight:      len(d.orders) == 0,
		FullHeight:       len(d.orders) >= c.w.scenario.MaxIntents*7/8,
		FallBack:         c.w.scenario.Window > 0 && len(d.orders) > 0 && !slices.ContainsFunc(c.confirmations, confirmed),
		NewMembers:       d.Members != nil && d.amendment == nil,
		SettledAfterVoid: slices.ContainsFunc(c.confirmations, wasVoid),
		SessionPayment:   has(func(o *order) bool { return o.Signer != nil }),
		Revocation:       ofKind(intent.Revoke),
		Cancellation:     ofKind(intent.Cancel),
		Sale:             ofKind(intent.Buy),
	} {
		if is {
			c.w.reach(what)
		}
	}
}

// batchOf returns the batch of a settled height, or "" for height 0.
func (c *oracle) batchOf(height uint64) ledger.CID {
	if height == 0 {
		return ""
	}
	return c.settled[height-1].Batch
}

// readAnswers checks the records of the intents that have left a node's pool in a step.
func (c *oracle) readAnswers(p *process) {
	left := func(o *order) bool { return !p.Pool.Known(o.id) }
	if p.Pool.Stats().Intents == len(p.seen.pooled) && !slices.ContainsFunc(p.seen.pooled, left) {
		return
	}

	for _, o := range p.seen.pooled {
		if left(o) {
			c.readAnswer(p, o)
		}
	}

	p.seen.pooled = slices.DeleteFunc(slices.Clone(c.w.wallets.orders), left)
}

func (c *oracle) readAnswer(p *process, o *order) {
	answer, known, err := p.Records.Outcome(o.id)
	if must(err); !known {
		return
	}

	if answer.State == outcome.Settled && answer.Height != o.settledIn {
		c.w.fail("%v says that %v has settled in height %d, and the vault says %d", p.node, o, answer.Height, o.settledIn)
	}
	if answer.State == outcome.Dropped && p.status().Proposes(o.id) {
		c.w.fail("%v calls %v dropped, and a proposal of its round takes it", p.node, o)
	}
	if answer.State == outcome.Dropped && o.droppedBy == nil {
		c.w.note("%v drops %v: %s", p.node, o, answer.Code)
	}
	c.answered(p.node, o, answer.State)
}

// answered checks a node's answer about an intent against the vault. settle checks it against later heights.
func (c *oracle) answered(n *node, o *order, state outcome.State) {
	switch {
	case state == outcome.Settled && o.settledIn == 0:
		c.w.fail("%v calls %v settled, and the vault has not settled it", n, o)
	case state == outcome.Dropped && o.settledIn != 0:
		c.w.fail("%v calls %v dropped, and it has settled in height %d", n, o, o.settledIn)
	case state == outcome.Dropped && !c.isDead(o):
		c.w.fail("%v calls %v dropped, and a later height could still take it", n, o)
	case state == outcome.Dropped && o.droppedBy == nil:
		o.droppedBy = n
		c.w.reach(DroppedIntent)
	}
}
