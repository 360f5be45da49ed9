package wallet

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// These are instructions of the Token program.
const (
	tokenCloseAccount = 9
	tokenSyncNative   = 17
)

// IsWrappedSOL reports whether the tokens of a mint are SOL in a token account.
func IsWrappedSOL(mint intent.Key) bool { return solana.PublicKey(mint) == solana.WrappedSol }

// Wrapping returns a client whose deposits, withdrawals and closings of wrapped SOL take and pay
// plain SOL, as [Move.Wrap] describes. It treats other mints as c does.
func (c *Client) Wrapping() *Client {
	wrapping := *c
	wrapping.wrapping = true
	return &wrapping
}

// wraps reports whether the move wraps or unwraps SOL.
func (m Move) wraps() bool {
	return m.Wrap && IsWrappedSOL(m.Mint) && (m.Tag == vault.TagDeposit || m.Tag == vault.TagWithdraw)
}

// A wrapping is what a move of wrapped SOL does with the wallet's associated token account.
type wrapping struct {
	lamports uint64 // lamports are wrapped before the move.
	closes   bool   // closes is set if the account is closed afterwards, which unwraps all of it.
}

// wrappingOf reads from the chain what a move that wraps has to do. A deposit closes the account
// only if it has created it.
func (c *Client) wrappingOf(ctx context.Context, m Move) (wrapping, error) {
	if m.Tag == vault.TagWithdraw {
		return wrapping{closes: true}, nil
	}

	d, err := c.data(ctx, c.Associated(solana.PublicKey(m.Wallet), m.Mint))
	if err != nil || len(d) < tokenAccountSize {
		return wrapping{lamports: m.Amount, closes: true}, err
	}
	return wrapping{lamports: m.Amount - min(m.Amount, binary.LittleEndian.Uint64(d[64:]))}, nil
}

// WrapCost returns the lamports that a wrapping deposit of an amount takes from its owner, and the
// rent that its payer advances for the owner's token account. That rent goes to the owner.
func (c *Client) WrapCost(ctx context.Context, owner intent.Key, amount uint64) (wrapped, rent uint64, err error) {
	m := Move{Tag: vault.TagDeposit, Wallet: owner, Mint: intent.Key(solana.WrappedSol), Amount: amount}
	w, err := c.wrappingOf(ctx, m)
	if err == nil && w.closes {
		rent, err = c.rent(ctx, tokenAccountSize)
	}
	return w.lamports, rent, err
}

// around returns the instructions of a move with those of the wrapping.
func (w wrapping) around(
	at vault.Addresses, pays solana.PublicKey, m Move, ixs []solana.Instruction,
) []solana.Instruction {
	k := solana.PublicKey(m.Wallet)
	own := at.Associated(k, m.Mint)
	token := func(tag byte, more ...*solana.AccountMeta) solana.Instruction {
		accounts := append(solana.AccountMetaSlice{solana.Meta(own).WRITE()}, more...)
		return solana.NewInstruction(solana.TokenProgramID, accounts, []byte{tag})
	}

	if w.lamports > 0 {
		create := createAssociated(at, pays, k, m.Mint)
		ixs = slices.Insert(ixs, 0, create, transfer(k, own, w.lamports), token(tokenSyncNative))
	}
	if w.closes {
		ixs = append(ixs, token(tokenCloseAccount, solana.Meta(k).WRITE(), solana.Meta(k).SIGNER()))
	}
	return ixs
}

// claimedWrapping returns the wrapping that a transaction appears to have, within the bounds of a
// move. The caller rebuilds the move with it and compares every instruction.
func claimedWrapping(m Move, ixs []vault.Instruction) (w wrapping) {
	for _, ix := range ixs {
		switch {
		case !m.wraps():
		case isTransfer(ix.Program, ix.Data) && m.Tag == vault.TagDeposit:
			w.lamports = min(transferred(ix.Data), m.Amount)
		case ix.Program == solana.TokenProgramID && slices.Equal(ix.Data, []byte{tokenCloseAccount}):
			w.closes = true
		}
	}
	return w
}

// isWrapping reports whether an instruction wraps or unwraps SOL of a message's wallet.
func isWrapping(at vault.Addresses, m *solana.Message, program solana.PublicKey, ix *solana.CompiledInstruction) bool {
	isOwn := func(place int) bool {
		if place >= len(ix.Accounts) {
			return false
		}
		k, err := m.Account(ix.Accounts[place])
		return err == nil && k == at.Associated(walletOf(m), intent.Key(solana.WrappedSol))
	}

	if program == solana.TokenProgramID && len(ix.Data) == 1 {
		return (ix.Data[0] == tokenSyncNative || ix.Data[0] == tokenCloseAccount) && isOwn(0)
	}
	return isTransfer(program, ix.Data) && isOwn(1)
}
