package chain

import (
	"context"
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// ErrBadTransaction is returned for a transaction whose parts do not fit together.
var ErrBadTransaction = errors.New("the endpoint shows a transaction that cannot be")

// ErrUnsupportedTransaction is returned for a transaction that the endpoint shows in no form that this release can read.
var ErrUnsupportedTransaction = errors.New("the transaction cannot be read")

// errNoID is the reason for an entry of a list that names no transaction.
var errNoID = errors.New(`its entry in the endpoint's list has no usable field "signature"`)

// Versions of transactions.
const (
	// decodedVersion is the newest version whose bytes this package decodes (SIMD-0385).
	decodedVersion = uint64(1)
	// highestVersion is the highest version that a transaction can have: its first byte has seven bits for it. With it the
	// endpoint itself takes newer transactions apart, into accounts and instructions.
	highestVersion = uint64(127)
)

// FetchListed reads a finalised transaction that succeeded, by its id from [ListTransactions]. It asks for the bytes,
// and where the endpoint refuses them for their version or they cannot be decoded, for the parts as the endpoint reads
// them. The error is ErrUnsupportedTransaction if neither can be read.
func FetchListed(ctx context.Context, c Client, id TransactionID) (*vault.Transaction, error) {
	if !id.IsReadable() {
		return nil, fmt.Errorf("%w: %w", ErrUnsupportedTransaction, errNoID)
	}

	first := fmt.Errorf("%w as bytes", ErrUnsupportedTransaction)
	if id.IsSignature() {
		tx, err := FetchAt(ctx, c, id.Key(), rpc.CommitmentFinalized)
		if !errors.Is(err, ErrUnsupportedTransaction) {
			return tx, err
		}

		first = err
	}

	switch tx, err := fetchParts(ctx, c, id); {
	case err == nil:
		return tx, nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case IsTransient(err) && !endpoints.IsRefusal(err): // No answer came, so its form may be readable.
		return nil, err
	default:
		return nil, fmt.Errorf("%w; and as parts: %w", first, err)
	}
}

// FetchAt reads the bytes of a transaction that succeeded, at a commitment.
func FetchAt(
	ctx context.Context, c Client, sig solana.Signature, commitment rpc.CommitmentType,
) (*vault.Transaction, error) {
	return fetchTransaction(ctx, c, sig, &rpc.GetTransactionOpts{
		Encoding: solana.EncodingBase64, Commitment: commitment, MaxSupportedTransactionVersion: new(decodedVersion),
	})
}

// fetchTransaction reads a transaction in one encoding.
func fetchTransaction(
	ctx context.Context, c Client, sig solana.Signature, opts *rpc.GetTransactionOpts,
) (*vault.Transaction, error) {
	r, err := c.GetTransaction(ctx, sig, opts)
	if err != nil {
		return nil, fetchError(txid.OfKey(sig), err)
	}

	tx, err := parseResult(r)
	if err == nil && tx.Signature != sig {
		err = fmt.Errorf("%w: the endpoint shows %s instead", ErrBadTransaction, tx.Signature)
	}

	if err != nil {
		return nil, fmt.Errorf("reading transaction %s: %w: %w", sig, ErrUnsupportedTransaction, err)
	}

	return tx, nil
}

// fetchError returns the error for a request of a transaction that has failed.
func fetchError(id TransactionID, err error) error {
	if refusesForm(err) {
		err = fmt.Errorf("%w: %w", ErrUnsupportedTransaction, err)
	}
	return fmt.Errorf("reading transaction %s: %w", id, err)
}

// parseResult takes apart what getTransaction answered, in either encoding.
func parseResult(r *rpc.GetTransactionResult) (*vault.Transaction, error) {
	if r.Transaction == nil || r.Meta == nil {
		return nil, fmt.Errorf("%w: it has no content", ErrBadTransaction)
	}
	if raw := r.Transaction.GetBinary(); raw != nil {
		return ParseTransaction(raw, r.Meta, r.Slot)
	}
	tx, err := r.Transaction.GetTransaction()
	if err != nil || tx == nil {
		return nil, fmt.Errorf("%w: it has neither bytes nor parts", ErrBadTransaction)
	}
	return resolveAll(tx, r.Meta, r.Slot)
}

// LatestBlockhash returns the blockhash for a new transaction, and the last block height at which it is valid.
func LatestBlockhash(ctx context.Context, c Client) (*rpc.LatestBlockhashResult, error) {
	r, err := c.GetLatestBlockhash(ctx, rpc.CommitmentConfirmed)
	if err == nil && (r == nil || r.Value == nil) {
		err = errors.New("an answer without one")
	}
	if err != nil {
		return nil, fmt.Errorf("asking for a blockhash: %w", err)
	}
	return r.Value, nil
}

// ParseTransaction resolves a transaction's bytes and metadata to instructions with their accounts.
func ParseTransaction(raw []byte, meta *rpc.TransactionMeta, slot uint64) (out *vault.Transaction, err error) {
	defer func() {
		if r := recover(); r != nil { // the decoder's, on hostile lengths
			out, err = nil, fmt.Errorf("%w: %v", ErrBadTransaction, r)
		}
	}()
	tx, err := solana.TransactionFromBytes(raw)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBadTransaction, err)
	}
	return resolveAll(tx, meta, slot)
}

// resolveAll resolves a decoded transaction.
func resolveAll(tx *solana.Transaction, meta *rpc.TransactionMeta, slot uint64) (*vault.Transaction, error) {
	if len(tx.Signatures) == 0 || meta.Err != nil {
		return nil, fmt.Errorf("%w: unsigned or failed", ErrBadTransaction)
	}

	keys := append(append(append(solana.PublicKeySlice{}, tx.Message.AccountKeys...), meta.LoadedAddresses.Writable...), meta.LoadedAddresses.ReadOnly...)

	out := &vault.Transaction{Signature: tx.Signatures[0], Slot: slot, Inner: make([][]vault.Instruction, len(tx.Message.Instructions))}
	for _, ix := range tx.Message.Instructions {
		in, err := resolve(keys, ix.ProgramIDIndex, ix.Accounts, ix.Data)
		if err != nil {
			return nil, err
		}
		out.Top = append(out.Top, in)
	}

	for _, group := range meta.InnerInstructions {
		if int(group.Index) >= len(out.Inner) {
			return nil, fmt.Errorf("%w: inner instructions of instruction %d", ErrBadTransaction, group.Index)
		}

		for _, ix := range group.Instructions {
			in, err := resolve(keys, ix.ProgramIDIndex, ix.Accounts, ix.Data)
			if err != nil {
				return nil, err
			}
			out.Inner[group.Index] = append(out.Inner[group.Index], in)
		}
	}

	return out, nil
}

func resolve(keys solana.PublicKeySlice, program uint16, accounts []uint16, data []byte) (vault.Instruction, error) {
	in := vault.Instruction{Data: data}
	if int(program) >= len(keys) {
		return in, fmt.Errorf("%w: program index %d of %d keys", ErrBadTransaction, program, len(keys))
	}
	in.Program = keys[program]
	for _, a := range accounts {
		if int(a) >= len(keys) {
			return in, fmt.Errorf("%w: account index %d of %d keys", ErrBadTransaction, a, len(keys))
		}
		in.Accounts = append(in.Accounts, keys[a])
	}
	return in, nil
}
