package client

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/wish"
)

// The stage of a record is stored as the ending of its file, and as a note: a file beside it.

// notesOf returns the notes of the stages that a file's ending does not show. Beside an open record, 0.10.0
// also writes foreignSuffix, which means nothing there.
func notesOf(suffix string) map[wish.Stage]string {
	if suffix == keptSuffix {
		return map[wish.Stage]string{wish.Barred: refusedSuffix, wish.Foreign: foreignSuffix, wish.Lost: lostSuffix}
	}

	return map[wish.Stage]string{wish.Stalled: refusedSuffix, wish.Refused: failedSuffix}
}

// readStage sets the stage and the note of a record that has been read.
func (r *record) readStage(dir string) error {
	if r.suffix == sentSuffix {
		r.stage = wish.Taken
		return nil
	}

	r.stage = wish.Uncertain

	for stage, note := range notesOf(r.suffix) {
		switch _, err := os.Stat(filepath.Join(dir, r.name+note)); {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return err
		case stage == wish.Lost: // A repeat still reports the node's answer, and the note serves as its proof.
			r.note = note
			r.equal = readEqual(filepath.Join(dir, r.name+note))
		default:
			r.stage = stage
			r.note = note
		}
	}

	return nil
}

// setNote replaces the note of a record. note may be empty.
func (o *Outbox) setNote(r *record, note string) error {
	if r.note == note {
		return nil
	}

	path := filepath.Join(o.dir, r.name)
	if r.note != "" {
		if err := unlessMissing(os.Remove(path + r.note)); err != nil {
			return err
		}
	}

	r.note = note
	if note == "" {
		return nil
	}

	var content []byte
	if note == lostSuffix && r.equal != nil {
		content = []byte(r.equal.String())
	}

	return atomicfile.Write(path+note, content, 0o600)
}

// finish reports the outcomes of a call's jobs, and stores their stages.
func (c *call) finish() {
	jobs := only(c.jobs, func(j *job) bool { return j.record != nil })

	c.mu.Lock()
	c.network = cmp.Or(c.net, c.network)

	for _, j := range jobs {
		if j.Err == nil {
			c.report(j)
		}

		if err := c.store(j); err != nil {
			j.Err = uncertain(fmt.Errorf("writing to the outbox: %w", err))
		}

		c.expectReceipt(c.net, j.record)

		if j.state.Stage.IsOpen() {
			c.noteFailure(j.record, computedID(c.net, j.Signed))
		}

		j.record.reported = j.ID
		j.Renewed = len(j.record.attempts) > 1
		j.Resumed = j.Resumed && (!j.isFresh || j.state.Stage == wish.Paid)
	}
	c.mu.Unlock()

	// If a loss of power opened a sent record again, the next equal wish would pass for its retry.
	if slices.ContainsFunc(jobs, func(j *job) bool { return j.Reference == "" }) {
		_ = atomicfile.SyncDir(c.dir) // The answers hold all the same.
	}
}

// store updates the files and the hold of a job's record. The caller holds o.mu.
func (c *call) store(j *job) error {
	r := j.record
	stage := j.state.Stage

	if stage != wish.Taken && stage != wish.Paid {
		c.weaken(r)
	}

	switch {
	case r.suffix != keptSuffix && j.lapsed && stage.IsOpen(): // A late call does not begin the retry period anew.
		return c.setNote(r, notesOf(r.suffix)[r.stage])
	case r.suffix != keptSuffix:
		if err := c.storeShown(r, j.Signed); err != nil {
			return errors.Join(err, c.reopen(r, wish.Uncertain, j.retriedAt))
		}

		return c.storeUnnamed(r, stage, j.retriedAt)
	case r.stage == wish.Paid || r.note == lostSuffix:
		return nil
	case stage == wish.Paid && c.remembers && !j.isRefund(): // The other refunds of a payment must find this one.
		_ = c.markSettled(r, j.Signed) // Without the mark, a node is asked again.
		return nil
	}

	return c.setNote(r, notesOf(r.suffix)[stage])
}

// note applies an event to a record without a reference on which no call works. The next call performs the actions.
// The caller holds o.mu.
func (o *Outbox) note(r *record, e wish.Event) error {
	next, _ := wish.Step(r.state(), e)
	return o.storeUnnamed(r, next.Stage, 0)
}

// storeUnnamed stores the stage of a record without a reference. retriedAt is as for prolong. The caller holds o.mu.
func (o *Outbox) storeUnnamed(r *record, stage wish.Stage, retriedAt int64) error {
	if stage.IsOpen() {
		return o.reopen(r, stage, retriedAt)
	}

	if r.suffix == openSuffix {
		if err := o.closeRecord(r); err != nil { // An equal wish will continue it.
			return errors.Join(err, o.reopen(r, wish.Uncertain, retriedAt))
		}
	}

	r.stage = stage

	return nil
}

// reopen makes an equal wish continue a record. The caller holds o.mu.
func (o *Outbox) reopen(r *record, stage wish.Stage, retriedAt int64) (err error) {
	path := filepath.Join(o.dir, r.name)
	stored := r.suffix

	r.suffix = openSuffix
	r.stage = stage
	o.open[r.name] = r
	delete(o.sent, r.name)
	o.noneOpen.Store(false)
	o.prolong(r, retriedAt)

	if stage == wish.Refused {
		o.hold(r, true)
	}

	switch stored {
	case "":
		err = o.write(r)
	case sentSuffix:
		err = platform.Rename(path+sentSuffix, path+openSuffix)
	}

	return errors.Join(err, o.setNote(r, notesOf(openSuffix)[stage]))
}
