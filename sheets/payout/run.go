package payout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/textsigner"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/duplicates"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// retryPause is the wait before rows are sent again that the node could not take.
	retryPause = 500 * time.Millisecond
	// recheckEvery bounds the wait for the last row of a batch, after which all its rows are asked about.
	recheckEvery = 10 * time.Second
	// expiryLead is how many seconds before its expiry, by this machine's clock, a node may drop a row.
	expiryLead = 60
)

// A run has the rows that are not at their end yet.
type run struct {
	*Payout
	// signed are the rows that have an intent, and queued those that wait for a nonce.
	signed, queued []*Row
	// watched are the pending rows that were signed elsewhere, and can only be waited for or cancelled.
	watched []*Row
	// cancelled are the payments that the deadline has ended in the current step.
	cancelled []intent.ID
	// sawForeign reports whether others have made payments for the wallet since the plan.
	sawForeign bool
	// rivalled are the rows that the node has refused for an equal payment under another nonce.
	rivalled []*Row
	// warnings has the detail of each row's latest such refusal. [run.checkRivals] judges it before it is sent back.
	warnings map[*Row]string
	// isWarnedAgain reports whether one of rivalled has had such a refusal before.
	isWarnedAgain bool
	// foreignAtPlan is the number of payments from elsewhere that the plan has judged.
	foreignAtPlan int
	// retry has the rows that may be signed again if they have failed, and renewed those that this run has signed.
	retry, renewed map[*Row]bool
	// failedBefore has the rows that the plan has found failed.
	failedBefore map[*Row]bool
	// awaited is the intent whose end the node has last reported.
	awaited intent.ID

	// obstacle is the reason why the node has not taken all that was last sent, or nil.
	obstacle error
	// ended counts the rows that are paid, or have left the run otherwise.
	ended int
	// signing is the time that an external signer has taken in the current step. The timeout does not count it.
	signing time.Duration
	// cancels has an external signer's latest cancel of each nonce, so that it is not asked again in every step.
	cancels map[uint64]*intent.Signed
}

// Run opens the missing entries of a plan and pays the rows. It returns when each has ended; their
// states tell how. After an error, another run goes on where this one stopped.
func (p *Payout) Run(ctx context.Context, plan *Plan) error {
	if p.Allow.Incomplete {
		if err := p.past.AcceptIncomplete(); err != nil {
			return err
		}
	}
	if err := p.storeDebts(plan.Due); err != nil {
		return err
	}
	if err := p.openEntries(ctx, plan); err != nil {
		return err
	}

	r := &run{
		Payout: p, queued: p.Sheet.In(Unpaid), retry: map[*Row]bool{}, renewed: map[*Row]bool{},
		failedBefore: map[*Row]bool{}, warnings: map[*Row]string{}, foreignAtPlan: len(p.past.Foreign),
		cancels: map[uint64]*intent.Signed{},
	}
	for _, row := range append(p.Sheet.In(Pending), p.Sheet.In(Failed)...) {
		switch {
		case !p.isDue(row):
		case row.adopted:
			r.watched = append(r.watched, row)
		default:
			r.signed, r.retry[row] = append(r.signed, row), p.RetryFailed
			r.failedBefore[row] = row.State == Failed
		}
	}

	for ended, since := 0, time.Now(); ; {
		if err := r.step(ctx); err != nil {
			return err
		}
		since = since.Add(r.signing)
		r.signing = 0
		p.Progress("paid", len(p.Sheet.In(Paid)), len(p.Sheet.Rows)-len(p.Sheet.In(Invalid)))

		switch {
		case len(r.signed)+len(r.queued)+len(r.watched) == 0:
			return nil
		case r.ended > ended:
			ended, since = r.ended, time.Now()
			if err := p.Save(); err != nil {
				return err
			}

		case p.isWaiting():
			since = time.Now()
			p.Wait.Reason(r.reason())
		case time.Since(since) > p.Timeout:
			return fmt.Errorf("no row was settled for %s: %w", p.Timeout, r.reason())
		}
		r.wait(ctx)
	}
}

// openEntries opens entries a page at a time, so that there is progress to show.
func (p *Payout) openEntries(ctx context.Context, plan *Plan) error {
	opened := 0
	for _, t := range plan.Totals {
		for owners := range slices.Chunk(t.missing, ledger.PageEntries) {
			_, err := p.Chain.OpenEntriesBy(ctx, p.RentPayer, t.Mint.Mint, owners)
			if errors.Is(err, wallet.ErrNoSOL) {
				err = fmt.Errorf("%w: %s needs up to %s", err, p.RentPayer.PublicKey(), chain.FormatSOL(plan.enough))
			}
			if err != nil && !errors.Is(err, wallet.ErrOpenedUnseen) { // A payment needs no entry's number.
				return wallet.WithLanded(ctx, err)
			}
			opened += len(owners)
			p.Progress("entries opened", opened, plan.Entries)
		}
	}
	return nil
}

// step sends the signed rows again, which also tells their states, and fills the free nonces with
// queued ones. Nothing new is signed while the node does not take the old, whose nonces that would use.
func (r *run) step(ctx context.Context) error {
	again, failed := r.signed, len(r.Sheet.In(Failed))
	r.signed, r.obstacle = nil, nil
	if err := r.submit(ctx, again); err != nil {
		return err
	}
	if len(r.Sheet.In(Failed)) > failed { // what has taken a row's nonce may be the same payment from elsewhere
		if err := r.catchUp(ctx); err != nil {
			return err
		}
	}

	err := r.watch(ctx)
	if r.isOverdue() {
		return cmp.Or(r.cancel(ctx), err)
	}
	if err != nil || r.obstacle != nil || len(r.watched) > 0 && !r.isHeldUp() {
		return err
	}

	n := min(len(r.queued), max(ledger.NonceWindow-len(r.signed)-len(r.watched), 0))
	next, later := r.queued[:n], r.queued[n:]
	if err := r.announce(next); err != nil {
		return err
	}

	r.queued = nil
	err = r.submit(ctx, next)
	r.queued = append(r.queued, later...)
	return err
}

// announce puts rows on record as pending before they are signed, because the process may be killed
// before it can say what became of them.
func (r *run) announce(rows []*Row) error {
	if len(rows) == 0 {
		return nil
	}
	for _, row := range rows {
		row.State = Pending
	}
	err := r.Save()
	for _, row := range rows {
		row.State = Unpaid
	}
	return err
}

// watch asks about the rows that were signed elsewhere. While one is pending, the run that signed it
// may go on with the next rows, so this one signs nothing unless [run.isHeldUp].
func (r *run) watch(ctx context.Context) error {
	if _, err := r.lookUp(ctx, r.watched); client.IsTemporary(err) {
		r.obstacle = err
	} else if err != nil {
		return err
	}

	before := len(r.watched)
	r.watched = slices.DeleteFunc(r.watched, func(row *Row) bool { return row.State != Pending })
	r.ended += before - len(r.watched)
	return nil
}

// isHeldUp reports whether the run waits for funds, and a row that was signed elsewhere does so too. Those
// funds may come only once the remaining rows are signed. A run elsewhere that still signs them is seen by
// [run.submit], or competes for the same nonces.
func (r *run) isHeldUp() bool {
	return r.isWaiting() && slices.ContainsFunc(r.watched, func(row *Row) bool { return row.uncovered })
}

// errOtherRun ends a run whose rows are being paid from elsewhere.
var errOtherRun = errors.New("the wallet has paid rows of this file from elsewhere since the plan was made")

// errNewDoubt ends a run whose rows have a doubt that its plan has not shown.
var errNewDoubt = errors.New("a payment that the wallet has made since the plan may be for a row of this file")

// catchUp compares the unsigned and the failed rows with what the wallet has paid since the plan.
func (r *run) catchUp(ctx context.Context) error {
	isForeign, err := r.past.Update(ctx)
	r.sawForeign = r.sawForeign || isForeign
	if err != nil || !r.sawForeign {
		return err
	}

	unpaid, failed := r.Sheet.In(Unpaid), r.Sheet.In(Failed)
	accepted := r.Sheet.Doubts()
	if err := r.judge(ctx, slices.Concat(unpaid, failed)); err != nil {
		return err
	}
	r.watched = append(r.watched, slices.DeleteFunc(failed, func(row *Row) bool { return row.State != Pending })...)
	if slices.ContainsFunc(unpaid, func(row *Row) bool { return row.State != Unpaid }) {
		return errOtherRun
	}

	if len(r.Sheet.Doubts()) > len(accepted) {
		return errNewDoubt
	}

	return nil
}

// submit sends rows through the outbox, and puts back those that have not ended.
//
// It looks at the history once more after the outbox has asked for free nonces, and before the first
// signature. A run elsewhere has then been seen, competes for the same nonces, or is reported by the node.
func (r *run) submit(ctx context.Context, rows []*Row) error {
	catchUp := sync.OnceValue(func() error { return r.catchUp(ctx) })
	funds := sync.OnceValues(func() (*client.Wallet, error) { return r.Node.Wallet(ctx, r.Wallet()) })

	from, wishes := r.Wallet(), make([]client.Wish, len(rows))
	for k, row := range rows {
		wishes[k] = client.Wish{
			Reference: row.Reference, Wallet: from, Signer: from, Corrects: row.replaces,
			Renew:     r.isWaiting() || (r.retry[row] && !r.renewed[row] && !r.isBlind() && !r.isOverdue()),
			Contested: true, WarnOfRival: true, JudgedRival: r.warnings[row],
			Draft: func(nonce uint64) (*intent.Intent, error) { return r.draft(row, nonce) },
			Sign: func(i *intent.Intent) (*intent.Signed, error) {
				if err := checkPays(funds, row.Mint); err != nil {
					return nil, err
				}

				if err := catchUp(); err != nil {
					return nil, err
				}

				if r.past.IsBehind && !r.Allow.Incomplete { // The row waits, as at a node that is catching up.
					return nil, &client.Problem{StatusCode: http.StatusServiceUnavailable, Detail: wire.BehindNotice}
				}

				if r.isOverdue() && row.State != Unpaid {
					return nil, errDeadline
				}
				return r.sign(row, i)
			},
		}
	}

	var first error
	for k, sent := range r.Outbox.SubmitAll(ctx, r.Network, wishes) {
		first = cmp.Or(first, r.note(rows[k], sent))
	}

	unstored := r.past.StoreCancelled(r.cancelled)
	r.cancelled = nil
	if err := cmp.Or(ctx.Err(), first, unstored); err != nil {
		return err
	}

	return r.checkRivals(ctx)
}

// checkPays returns an error if the wallet's entry is receive-only. The plan lets pending rows pass, since they may
// only need following, but a run can come to sign them anew.
func checkPays(funds func() (*client.Wallet, error), m intent.Mint) error {
	w, err := funds()
	if err != nil {
		return err
	}

	if isReceiveOnly(w, m.Mint) {
		return receiveOnlyError(m)
	}

	return nil
}

// checkRivals ends the run if a rivalled row has been paid from elsewhere since the plan. Otherwise the rival
// has failed or the plan has judged it, and the node takes the row in the next step.
func (r *run) checkRivals(ctx context.Context) error {
	rows := r.rivalled
	if len(rows) == 0 {
		return nil
	}

	r.rivalled = nil
	if err := r.catchUp(ctx); err != nil {
		return err
	}

	for _, row := range rows {
		transfer := row.debt().Transfer
		isEqual := func(p *paid.Payment) bool { return p.Transfer == transfer && p.Memo == row.Memo }

		if slices.ContainsFunc(r.past.Foreign[r.foreignAtPlan:], isEqual) {
			return errOtherRun
		}
	}

	if r.isWarnedAgain { // The node's own history has nothing that explains its warnings.
		r.isWarnedAgain = false
		r.Node.PreferNext()
	}

	return nil
}

// sign signs an intent, and notes it as one of this home's.
func (r *run) sign(row *Row, i *intent.Intent) (*intent.Signed, error) {
	s, err := r.signIntent(i)
	if err == nil {
		r.past.Add(s, false, row.Reference)
		r.renewed[row] = true
	}
	return s, err
}

// signIntent signs with the wallet's key, and counts the time that an external signer takes.
func (r *run) signIntent(i *intent.Intent) (*intent.Signed, error) {
	if wallet.IsExternal(r.Key) {
		defer func(start time.Time) { r.signing += time.Since(start) }(time.Now())
	}
	return client.SignIntent(textsigner.Of(r.Key), r.Network, *i)
}

// note updates a row by the outbox's answer. It returns an error that ends the run.
func (r *run) note(row *Row, sent client.Sent) error {
	if sent.Signed != nil {
		id, _ := sent.Signed.ID(r.Network) // it was signed over its text
		row.State, row.ID, row.Detail, row.nonce = Pending, &id, "", sent.Signed.Nonce
	}

	switch {
	case sent.Field == duplicates.Field:
		r.rivalled = append(r.rivalled, row)
		r.isWarnedAgain = r.isWarnedAgain || r.warnings[row] != ""
		r.warnings[row] = sent.Detail
		r.postpone(row, errors.New("the node has seen an equal payment under another nonce"))
	case errors.Is(sent.Err, client.ErrNonceWindowFull), client.IsTemporary(sent.Err):
		r.postpone(row, sent.Err)
	case r.isPaidAgain(row, sent):
		return r.signAnew(row)
	case errors.Is(sent.Err, client.ErrUncertain):
		row.Detail = sent.Err.Error() + r.wayOut(row, sent)
		r.ended++
	case sent.Err != nil:
		return sent.Err

	case sent.State == client.Settled:
		row.State = Paid
		r.ended++

	case sent.Lost && r.isOverdue():
		r.cancelled = append(r.cancelled, *row.ID)
		r.fail(row, "it was not covered before the deadline, and is cancelled")
	case sent.Lost:
		return r.noteLost(row, sent.EqualPayment)
	case sent.HeldBy != nil:
		r.noteHeld(row, *sent.HeldBy)
	case sent.State == client.Dropped && r.isOverdue():
		r.fail(row, "it was not covered before the deadline, and the node reports it as dropped")
	case sent.State == client.Dropped && r.isWaiting() && r.Now().Unix() >= sent.Signed.Expires-expiryLead:
		r.postpone(row, errors.New("rows have expired, and are signed anew"))
	case sent.State == client.Dropped:
		r.fail(row, "the node reports it as dropped; paradox intent show has the reason")
	case sent.Foreign && sent.Code != "":
		r.fail(row, fmt.Sprintf("%s; pass --pay-again %q only if you made an equal payment elsewhere",
			sent.Detail, row.Reference))

	case sent.Code != "":
		refusal := fmt.Errorf("the node refuses it as %s: %s", sent.Code, sent.Detail)
		if sent.Closing && sent.Field == "to" { // it does not pass, and must not hold up the other rows
			row.Detail = refusal.Error()
			r.ended++
			return nil
		}
		r.postpone(row, refusal)

		if sent.Code == intent.FeeRaised && !r.isOverdue() { // No wait helps. A run with the new file signs the rows again.
			return usererr.Advise(fmt.Errorf("line %d: %w", row.Line, refusal),
				usererr.Command("update the network file", "network", "update"))
		}
	default:
		if r.signed = append(r.signed, row); sent.Pending != nil {
			row.Detail = fmt.Sprintf("it waits as %s: %s", sent.Pending.Code, sent.Pending.Detail)
		}
	}
	return nil
}

// postpone puts a row back that the node could not take.
func (r *run) postpone(row *Row, cause error) {
	if r.obstacle = cause; row.State == Unpaid {
		r.queued = append(r.queued, row)
		return
	}
	row.Detail, r.signed = cause.Error(), append(r.signed, row)
}

// wait returns when another step is worth its requests. A wallet's payments settle in the order of
// their nonces, so it watches the last one alone.
func (r *run) wait(ctx context.Context) {
	limit := min(recheckEvery, r.Timeout)
	if r.isWaiting() {
		limit = min(recheckEvery, r.Wait.Deadline.Sub(r.Now()))
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	rows := slices.Concat(r.watched, r.signed)
	if len(rows) > 0 && (r.obstacle == nil || errors.Is(r.obstacle, client.ErrNonceWindowFull)) {
		last := *rows[len(rows)-1].ID
		if _, err := r.Node.Await(ctx, last, client.Settled); err == nil && last != r.awaited {
			r.awaited = last // If the row has not ended all the same, the next wait pauses.
			return
		}
	}

	select {
	case <-time.After(retryPause):
	case <-ctx.Done():
	}
}

// reason returns what the rows wait for.
func (r *run) reason() error {
	for _, row := range slices.Concat(r.watched, r.signed) {
		if row.Detail != "" && r.obstacle == nil {
			return fmt.Errorf("line %d: %s", row.Line, row.Detail)
		}
	}
	if r.obstacle == nil && r.isWaiting() {
		return errors.New("the rows are signed, and wait for the next height or for incoming payments")
	}
	return cmp.Or(r.obstacle, errors.New("the network settles no height"))
}
