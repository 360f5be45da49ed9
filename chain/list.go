package chain

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/txform"
	"github.com/phantom-paradox/paradox/chain/txid"
)

// A TransactionID names a transaction of any version. It is opaque, and need not be a signature.
type TransactionID = txid.ID

// A ListedTransaction is an entry of an endpoint's list. Its ID or its slot can be unknown.
type ListedTransaction = txform.Entry

// longestPage is Solana's limit.
const longestPage = 1000

// A Listing selects a page of the finalised transactions that name an address. A zero field is no bound.
type Listing struct {
	Before, Until TransactionID
	// Limit is required, and at most 1,000. A page is longer if none of so many entries can be read.
	Limit int
	// MinContextSlot is a slot that the endpoint must have reached.
	MinContextSlot uint64
}

// ErrSignatures is returned for a list of signatures that cannot be.
var ErrSignatures = errors.New("the endpoint shows a list of transactions that cannot be")

// ListTransactions reads a page of the transactions that name an address, newest first and each once. If there may be
// more, the last one is the Before of the next page. An entry that cannot be read is returned as such. ErrSignatures
// means that reading page by page would never end.
//
// Ids that are not signatures need a Pool of package chain/rpc, one of its Endpoints, or solana-go's own client.
func ListTransactions(
	ctx context.Context, c Client, address solana.PublicKey, l Listing,
) (page []ListedTransaction, more bool, err error) {
	list, err := l.ask(ctx, c, address)
	if err != nil {
		return nil, false, fmt.Errorf("asking for the transactions of %s: %w", address, err)
	}

	seen := make(map[solana.Signature]bool, len(list))

	for _, e := range list {
		if e.ID == l.Before {
			return nil, false, fmt.Errorf("%w: what is before %s has it as well", ErrSignatures, l.Before)
		}

		if !seen[e.ID.Key()] {
			seen[e.ID.Key()] = true
			page = append(page, e)
		}
	}

	if len(list) < l.Limit {
		return page, false, nil
	}

	page, err = endAtBound(page)
	if err != nil && l.Limit < longestPage {
		l.Limit = longestPage

		return ListTransactions(ctx, c, address, l)
	}

	return page, err == nil, err
}

// endAtBound shortens a page so that an endpoint can continue after its last entry. All accept a signature.
func endAtBound(page []ListedTransaction) ([]ListedTransaction, error) {
	for _, fits := range []func(TransactionID) bool{TransactionID.IsSignature, TransactionID.IsReadable} {
		for i, e := range slices.Backward(page) {
			if fits(e.ID) {
				return page[:i+1], nil
			}
		}
	}

	return nil, fmt.Errorf("%w: no entry of a full page has an id that can be read", ErrSignatures)
}

// direct returns a client's transport, for requests and answers that solana-go's types cannot hold. It returns nil
// for a client of another type, whose own methods must not be bypassed.
func direct(c Client) *rpc.Client {
	switch c := c.(type) {
	case *endpoints.Pool:
		return c.Client
	case endpoints.Endpoint:
		return c.Client
	case *rpc.Client:
		return c
	default:
		return nil
	}
}

// ask returns the endpoint's answer.
func (l Listing) ask(ctx context.Context, c Client, address solana.PublicKey) (list []ListedTransaction, err error) {
	transport := direct(c)
	if transport == nil {
		return l.askTyped(ctx, c, address)
	}

	options := rpc.M{"limit": l.Limit, "commitment": rpc.CommitmentFinalized}
	if l.Before.IsReadable() {
		options["before"] = l.Before
	}

	if l.Until.IsReadable() {
		options["until"] = l.Until
	}

	if l.MinContextSlot > 0 {
		options["minContextSlot"] = l.MinContextSlot
	}

	var answer txform.List

	err = transport.RPCCallForInto(ctx, &answer, "getSignaturesForAddress", []any{address, options})

	return answer, err
}

// askTyped is ask through the client's own method.
func (l Listing) askTyped(ctx context.Context, c Client, address solana.PublicKey) ([]ListedTransaction, error) {
	options := &rpc.GetSignaturesForAddressOpts{
		Limit: &l.Limit, Before: l.Before.Key(), Until: l.Until.Key(), Commitment: rpc.CommitmentFinalized,
	}
	if l.MinContextSlot > 0 {
		options.MinContextSlot = &l.MinContextSlot
	}

	typed, err := c.GetSignaturesForAddressWithOpts(ctx, address, options)
	list := make([]ListedTransaction, len(typed))

	for i, s := range typed {
		list[i] = txform.EntryOf(s)
	}

	return list, err
}
