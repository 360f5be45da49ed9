package consensus

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// This file drops intents from the pool, and records why the others wait.

// maxRipening bounds the moments in tick.ripening. Further changes share the last one.
const maxRipening = 64

// poolChanged notes that the pool has changed, or the state against which it is checked.
func (e *Engine) poolChanged() {
	t := &e.tick
	t.changed = e.Clock().Add(ms(e.File.Params.BundleAge))
	t.ripening = append(t.ripening[:min(len(t.ripening), maxRipening-1)], t.changed)
}

// ripen notes the bundles that have become old enough to be proposed.
func (e *Engine) ripen(now time.Time) {
	for t := &e.tick; len(t.ripening) > 0 && e.reached(now, t.ripening[0]); t.ripening = t.ripening[1:] {
		t.ripe = later(t.ripe, t.ripening[0])
	}
}

// verdictsChanged notes that the last selection is out of date, although nothing has come that has to age first.
func (e *Engine) verdictsChanged() {
	e.tick.ripe = e.Clock()
	e.tick.changed = later(e.tick.changed, e.tick.ripe)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// recheckIfDue asks for another selection when a waiting intent becomes valid or expires. In a quiet market nothing else would.
func (e *Engine) recheckIfDue(now time.Time) {
	if e.Pool.UnparkDue(now.Unix()) || e.tick.recheck != 0 && now.Unix() >= e.tick.recheck {
		e.tick.recheck = 0
		e.verdictsChanged()
	}
}

// explain notes why intents wait and drops those that can never run. Selected intents lose their reason.
func (e *Engine) explain(pending []ledger.Skipped, taken []ledger.BatchIntent) {
	e.Pool.MarkSelected(taken)
	pending = e.withoutConfirmed(pending)
	why := make(map[intent.ID]*intent.Error, len(pending))
	drops := map[intent.ID]intent.Code{}

	for _, p := range pending {
		if p.RecheckAt != 0 && (e.tick.recheck == 0 || p.RecheckAt < e.tick.recheck) {
			e.tick.recheck = p.RecheckAt
		}

		if p.Code == intent.Expired {
			continue // the sweep's
		}
		if p.Permanent {
			drops[p.ID] = finalCode(p.Code)
			continue
		}
		if p.Code == intent.UnknownAsk && e.askIsOver(p.ID) {
			drops[p.ID] = intent.AskTaken
			continue
		}

		why[p.ID] = &intent.Error{Code: p.Code, Detail: p.Detail}
	}
	e.Pool.SetReasons(why)
	e.drop(drops)
}

// askIsOver reports whether the ask that a pooled intent buys was sold, cancelled or has expired. An ask that is only unknown may still come.
func (e *Engine) askIsOver(buy intent.ID) bool {
	p, ok := e.Pool.Get(buy)
	return ok && p.Signed.Ask != nil && !e.Pool.Known(*p.Signed.Ask) && e.Records.HasOutcome(*p.Signed.Ask)
}

// finalCode maps a reason to the codes that docs/api.md has for dropped intents.
func finalCode(c intent.Code) intent.Code {
	switch c {
	case intent.UnknownAsk, intent.AskMismatch, intent.AskTaken:
		return intent.AskTaken
	case intent.Equivocation, intent.NonceOutOfWindow:
		return intent.NonceUsed
	default:
		return c
	}
}

// drop takes intents out of the pool for good, except those that a proposal of this round takes: a wallet that is told that an
// intent was dropped may sign another in its place, and the round may still decide that proposal.
func (e *Engine) drop(drops map[intent.ID]intent.Code) {
	if len(drops) == 0 {
		return
	}

	batch := e.Store.Batch()
	ids, taken := make([]intent.ID, 0, len(drops)), e.round.taken()
	for id, code := range drops {
		p, ok := e.Pool.Get(id)
		if !ok || p.ReservedBy != 0 || taken[id] {
			continue
		}
		if settled, err := e.mayHaveSettled(&p); err != nil {
			e.fail(err)
			return
		} else if settled { // it leaves the pool without an answer
			ids = append(ids, id)
			continue
		}

		s := records.IntentOutcome{State: outcome.Dropped, Code: code, Received: p.Received, Wire: p.Signed.Encode()}
		if err := e.Records.SetOutcome(batch, id, s); err != nil {
			e.fail(err)
			return
		}
		ids = append(ids, id)
	}

	deleted := e.PoolDisk.DeleteWith(batch, e.Pool.Locations(ids))
	if err := batch.Commit(storage.Buffered); err != nil {
		e.fail(fmt.Errorf("dropping %d intents: %w", len(ids), err))
		return
	}
	deleted()
	e.forget(ids)
	if len(ids) > 0 {
		e.verdictsChanged() // the buys of a dropped ask are over too
	}
	e.Metrics.Dropped.Add(float64(len(ids)))
}

// mayHaveSettled reports whether a pooled intent has settled, or may have in a height that this node
// has skipped or pruned. A used nonce does not show which intent used it.
func (e *Engine) mayHaveSettled(p *mempool.Entry) (bool, error) {
	was, known, err := e.Records.Outcome(p.ID)
	if err != nil || known {
		return was.State == outcome.Settled, err
	}
	first, err := e.Records.FirstComplete() // after the outcome, which the pruner may delete meanwhile
	if err != nil || first <= max(p.AdmittedAt, e.startHeight)+1 {
		return false, err
	}

	i := p.Signed
	if e.mayLackNonce(i) {
		return true, nil
	}
	nonces, err := e.settled.NonceWindow(i.From, i.SigningKey())
	if err != nil {
		return false, fmt.Errorf("reading the nonces of %s: %w", i.From, err)
	}
	return nonces.Used(i.Nonce), nil
}

// mayLackNonce reports whether an intent is a session key's, and so old that the settled state may
// have forgotten that its nonce is used.
func (e *Engine) mayLackNonce(i *intent.Signed) bool {
	ages := e.File.MaxAge
	return i.Signer != nil && e.settled.Time() >= i.Created+max(ages.Default, ages.Ask, ages.Session)
}

// forget takes intents out of the pool whose end is written already, and lets go of bundles that carry nothing more.
func (e *Engine) forget(ids []intent.ID) {
	gone, empty := e.Pool.Forget(ids)
	err := e.PoolDisk.Delete(gone, empty)
	if err == nil { // otherwise a record may still need its bundle
		err = e.Pins.Release(empty...)
	}
	if err != nil {
		e.Logger.Warn("bundles stay pinned", "err", err)
	}
}
