package chain

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain/txform"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// lastTriedVersion bounds the requests for one transaction at an endpoint that refuses versions which it does not know.
const lastTriedVersion = 8

// fetchParts reads a transaction of any version, as the endpoint takes it apart.
func fetchParts(ctx context.Context, c Client, id TransactionID) (*vault.Transaction, error) {
	transport := direct(c)
	if transport == nil {
		return fetchTransaction(ctx, c, id.Key(), &rpc.GetTransactionOpts{
			Encoding: solana.EncodingJSON, Commitment: rpc.CommitmentFinalized,
			MaxSupportedTransactionVersion: new(highestVersion),
		})
	}

	text, err := askForParts(ctx, transport, id, highestVersion)
	again := hasCode(err, codeParams)

	for version := decodedVersion + 1; again && version <= lastTriedVersion; version++ {
		text, err = askForParts(ctx, transport, id, version)
		again = hasCode(err, codeVersion)
	}

	if err != nil {
		return nil, fetchError(id, err)
	}

	tx, err := parseParts(text, id)
	if err != nil {
		return nil, fmt.Errorf("reading transaction %s: %w: %w", id, ErrUnsupportedTransaction, err)
	}

	return tx, nil
}

// IsOfLaterVersion reports whether an endpoint says that a finalised transaction is of a later version than any that
// this release can make.
func IsOfLaterVersion(ctx context.Context, c Client, id TransactionID) bool {
	transport := direct(c)
	if transport == nil || !id.IsReadable() {
		return false
	}

	_, err := askForParts(ctx, transport, id, decodedVersion)

	return hasCode(err, codeVersion)
}

func askForParts(ctx context.Context, c *rpc.Client, id TransactionID, version uint64) (json.RawMessage, error) {
	options := rpc.M{
		"encoding": solana.EncodingJSON, "commitment": rpc.CommitmentFinalized, "maxSupportedTransactionVersion": version,
	}

	var text json.RawMessage

	err := c.RPCCallForInto(ctx, &text, "getTransaction", []any{id, options})
	if err == nil && (len(text) == 0 || string(text) == "null") {
		return nil, rpc.ErrNotFound
	}

	return text, err
}

// hasCode reports whether an error is a final answer with a code.
func hasCode(err error, code int) bool {
	said, ok := errors.AsType[*jsonrpc.RPCError](err)

	return ok && said.Code == code && refusesForm(err)
}

// parseParts resolves the parts of a successful transaction to instructions with their accounts.
func parseParts(text []byte, id TransactionID) (*vault.Transaction, error) {
	var p txform.Parts

	switch err := json.Unmarshal(text, &p); {
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrBadTransaction, err)
	case p.Meta == nil || p.Transaction.Message.Instructions == nil:
		return nil, fmt.Errorf("%w: it lacks meta or transaction.message.instructions", ErrBadTransaction)
	case id.IsSignature() && p.Contradicts(id.Key()):
		return nil, fmt.Errorf("%w: its first signature is another", ErrBadTransaction)
	}

	signed := &solana.Transaction{Signatures: []solana.Signature{id.Key()}, Message: messageOf(&p)}

	tx, err := resolveAll(signed, metaOf(&p), p.Slot)
	if err == nil && !id.IsSignature() {
		tx.ID = id.Text()
	}

	return tx, err
}

// messageOf returns the message, with the loaded addresses after its own.
func messageOf(p *txform.Parts) (m solana.Message) {
	loaded := p.Meta.LoadedAddresses
	for _, a := range slices.Concat(p.Transaction.Message.AccountKeys, loaded.Writable, loaded.ReadOnly) {
		m.AccountKeys = append(m.AccountKeys, solana.PublicKey(a))
	}

	for _, ix := range p.Transaction.Message.Instructions {
		m.Instructions = append(m.Instructions,
			solana.CompiledInstruction{ProgramIDIndex: ix.ProgramIDIndex, Accounts: ix.Accounts, Data: ix.Data})
	}

	return m
}

// metaOf returns the outcome and the inner instructions.
func metaOf(p *txform.Parts) *rpc.TransactionMeta {
	meta := &rpc.TransactionMeta{Err: p.Meta.Err}

	for _, shown := range p.Meta.InnerInstructions {
		group := rpc.InnerInstruction{Index: shown.Index}
		for _, ix := range shown.Instructions {
			group.Instructions = append(group.Instructions,
				rpc.CompiledInstruction{ProgramIDIndex: ix.ProgramIDIndex, Accounts: ix.Accounts, Data: ix.Data})
		}

		meta.InnerInstructions = append(meta.InnerInstructions, group)
	}

	return meta
}
