package model_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
)

// A tiny is a vault of one member and two wallets, in a form that can be copied: the accounts, the clock, and the committee's
// view of the same events. Entry 0 is the fee account, 1 and 2 are the wallets'.
type tiny struct {
	accounts [kept]*model.Account // as in keptKeys; shared between copies: replaced, never changed
	clock    model.Clock
	log      []step            // the event chain, as a follower sees it
	decided  map[place]*header // what the committee has decided, one header an instance
	most     uint64            // base units in the vault
	closing  bool              // whether wallets may close their entries

	read   *vault.Vault   // the vault's account, decoded
	readOf *model.Account // what read was decoded from
}

// A place is an instance but for the epoch, which never moves here.
type place struct {
	height     uint64
	generation uint32
}

// A step is an event as far as the committee's state needs it.
type step struct {
	kind   byte
	wallet int
	amount int
	header *header
	after  uint32 // generation
}

// A header moves an amount from one wallet to the other, or nothing. Its certificate has the signature of the one member.
type header struct {
	vault.Certificate
	from, to, amount int
	chunks           [][]byte
	heads            []intent.Hash
	sums             []intent.Hash // as accumulators returns them, once it was called
}

// accumulators returns the accumulator before the first chunk, and after each.
func (h *header) accumulators() []intent.Hash {
	if h.sums == nil {
		h.sums = make([]intent.Hash, 1, 1+len(h.chunks))
		for i, c := range h.chunks {
			h.sums = append(h.sums, vault.Accumulate(h.sums[i], c))
		}
	}
	return h.sums
}

func (h *header) place() place { return place{h.Height, h.Generation} }

const (
	wallets  = 2
	long     = 1000000 // slots and seconds: longer than every delay
	delay    = 10000   // seconds
	dropTime = 5000    // seconds
	gap      = 32      // slots
)

// TestMain lets the heap grow to five times what is in use, and not to twice: the walks keep little of what they make.
func TestMain(m *testing.M) {
	debug.SetGCPercent(400)
	os.Exit(m.Run())
}

func fixed(name string) solana.PublicKey {
	var k solana.PublicKey
	copy(k[:], name)
	return k
}

// The keys of the one world. The vault's address need not be derived: nothing here makes it.
var (
	program = fixed("program")
	mint    = fixed("mint")
	vaultAt = fixed("vault")
	purseAt = fixed("purse")
	pageAt  = fixed("page")
	tokens  = fixed("tokens")
	payer   = fixed("payer")
	member  = fixed("member")
	outside = fixed("outside") // where tokens come from and go to

	itemMint      = fixed("item mint")
	itemAt, _     = vault.Addresses{Program: program, Vault: vaultAt}.Item(intent.Key(itemMint))
	itemTokens, _ = vault.Addresses{Program: program}.Tokens(itemAt)
	itemOutside   = fixed("item outside") // where the item comes from and goes to
)

func owner(wallet int) solana.PublicKey { return fixed(fmt.Sprint("wallet ", wallet)) }

// The accounts that change; the others are the same in every state.
const kept = 8

func keptKeys() [kept]solana.PublicKey {
	return [kept]solana.PublicKey{vaultAt, purseAt, pageAt, tokens, outside, itemOutside, itemAt, itemTokens}
}

func (t *tiny) account(k solana.PublicKey) *model.Account {
	for i, have := range keptKeys() {
		if have == k {
			return t.accounts[i]
		}
	}

	switch k {
	case mint:
		return &model.Account{Lamports: lamports, Owner: solana.TokenProgramID, Data: make([]byte, 82)}
	case itemMint:
		d := make([]byte, 82)
		d[36], d[45] = 1, 1 // supply, initialized
		return &model.Account{Lamports: lamports, Owner: solana.TokenProgramID, Data: d}
	case payer:
		return &model.Account{Lamports: lamports, Owner: solana.SystemProgramID}
	}
	return &model.Account{Owner: solana.SystemProgramID}
}

const lamports = 1 << 40

func newTiny() *tiny {
	t := &tiny{clock: model.Clock{Slot: long, Time: long}, decided: map[place]*header{}, most: 2}
	v := &vault.Vault{Members: []vault.Member{{Key: intent.Key(member), Weight: 1}}, WithdrawDelay: delay, DropTime: dropTime, Gap: gap}
	purse := &vault.Purse{Vault: vaultAt, Mint: intent.Key(mint), Tokens: tokens, Entries: 1 + wallets}
	page := &vault.Page{Purse: purseAt, Entries: make([]vault.Entry, 1+wallets)}
	for i := range wallets {
		page.Entries[1+i] = vault.Entry{Owner: intent.Key(owner(i)), Payer: intent.Key(payer), Rent: 5, Number: uint32(1 + i)}
	}

	rich := make([]byte, 165)
	binary.LittleEndian.PutUint64(rich[64:], 1<<20)
	one := make([]byte, 165)
	one[64] = 1
	for i, data := range [kept][]byte{v.Encode(), purse.Encode(), page.Encode(), make([]byte, 165), rich, one} {
		by := program
		if i > 2 {
			by = solana.TokenProgramID
		}
		t.accounts[i] = &model.Account{Lamports: lamports, Owner: by, Data: data}
		if data == nil { // not made yet
			t.accounts[i] = &model.Account{Owner: solana.SystemProgramID}
		}
	}
	return t
}

func (t *tiny) copy() *tiny {
	c := *t
	c.log = slices.Clip(t.log)
	c.decided = maps.Clone(t.decided)
	return &c
}

func (t *tiny) vault() *vault.Vault {
	if t.readOf != t.accounts[0] {
		v, err := vault.DecodeVault(t.accounts[0].Data)
		if err != nil {
			panic(err)
		}
		t.read, t.readOf = v, t.accounts[0]
	}
	return t.read
}

// entry is a wallet's entry, a zero one if it is closed.
func (t *tiny) entry(wallet int) vault.Entry {
	for d := t.accounts[2].Data[vault.PageHeaderSize:]; len(d) > 0; d = d[vault.EntrySize:] {
		if e := vault.ReadEntry(d); e.Number == uint32(1+wallet) {
			return e
		}
	}
	return vault.Entry{}
}

func (t *tiny) closed(wallet int) bool { return t.entry(wallet).Number == 0 }

func (t *tiny) held() uint64 { return binary.LittleEndian.Uint64(t.accounts[3].Data[64:]) }

func (t *tiny) inFlight() uint64 {
	p, err := vault.DecodePurse(t.accounts[1].Data)
	if err != nil {
		panic(err)
	}
	return p.InFlight
}

var errToken = errors.New("insufficient tokens")

// tinyRuntime runs one instruction on copies of the accounts.
type tinyRuntime struct {
	*tiny
	work map[solana.PublicKey]*model.Account
}

func (h *tinyRuntime) Clock() model.Clock      { return h.clock }
func (h *tinyRuntime) Returned() []byte        { return nil }
func (h *tinyRuntime) Rent() (uint64, float64) { return 3480, 2 }

// Verify takes every signature: here no party forges one.
func (h *tinyRuntime) Verify(intent.Key, []byte, intent.Signature) bool { return true }

// Invoke does what the System and Token programs do, as far as it matters here.
func (h *tinyRuntime) Invoke(program solana.PublicKey, metas []*solana.AccountMeta, data []byte, _ ...[][]byte) error {
	le := binary.LittleEndian
	if program == solana.TokenProgramID {
		if data[0] != 12 { // initialize does nothing here, close ends the account
			if data[0] == 9 {
				*h.work[metas[0].PublicKey] = model.Account{Owner: solana.SystemProgramID}
			}
			return nil
		}

		from, to, amount := h.work[metas[0].PublicKey], h.work[metas[2].PublicKey], le.Uint64(data[1:])
		have := le.Uint64(from.Data[64:])
		if have < amount {
			return errToken
		}
		le.PutUint64(from.Data[64:], have-amount)
		le.PutUint64(to.Data[64:], le.Uint64(to.Data[64:])+amount)
		return nil
	}

	a := h.work[metas[0].PublicKey]
	switch le.Uint32(data) {
	case 1:
		a.Owner = solana.PublicKey(data[4:36])
	case 2:
		h.work[metas[1].PublicKey].Lamports += le.Uint64(data[4:])
	case 8:
		a.Data = make([]byte, le.Uint64(data[4:]))
	}
	return nil
}

// do runs an instruction; a failed one changes nothing.
func (t *tiny) do(ix solana.Instruction) error {
	h := &tinyRuntime{tiny: t, work: map[solana.PublicKey]*model.Account{}}
	var metas []model.Meta
	for _, m := range ix.Accounts() {
		a := t.account(m.PublicKey)
		w := &model.Account{Lamports: a.Lamports, Owner: a.Owner, Data: bytes.Clone(a.Data)}
		h.work[m.PublicKey] = w
		metas = append(metas, model.Meta{Key: m.PublicKey, Signer: m.IsSigner, Writable: m.IsWritable, Account: w})
	}

	data, err := ix.Data()
	if err != nil {
		return err
	}
	if err := model.ExecuteRevision(vault.LatestRevision, h, program, metas, data); err != nil {
		return err
	}
	for i, k := range keptKeys() {
		if a := h.work[k]; a != nil {
			t.accounts[i] = a
		}
	}
	return nil
}

func instruction(tag vault.Tag, args []byte, metas ...*solana.AccountMeta) solana.Instruction {
	return solana.NewInstruction(program, metas, append([]byte{byte(tag)}, args...))
}

func r(k solana.PublicKey) *solana.AccountMeta { return solana.NewAccountMeta(k, false, false) }
func w(k solana.PublicKey) *solana.AccountMeta { return solana.NewAccountMeta(k, true, false) }
func s(k solana.PublicKey) *solana.AccountMeta { return solana.NewAccountMeta(k, false, true) }

func entryArgs(wallet int, amount ...uint64) []byte {
	b := binary.LittleEndian.AppendUint32(nil, uint32(1+wallet))
	for _, a := range amount {
		b = binary.LittleEndian.AppendUint64(b, a)
	}
	return b
}

func (t *tiny) deposit(wallet int) error {
	err := t.do(instruction(vault.TagDeposit, entryArgs(wallet, 1), s(payer), w(vaultAt), r(purseAt), w(pageAt), w(outside), w(tokens), r(mint), r(solana.TokenProgramID)))
	t.note(err, step{kind: 'd', wallet: wallet, amount: 1})
	return err
}

// everything is the amount of a request from a wallet that wants to close its entry.
const everything = math.MaxInt

func (t *tiny) request(wallet, amount int) error {
	base := uint64(amount)
	if amount == everything {
		base = vault.Everything
	}
	err := t.do(instruction(vault.TagRequest, entryArgs(wallet, base), s(owner(wallet)), w(vaultAt), r(purseAt), w(pageAt)))
	t.note(err, step{kind: 'r', wallet: wallet, amount: amount})
	return err
}

func (t *tiny) cancel(wallet int) error {
	err := t.do(instruction(vault.TagCancel, entryArgs(wallet), s(owner(wallet)), w(vaultAt), r(purseAt), w(pageAt)))
	t.note(err, step{kind: 'c', wallet: wallet})
	return err
}

func (t *tiny) withdraw(wallet int) error {
	had := t.held()
	err := t.do(instruction(vault.TagWithdraw, entryArgs(wallet), s(owner(wallet)), w(vaultAt), r(purseAt), w(pageAt), w(tokens), w(outside), r(mint), r(solana.TokenProgramID)))
	t.note(err, step{kind: 'w', wallet: wallet, amount: int(had - t.held())})
	return err
}

func (t *tiny) close(wallet int) error {
	err := t.do(instruction(vault.TagCloseEntry, entryArgs(wallet), solana.NewAccountMeta(owner(wallet), true, true), w(vaultAt), r(purseAt), w(pageAt), w(payer)))
	t.note(err, step{kind: 'e', wallet: wallet})
	return err
}

func (t *tiny) certify(h *header) error {
	at := vault.Addresses{Program: program, Vault: vaultAt}
	err := t.do(at.Certify(&h.Certificate))
	if err == nil && len(h.chunks) == 0 {
		t.note(nil, step{kind: 's', header: h})
	}
	return err
}

func (t *tiny) chunk(tag vault.Tag, chunk []byte, hash intent.Hash, first ...*solana.AccountMeta) error {
	if chunk[0] == vault.ChunkItems {
		return t.do(instruction(tag, slices.Concat(hash[:], chunk), append(first, w(vaultAt), w(itemAt))...))
	}
	return t.do(instruction(tag, slices.Concat(hash[:], chunk), append(first, w(vaultAt), w(purseAt), w(pageAt))...))
}

// applied is how many chunks of the pending header are applied.
func (t *tiny) applied(h *header, p *vault.Pending) int {
	i := slices.Index(h.accumulators(), p.Accumulator)
	if i < 0 {
		panic("the accumulator is of no chunk")
	}
	return i
}

// pendingHeader is the header that is pending.
func (t *tiny) pendingHeader(p *vault.Pending) *header {
	for _, h := range t.decided {
		if h.Digest() == p.Digest {
			return h
		}
	}
	panic("a height is pending that was not decided")
}

// apply does the next chunk of the pending height. A settler lands the credits, so that both ways are walked and none twice.
func (t *tiny) apply() error {
	p := t.vault().Pending
	if p == nil {
		return vault.NothingPending
	}
	h := t.pendingHeader(p)
	i := t.applied(h, p)
	if i == len(h.chunks) {
		return vault.WrongChunk
	}

	var err error
	if i == 0 {
		err = t.chunk(vault.TagApply, h.chunks[i], h.heads[i+1])
	} else {
		err = t.chunk(vault.TagLand, h.chunks[i], h.heads[i+1], s(payer))
		t.note(err, step{kind: 'l'})
	}
	if err == nil && i == len(h.chunks)-1 {
		t.note(nil, step{kind: 's', header: h})
	}
	return err
}

func (t *tiny) unapply() error {
	p := t.vault().Pending
	if p == nil {
		return vault.NothingPending
	}
	h := t.pendingHeader(p)
	i := t.applied(h, p)
	if i == 0 {
		return vault.WrongChunk
	}

	err := t.chunk(vault.TagUnapply, h.chunks[i-1], h.accumulators()[i-1])
	t.noteDropped(err)
	return err
}

func (t *tiny) drop() error {
	err := t.do(instruction(vault.TagDrop, nil, w(vaultAt)))
	t.noteDropped(err)
	return err
}

// noteDropped notes that a height was dropped, if the instruction made it so.
func (t *tiny) noteDropped(err error) {
	if err == nil && t.vault().Pending == nil {
		t.note(nil, step{kind: 'x'})
	}
}

// note keeps the event that a successful instruction made.
func (t *tiny) note(err error, e step) {
	if err != nil {
		return
	}
	e.after = t.vault().Generation
	t.log = append(slices.Clip(t.log), e)
	if e.kind == 's' || e.kind == 'x' {
		t.clock.Slot = max(t.clock.Slot, t.vault().NextSlot) // that the program waits so long is tried elsewhere
	}
}
