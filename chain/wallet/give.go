package wallet

import (
	"context"
	"encoding/binary"
	"fmt"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

// MaxGiveMints is how many mints one Give can mint of.
const MaxGiveMints = grantsPerTransaction

// Tokens are an amount of a mint, in base units.
type Tokens struct {
	Mint   intent.Key
	Amount uint64
}

// Give sends lamports of the authority, and tokens that it mints, to a wallet. It uses a single transaction, so the wallet gets all or nothing.
func (c *Client) Give(ctx context.Context, authority solana.PrivateKey, to solana.PublicKey, lamports uint64, tokens []Tokens) error {
	return c.GiveInto(ctx, authority, to, lamports, tokens, intent.Key{}, 0)
}

// GiveInto is [Client.Give], but deposits the tokens of one mint into the wallet's entry. The wallet does not sign, so
// revision 1 of the program cannot check that the entry is the wallet's.
func (c *Client) GiveInto(
	ctx context.Context, authority solana.PrivateKey, to solana.PublicKey, lamports uint64, tokens []Tokens,
	mint intent.Key, entry uint32,
) error {
	if len(tokens) > MaxGiveMints {
		return fmt.Errorf("giving %d mints in one transaction: it has room for %d", len(tokens), MaxGiveMints)
	}
	u := unit{payer: authority}
	if lamports > 0 {
		u.instructions = append(u.instructions, transfer(authority.PublicKey(), to, lamports))
	}
	for _, t := range tokens {
		if t.Mint == mint {
			u.instructions = append(u.instructions, c.mintInto(authority.PublicKey(), intent.Key(to), entry, t)...)
			continue
		}
		u.instructions = append(u.instructions, createAssociated(c.cfg.Addresses, authority.PublicKey(), to, t.Mint), c.mintTo(t.Mint, c.Associated(to, t.Mint), authority.PublicKey(), t.Amount))
	}
	if err := c.send(ctx, []unit{u}); err != nil {
		return fmt.Errorf("giving to %s: %w", to, err)
	}
	return nil
}

// mintInto mints tokens to the authority's own account, and deposits them into an owner's entry.
func (c *Client) mintInto(authority solana.PublicKey, owner intent.Key, entry uint32, t Tokens) []solana.Instruction {
	at := c.cfg.Addresses
	source := at.Associated(authority, t.Mint)

	put := at.Deposit(authority, source, t.Mint, entry, t.Amount)
	if ownerCheckOf(at) == ownerNamed {
		put = at.DepositFor(authority, source, t.Mint, owner, entry, t.Amount)
	}

	create := createAssociated(at, authority, authority, t.Mint)

	return []solana.Instruction{create, c.mintTo(t.Mint, source, authority, t.Amount), put}
}

// MintAuthority returns the mint authority of a mint; false if the mint has none or does not exist.
func (c *Client) MintAuthority(ctx context.Context, mint intent.Key) (solana.PublicKey, bool, error) {
	d, err := c.data(ctx, solana.PublicKey(mint))
	if err != nil || len(d) != mintSize || binary.LittleEndian.Uint32(d) != 1 {
		return solana.PublicKey{}, false, err
	}
	return solana.PublicKey(d[4:36]), true, nil
}

// A TransactionStatus is the status of a sent transaction.
type TransactionStatus uint8

// The statuses of a transaction.
const (
	Unseen TransactionStatus = iota // the cluster does not show it: it may still arrive, unless it has expired
	Failed
	Landed
)

// TransactionStatus asks the cluster, including its history, for the status of a transaction.
func (c *Client) TransactionStatus(ctx context.Context, sig solana.Signature) (TransactionStatus, error) {
	seen, err := c.survey(ctx, inquiry{sigs: []solana.Signature{sig}, history: true, wide: true, strict: true})
	if err != nil {
		return Unseen, fmt.Errorf("transaction %s: %w", sig, err)
	}
	switch s := seen.statuses[0]; {
	case hasFailed(s):
		return Failed, nil
	case s == nil || s.Err != nil || !reached(s.ConfirmationStatus, c.cfg.Commitment):
		return Unseen, nil
	}
	return Landed, nil
}
