package thinning

import (
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// logBucket is the bucket of the watcher's log.
const logBucket = "chain"

// isOfHeight reports whether an event is one that the settlement of any height makes. No wallet's history shows those.
func isOfHeight(e *ledger.Event) bool {
	return e.Tag == ledger.EventSettled || e.Tag == ledger.EventLanded
}

// thinEvents thins the next events above their watermark.
func (t *Thinner) thinEvents() (done progress, _ error) {
	events, err := t.oldEvents()
	if err != nil || len(events) == 0 {
		return done, err
	}

	unneeded, err := t.withoutNeeded(events)
	if err != nil {
		return done, err
	}

	log, err := t.cfg.Store.Bucket(logBucket)
	if err != nil {
		return done, err
	}

	batch := t.cfg.Store.FreeingBatch()

	thinned, err := t.cfg.Index.Thin(batch, unneeded, events[len(events)-1].Number)
	if err != nil {
		return done, err
	}

	done.seen = uint64(len(events))

	for _, e := range thinned {
		done.freed += eventBytes(e) - bareBytes(e)

		if e.Signature != "" {
			record := watch.Thinned(e)
			batch.Set(log, record.Key, record.Value)
		}
	}

	return done, batch.Commit(storage.Buffered)
}

// oldEvents returns up to a step of events that precede the first certificate on which thinning has not decided.
func (t *Thinner) oldEvents() ([]ledger.Event, error) {
	at, err := t.cfg.Records.Thinned()
	if err != nil {
		return nil, err
	}

	next, err := t.cfg.Records.HeaderFrom(at.Height + 1)
	if err != nil || next == nil {
		return nil, err
	}

	if pruned, err := t.lastPruned(); err != nil || next.Height > pruned {
		return nil, err
	}

	after, last, err := t.cfg.Index.Unthinned()

	last = min(last, next.Cut.Number, after+step)
	if err != nil || last <= after {
		return nil, err
	}

	return t.cfg.Log.Events(after, last)
}

// withoutNeeded leaves out the events of wallets, and those that settled a height whose certificate is kept.
func (t *Thinner) withoutNeeded(events []ledger.Event) (unneeded []*ledger.Event, err error) {
	for i := range events {
		var kept []byte

		e := &events[i]
		if e.Tag == ledger.EventSettled {
			if kept, err = t.cfg.Records.EncodedCertificate(e.Height); err != nil {
				return nil, err
			}
		}

		if isOfHeight(e) && kept == nil {
			unneeded = append(unneeded, e)
		}
	}

	return unneeded, nil
}
