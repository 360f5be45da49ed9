package client

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/clients/go/internal/dirindex"
	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A restart works only on the references that have not ended. An ended one stays in the outbox's own directory, so that
// its repeat still asks a node: the network can undo a height that a node has called final.

// readOpen returns the records that have not ended, with their marks, and the errors of the damaged ones. It takes the
// others off the index's list. The caller holds o.mu.
func (o *Outbox) readOpen() ([]*record, damage, error) {
	open, openErr := o.findFiles(dirindex.Open)
	active, activeErr := o.findFiles(dirindex.Active)
	records, damaged, err := o.readFiles(slices.Concat(open, active))

	if err := cmp.Or(openErr, activeErr, err); err != nil {
		return nil, nil, err
	}

	for _, r := range records {
		r.readMark(o.dir)
	}

	records = only(records, func(r *record) bool { return !r.hasEnded() })
	ended := map[string]bool{}

	for _, file := range open {
		if o.busy[strings.TrimSuffix(file, keptSuffix)] == nil && damaged[filepath.Join(o.dir, file)] == nil {
			ended[file] = true
		}
	}

	for _, r := range records {
		delete(ended, r.name+r.suffix)
	}

	o.indexes.open.Untag(ended)

	return records, damaged, nil
}

// endByKeptReceipts ends the references whose valid receipts a wait has kept since their last calls. It returns the
// others.
func (c *call) endByKeptReceipts(ctx context.Context, records []*record) (open []*record) {
	files := map[mintUse]*network.File{}

	for _, r := range records {
		if c.hasNewReceipt(r) {
			use := mintUseOf(&r.last().Intent)
			if _, isAsked := files[use]; !isAsked {
				files[use] = c.node.fileFor(ctx, r.last())
			}

			if files[use] != nil && c.hasValidReceipt(ctx, files[use], r) {
				c.end(r, Settled)
				continue
			}
		}

		open = append(open, r)
	}

	return open
}

// hasNewReceipt reports whether a receipt of a reference was stored after its last call. An older one may be undone.
func (o *Outbox) hasNewReceipt(r *record) bool {
	receipt, err := os.Stat(o.receiptPath(r.name))
	if err != nil || r.suffix != keptSuffix {
		return false
	}

	lastCall, err := os.Stat(filepath.Join(o.dir, markFile(r.name)))

	return err != nil || !receipt.ModTime().Before(lastCall.ModTime())
}

func (o *Outbox) hasValidReceipt(ctx context.Context, f *network.File, r *record) bool {
	o.expectReceipt(f.Intents(), r)

	return slices.ContainsFunc(r.attempts, func(s *intent.Signed) bool {
		kept := o.node.keptReceipt(idOf(f.Intents(), &s.Intent))
		if kept == nil {
			return false
		}

		_, err := o.node.VerifyReceipt(ctx, f, kept)

		return err == nil
	})
}

// endByResult ends a reference that a restart reports as settled, or as unpaid after its expiry.
func (c *call) endByResult(r *record, result Result) {
	isValid := func(s *intent.Signed) bool { return mayStillSettle(s.Expires) }

	switch {
	case r.suffix != keptSuffix || r.hasEnded():
	case result.Code == "" && result.State == Settled:
		c.end(r, Settled)
	case !isLive(result) && result.ID != nil && !slices.ContainsFunc(r.attempts, isValid):
		c.end(r, Dropped)
	}
}

// end stores the end of a reference, unless another call has worked on it since it was read.
func (c *call) end(r *record, end State) {
	c.mu.Lock()
	defer c.mu.Unlock()

	stored, _ := c.read(r.name) // A damaged record has no end.
	isOthers := c.busy[r.name] != nil && c.busy[r.name] != c.done

	if stored == nil || isOthers || stored.last().Sig != r.last().Sig || stored.mark.Stage != r.mark.Stage {
		return
	}

	next := stored.mark
	next.End = end

	if end == Settled {
		next.Stage = outboxstate.Taken
	}

	_ = c.replaceMark(stored, next) // Without that, the next restart asks again.
}
