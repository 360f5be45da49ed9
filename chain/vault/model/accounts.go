package model

import (
	"encoding/binary"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// ownedAs reports whether an account is the program's, of that kind, and of that size (0: any).
func (c *call) ownedAs(a Meta, kind string, size int) bool {
	d := vault.Discriminator(kind)
	return a.Owner == c.program && len(a.Data) >= 8 && [8]byte(a.Data[:8]) == d && (size == 0 || len(a.Data) == size)
}

func (c *call) loadVault(at int) error {
	a := c.acc[at]
	if !c.ownedAs(a, "Vault", vault.VaultSize) {
		return vault.BadVault
	}
	v, err := vault.DecodeVault(a.Data)
	if err != nil {
		return vault.BadVault
	}
	c.v, c.addr.Vault = v, a.Key
	return nil
}

func (c *call) loadPurse(at int) (*vault.Purse, error) {
	a := c.acc[at]
	if !c.ownedAs(a, "Purse", vault.PurseSize) {
		return nil, vault.BadPurse
	}
	p, err := vault.DecodePurse(a.Data)
	if err != nil || p.Vault != c.addr.Vault {
		return nil, vault.BadPurse
	}
	return p, nil
}

// checkPage is "page" of the specification.
func (c *call) checkPage(at int, purse solana.PublicKey) error {
	a := c.acc[at]
	if !c.ownedAs(a, "Page", 0) || len(a.Data) < vault.PageHeaderSize || solana.PublicKey(a.Data[8:40]) != purse {
		return vault.BadPage
	}
	return nil
}

func pageIndex(a Meta) uint32 { return binary.LittleEndian.Uint32(a.Data[40:]) }
func pageCount(a Meta) uint32 { return binary.LittleEndian.Uint32(a.Data[44:]) }

// entryIn is the bytes of an entry in a page.
func entryIn(page Meta, entry uint32) ([]byte, error) {
	const numberAt = 104 // Decoding whole entries would take most of a chunk's time.

	for d := page.Data[vault.PageHeaderSize:]; len(d) >= vault.EntrySize; d = d[vault.EntrySize:] {
		if binary.LittleEndian.Uint32(d[numberAt:]) == entry {
			return d[:vault.EntrySize], nil
		}
	}
	return nil, vault.BadEntry
}

// overhead is the size for which an account pays rent besides its data, in bytes.
const overhead = 128

// rent returns the rent for n bytes of an account.
func (c *call) rent(n int) (uint64, error) {
	per, threshold := c.Rent()
	switch threshold {
	case 2:
		return uint64(n) * per * 2, nil
	case 1:
		return uint64(n) * per, nil
	}
	return 0, vault.BadRent
}

// canKeep reports whether an account is free of rent with that many lamports more, or the price is
// of an unknown kind.
func (c *call) canKeep(a Meta, more uint64) bool {
	need, err := c.rent(overhead + len(a.Data))
	return err != nil || addSat(a.Lamports, more) >= need
}

// make makes the account at a place, payer being at place 0.
func (c *call) make(at, size int, owner, want solana.PublicKey, seeds [][]byte) error {
	a := c.acc[at]
	if a.Key != want {
		return vault.BadAddress
	}

	if a.Owner != solana.SystemProgramID || len(a.Data) != 0 {
		return vault.AlreadyExists
	}

	if err := c.topUp(at, size, 0); err != nil {
		return err
	}
	le := binary.LittleEndian
	self := []*solana.AccountMeta{solana.NewAccountMeta(a.Key, true, true)}

	allocate := le.AppendUint64(le.AppendUint32(nil, systemAllocate), uint64(size))
	if err := c.Invoke(solana.SystemProgramID, self, allocate, seeds); err != nil {
		return err
	}
	assign := append(le.AppendUint32(nil, systemAssign), owner[:]...)

	return c.Invoke(solana.SystemProgramID, self, assign, seeds)
}

// The System program's instructions.
const (
	systemAssign   = 1
	systemTransfer = 2
	systemAllocate = 8
)

// topUp transfers from payer what the minimum of an account of that size lacks, and no less than the least amount.
func (c *call) topUp(at, size int, least uint64) error {
	need, err := c.rent(overhead + size)
	if err != nil {
		return err
	}
	amount := max(need-min(need, c.acc[at].Lamports), least)
	if amount == 0 {
		return nil
	}
	data := binary.LittleEndian.AppendUint32(nil, systemTransfer)
	data = binary.LittleEndian.AppendUint64(data, amount)
	metas := []*solana.AccountMeta{
		solana.NewAccountMeta(c.acc[0].Key, true, true), solana.NewAccountMeta(c.acc[at].Key, true, false),
	}
	return c.Invoke(solana.SystemProgramID, metas, data)
}

// growPage adds an owner's entry at the end of a page.
func (c *call) growPage(at int, owner intent.Key, number uint32) error {
	a := c.acc[at]
	rent, err := c.rent(vault.EntrySize)
	if err != nil {
		return err
	}
	if err := c.topUp(at, len(a.Data)+vault.EntrySize, rent); err != nil {
		return err
	}

	d := make([]byte, vault.EntrySize)
	e := vault.Entry{Owner: owner, Payer: intent.Key(c.acc[0].Key), Rent: rent, Number: number}
	e.Put(d)
	a.Data = append(a.Data[:len(a.Data):len(a.Data)], d...)
	c.acc[at].Account.Data = a.Data
	binary.LittleEndian.PutUint32(a.Data[44:], pageCount(a)+1)
	return nil
}

// shrinkPage takes an entry out of a page. Those behind it move up.
func (c *call) shrinkPage(at int, number uint32) {
	a := c.acc[at]
	kept := make([]byte, 0, len(a.Data))
	kept = append(kept, a.Data[:vault.PageHeaderSize]...)
	for d := a.Data[vault.PageHeaderSize:]; len(d) >= vault.EntrySize; d = d[vault.EntrySize:] {
		if vault.ReadEntry(d).Number != number {
			kept = append(kept, d[:vault.EntrySize]...)
		}
	}
	binary.LittleEndian.PutUint32(kept[44:], pageCount(a)-1)
	a.Account.Data = kept
}

// writePageHeader writes the header of a page that was just made.
func (c *call) writePageHeader(at int, purse solana.PublicKey, index uint32) {
	copy(c.acc[at].Data, (&vault.Page{Purse: purse, Index: index}).Encode())
}
