package client

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// agreedNonce is [Client.Nonce] with the view that other nodes confirm.
func (c *Client) agreedNonce(ctx context.Context, wallet, signer intent.Key) (*Nonce, error) {
	agreed, err := c.agreedNonces(ctx, nonceKey{wallet: wallet, signer: signer}, 1)
	return agreed.view, err
}

// nonceOpinions is what the nodes say of a key's nonces.
type nonceOpinions struct {
	// view is the first view that a second node confirms, and shared has what is free in both. A wish stays bound to its
	// nonce, so it takes one of the latter.
	view, shared *Nonce
	// isUnused reports whether no node that has answered knows an intent of the key.
	isUnused bool
}

func showsUse(w *Nonce) bool { return w.Floor != 0 || w.Next != 1 || strings.Contains(w.Taken, "1") }

// agreedNonces asks for a key's nonces until a second node confirms a view for a number of wishes.
func (c *Client) agreedNonces(ctx context.Context, key nonceKey, wishes int) (_ nonceOpinions, err error) {
	var (
		first *Nonce
		views []*Nonce
	)

	asked := c.attribute(func(c *Client) { first, err = c.Nonce(ctx, key.wallet, key.signer) })
	if err == nil {
		views = append(views, first)
	}

	ask := func(ctx context.Context, node *Client) *Nonce {
		w, _ := node.Nonce(ctx, key.wallet, key.signer) // A node that fails has no view.
		return w
	}

	for _, w := range askNodes(ctx, c, c.beside(asked), ask) {
		if w == nil {
			continue
		}

		views = append(views, w)
		if confirmedPart(views[0], views, wishes) != nil {
			break
		}
	}

	if len(views) == 0 {
		return nonceOpinions{}, err
	}

	isUnused := !slices.ContainsFunc(views, showsUse)

	for _, w := range views {
		if part := confirmedPart(w, views, wishes); part != nil {
			return nonceOpinions{view: w, shared: part, isUnused: isUnused}, nil
		}
	}

	view := c.likeliestView(ctx, key, views)

	return nonceOpinions{view: view, shared: view, isUnused: isUnused}, nil
}

// confirmedPart returns what w shares with the first view that confirms it, or nil. The two must share enough nonces
// for the wishes, and half of what either has, so that neither node can ration them.
func confirmedPart(w *Nonce, views []*Nonce, wishes int) *Nonce {
	for _, other := range views {
		if !sharesNext(w, other) {
			continue
		}

		shared := freeInBoth(w, other)
		if most := max(countFree(w), countFree(other)); countFree(shared) >= max(most/2, min(most, wishes)) {
			return shared
		}
	}

	return nil
}

// sharesNext reports whether another view also shows the next nonce of w as free, or also shows none.
func sharesNext(w, other *Nonce) bool {
	areFull := w.Next == 0 && other.Next == 0
	return other != w && (areFull || (isFree(w, w.Next) && isFree(other, w.Next)))
}

// freeInBoth returns the view that two have in common, from the next nonce of the first on.
func freeInBoth(w, other *Nonce) *Nonce {
	if w.Next == 0 {
		return w
	}

	taken := []byte(strings.Repeat("0", ledger.NonceWindow))

	for k := range uint64(ledger.NonceWindow) {
		if isTaken(w, w.Next+k) || isTaken(other, w.Next+k) {
			taken[k] = '1'
		}
	}

	return &Nonce{Floor: min(w.Floor, other.Floor), Next: w.Next, Taken: strings.TrimRight(string(taken), "0")}
}

func countFree(w *Nonce) (count int) {
	for k := range uint64(ledger.NonceWindow) {
		if isFree(w, w.Floor+1+k) {
			count++
		}
	}

	return count
}

// likeliestView chooses among views that do not confirm each other. It prefers one whose next nonce another shares,
// then one with a free nonce, and then the lower floor, unless a receipt shows that to be out of date.
func (c *Client) likeliestView(ctx context.Context, key nonceKey, views []*Nonce) *Nonce {
	first := views[0]
	lowest := first

	for _, w := range views {
		if slices.ContainsFunc(views, func(other *Nonce) bool { return sharesNext(w, other) }) {
			return w
		}

		if w.Next != 0 && (lowest.Next == 0 || w.Floor < lowest.Floor) {
			lowest = w
		}
	}

	key.nonce = first.Floor
	if first.Floor > lowest.Floor && c.isProvenUsed(ctx, key) {
		return first
	}

	return lowest
}

// isProvenUsed reports whether a receipt of a known network shows that a nonce is used.
func (c *Client) isProvenUsed(ctx context.Context, key nonceKey) bool {
	now := time.Now().Unix()
	like := &intent.Intent{From: key.wallet, Signer: &key.signer, Nonce: key.nonce, Created: now, Expires: now}

	for _, known := range c.files.Range {
		if f, ok := known.(*network.File); ok && c.newProver(f).userOf(ctx, "", like).receipt() != "" {
			return true
		}
	}

	return false
}
