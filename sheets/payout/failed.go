package payout

import (
	"fmt"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// A row gets a new nonce only after the receipt of another intent, or on the user's word for that row.

// blindAdvice is the advice for a row that is not retried, because the node lacks heights.
const blindAdvice = "; the history is incomplete, so paying it anew also needs an archive with --node or, " +
	"if you know that no other home has paid it, --allow-incomplete"

// fail ends a row that the node says can never settle.
func (r *run) fail(row *Row, detail string) {
	row.State = Failed
	row.Detail = detail
	r.ended++
}

// noteLost ends a row whose nonce another intent has used, or queues it anew if the user has asked for that.
func (r *run) noteLost(row *Row, equal *intent.ID) error {
	r.fail(row, "another intent of the wallet has used its nonce")

	if equal != nil {
		row.Detail = fmt.Sprintf("the equal payment %s has used its nonce, and may be this very one from another home; "+
			"retry the row only if you owe both", equal)
	}

	switch {
	case !r.retry[row]:
	case r.isBlind():
		row.Detail += blindAdvice
	default:
		return r.signAnew(row)
	}

	return nil
}

// noteHeld ends a row whose nonce an ask has taken, so that it does not hold up the others.
func (r *run) noteHeld(row *Row, ask intent.ID) {
	r.fail(row, fmt.Sprintf("the ask %s has its nonce", ask))

	switch {
	case !r.retry[row]:
	case r.isBlind(): // The outbox has not tried to move the ask.
		row.Detail += blindAdvice
	default:
		row.Detail += fmt.Sprintf(", and cannot be moved from here; first run paradox intent cancel %s --wait settled", ask)
	}
}

// isBlind reports whether another home may have paid rows in heights that the node lacks.
func (r *run) isBlind() bool { return r.past.Blind && !r.Allow.Incomplete }

// isPaidAgain reports whether the user has decided to pay a row anew, for whose failure there is no receipt.
func (r *run) isPaidAgain(row *Row, sent client.Sent) bool {
	if r.Answers.For(row.Names()...) != paid.OtherDebt || r.isBlind() || r.isOverdue() {
		return false
	}

	if sent.Foreign {
		return !r.renewed[row]
	}

	isTaken := sent.Code == intent.NonceUsed || sent.Code == intent.Equivocation || sent.Code == intent.Pruned

	return r.retry[row] && r.failedBefore[row] && (isTaken || sent.State == client.Dropped)
}

// wayOut returns the advice for a failed row whose outcome the nodes cannot prove, or "".
func (r *run) wayOut(row *Row, sent client.Sent) string {
	isUnprovable := sent.Code == intent.NonceUsed || sent.Code == intent.Pruned
	if !isUnprovable || !r.retry[row] || !r.failedBefore[row] {
		return ""
	}

	return fmt.Sprintf("; add --pay-again %q only if you know that the row is not paid", row.Reference)
}

// signAnew queues a failed row as a new payment.
func (r *run) signAnew(row *Row) error {
	if err := r.Outbox.Forget(row.Reference); err != nil {
		return err
	}

	row.State = Unpaid
	row.ID = nil
	row.Detail = ""
	r.queued = append(r.queued, row)
	r.retry[row] = false

	return nil
}
