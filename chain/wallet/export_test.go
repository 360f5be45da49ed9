package wallet

import (
	"context"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// Send sends one transaction, for tests that play a settler.
func (c *Client) Send(ctx context.Context, payer solana.PrivateKey, ixs ...solana.Instruction) error {
	return c.send(ctx, []unit{{payer: payer, instructions: ixs}})
}

// UnsignedBytes encodes a transaction that its payer has not signed.
func UnsignedBytes(hash solana.Hash, owner solana.PublicKey, ixs ...solana.Instruction) ([]byte, error) {
	return legacyBytes(hash, owner, budget{units: mostUnits(ixs)}, ixs)
}

// ParseMove parses a transaction as Relay does.
func (c *Client) ParseMove(raw []byte) (*solana.Transaction, error) { return c.parseMove(raw) }

// CreateAssociated makes an owner's token account unless it is there.
func CreateAssociated(at vault.Addresses, owner solana.PublicKey, mint intent.Key) solana.Instruction {
	return createAssociated(at, owner, owner, mint)
}

// Instructions returns what a move consists of.
func (m Move) Instructions(at vault.Addresses) ([]solana.Instruction, error) {
	return m.instructions(at)
}

// Extras are the additions to a move, for tests that build them without a chain.
type Extras struct {
	Hook  []*solana.AccountMeta
	Memo  bool
	TopUp uint64
}

// WithExtras returns a move with extras, and with the check of a deposit's owner.
func (m Move) WithExtras(at vault.Addresses, x Extras) ([]solana.Instruction, error) {
	all := extras{owner: ownerCheckOf(at), hook: x.Hook, memo: x.Memo, topUp: x.TopUp}
	return m.build(at, solana.PublicKey(m.Wallet), all)
}

// Sponsored returns a move as Unsigned drafts it for its fee payer, where pays funds a missing token account.
func (m Move) Sponsored(at vault.Addresses, pays solana.PublicKey, x Extras) ([]solana.Instruction, error) {
	all := extras{owner: ownerCheckOf(at), hook: x.Hook, memo: x.Memo, topUp: x.TopUp, itemRent: maxItemRent}
	if m.wraps() {
		all.wrap = wrapping{lamports: m.Amount, closes: true}
	}
	return m.build(at, pays, all)
}

// RenewalOf returns the amount that a withdrawal requests anew.
func (c *Client) RenewalOf(ctx context.Context, mint intent.Key, entry uint32) (uint64, error) {
	return c.renewalOf(ctx, mint, entry)
}
