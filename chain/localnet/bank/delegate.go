package bank

import (
	"encoding/binary"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault/model"
)

// Where a token account has its delegate and what the delegate may still move. An absent key is a u32 of 0; the bytes behind it stay.
const (
	tokDelegate  = 72
	tokDelegated = 121
)

// tokApprove lets a delegate move an amount. Accounts: source, mint where the decimals are checked, delegate, owner.
func tokApprove(c *Ctx, amount uint64, decimals int) error {
	n := 3
	if decimals >= 0 {
		n = 4
	}
	if err := c.need(n); err != nil {
		return err
	}

	a, delegate, owner := c.acc[0], c.acc[n-2], c.acc[n-1]
	if err := c.checkAccount(a); err != nil {
		return err
	}
	if decimals >= 0 {
		if err := c.checkDecimals(c.acc[1], a, decimals); err != nil {
			return err
		}
	}
	if err := signedBy(owner, a.Data[32:64]); err != nil {
		return err
	}

	binary.LittleEndian.PutUint32(a.Data[tokDelegate:], 1)
	copy(a.Data[tokDelegate+4:], delegate.Key[:])
	binary.LittleEndian.PutUint64(a.Data[tokDelegated:], amount)
	return nil
}

// tokRevoke takes the delegate's leave back.
func tokRevoke(c *Ctx) error {
	if err := c.need(2); err != nil {
		return err
	}
	a, owner := c.acc[0], c.acc[1]
	if err := c.checkAccount(a); err != nil {
		return err
	}
	if err := signedBy(owner, a.Data[32:64]); err != nil {
		return err
	}

	binary.LittleEndian.PutUint32(a.Data[tokDelegate:], 0)
	binary.LittleEndian.PutUint64(a.Data[tokDelegated:], 0)
	return nil
}

// tokSpend checks that an authority may take an amount out of an account: its owner, or its delegate as far as the amount that was approved
// goes. What the delegate takes is counted unless it stays in the account.
func tokSpend(a, authority model.Meta, amount uint64, stays bool) error {
	le, d := binary.LittleEndian, a.Data
	if le.Uint32(d[tokDelegate:]) != 1 || solana.PublicKey(d[tokDelegate+4:tokDelegate+36]) != authority.Key {
		return signedBy(authority, d[32:64])
	}
	if !authority.Signer {
		return MissingRequiredSignature
	}

	left := le.Uint64(d[tokDelegated:])
	switch {
	case left < amount:
		return tokInsufficient
	case stays:
		return nil
	case left == amount && a.Owner == solana.Token2022ProgramID: // it clears the key too
		clear(d[tokDelegate : tokDelegate+36])
	case left == amount:
		le.PutUint32(d[tokDelegate:], 0)
	}
	le.PutUint64(d[tokDelegated:], left-amount)
	return nil
}
