package model

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

func (c *call) createVault() error {
	if c.acc[2].Key != solana.SystemProgramID {
		return vault.BadSystemProgram
	}

	f, err := vault.ParseFounding(c.args)
	if err != nil {
		return vault.BadData
	}

	if err := checkMembers(f.Members); err != nil {
		return err
	}

	if f.Threshold != vault.Threshold(f.Members) {
		return vault.BadThreshold
	}
	hash := vault.FoundingHash(c.program, c.args)
	a := vault.NewAddresses(intent.Key(c.program), hash)

	seeds := [][]byte{[]byte("vault"), hash[:], {a.Bump}}
	if err := c.make(1, vault.VaultSize, c.program, a.Vault, seeds); err != nil {
		return err
	}
	v := vault.Vault{
		Bump: a.Bump, Members: f.Members, Network: hash, FeeOwner: f.FeeOwner, Threshold: f.Threshold,
		WithdrawDelay: f.WithdrawDelay, DropTime: f.DropTime, Gap: f.Gap, LastDigest: hash,
	}
	copy(c.acc[1].Data, v.Encode())

	return nil
}

// checkMembers is "Members" of the specification.
func checkMembers(ms []vault.Member) error {
	for i, m := range ms {
		if m.Weight == 0 {
			return vault.BadMembers
		}
		if vault.SmallOrder(m.Key) {
			return vault.SmallOrderKey
		}
		for _, b := range ms[:i] {
			if b.Key == m.Key {
				return vault.BadMembers
			}
		}
	}
	return nil
}

// The token programs' bytes that the vault reads or writes.
const (
	mintSize            = 82
	mintDecimals        = 44
	mintInitialized     = 45
	tokenAccountSize    = 165
	tokenAmount         = 64
	tokenDelegated      = 121
	approve             = 4
	kindMint            = 1 // behind the size of a token account, where a mint has extensions
	initializeAccount3  = 18
	getAccountDataSize  = 21
	transferChecked     = 12
	transferCheckedSize = 10
)

// isMint reports whether an account is a mint of one of the two token programs.
func isMint(m Meta) bool {
	switch {
	case len(m.Data) < mintSize || m.Data[mintInitialized] != 1:
		return false
	case len(m.Data) == mintSize:
		return m.Owner == solana.TokenProgramID || m.Owner == solana.Token2022ProgramID
	}
	return m.Owner == solana.Token2022ProgramID && len(m.Data) > tokenAccountSize && m.Data[tokenAccountSize] == kindMint
}

// accountSize is how many bytes a token account of a mint needs.
func (c *call) accountSize(mint Meta) (int, error) {
	if mint.Owner == solana.TokenProgramID {
		return tokenAccountSize, nil
	}
	err := c.Invoke(mint.Owner, []*solana.AccountMeta{solana.NewAccountMeta(mint.Key, false, false)}, []byte{getAccountDataSize})
	if err != nil {
		return 0, err
	}
	return int(binary.LittleEndian.Uint64(c.Returned())), nil
}

func (c *call) addPurse() error {
	mint := c.acc[2]
	if !isMint(mint) {
		return vault.BadMint
	}

	if c.acc[6].Key != mint.Owner {
		return vault.BadTokenProgram
	}

	if c.acc[7].Key != solana.SystemProgramID {
		return vault.BadSystemProgram
	}
	key, bump := c.addr.Purse(intent.Key(mint.Key))

	seeds := [][]byte{[]byte("purse"), c.addr.Vault[:], mint.Key[:], {bump}}
	if err := c.make(3, vault.PurseSize, c.program, key, seeds); err != nil {
		return err
	}
	tokens, tbump := c.addr.Tokens(key)
	p := vault.Purse{Vault: c.addr.Vault, Mint: intent.Key(mint.Key), Tokens: tokens, Bump: bump}
	copy(c.acc[3].Data, p.Encode())

	size, err := c.accountSize(mint)
	if err != nil {
		return err
	}
	if err := c.make(4, size, mint.Owner, tokens, [][]byte{[]byte("tokens"), key[:], {tbump}}); err != nil {
		return err
	}

	metas := []*solana.AccountMeta{solana.NewAccountMeta(tokens, true, false), solana.NewAccountMeta(mint.Key, false, false)}
	if err := c.Invoke(mint.Owner, metas, append([]byte{initializeAccount3}, key[:]...)); err != nil {
		return err
	}

	if err := c.makePage(5, key, 0); err != nil {
		return err
	}

	return c.open(&p, 3, 5, c.v.FeeOwner)
}

func (c *call) makePage(at int, purse solana.PublicKey, index uint32) error {
	key, bump := c.addr.Page(purse, index)
	seeds := [][]byte{[]byte("page"), purse[:], binary.LittleEndian.AppendUint32(nil, index), {bump}}
	if err := c.make(at, vault.PageHeaderSize, c.program, key, seeds); err != nil {
		return err
	}
	c.writePageHeader(at, purse, index)
	return nil
}

// open adds the purse's next entry, in the page at a place.
func (c *call) open(p *vault.Purse, purseAt, pageAt int, owner intent.Key) error {
	entry := p.Entries
	if err := c.growPage(pageAt, owner, entry); err != nil {
		return err
	}
	if entry == math.MaxUint32 {
		return vault.Overflow
	}
	p.Entries++
	copy(c.acc[purseAt].Data, p.Encode())
	return c.push(append(c.entryEvent(ledger.EventOpen, p.Mint, entry), owner[:]...))
}

func (c *call) openEntry() error {
	p, err := c.loadPurse(2)
	if err != nil {
		return err
	}

	if c.acc[4].Key != solana.SystemProgramID {
		return vault.BadSystemProgram
	}
	purse := c.acc[2].Key

	index, place := p.Entries/vault.PageEntries, p.Entries%vault.PageEntries
	if key, _ := c.addr.Page(purse, index); c.acc[3].Key != key {
		return vault.BadAddress
	}

	if place == 0 && c.acc[3].Owner != c.program {
		if err := c.makePage(3, purse, index); err != nil {
			return err
		}
	}

	if err := c.checkPage(3, purse); err != nil {
		return err
	}

	return c.open(p, 2, 3, intent.Key(c.args))
}

// pageEntry checks purse (place 2) and page (place 3).
func (c *call) pageEntry() (*vault.Purse, error) {
	p, err := c.loadPurse(2)
	if err != nil {
		return nil, err
	}
	return p, c.checkPage(3, c.acc[2].Key)
}

// tokenSide checks tokens (5 or 4), mint (6) and the program of both (7).
func (c *call) tokenSide(p *vault.Purse, tokensAt int) error {
	if c.acc[tokensAt].Key != p.Tokens {
		return vault.BadTokenAccount
	}
	if intent.Key(c.acc[6].Key) != p.Mint || len(c.acc[6].Data) < mintSize {
		return vault.BadMint
	}
	if c.acc[7].Key != c.acc[tokensAt].Owner {
		return vault.BadTokenProgram
	}
	return nil
}

func (c *call) transfer(from, to, authority solana.PublicKey, amount uint64, seeds ...[][]byte) error {
	data := binary.LittleEndian.AppendUint64([]byte{transferChecked}, amount)
	data = append(data, c.acc[6].Data[mintDecimals])
	metas := []*solana.AccountMeta{
		solana.NewAccountMeta(from, true, false), solana.NewAccountMeta(c.acc[6].Key, false, false),
		solana.NewAccountMeta(to, true, false), solana.NewAccountMeta(authority, false, true),
	}

	if further := c.acc[8:]; len(further) > 0 { // for a transfer hook, with the wallet that withdraws: they sign nothing
		handed := append(slices.Clone(further), c.acc[0])
		if !c.first() {
			handed = append(handed, c.acc[7], c.acc[6], c.acc[4], c.acc[5], c.acc[2])
		}
		for _, a := range handed {
			metas = append(metas, solana.NewAccountMeta(a.Key, a.Writable, false))
		}
	}
	return c.Invoke(c.acc[7].Key, metas, data, seeds...)
}

func (c *call) deposit() error {
	p, err := c.pageEntry()
	if err != nil {
		return err
	}

	if err := c.tokenSide(p, 5); err != nil {
		return err
	}

	entry, amount := binary.LittleEndian.Uint32(c.args), binary.LittleEndian.Uint64(c.args[4:])
	if amount == 0 {
		return vault.ZeroAmount
	}

	d, err := entryIn(c.acc[3], entry)
	if err != nil {
		return err
	}

	if owner := c.args[12:]; len(owner) > 0 && intent.Key(owner) != vault.ReadEntry(d).Owner {
		return vault.NotOwner
	}

	before := binary.LittleEndian.Uint64(c.acc[5].Data[tokenAmount:])
	if err := c.transfer(c.acc[4].Key, c.acc[5].Key, c.acc[0].Key, amount); err != nil {
		return err
	}

	if binary.LittleEndian.Uint64(c.acc[5].Data[tokenAmount:])-before != amount {
		return vault.TransferFee
	}

	if err := c.owe(p, amount); err != nil {
		return err
	}

	e := vault.ReadEntry(d)
	if e.Available+amount < amount {
		return vault.Overflow
	}
	e.Available += amount
	e.Put(d)

	return c.push(binary.LittleEndian.AppendUint64(c.entryEvent(ledger.EventDeposit, p.Mint, entry), amount))
}

// owe adds a deposit to what a purse of Token-2022 owes, which is the amount that its token account
// has delegated to the purse.
func (c *call) owe(p *vault.Purse, amount uint64) error {
	purse, tokens, token := c.acc[2].Key, c.acc[5], c.acc[7].Key
	if c.first() || token != solana.Token2022ProgramID {
		return nil
	}

	owed := binary.LittleEndian.Uint64(tokens.Data[tokenDelegated:]) + amount
	if owed < amount {
		return vault.Overflow
	}
	metas := []*solana.AccountMeta{solana.Meta(tokens.Key).WRITE(), solana.Meta(purse), solana.Meta(purse).SIGNER()}
	return c.Invoke(token, metas, binary.LittleEndian.AppendUint64([]byte{approve}, owed), c.purseSeeds(p))
}

// purseSeeds returns the seeds with which the program signs for a purse.
func (c *call) purseSeeds(p *vault.Purse) [][]byte {
	return [][]byte{[]byte("purse"), c.addr.Vault[:], p.Mint[:], {p.Bump}}
}

// ownEntry is the entry's bytes if the signer at place 0 owns it.
func (c *call) ownEntry(entry uint32) ([]byte, vault.Entry, error) {
	d, err := entryIn(c.acc[3], entry)
	if err != nil {
		return nil, vault.Entry{}, err
	}
	e := vault.ReadEntry(d)
	if e.Owner != intent.Key(c.acc[0].Key) {
		return nil, e, vault.NotOwner
	}
	return d, e, nil
}

func (c *call) request() error {
	p, err := c.pageEntry()
	if err != nil {
		return err
	}

	entry, amount := binary.LittleEndian.Uint32(c.args), binary.LittleEndian.Uint64(c.args[4:])
	if amount == 0 {
		return vault.ZeroAmount
	}

	d, e, err := c.ownEntry(entry)
	if err != nil {
		return err
	}

	unlock := c.now() + c.v.WithdrawDelay
	if unlock < c.now() {
		return vault.Overflow
	}

	ev := binary.LittleEndian.AppendUint64(c.entryEvent(ledger.EventRequest, p.Mint, entry), amount)
	if err := c.push(ev); err != nil {
		return err
	}
	e.Requested, e.Request, e.Unlock = amount, c.v.EventNumber, unlock
	e.Put(d)

	return nil
}

func (c *call) cancel() error {
	p, err := c.pageEntry()
	if err != nil {
		return err
	}
	entry := binary.LittleEndian.Uint32(c.args)

	d, e, err := c.ownEntry(entry)
	if err != nil {
		return err
	}

	if e.Requested == 0 {
		return vault.NoRequest
	}
	e.Requested, e.Request, e.Unlock = 0, 0, 0
	e.Put(d)

	return c.push(c.entryEvent(ledger.EventCancel, p.Mint, entry))
}

func (c *call) delegate() error {
	p, err := c.pageEntry()
	if err != nil {
		return err
	}

	entry := binary.LittleEndian.Uint32(c.args)
	if _, _, err := c.ownEntry(entry); err != nil {
		return err
	}
	return c.push(append(c.entryEvent(ledger.EventDelegated, p.Mint, entry), c.args[4:]...))
}

func (c *call) withdraw() error {
	p, err := c.pageEntry()
	if err != nil {
		return err
	}

	if err := c.tokenSide(p, 4); err != nil {
		return err
	}
	entry := binary.LittleEndian.Uint32(c.args)

	d, e, err := c.ownEntry(entry)
	if err != nil {
		return err
	}

	if e.Requested == 0 {
		return vault.NoRequest
	}

	early, err := c.withdrawPath(e.Request, e.Unlock)
	if err != nil {
		return err
	}

	paid := min(e.Requested, e.Available)
	if paid == 0 {
		return vault.NothingToWithdraw
	}
	purse := c.acc[2].Key

	if err := c.transfer(c.acc[4].Key, c.acc[5].Key, purse, paid, c.purseSeeds(p)); err != nil {
		return err
	}
	e.Available -= paid
	if e.Requested != vault.Everything {
		e.Requested, e.Request, e.Unlock = 0, 0, 0
	}
	e.Put(d)

	return c.withdrawn(binary.LittleEndian.AppendUint64(c.entryEvent(ledger.EventWithdraw, p.Mint, entry), paid), early)
}

func (c *call) closeEntry() error {
	p, err := c.pageEntry()
	if err != nil {
		return err
	}
	entry := binary.LittleEndian.Uint32(c.args)

	_, e, err := c.ownEntry(entry)
	if err != nil {
		return err
	}
	if e.Requested != vault.Everything {
		return vault.NoRequest
	}
	second, err := c.withdrawPath(e.Request, e.Unlock)
	if err != nil {
		return err
	}

	payer := c.acc[0]
	if len(c.acc) > 4 {
		payer = c.acc[4]
	}
	switch {
	case e.Available != 0 || entry == 0:
		return vault.NotEmpty
	case intent.Key(payer.Key) != e.Payer:
		return vault.BadPayer
	}

	c.shrinkPage(3, entry)
	for _, to := range []Meta{payer, c.acc[0]} {
		if c.first() || c.canKeep(to, e.Rent) {
			c.acc[3].Lamports -= e.Rent
			to.Lamports += e.Rent
			break
		}
	}
	return c.withdrawn(c.entryEvent(ledger.EventClosed, p.Mint, entry), second)
}

// withdrawPath reports whether the withdrawal is one that a header in flight may not know (path 2).
func (c *call) withdrawPath(request, unlock uint64) (second bool, err error) {
	known, begun := c.v.Floor, false
	if c.v.Pending != nil {
		known, begun = c.v.Pending.Cut, c.v.Pending.CreditsBegun
	}
	if request <= known && !begun {
		return false, nil
	}
	if c.v.Pending != nil {
		return true, vault.HeightPending
	}
	if c.now() < unlock {
		return true, vault.Locked
	}
	return true, nil
}

// withdrawn ends a withdrawal. The event lacks the generation.
func (c *call) withdrawn(event []byte, second bool) error {
	if second {
		if err := c.nextGeneration(); err != nil {
			return err
		}
	}
	if err := c.push(binary.LittleEndian.AppendUint32(event, c.v.Generation)); err != nil {
		return err
	}
	if second {
		c.v.Floor = c.v.EventNumber
	}
	return nil
}
