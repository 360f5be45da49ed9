package client

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// SetShares divides the request's price between its payee and some other wallets, in place of any earlier shares.
func (r *Request) SetShares(n *intent.Network, parts ...draft.Part) error {
	m, isKnown := n.MintOf(r.Mint)
	if !isKnown || (r.Amount == 0 && len(parts) > 0) {
		return fmt.Errorf("%w: shares need a price in a mint of %s", ErrRequest, n.Name)
	}

	shares, err := draft.Divide(r.Amount, m, r.To, parts...)
	if err != nil {
		return usererr.Mark(ErrRequest, err)
	}

	clear(r.Shares[:])
	copy(r.Shares[:], shares)

	return nil
}

// Payment drafts the payment that pays the request, with its shares and its reference as the memo.
func (r *Request) Payment(n *intent.Network, b draft.Builder) (*intent.Intent, error) {
	m, _ := n.MintOf(r.Mint) // The builder reports an unknown mint.
	b.Memo = r.Reference

	pay, err := b.Pay(n, unitsOf(r.Amount, m), r.Mint.String(), r.To.String())
	if err != nil {
		return nil, err
	}

	var parts []draft.Part
	for _, s := range r.shares() {
		parts = append(parts, draft.Part{To: s.To, Size: unitsOf(s.Amount, m)})
	}

	return draft.WithShares(n, pay, parts...)
}

// unitsOf returns an amount in a mint's own unit, without the symbol.
func unitsOf(base uint64, m intent.Mint) string {
	return strings.TrimSuffix(intent.FormatUnits(base, m), " "+m.Symbol)
}

// shares returns the shares that are in use, sorted by their keys.
func (r *Request) shares() []intent.Share {
	return intent.SortShares(slices.DeleteFunc(slices.Clone(r.Shares[:]), func(s intent.Share) bool {
		return s == intent.Share{}
	}))
}

// rest returns what the shares leave for the payee.
func (r *Request) rest() uint64 {
	return r.Amount - min(r.Amount, (&intent.Intent{Shares: r.Shares[:]}).Shared())
}

// checkShares returns [ErrRequest] unless one payment can give every payee its part.
func (r *Request) checkShares() error {
	shares := r.shares()

	for k, s := range shares {
		switch {
		case s.Amount == 0:
			return fmt.Errorf("%w: the share of %s is 0", ErrRequest, s.To)
		case s.To == r.To:
			return fmt.Errorf("%w: a share names the payee", ErrRequest)
		case k > 0 && s.To == shares[k-1].To:
			return fmt.Errorf("%w: two shares name %s", ErrRequest, s.To)
		case r.rest() == 0:
			return fmt.Errorf("%w: the shares leave nothing of the price", ErrRequest)
		}
	}

	return nil
}

// isPaidBy reports whether a payment has the request's payee, mint and reference, and gives every payee its part.
func (r *Request) isPaidBy(pay *intent.Intent) bool {
	isShort := func(s intent.Share) bool { return pay.ShareOf(s.To) < s.Amount }

	return *pay.To == r.To && *pay.Mint == r.Mint && pay.Memo == r.Reference &&
		pay.Amount >= r.rest() && !slices.ContainsFunc(r.Shares[:], isShort)
}

// readShares sets the shares from a link's parameters. isSplit reports whether the link begins with #split:.
func (r *Request) readShares(n *intent.Network, values []string, isSplit bool) error {
	values = slices.DeleteFunc(values, func(v string) bool { return v == "" })

	switch {
	case !isSplit && len(values) > 0:
		return errors.New("a link with shares must begin with #split")
	case isSplit && (len(values) == 0 || len(values) > intent.MaxShares):
		return fmt.Errorf("a #split link must have 1 to %d shares", intent.MaxShares)
	}

	m, _ := n.MintOf(r.Mint) // The link's other parameters have been read.
	shares := make([]intent.Share, len(values))

	for k, value := range values {
		wallet, size, _ := strings.Cut(value, ":")
		to, badKey := intent.ParseKey(wallet)
		amount, badAmount := draft.Amount(size, m)

		if err := errors.Join(badKey, badAmount); err != nil {
			return fmt.Errorf("a share must be a key, a colon and an amount: %w", err)
		}

		shares[k] = intent.Share{To: to, Amount: amount}
	}

	copy(r.Shares[:], intent.SortShares(shares))

	return nil
}
