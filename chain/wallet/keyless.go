package wallet

import (
	"context"
	"fmt"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// Keyless is the [Signer] of an address that approves transactions with its own tools, such as a multisig. A call with
// it sends nothing, and returns its first transaction in an [*UnsentError].
type Keyless solana.PublicKey

// PublicKey implements [Signer].
func (k Keyless) PublicKey() solana.PublicKey { return solana.PublicKey(k) }

// Sign implements [Signer], and always fails.
func (k Keyless) Sign([]byte) (solana.Signature, error) {
	return solana.Signature{}, fmt.Errorf("there is no key for %s", k.PublicKey())
}

// IsKeyless reports whether a signer is [Keyless].
func IsKeyless(s Signer) bool {
	_, is := s.(Keyless)
	return is
}

// An UnsentError has the transaction at which a call with a [Keyless] signer has stopped.
type UnsentError struct {
	// Message is a legacy message. It has no compute budget, which a program cannot set for its calls.
	Message []byte
	// Tags are its instructions of the vault, in order.
	Tags []vault.Tag
}

func (*UnsentError) Error() string {
	return "the transaction needs its owner's approval, and was not sent"
}

// unsent returns a unit as an *UnsentError.
func (c *Client) unsent(ctx context.Context, u *unit) error {
	hash, err := chain.LatestBlockhash(ctx, c.cfg.RPC)
	if err != nil {
		return err
	}

	tx, err := legacyTransaction(hash.Blockhash, u.payer.PublicKey(), budget{}, u.instructions)
	if err != nil {
		return err
	}

	message, err := tx.Message.MarshalBinary()
	if err != nil {
		return fmt.Errorf("encoding a message: %w", err)
	}

	out := &UnsentError{Message: message}

	for _, ix := range tx.Message.Instructions {
		if tx.Message.AccountKeys[ix.ProgramIDIndex] == c.cfg.Addresses.Program {
			out.Tags = append(out.Tags, vault.Tag(ix.Data[0]))
		}
	}

	return out
}
