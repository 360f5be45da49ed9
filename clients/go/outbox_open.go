package client

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
)

// hasLapsed reports whether a wish that is drafted now comes too late to be the retry of an open record.
func (r *record) hasLapsed(draft *intent.Intent) bool {
	return draft.Created >= max(r.last().Expires, r.retryUntil)
}

// repeated returns the open record that a draft without a reference repeats, or nil. It prefers one that
// has not lapsed, and closes the lapsed ones that cannot be signed anew. The caller holds o.mu.
func (c *call) repeated(draft *intent.Intent, w *Nonce) (*record, error) {
	var lapsed *record

	for name, r := range c.open {
		switch last := r.last(); {
		case c.busy[name] != nil || !sameWish(last.Intent, *draft):
		case !r.hasLapsed(draft):
			return r, nil
		case last.Signer == nil && last.Nonce >= w.Next && !isTaken(w, last.Nonce):
			lapsed = r // its nonce is free, so it has paid nothing
		default:
			if err := c.closeRecord(r); err != nil {
				return nil, fmt.Errorf("writing to the outbox: %w", err)
			}
		}
	}

	return lapsed, nil
}

// prolong keeps an open record for another lifetime after a retry that was in time and has had no
// answer, so that retries outlast an outage. The caller holds o.mu.
func (o *Outbox) prolong(r *record, now int64) {
	r.retryUntil = now + r.last().Expires - r.last().Created
	text := strconv.AppendInt(nil, r.retryUntil, 10)
	_ = atomicfile.Write(filepath.Join(o.dir, r.name+retrySuffix), text, 0o600) // then only this process knows it
}

// readRetryUntil returns the time that prolong has stored for a name, or 0.
func readRetryUntil(dir, name string) int64 {
	text, _ := os.ReadFile(filepath.Join(dir, name+retrySuffix)) // most records have none

	until, err := strconv.ParseInt(string(text), 10, 64)
	if err != nil {
		return 0
	}

	return until
}

// closeRecord makes the next equal wish a new one. The record goes on holding its nonce. The caller holds o.mu.
func (o *Outbox) closeRecord(r *record) error {
	path := filepath.Join(o.dir, r.name)
	if err := os.Rename(path+openSuffix, path+sentSuffix); err != nil {
		return err
	}

	r.suffix = sentSuffix
	delete(o.open, r.name)

	_ = os.Remove(path + retrySuffix) // it is also removed with the record

	return nil
}

// Conclude ends the wishes without a reference that an equal wish would continue, if the caller has
// learned their end elsewhere, such as from [Client.Await]. state returns what is known of an intent,
// and must not call the outbox. A wish has ended if one of its intents is [Settled], or all are [Dropped].
func (o *Outbox) Conclude(state func(*intent.Signed) State) error {
	o.mu.Lock()
	defer o.mu.Unlock()

	if err := o.refresh(); err != nil {
		return err
	}

	settled := func(s *intent.Signed) bool { return state(s) == Settled }
	live := func(s *intent.Signed) bool { return state(s) != Dropped }

	var errs []error

	for name, r := range o.open {
		ended := slices.ContainsFunc(r.attempts, settled) || !slices.ContainsFunc(r.attempts, live)
		if ended && o.busy[name] == nil {
			errs = append(errs, o.closeRecord(r))
		}
	}

	return errors.Join(append(errs, atomicfile.SyncDir(o.dir))...)
}
