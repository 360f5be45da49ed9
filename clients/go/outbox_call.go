package client

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
)

// diskWriters is the number of records that are written at once, so that they share flushes of the disk.
const diskWriters = 32

// A call is one run of [Outbox.SubmitAll]: it claims its records, signs, stores, sends, and judges the answers.
type call struct {
	*Outbox
	net  *intent.Network
	jobs []*job
	done chan struct{}
}

// A job is one wish of a call.
type job struct {
	Wish
	Sent
	record *record
	// window is the node's view of the key's nonces, if the job has needed a new one.
	window *Nonce
	// unwritten reports whether the record's last attempt is in memory only.
	unwritten bool
	// renew reports whether an answer has called for a new attempt. A call makes at most one.
	renew bool
	// renewed reports whether this call has made that attempt.
	renewed bool
	// retriedAt is the time of the draft, in Unix seconds, if the job continues an open record in time.
	retriedAt int64
	// lapsed reports whether the job is a new payment under the nonce of an open record that has paid nothing.
	lapsed bool
	// leftOver reports whether leaders leave the last attempt out, so that it is signed anew before it expires.
	leftOver bool
}

func (o *Outbox) runJobs(ctx context.Context, n *intent.Network, jobs []*job) {
	c := &call{Outbox: o, net: n, jobs: jobs, done: make(chan struct{})}
	defer c.release()
	if err := c.claim(ctx); err != nil {
		for _, j := range c.jobs {
			j.Err = err
		}
		return
	}

	// Known wishes come first, so that they hold their nonces before new ones look for theirs.
	c.each(c.jobs, c.resume)
	c.explainConflicts(ctx)
	c.begin(ctx)
	c.deliver(ctx, where(c.jobs, func(j *job) bool { return j.record != nil && !j.record.settled && j.Code == "" }))

	c.findLeftOver(ctx)
	expired := where(c.jobs, func(j *job) bool { return j.renew || j.leftOver || j.hasOutlived() })
	c.each(expired, c.signAnew)
	c.deliver(ctx, where(expired, func(j *job) bool { return j.unwritten }))
}

// where returns the jobs without an error for which keep holds.
func where(jobs []*job, keep func(*job) bool) []*job {
	return slices.DeleteFunc(slices.Clone(jobs), func(j *job) bool { return j.Err != nil || !keep(j) })
}

// byKey groups jobs by their wallets and signing keys.
func byKey(jobs []*job) map[nonceKey][]*job {
	groups := map[nonceKey][]*job{}
	for _, j := range jobs {
		key := nonceKey{wallet: j.Wallet, signer: j.Signer}
		groups[key] = append(groups[key], j)
	}
	return groups
}

// each runs a step, under the outbox's lock, for each job that has no error yet.
func (c *call) each(jobs []*job, step func(*job) error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, j := range jobs {
		if j.Err == nil {
			j.Err = step(j)
		}
	}
}

// claim waits until no other call works on any of the references, and takes them all at once.
func (c *call) claim(ctx context.Context) error {
	for {
		other, err := c.tryClaim()
		if other == nil {
			return err
		}
		select {
		case <-other:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// tryClaim takes the references, or returns the channel of a call that has one of them.
func (c *call) tryClaim() (<-chan struct{}, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, j := range c.jobs {
		if other := c.busy[nameOf(j.Reference)]; other != nil {
			return other, nil
		}
	}

	for _, j := range c.jobs {
		if name := nameOf(j.Reference); c.busy[name] != nil {
			j.Err = fmt.Errorf("%w in the same list: %q", ErrReferenceConflict, j.Reference)
		} else if j.Reference != "" {
			c.busy[name] = c.done
		}
	}

	if c.offers == nil {
		_ = c.loadOffers() // A damaged offer stops no payment, and upkeep reports it.
	}

	return nil, c.refresh()
}

func (c *call) release() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for name, by := range c.busy {
		if by == c.done {
			delete(c.busy, name)
		}
	}
	close(c.done)
}

// resume continues the record of a job's reference, if there is one. Only an older release can have
// written one for the empty reference.
func (c *call) resume(j *job) error {
	r, err := c.read(nameOf(j.Reference))
	if r == nil {
		return err
	}
	draft, err := j.Draft(r.last().Nonce)
	if err != nil {
		return err
	}
	if err := r.conflict(c.net, draft); err != nil {
		return fmt.Errorf("%q: %w", j.Reference, err)
	}

	j.record, j.Signed, j.Resumed = r, r.last(), true
	if r.foreign {
		j.Result = foreignResult(nil)
		return nil
	}
	if r.settled = r.settled && c.net != nil; !r.settled {
		c.hold(r, false)
		return nil
	}
	id, err := j.Signed.ID(c.net)
	j.ID, j.State = &id, Settled
	return err
}

// begin signs the wishes that have no record. It asks for the nonces of each key once.
func (c *call) begin(ctx context.Context) {
	for key, jobs := range byKey(where(c.jobs, func(j *job) bool { return j.record == nil })) {
		w, err := c.node.Nonce(ctx, key.wallet, key.signer)
		if err == nil && slices.ContainsFunc(jobs, func(j *job) bool { return j.Contested }) {
			c.releaseDead(ctx, key, w)
		}

		c.each(jobs, func(j *job) error {
			if err != nil {
				return c.withoutNonce(j, fmt.Errorf("asking for the next nonce: %w", err))
			}
			w.Wallet, w.Signer = key.wallet, key.signer
			j.window = w
			return c.signFirst(j, w)
		})
	}
}

// withoutNonce returns the error of a job that got no nonce. It is uncertain if it repeats an open record.
func (c *call) withoutNonce(j *job, cause error) error {
	if j.Reference != "" {
		return cause
	}

	for _, open := range c.open {
		draft, err := j.Draft(open.last().Nonce)
		if err == nil && sameWish(open.last().Intent, *draft) && !open.hasLapsed(draft) {
			j.Signed, j.Resumed = open.last(), true
			if c.busy[open.name] == nil {
				c.prolong(open, draft.Created)
			}
			return uncertain(cause)
		}
	}
	return cause
}

// signFirst gives a job a new record, or the open one that it repeats.
func (c *call) signFirst(j *job, w *Nonce) error {
	nonce, err := c.freeNonce(w)
	if err != nil {
		return err
	}
	draft, err := j.Draft(nonce)
	if err != nil {
		return err
	}

	r := &record{name: nameOf(j.Reference), suffix: keptSuffix}
	if j.Reference == "" {
		open, err := c.repeated(draft, w)
		if err != nil {
			return err
		}
		if open != nil {
			j.record, j.Signed, j.Resumed, c.busy[open.name] = open, open.last(), true, c.done
			if j.lapsed = open.hasLapsed(draft); !j.lapsed {
				j.retriedAt = draft.Created
			}
			c.hold(open, false)
			return nil
		}
		r = &record{name: rand.Text(), suffix: openSuffix}
	}
	return c.sign(j, r, draft, nonce)
}

// hasOutlived reports whether a job is to be renewed, and its last attempt was dropped and has expired.
func (j *job) hasOutlived() bool {
	if j.lapsed {
		return j.State == Dropped && !j.renewed
	}
	return j.Renew && j.Resumed && j.State == Dropped && time.Now().Unix() >= j.record.last().Expires
}

// signAnew adds an attempt to a record that has expired. That is safe under the same nonce alone.
func (c *call) signAnew(j *job) error {
	old := j.record.last()
	draft, err := j.Draft(old.Nonce)
	switch {
	case err != nil:
		return uncertain(err)
	case j.leftOver && (len(j.record.attempts) == intent.MaxListLen || (draft.Created <= old.Created && c.net == nil)):
		return nil // The draft of Outbox.Submit is signed already.
	case j.leftOver:
		later := *draft
		later.Created = max(draft.Created, old.Created+1) // Only a later signature takes the place of the old one.
		draft = &later
	case (draft.Created < old.Expires && !j.leftOver) || len(j.record.attempts) == intent.MaxListLen:
		return uncertain(errors.New("the node refuses it as expired; are both clocks right?"))
	}

	if j.record.suffix == sentSuffix { // The node has told the state of the old attempt, but not yet of the new one.
		if err := c.reopenRecord(j.record); err != nil {
			return uncertain(err)
		}

		c.open[j.record.name] = j.record
	}

	err = c.sign(j, j.record, draft, old.Nonce)
	if j.renewed = err == nil; j.renewed || j.lapsed {
		return err
	}
	return uncertain(err)
}

// sign signs a draft, and makes it the last attempt of the job's record r.
func (c *call) sign(j *job, r *record, draft *intent.Intent, nonce uint64) error {
	s, err := j.Sign(draft)
	if err != nil {
		return err
	}
	if s.From != j.Wallet || s.SigningKey() != j.Signer || s.Nonce != nonce {
		return fmt.Errorf("it is of wallet %s, signed by %s under nonce %d, not of %s, signed by %s under nonce %d",
			s.From, s.SigningKey(), s.Nonce, j.Wallet, j.Signer, nonce)
	}

	r.attempts, r.written = append(r.attempts, s), time.Now()
	j.record, j.Signed, j.Result, j.unwritten, c.busy[r.name] = r, s, Result{}, true, c.done
	c.hold(r, false)
	return nil
}

// deliver stores what was just signed, sends the jobs' records, and notes the answers.
func (c *call) deliver(ctx context.Context, jobs []*job) {
	var writers errgroup.Group
	writers.SetLimit(diskWriters)
	for _, j := range where(jobs, func(j *job) bool { return j.unwritten }) {
		writers.Go(func() error {
			if err := c.write(j.record); err != nil {
				j.Err = fmt.Errorf("writing to the outbox: %w", err)
			}
			return nil
		})
	}
	_ = writers.Wait() // each job has its own error
	c.unwind(jobs)

	var records []*record
	jobs = where(jobs, func(*job) bool { return true })
	for _, j := range jobs {
		j.record.warnOfRival = j.WarnOfRival
		j.record.judgedRival = j.JudgedRival
		records, j.unwritten = append(records, j.record), false
	}
	for k, answer := range c.send(ctx, records) {
		c.keep(jobs[k], c.judge(ctx, jobs[k], answer))
	}

	// If a loss of power opened a sent record again, the next equal wish would pass for its retry.
	if slices.ContainsFunc(jobs, func(j *job) bool { return j.Reference == "" }) {
		_ = atomicfile.SyncDir(c.dir) // the answers hold all the same
	}
}

// unwind takes back the attempts that could not be written, and were therefore not sent.
func (c *call) unwind(jobs []*job) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, j := range jobs {
		switch r := j.record; {
		case j.Err == nil:
		case j.Resumed:
			r.attempts = r.attempts[:len(r.attempts)-1]
			j.Signed, j.Err = r.last(), uncertain(j.Err)
		default:
			delete(c.held, keyOf(r))
			j.Signed = nil
		}
	}
}

// send submits all attempts of the records in lists, and returns one answer per record.
func (o *Outbox) send(ctx context.Context, records []*record) (answers []submitted) {
	lastErr := o.unmarkRefused(records)
	for len(records) > 0 {
		var list []*intent.Signed
		var wishes []string
		n := 0
		for ; n < len(records) && (n == 0 || len(list)+len(records[n].attempts) <= intent.MaxListLen); n++ {
			list = append(list, records[n].attempts...)
			wishes = append(wishes, slices.Repeat([]string{records[n].wish()}, len(records[n].attempts))...)
		}

		all := submitted{err: lastErr}
		if lastErr == nil {
			all = o.node.submitPatiently(ctx, list, wishes)
		}
		for _, r := range records[:n] {
			own := all
			if all.err == nil {
				own.results, all.results = all.results[:len(r.attempts)], all.results[len(r.attempts):]
			}
			answers = append(answers, own)
		}
		records, lastErr = records[n:], all.err
	}
	return answers
}
