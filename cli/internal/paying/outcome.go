package paying

import (
	"context"
	"errors"
	"os"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/filelock"
)

// closeWait is how long a command that has ended waits for the outbox.
const closeWait = 10 * time.Second

// An Outcome is what became of an order.
type Outcome struct {
	client.Sent

	// Warning names an earlier payment that this one may repeat, or is empty.
	Warning string
	// PaidIn is the record with which another network has paid the order, or nil. Nothing was sent then.
	PaidIn *networks.Record

	// barrier is the reason why another network keeps a stored order from being signed again, or nil.
	barrier error

	payer *Payer
	// order has the reference that is in use. isUnnamed reports whether the user has not given it.
	order     Order
	isUnnamed bool
	// note is the locked note of a reference that this command has made, or nil.
	note *os.File
}

// An End is how a command has ended.
type End int

// These are the ends.
const (
	Failed End = iota
	Succeeded
	// SeenSettled is a success in which the command has checked the receipt.
	SeenSettled
)

// RetryReference returns the reference that a repeat of the command must add to continue its payment. It is empty if
// the command has a reference or needs none, or if nothing is signed.
func (out *Outcome) RetryReference() string {
	if !out.isUnnamed {
		return ""
	}

	if signed, _, err := out.reader().Lookup(out.order.Reference); signed == nil && err == nil {
		return ""
	}

	return out.order.Reference
}

// KeepsOpening reports whether the outbox has an opening whose nonce a repeat of the command would take.
func (out *Outcome) KeepsOpening() bool { return out.storedOpening() != nil }

// FindEqual returns [client.Sent.EqualPayment], also for a payment that was dropped only during the command's wait.
func (out *Outcome) FindEqual(ctx context.Context) *intent.ID {
	if out.State == client.Dropped || out.Code != "" || out.Signed.Kind != intent.Pay {
		return out.EqualPayment
	}

	return out.reader().EqualPayment(ctx, out.payer.Node, out.payer.File, out.order.Reference)
}

func (out *Outcome) reader() client.OutboxReader {
	return client.ReadOutbox(out.payer.dir(out.order.Intent.From))
}

// Close stores how the command has ended. An error means that the home may take a success for a failure.
func (out *Outcome) Close(ctx context.Context, end End) error {
	ctx = context.WithoutCancel(ctx)
	reference := out.order.Reference
	notes := out.payer.notes(out.order.Intent.From)

	switch {
	case out.note != nil && end != Failed:
		return out.forgetOwn(ctx, notes)
	case out.note != nil:
		return filelock.Release(out.note) // The next command removes the note if nothing was signed.
	case end == Failed:
		return nil
	case out.PaidIn != nil:
		return notesOf(out.PaidIn.Network.OutboxDir(out.order.Intent.From)).remove(reference)
	case out.order.Intent.Kind == intent.Session, out.order.Intent.Kind == intent.Revoke:
		return out.forgetOpenings(ctx)
	case end == SeenSettled && reference != "" && !isRefund(&out.order.Intent):
		if err := out.rememberSettled(ctx); err != nil {
			return err
		}
	}

	return notes.remove(reference)
}

// forgetOwn removes the note and the record of a reference that nobody has been shown. The note goes first: with the
// record alone, nothing can be paid twice. It goes as late as possible, since a command that is then killed has failed.
func (out *Outcome) forgetOwn(ctx context.Context, notes notes) error {
	box, unopened := out.payer.open(ctx, out.order.Intent.From, closeWait)
	err := errors.Join(filelock.Release(out.note), notes.remove(out.order.Reference))

	if unopened == nil {
		if err == nil {
			_ = box.Forget(out.order.Reference) // A record that stays only takes space.
		}

		_ = box.Close() // It only releases a lock.
	}

	return err
}

// isRefund reports whether an intent may be a refund. The other refunds of its payment must find its record.
func isRefund(i *intent.Intent) bool { return strings.HasPrefix(i.Memo, "refund ") }

// rememberSettled records that the reference is settled. Later commands then need not read its record, and no node can
// hide a round's row from a later payment of its invoice.
func (out *Outcome) rememberSettled(ctx context.Context) error {
	p := out.payer

	box, err := p.open(ctx, out.Signed.From, closeWait)
	if err != nil {
		return err
	}

	p.markRow(&out.Signed.Intent)

	return errors.Join(box.MarkSettled(out.order.Reference, out.Signed), box.Close())
}
