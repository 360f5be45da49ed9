package consensus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/records"
)

// A decision is executed, laid over the state as provisional, and handed to the settler. It is undone when the vault's generation moves instead.

// A decision is a certificate, and the executed proposal once this node has it.
type decision struct {
	cert   *ledger.Certificate
	header *ledger.Header // nil for a slice
	digest intent.Hash
	at     time.Time
	prop   *batch.Proposal
	stored bool // the height's record on disk is of this decision
}

// decide takes the machine's decision.
func (e *Engine) decide(d agreement.Decide) {
	r := e.round
	var h *ledger.Header
	if !r.isSlice() {
		var err error
		if h, err = ledger.ParseHeader(d.Certificate.Body); err != nil {
			e.fail(fmt.Errorf("a certified header of height %d does not parse: %w", r.inst.Height, err))
			return
		}
	}

	r.decision = &decision{cert: d.Certificate, header: h, digest: d.Header.Digest, at: e.Clock()}
	r.build, r.approval = nil, nil
	if len(r.heard) > 0 { // a stored or fetched certificate shows nothing of who is present now
		for _, m := range r.members {
			e.presence.miss(m.Key, 1)
		}
	}

	if c := r.checks[d.Header.Digest]; c != nil && r.held[d.Header.Digest] {
		c.validate.Fresh = false // it is decided, whatever this node's clock and view of the vault say of a first proposal
		delete(r.held, d.Header.Digest)
		c.views = append(c.views, d.Header.View)
		e.runCheck(r, d.Header.Digest)
		return
	}
	if p := r.good[d.Header.Digest]; p != nil {
		e.adopt(r, p)
		return
	}
	e.validate(agreement.Validate{View: d.Header.View, Header: d.Header, Body: d.Certificate.Body})
}

// cannotAdopt handles a certified header that this node could not execute. Blocks that are late are asked for again. A result
// that differs is for a person to judge, and ends the voting; it too is tried again, since the fault may be in what was read.
func (e *Engine) cannotAdopt(r *round, err error) {
	if errors.Is(err, batch.ErrInvalid) {
		e.halt(fmt.Sprintf("height %d is certified but this node computes otherwise: %v", r.inst.Height, err))
		r.stuck = err
	}
	d := r.decision
	r.checks[d.digest] = &checking{validate: agreement.Validate{View: d.cert.View, Body: d.cert.Body}}
	r.held[d.digest] = true // asked again with the next sweep
}

// adopt lays a decided outcome over the state and hands it to the settler.
func (e *Engine) adopt(r *round, p *batch.Proposal) {
	if r.isSlice() {
		e.adoptSlice(r, p)
		return
	}

	d := r.decision
	d.prop, r.stuck = p, nil
	height := r.inst.Height
	rec := newRound(d)
	if err := e.pin(height, p); err != nil {
		e.fail(err)
		return
	}

	if err := e.Records.PutRound(height, rec); err != nil {
		e.fail(err)
		return
	}
	d.stored = true
	e.Pool.Reserve(p.Result.Accepted, height, d.at.UnixMilli())
	e.Metrics.Decided.Inc()
	observeWaits(e.Metrics.ToDecided.Observe, e.Pool.ReceivedAt(p.Intents), d.at.UnixMilli())
	e.Logger.Info("decided", "height", height, "generation", r.inst.Generation, "view", d.cert.View, "leader", d.header.Leader,
		"intents", p.Result.Count, "transfers", p.Result.Legs, "changes", len(p.Result.Deltas), "chunks", len(p.Result.Chunks))
	e.HeightEvents.Publish(HeightEvent{Height: height, Generation: r.inst.Generation, Kind: Decided, Round: rec, Header: d.header})
	e.submit(r, d)
	e.follow()
}

// submit hands a decision to the settler: at once where this node led the view of the certificate, later by its place.
func (e *Engine) submit(r *round, d *decision) {
	if e.Settler == nil || r.place == agreement.Observer {
		return
	}
	n := len(r.order)
	rank := 0
	for i := range n {
		if r.order[(int(d.cert.View)+i)%n] == r.place {
			rank = i
			break
		}
	}

	job := settle.Job{Header: d.header, Certificate: d.cert, Chunks: d.prop.Result.Chunks,
		Delay: time.Duration(rank) * ms(e.File.Params.TakeoverDelay)}
	job.Unconfirmed = r.union != nil && len(r.union.Intents()) == 0
	if err := e.Settler.Submit(job); err != nil {
		e.fail(fmt.Errorf("journalling the settlement of height %d: %w", r.inst.Height, err))
	}
}

// newRound is the record of a decision.
func newRound(d *decision) *records.Round {
	res := d.prop.Result
	return &records.Round{Certificate: *d.cert, Outcome: res.Outcome, Chunks: res.Chunks, Decided: d.at.UnixMilli()}
}

// observeWaits observes the seconds that pooled intents have waited. Times are unix milliseconds; an intent that was not pooled has 0.
func observeWaits(observe func(seconds float64), received []int64, now int64) {
	for _, at := range received {
		if at != 0 {
			observe(float64(now-at) / 1000)
		}
	}
}

// resume brings back the decision of the current instance after a restart.
func (e *Engine) resume() {
	r := e.round
	rec, err := e.Records.Round(r.inst.Height)
	if err != nil {
		e.fail(fmt.Errorf("the record of height %d: %w", r.inst.Height, err))
		return
	}
	if rec == nil {
		return
	}

	h, err := ledger.ParseHeader(rec.Certificate.Body)
	if err != nil || h.Instance != r.inst {
		return
	}
	cert := rec.Certificate
	e.Pool.Reserve(rec.Outcome.Accepted, r.inst.Height, rec.Decided) // they are accepted, also before the batch is executed again
	e.feed(func(m *agreement.Machine) []agreement.Effect {
		effects, err := m.Receive(agreement.NewDecided(r.inst, h.Digest(), &cert), e.Clock().UnixMilli())
		if err != nil {
			e.Logger.Warn("the recorded decision was not taken", "height", r.inst.Height, "err", err)
		}
		return effects
	})
}

// undo returns what an older instance decided to the pool.
func (e *Engine) undo(now ledger.Instance) {
	rec, err := e.Records.Round(now.Height)
	if err != nil {
		e.fail(fmt.Errorf("the record of height %d: %w", now.Height, err))
		return
	}
	if rec == nil {
		return
	}
	h, err := ledger.ParseHeader(rec.Certificate.Body)
	if err != nil {
		e.fail(fmt.Errorf("the record of height %d: %w", now.Height, err))
		return
	}

	if agreement.CompareInstances(h.Instance, now) >= 0 {
		return // the current one's, or the vault is seen as it was before
	}
	n := e.Pool.Release(now.Height)
	if err := e.Records.DeleteRound(now.Height); err != nil {
		e.fail(fmt.Errorf("undoing height %d: %w", now.Height, err))
		return
	}

	e.unpin(h)
	if e.Settler != nil {
		if err := e.Settler.PruneThrough(now.Height); err != nil {
			e.Logger.Warn("the settler's journal keeps an undone height", "height", now.Height, "err", err)
		}
	}
	e.Metrics.Undone.Inc()
	e.Logger.Warn("a decided height was undone by the chain", "height", now.Height, "from generation", h.Generation, "to generation", now.Generation, "intents", n)
	e.HeightEvents.Publish(HeightEvent{Height: now.Height, Generation: now.Generation, Kind: Undone})
}

// unpin lets go of an undone header's batch.
func (e *Engine) unpin(h *ledger.Header) {
	list := []ledger.CID{h.Batch}
	ctx, cancel := context.WithTimeout(e.ctx, readTimeout)
	defer cancel()
	data, err := e.Blocks.Get(ctx, h.Batch)
	if err == nil {
		var root *ledger.BatchRoot
		if root, err = ledger.ParseBatchRoot(data); err == nil {
			for _, b := range root.Bundles {
				list = append(list, b.Bundle)
			}
		}
	}
	if err = errors.Join(err, e.Blocks.Unpin(batch.PinOwner(h.Height), list...)); err != nil {
		e.Logger.Warn("an undone batch stays pinned", "height", h.Height, "err", err)
	}
}

// readTimeout bounds the read of one block of this node's own.
const readTimeout = 5 * time.Second
