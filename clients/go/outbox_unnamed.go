package client

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/internal/dirindex"
	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// unnamedPrefix and the name of a record make its generated reference. A session, a revoke and a cancel have records
// with random names, which go once they have expired. 0.10.0 and earlier releases have stored payments and asks in the
// same way, and their files are read in place.
const unnamedPrefix = "unnamed-"

var generatedReference = regexp.MustCompile(`^` + unnamedPrefix + `([A-Z2-7]{26})$`)

// An UnfinishedError means that the outbox has an equal payment or ask without a reference, which may count. The call
// may be its retry, so nothing is signed.
type UnfinishedError struct {
	// Reference stands for the earlier one. A wish with it continues that one, and [Outbox.Forget] gives it up.
	Reference string
	Earlier   *intent.Signed
}

// Error names both ways on.
func (e *UnfinishedError) Error() string {
	return fmt.Sprintf("an equal intent was signed without a reference on %s, and may have settled or may still settle; "+
		"repeat the call with the reference %q to continue that one, or call Outbox.Forget(%[2]q) if both are owed",
		time.Unix(e.Earlier.Created, 0).UTC().Format(time.DateOnly), e.Reference)
}

// Unwrap returns the class of errors that the user can correct.
func (e *UnfinishedError) Unwrap() error { return usererr.Input }

// IsGenerated reports whether a reference is that of an [UnfinishedError].
func IsGenerated(reference string) bool { return generatedReference.MatchString(reference) }

// namesOf returns the names that the files of a reference can have.
func namesOf(reference string) []string {
	if found := generatedReference.FindStringSubmatch(reference); found != nil {
		return []string{nameOf(reference), found[1]}
	}

	return []string{nameOf(reference)}
}

// checkNew returns an error if a reference without a record must not be signed.
func checkNew(reference string) error {
	if IsGenerated(reference) {
		return usererr.Input.Errorf("the outbox no longer has %q: it was finished or forgotten, "+
			"so check the wallet's history before you use a new reference", reference)
	}

	return nil
}

// readUnnamed returns the record of a generated reference, or nil.
func (o *Outbox) readUnnamed(reference string) (*record, error) {
	for _, name := range namesOf(reference)[1:] {
		for _, suffix := range []string{openSuffix, sentSuffix} {
			if r, err := readRecord(o.dir, name, suffix); r != nil || err != nil {
				return r, err
			}
		}
	}

	return nil, nil
}

// readRetryUntil returns the time in a name's note retrySuffix, or 0.
func readRetryUntil(dir, name string) int64 {
	text, _ := os.ReadFile(filepath.Join(dir, name+retrySuffix)) // Most records have none.

	until, err := strconv.ParseInt(string(text), 10, 64)
	if err != nil {
		return 0
	}

	return until
}

// indexUnnamed notes a record if no caller has named it. The caller holds o.mu.
func (o *Outbox) indexUnnamed(r *record) {
	if r.suffix != keptSuffix || r.isNamedByContent() {
		o.unnamed[r.name] = r
	}
}

// isUnfinished reports whether a record is that of a payment or an ask without a reference that may have left.
func (r *record) isUnfinished() bool {
	return r.suffix == openSuffix && needsReference(r.last().Kind) && r.stage != outboxstate.Refused
}

// sweepUnnamed removes the unnamed records whose holds have ended, unless they are unfinished. The caller holds o.mu.
func (o *Outbox) sweepUnnamed(now time.Time) {
	for name, r := range o.unnamed {
		if o.busy[name] == nil && now.After(r.heldUntil()) && !r.isUnfinished() {
			delete(o.unnamed, name)

			_ = o.remove(name)                 // A file that stays holds nothing, and the next process tries again.
			_ = os.Remove(o.receiptPath(name)) // Only a buy or an issue has one.
			_ = os.Remove(o.dropPath(name))    // Only an opening has one.
		}
	}
}

// findEqualUnnamed returns an [*UnfinishedError] if a new wish may be the retry of one without a reference. If that one
// was refused and its nonce is free, it returns the record instead: under that nonce, at most one of the two settles.
// The caller holds o.mu.
func (o *Outbox) findEqualUnnamed(draft *intent.Intent, w *Nonce) (refused *record, _ error) {
	if !needsReference(draft.Kind) {
		return nil, nil
	}

	var equal []*record

	for _, r := range o.unnamed {
		if r.suffix == openSuffix && AreEqual(r.last().Intent, *draft) {
			equal = append(equal, r)
		}
	}

	slices.SortFunc(equal, func(a, b *record) int { return a.written.Compare(b.written) })

	for _, r := range equal {
		holder, isHeld := o.holdOn(keyOf(r))
		isSpare := isOfKey(r.last(), draft) && isFree(w, r.last().Nonce) && (!isHeld || holder.record.name == r.name)

		if r.isUnfinished() || !isSpare || o.busy[r.name] != nil {
			return nil, &UnfinishedError{Reference: unnamedPrefix + r.name, Earlier: r.last()}
		}

		refused = r
	}

	return refused, o.damaged.among(openSuffix)
}

// storeUnnamed stores the stage of a session, a revoke or a cancel. A taken one only holds its nonce. A refused revoke
// or cancel leaves it to the next intent. The caller holds o.mu.
func (o *Outbox) storeUnnamed(r *record, stage outboxstate.Stage) error {
	switch {
	case stage == outboxstate.Uncertain:
		r.stage = stage
		return nil
	case stage == outboxstate.Taken, stage == outboxstate.Paid:
		r.stage = outboxstate.Taken
		return errors.Join(o.setNote(r, ""), o.renameUnnamed(r, sentSuffix))
	case isRefusal(stage) && r.isOpening():
		r.stage = outboxstate.Refused
		return o.setNote(r, failedSuffix)
	}

	if h := o.held[keyOf(r)]; h.record != nil && h.record.name == r.name {
		delete(o.held, keyOf(r))
	}

	delete(o.unnamed, r.name)

	return o.remove(r.name)
}

// renameUnnamed gives a record without a reference another ending, and removes the note of a drop.
// The caller holds o.mu.
func (o *Outbox) renameUnnamed(r *record, suffix string) error {
	if old := r.suffix; old != suffix {
		path := filepath.Join(o.dir, r.name)
		entry := r.entry()
		entry.Name = r.name + suffix

		rename := func() error { return platform.Rename(path+old, path+suffix) }
		if err := o.indexes.open.Change(rename, []dirindex.Entry{entry}, r.name+old); err != nil {
			return err
		}

		r.suffix = suffix
	}

	return unlessMissing(os.Remove(o.dropPath(r.name)))
}

// storeUnfinished stores the stage of a payment or an ask without a reference that no node is known to have. It stays
// unfinished whatever a node says. The caller holds o.mu.
func (o *Outbox) storeUnfinished(r *record, stage outboxstate.Stage) error {
	if r.suffix == sentSuffix {
		return nil
	}

	r.stage = outboxstate.Uncertain
	if isRefusal(stage) {
		r.stage = outboxstate.Stalled
	}

	o.indexUnnamed(r)

	return o.setNote(r, notesOf(openSuffix)[r.stage])
}

// giveReference stores an unnamed record under its generated reference, which then lasts like any other.
// It also finishes that after a kill, which can leave both records. The caller holds o.mu.
func (o *Outbox) giveReference(r *record, reference string) error {
	if r.suffix != keptSuffix {
		named := record{
			name: nameOf(reference), suffix: keptSuffix, attempts: r.attempts, written: r.written, stage: outboxstate.Uncertain,
			equal: r.equal, mark: mark{Name: r.wish()},
		}

		if err := o.write(&named); err != nil {
			return err
		}

		*r = named
	}

	old := namesOf(reference)[1]
	delete(o.unnamed, old)

	return o.remove(old)
}

// keepNonceOf turns a record that a node has taken into one that only holds its nonce. The caller holds o.mu.
func (o *Outbox) keepNonceOf(r *record) error {
	if (r.stage != outboxstate.Taken && r.stage != outboxstate.Paid) || time.Now().After(r.heldUntil()) {
		return nil
	}

	from := filepath.Join(o.dir, r.name+r.suffix)
	if r.stage == outboxstate.Paid {
		from = filepath.Join(o.dir, settledDir, r.name+r.suffix)
	}

	held := &record{
		name: rand.Text(), suffix: sentSuffix, attempts: []*intent.Signed{r.last()}, written: r.written,
		stage: outboxstate.Taken,
	}
	if o.held != nil {
		o.hold(held, true)
		o.indexUnnamed(held)
	}

	rename := func() error { return platform.Rename(from, filepath.Join(o.dir, held.name+sentSuffix)) }

	return o.changeBoth(rename, []dirindex.Entry{held.entry()}, nil, r.name+r.suffix)
}
