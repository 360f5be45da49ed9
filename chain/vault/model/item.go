package model

import (
	"encoding/binary"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// closeAccount is the token programs' instruction that ends an empty token account.
const closeAccount = 9

func (c *call) loadItem(at int) (*vault.Item, error) {
	a := c.acc[at]
	if !c.ownedAs(a, "Item", vault.ItemSize) {
		return nil, vault.BadItem
	}
	i, err := vault.DecodeItem(a.Data)
	if err != nil || i.Vault != c.addr.Vault {
		return nil, vault.BadItem
	}
	return i, nil
}

// ownItem is the item at place 2 if the signer at place 0 owns it.
func (c *call) ownItem() (*vault.Item, error) {
	i, err := c.loadItem(2)
	if err != nil {
		return nil, err
	}
	if i.Owner != intent.Key(c.acc[0].Key) {
		return nil, vault.NotOwner
	}
	return i, nil
}

func (c *call) itemEvent(tag ledger.EventTag, mint intent.Key) []byte {
	return append(c.event(tag), mint[:]...)
}

// transferItem moves the one unit of an item.
func (c *call) transferItem(token, from, mint, to, authority solana.PublicKey, seeds ...[][]byte) error {
	metas := []*solana.AccountMeta{
		solana.NewAccountMeta(from, true, false), solana.NewAccountMeta(mint, false, false), solana.NewAccountMeta(to, true, false),
		solana.NewAccountMeta(authority, false, true),
	}
	return c.Invoke(token, metas, append(binary.LittleEndian.AppendUint64([]byte{transferChecked}, 1), 0), seeds...)
}

func (c *call) depositItem() error {
	mint, source, token := c.acc[2], c.acc[5], c.acc[6].Key
	switch {
	case !isMint(mint):
		return vault.BadMint
	case token != mint.Owner:
		return vault.BadTokenProgram
	case c.acc[7].Key != solana.SystemProgramID:
		return vault.BadSystemProgram
	}
	if err := c.addr.Revision.CheckItem(intent.Key(mint.Key), mint.Data, source.Data); err != nil {
		return err
	}

	key, bump := c.addr.Item(intent.Key(mint.Key))
	if err := c.make(3, vault.ItemSize, c.program, key, [][]byte{[]byte("item"), c.addr.Vault[:], mint.Key[:], {bump}}); err != nil {
		return err
	}
	item := vault.Item{Vault: c.addr.Vault, Mint: intent.Key(mint.Key), Owner: intent.Key(c.args), Bump: bump}
	copy(c.acc[3].Data, item.Encode())

	size, err := c.accountSize(mint)
	if err != nil {
		return err
	}
	tokens, tbump := c.addr.Tokens(key)
	if err := c.make(4, size, token, tokens, [][]byte{[]byte("tokens"), key[:], {tbump}}); err != nil {
		return err
	}

	metas := []*solana.AccountMeta{solana.NewAccountMeta(tokens, true, false), solana.NewAccountMeta(mint.Key, false, false)}
	if err := c.Invoke(token, metas, append([]byte{initializeAccount3}, key[:]...)); err != nil {
		return err
	}
	if err := c.transferItem(token, source.Key, mint.Key, tokens, c.acc[0].Key); err != nil {
		return err
	}
	return c.push(append(c.itemEvent(ledger.EventItemDeposited, item.Mint), item.Owner[:]...))
}

func (c *call) requestItem() error {
	i, err := c.ownItem()
	if err != nil {
		return err
	}
	if c.v.Pending != nil && c.v.Pending.CreditsBegun {
		return vault.HeightPending
	}
	unlock := c.now() + c.v.WithdrawDelay
	if unlock < c.now() {
		return vault.Overflow
	}

	if err := c.push(append(c.itemEvent(ledger.EventItemRequested, i.Mint), i.Owner[:]...)); err != nil {
		return err
	}
	i.Requester, i.Request, i.Unlock = i.Owner, c.v.EventNumber, unlock
	copy(c.acc[2].Data, i.Encode())
	return nil
}

func (c *call) cancelItem() error {
	i, err := c.ownItem()
	if err != nil {
		return err
	}
	if !i.Requested() {
		return vault.NoRequest
	}
	i.Requester, i.Request, i.Unlock = intent.Key{}, 0, 0
	copy(c.acc[2].Data, i.Encode())
	return c.push(append(c.itemEvent(ledger.EventItemCancelled, i.Mint), i.Owner[:]...))
}

func (c *call) withdrawItem() error {
	i, err := c.ownItem()
	if err != nil {
		return err
	}
	owner, item, tokens, destination, mint, token := c.acc[0], c.acc[2], c.acc[3], c.acc[4], c.acc[5], c.acc[6].Key
	switch {
	case intent.Key(mint.Key) != i.Mint:
		return vault.BadMint
	case token != mint.Owner:
		return vault.BadTokenProgram
	case !i.Requested():
		return vault.NoRequest
	}

	second, err := c.withdrawPath(i.Request, i.Unlock)
	if err != nil {
		return err
	}

	seeds := [][]byte{[]byte("item"), c.addr.Vault[:], i.Mint[:], {i.Bump}}
	if err := c.transferItem(token, tokens.Key, mint.Key, destination.Key, item.Key, seeds); err != nil {
		return err
	}
	metas := []*solana.AccountMeta{
		solana.NewAccountMeta(tokens.Key, true, false), solana.NewAccountMeta(owner.Key, true, false), solana.NewAccountMeta(item.Key, false, true),
	}
	if err := c.Invoke(token, metas, []byte{closeAccount}, seeds); err != nil {
		return err
	}

	owner.Lamports += item.Lamports
	*item.Account = Account{Owner: solana.SystemProgramID}
	return c.withdrawn(append(c.itemEvent(ledger.EventItemWithdrawn, i.Mint), i.Owner[:]...), second)
}

// The bytes of a move in a chunk of items: mint, owner before, owner after.
const itemMove = 3 * 32

// runItems runs a chunk of items, forwards or backwards. Accounts: vault, items.
func (c *call) runItems(moves []byte, forwards bool) error {
	if len(moves) == 0 || len(moves)%itemMove != 0 {
		return vault.BadChunk
	}
	if len(moves)/itemMove != len(c.acc)-1 {
		return vault.BadAccounts
	}

	for at := 1; at < len(c.acc); at, moves = at+1, moves[itemMove:] {
		i, err := c.loadItem(at)
		if err != nil {
			return err
		}
		from, to := intent.Key(moves[32:64]), intent.Key(moves[64:itemMove])
		if !forwards {
			from, to = to, from
		}

		switch {
		case i.Mint != intent.Key(moves[:32]):
			return vault.BadItem
		case i.Owner != from:
			return vault.NotOwner
		case forwards && i.Requested() && i.Request <= c.v.Pending.Cut:
			return vault.Requested
		}
		i.Owner = to
		copy(c.acc[at].Data, i.Encode())
	}
	return nil
}
