package payout

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// cancelsAtOnce is how many pending cancels a node keeps of one wallet.
const cancelsAtOnce = 64

// errDeadline is the reason why nothing more is signed.
var errDeadline = errors.New("the deadline has passed")

// A Wait lets a payout sign rows that only incoming payments will cover.
type Wait struct {
	// Deadline is when the rows that are left are cancelled.
	Deadline time.Time
	// Grace is how long after the deadline the rows expire. That ends them if no process is left to
	// cancel them. It must be longer than the network's window.
	Grace time.Duration
	// Reason is called after each step with what the rows wait for.
	Reason func(error)
}

// isWaiting reports whether the payout waits for funds, and its deadline has not come.
func (p *Payout) isWaiting() bool { return p.Wait != nil && p.Now().Before(p.Wait.Deadline) }

// isOverdue reports whether the payout has waited for funds until its deadline.
func (p *Payout) isOverdue() bool { return p.Wait != nil && !p.isWaiting() }

// lifetime returns that of a row which is signed now, or 0 for the usual one.
func (p *Payout) lifetime() time.Duration {
	if p.Wait == nil {
		return 0
	}
	left := max(p.Wait.Deadline.Sub(p.Now()), 0) + p.Wait.Grace
	return min(left, time.Duration(p.Network.MaxAge.Default)*time.Second)
}

// learnNonce lets the deadline cancel a row that the wallet's key has signed elsewhere.
func (p *Payout) learnNonce(r *Row, status *client.IntentStatus) {
	if p.Wait == nil || !r.adopted || r.nonce != 0 {
		return
	}
	s, err := intent.ParseJSON(status.Intent, p.Network)
	if err != nil {
		return // the row stays pending
	}
	if id, err := s.ID(p.Network); err == nil && id == *r.ID && s.SigningKey() == p.Wallet() {
		r.nonce = s.Nonce
	}
}

// cancel gives up the unsigned rows, and cancels the last of the signed ones. An uncovered payment holds
// back the later ones, so to cancel the first ones first would let those be paid.
func (r *run) cancel(ctx context.Context) error {
	for _, row := range r.queued {
		row.Detail = errDeadline.Error()
	}
	r.queued, r.watched = nil, slices.DeleteFunc(r.watched, func(row *Row) bool { return row.nonce == 0 })

	byNonce := func(a, b *Row) int { return cmp.Compare(a.nonce, b.nonce) }
	slices.SortFunc(r.signed, byNonce)
	slices.SortFunc(r.watched, byNonce)
	rows := slices.SortedFunc(slices.Values(slices.Concat(r.signed, r.watched)), byNonce)

	var cancels []*intent.Signed
	for _, row := range rows[max(len(rows)-cancelsAtOnce, 0):] {
		s, err := r.cancelOf(row.nonce)
		if err != nil {
			return err
		}
		cancels = append(cancels, s)
	}

	if len(cancels) == 0 {
		return nil
	}

	// The answers do not matter: a row's own state tells its end, and the next step cancels it again.
	_, err := r.Node.Submit(ctx, cancels)
	if client.IsTemporary(err) {
		r.obstacle, err = err, nil
	}
	return err
}

// cancelOf returns a signed cancel of a nonce.
func (r *run) cancelOf(nonce uint64) (*intent.Signed, error) {
	if s := r.cancels[nonce]; s != nil && r.Now().Unix() < (s.Created+s.Expires)/2 {
		return s, nil
	}

	b := draft.Builder{From: r.Wallet(), Signer: r.Wallet(), Now: r.Now()}
	i, err := b.Cancel(r.Network, nonce)
	if err != nil {
		return nil, err
	}

	s, err := r.signIntent(i)
	if err == nil && wallet.IsExternal(r.Key) {
		r.cancels[nonce] = s
	}
	return s, err
}
