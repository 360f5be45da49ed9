package client

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/platform"
)

// lateShare is the last part of a lifetime, a tenth, in which a caller may have no time left to repeat a call.
const lateShare = 10

// RetryUntil returns the time up to which an equal wish without a reference continues an intent, after a
// call that has ended without a result at now. That is its expiry, or one more lifetime if the call has
// taken nearly all of the first.
func RetryUntil(s *intent.Signed, now time.Time) time.Time {
	lifetime := s.Expires - s.Created
	if now.Unix() < s.Expires-lifetime/lateShare {
		return time.Unix(s.Expires, 0)
	}

	return time.Unix(now.Unix()+lifetime, 0)
}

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

// prolong keeps an open record after a call that has had no answer: as [RetryUntil] says, and for another
// lifetime after a retry that was in time, so that retries outlast an outage. retriedAt is 0 unless the
// call was such a retry. The caller holds o.mu.
func (o *Outbox) prolong(r *record, retriedAt int64) {
	last := r.last()

	until := max(RetryUntil(last, time.Now()).Unix(), retriedAt+last.Expires-last.Created)
	if until <= max(last.Expires, r.retryUntil) {
		return
	}

	r.retryUntil = until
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
	if err := platform.Rename(path+openSuffix, path+sentSuffix); err != nil {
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
