package wallet

import (
	"bytes"
	"context"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// Solana knows a transaction by its fee payer's signature. A sponsor can make many valid ones of one
// message, of which one can land, and need not show it to the wallet. So a sponsored transaction has
// expired only if none of the wallet's transactions has the wallet's signature of it.

// maxSearched bounds the transactions of a wallet that are read for one answer. If more have named
// it since the draft, the outcome stays unknown.
const maxSearched = 8

// A followed is a transaction whose expiry the client can report.
type followed struct {
	lifetime lifetime
	// moved has the wallet whose move it is, and those whose entries it opens.
	moved []solana.PublicKey

	// wallet and signed are the wallet and its signature. They are zero without a sponsor.
	wallet solana.PublicKey
	signed solana.Signature
	// since is a slot before which it cannot have landed.
	since uint64
}

// follow remembers a transaction under a signature, if this client has drafted its blockhash.
func (c *Client) follow(sig solana.Signature, tx *solana.Transaction) {
	hash := tx.Message.RecentBlockhash

	valid, ok := c.drafted.Get(hash)
	if !ok {
		return
	}

	f := followed{lifetime: lifetime{hash, valid}, moved: movedBy(&tx.Message, c.cfg.Addresses.Program)}
	if len(tx.Signatures) > 1 {
		f.wallet = walletOf(&tx.Message)
		f.signed = tx.Signatures[1]
		f.since, _ = c.draftSlots.Get(hash)
	}

	c.relayed.Add(sig, f)
}

// movedBy returns the wallet of a message, and the owners of the entries that it opens.
func movedBy(m *solana.Message, vaultProgram solana.PublicKey) []solana.PublicKey {
	moved := []solana.PublicKey{walletOf(m)}

	for _, ix := range m.Instructions {
		program, _ := m.Program(ix.ProgramIDIndex) // Relay has checked that there is one.

		owner, opens := bytes.CutPrefix(ix.Data, []byte{byte(vault.TagOpenEntry)})
		if opens && program == vaultProgram && len(owner) == solana.PublicKeyLength {
			moved = append(moved, solana.PublicKey(owner))
		}
	}

	return moved
}

// pastSlot returns a slot that every endpoint has finalised, or 0.
func (c *Client) pastSlot(ctx context.Context) uint64 {
	return slices.Min(askAll(ctx, c, func(ctx context.Context, at chain.Client) uint64 {
		slot, _ := at.GetSlot(ctx, rpc.CommitmentFinalized) // 0 only makes a search longer

		return slot
	}))
}

// askAll is askEach that also asks an only endpoint.
func askAll[T any](ctx context.Context, c *Client, ask func(context.Context, chain.Client) T) []T {
	if each := askEach(ctx, c, surveyWait, ask); each != nil {
		return each
	}

	return []T{ask(ctx, c.cfg.RPC)}
}

// stateAfterExpiry returns the state of a transaction whose blockhash has expired, and whose
// signature has no status.
func (c *Client) stateAfterExpiry(
	ctx context.Context, sig solana.Signature, f followed,
) (rpc.ConfirmationStatusType, error) {
	if !f.signed.IsZero() {
		each := askAll(ctx, c, f.search)
		if slices.Contains(each, Landed) {
			return rpc.ConfirmationStatusFinalized, nil
		}

		if slices.Contains(each, Unseen) {
			return "", nil
		}
	}

	c.drops.noteExpiry()

	return "", expiredError(sig, "sign a new draft")
}

// search looks for the wallet's signature in the finalised transactions that an endpoint has of it.
// It returns Failed if none that succeeded has it, and Unseen if the endpoint cannot tell.
func (f followed) search(ctx context.Context, at chain.Client) TransactionStatus {
	h := horizonOf(ctx, at, f.lifetime.valid)
	if h.height <= f.lifetime.valid {
		return Unseen
	}

	listing := chain.Listing{Limit: maxSearched + 1, MinContextSlot: h.slot}

	for searched, more := 0, true; more; {
		page, hasMore, err := chain.ListTransactions(ctx, at, f.wallet, listing)
		if err != nil {
			return Unseen
		}

		for _, t := range page {
			switch {
			case t.IsBefore(f.since):
				return Failed
			case searched == maxSearched:
				return Unseen
			case !t.Failed:
				if status := f.examine(ctx, at, t.ID); status != Failed {
					return status
				}
			}

			searched++
			listing.Before = t.ID
		}

		more = hasMore
	}

	return Failed
}

// examine is compare for any id. The wallet's signature covers the version, so no later one can have it.
func (f followed) examine(ctx context.Context, at chain.Client, id chain.TransactionID) TransactionStatus {
	status := Unseen
	if id.IsSignature() {
		status = f.compare(ctx, at, id.Key())
	}

	if status == Unseen && chain.IsOfLaterVersion(ctx, at, id) {
		return Failed
	}

	return status
}

// compare returns Landed if a transaction has the wallet's signature, Failed if it has not, and
// Unseen if it cannot be read.
func (f followed) compare(ctx context.Context, at chain.Client, sig solana.Signature) TransactionStatus {
	r, err := at.GetTransaction(ctx, sig, &rpc.GetTransactionOpts{
		Encoding: solana.EncodingBase64, Commitment: rpc.CommitmentFinalized,
		MaxSupportedTransactionVersion: new(uint64(1)),
	})
	if err != nil || r == nil || r.Transaction == nil || r.Transaction.GetBinary() == nil {
		return Unseen
	}

	// The cluster has verified the signatures, and its rule may accept more than this client's (SIMD-0376).
	tx, err := parseTransaction(r.Transaction.GetBinary(), func(*solana.Transaction) error { return nil })
	if err == nil && slices.Contains(tx.Signatures, f.signed) {
		return Landed
	}

	return Failed
}
