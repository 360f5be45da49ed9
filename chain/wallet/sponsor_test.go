package wallet_test

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

const sponsoredFile = "../../docs/spec/vectors/sponsored.json"

// These are the numbers of the keys in the vectors.
const playerKey, strangerKey, sponsorKey = 7, 8, 11

// These are Solana's prices, in lamports.
const twoFees, firstEntry, tokenAccount, itemRent = 10_000, 1_976_640, 2_039_280, 4_043_760

// A sponsoredCase is a transaction of the vectors, and what a sponsor says to it.
type sponsoredCase struct {
	Name    string `json:"name"`
	MaxGift uint64 `json:"max_gift"`
	Cost    uint64 `json:"cost,omitempty"`
	Gift    uint64 `json:"gift,omitempty"`
	Refused string `json:"refused,omitempty"` // Refused is a part of the reason.
	// Draft is the move for which a wallet accepts the transaction as a node's draft.
	Draft       *draftedMove `json:"draft,omitempty"`
	Transaction string       `json:"transaction"`
}

type draftedMove struct {
	Move   string     `json:"move"`
	Mint   intent.Key `json:"mint"`
	Item   bool       `json:"item,omitempty"`
	Entry  uint32     `json:"entry,omitempty"`
	Amount uint64     `json:"amount,omitempty"`
	Wrap   bool       `json:"wrap,omitempty"`
}

type sponsoredVectors struct {
	Sponsor        intent.Key      `json:"sponsor"`
	Wallet         intent.Key      `json:"wallet"`
	MaxPriorityFee uint64          `json:"max_priority_fee"`
	Cases          []sponsoredCase `json:"cases"`
}

// A caseBook writes the vectors.
type caseBook struct {
	t                         *testing.T
	at                        vault.Addresses
	mint, item                intent.Key
	sponsor, player, stranger solana.PublicKey
	cases                     []sponsoredCase
}

// encode returns the instructions in a transaction of the sponsor, changed by edit and signed by all other signers.
func (b *caseBook) encode(edit func(*solana.Message), ixs ...solana.Instruction) []byte {
	tx, err := solana.NewTransaction(ixs, solana.Hash{4}, solana.TransactionPayer(b.sponsor))
	must(b.t, err)

	if edit != nil {
		edit(&tx.Message)
	}

	return signedBy(b.t, tx, key(playerKey), key(strangerKey))
}

func signedBy(t *testing.T, tx *solana.Transaction, keys ...solana.PrivateKey) []byte {
	message, err := tx.Message.MarshalBinary()
	must(t, err)

	tx.Signatures = make([]solana.Signature, tx.Message.Header.NumRequiredSignatures)
	for _, k := range keys {
		if i := slices.Index(tx.Message.AccountKeys[:len(tx.Signatures)], k.PublicKey()); i >= 0 {
			tx.Signatures[i], err = k.Sign(message)
			must(t, err)
		}
	}

	raw, err := tx.MarshalBinary()
	must(t, err)

	return raw
}

func (b *caseBook) accepts(name string, cost, gift uint64, raw []byte) {
	c := sponsoredCase{Name: name, MaxGift: gift, Cost: cost, Gift: gift, Transaction: hex.EncodeToString(raw)}
	b.cases = append(b.cases, c)
}

// refusesBytes adds a case that even a sponsor with a gift of 1 SOL refuses.
func (b *caseBook) refusesBytes(name, reason string, raw []byte) {
	c := sponsoredCase{Name: name, MaxGift: 1e9, Refused: reason, Transaction: hex.EncodeToString(raw)}
	b.cases = append(b.cases, c)
}

func (b *caseBook) refuses(name, reason string, ixs ...solana.Instruction) {
	b.refusesBytes(name, reason, b.encode(nil, ixs...))
}

// drafted adds a move as a node drafts it. The wallet must accept it, but not without this sponsor.
func (b *caseBook) drafted(name string, cost, gift uint64, m wallet.Move, x wallet.Extras) {
	m.Wallet = intent.Key(b.player)
	m.FeePayer = intent.Key(b.sponsor)
	m.Extended = true

	pays := b.player
	if gift > 0 {
		pays = b.sponsor
	}

	ixs, err := m.Sponsored(b.at, pays, x)
	must(b.t, err)

	raw := b.encode(nil, ixs...)
	if err := wallet.CheckMove(b.at, m, raw); err != nil {
		b.t.Errorf("%s: the wallet got %v, want no error", name, err)
	}

	for _, m.FeePayer = range []intent.Key{{}, intent.Key(b.stranger)} {
		if err := wallet.CheckMove(b.at, m, raw); !errors.Is(err, wallet.ErrOtherMove) {
			b.t.Errorf("%s with the fee payer %s: got %v, want %v", name, m.FeePayer, err, wallet.ErrOtherMove)
		}
	}

	b.accepts(name, cost, gift, raw)
	b.cases[len(b.cases)-1].Draft = &draftedMove{
		Move: strings.Fields(m.Tag.String())[0], Mint: m.Mint, Item: m.Mint == b.item, Entry: m.Entry, Amount: m.Amount,
		Wrap: m.Wrap,
	}

	if gift > 0 {
		b.refusesBytes(name+", above the limit on gifts", "gives away", raw)
		b.cases[len(b.cases)-1].MaxGift = gift - 1
	}
}

func (b *caseBook) drafts() {
	var none wallet.Extras

	money := func(tag vault.Tag, amount uint64) wallet.Move {
		return wallet.Move{Tag: tag, Mint: b.mint, Entry: 9, Amount: amount, Payer: intent.Key(b.sponsor)}
	}
	item := func(tag vault.Tag) wallet.Move { return wallet.Move{Tag: tag, Mint: b.item} }

	open := wallet.Move{Tag: vault.TagOpenEntry, Mint: b.mint, Owner: intent.Key(b.player)}
	b.drafted("open", twoFees+firstEntry, 0, open, none)
	b.drafted("deposit", twoFees, 0, money(vault.TagDeposit, 5), none)
	b.drafted("request", twoFees, 0, money(vault.TagRequest, 5), none)
	b.drafted("cancel", twoFees, 0, money(vault.TagCancel, 0), none)
	b.drafted("withdraw", twoFees, 0, money(vault.TagWithdraw, 0), none)
	b.drafted("withdraw to a new account", twoFees+tokenAccount, tokenAccount, money(vault.TagWithdraw, 0), none)
	b.drafted("close", twoFees, 0, money(vault.TagCloseEntry, 0), none)
	b.drafted("deposit an item", twoFees+itemRent, itemRent, item(vault.TagDepositItem), none)
	b.drafted("request an item", twoFees, 0, item(vault.TagRequestItem), none)
	b.drafted("cancel the request of an item", twoFees, 0, item(vault.TagCancelItem), none)
	b.drafted("withdraw an item", twoFees, 0, item(vault.TagWithdrawItem), none)

	newer := item(vault.TagWithdrawItem)
	newer.Token2022 = true
	b.drafted("withdraw an item of Token-2022 to a new account", twoFees+2_672_640, 2_672_640, newer, none)
	b.drafted("withdraw an item with a memo", twoFees, 0, newer, wallet.Extras{Memo: true})

	emptied := money(vault.TagCloseEntry, 0)
	emptied.Payer = intent.Key(b.stranger)
	b.drafted("close with a top-up", twoFees+139_200, 139_200, emptied, wallet.Extras{TopUp: 139_200})

	wrap := wallet.Move{Tag: vault.TagDeposit, Mint: intent.Key(solana.WrappedSol), Entry: 9, Amount: 5, Wrap: true}
	b.drafted("wrap and deposit", twoFees+tokenAccount, tokenAccount, wrap, none)

	b.at.Revision = vault.Revision1
	b.drafted("deposit on revision 1", twoFees, 0, money(vault.TagDeposit, 5), none)
}

// call returns an instruction whose accounts are writable and do not sign.
func call(program solana.PublicKey, data []byte, accounts ...solana.PublicKey) solana.Instruction {
	var metas solana.AccountMetaSlice
	for _, k := range accounts {
		metas = append(metas, solana.Meta(k).WRITE())
	}

	return solana.NewInstruction(program, metas, data)
}

func (b *caseBook) request() solana.Instruction { return b.at.Request(b.player, b.mint, 9, 5) }

func (b *caseBook) fees() {
	const dear, foreign = "priority fee", "not part of a move"

	lighthouse := solana.MustPublicKeyFromBase58("L2TExMFKdjpN9kozasaurPirfHy9P8sbXoAN1qA3S95")
	limit := vault.ComputeLimit(200_000)
	move := b.request()

	b.accepts("the highest fee", twoFees+100_000, 0, b.encode(nil, vault.ComputePrice(500_000), limit, move))
	b.accepts("a fee that is rounded up", twoFees+1, 0, b.encode(nil, limit, vault.ComputePrice(1), move))
	b.accepts("a price without a limit", twoFees+14_000, 0, b.encode(nil, vault.ComputePrice(10_000), move))
	b.accepts("a limit on loaded data", twoFees, 0, b.encode(nil, call(solana.ComputeBudget, []byte{4, 0, 0, 9, 0}), move))
	b.accepts("an assertion on the sponsor", twoFees, 0, b.encode(nil, move, call(lighthouse, []byte{6, 0}, b.sponsor)))
	b.refuses("a lamport too dear", dear, vault.ComputePrice(500_001), limit, move)
	b.refuses("a dear price without a limit", dear, vault.ComputePrice(500_000), move)
	b.refuses("a price that overflows", dear, move, vault.ComputeLimit(2), vault.ComputePrice(1<<63))
	b.refuses("a second, higher price", dear, limit, vault.ComputePrice(1), vault.ComputePrice(1e9), move)
	b.refuses("a price with a byte behind it", foreign,
		call(solana.ComputeBudget, []byte{3, 0, 0, 0, 0, 1, 0, 0, 0, 0}), move)
	b.refuses("memory of Lighthouse", foreign, move,
		call(lighthouse, []byte{0, 0, 255, 0, 0}, lighthouse, solana.SystemProgramID, b.sponsor, b.stranger, b.player))
	b.refuses("signatures for the Ed25519 program", foreign, move,
		call(solana.MustPublicKeyFromBase58("Ed25519SigVerify111111111111111111111111111"), []byte{0, 0}))
}

func (b *caseBook) thefts() {
	const foreign = "not part of a move"

	at := b.at
	move := b.request()
	me := intent.Key(b.player)
	own := at.Associated(b.player, b.mint)
	sponsors := at.Associated(b.sponsor, b.mint)
	wrapped := at.Associated(b.player, intent.Key(solana.WrappedSol))
	putItem := at.DepositItem(b.player, own, solana.TokenProgramID, b.item, me)
	withdraw := at.Withdraw(b.player, own, b.mint, 9)
	closing := at.Close(b.player, b.stranger, b.mint, 9)
	pay := func(lamports uint64, to solana.PublicKey) solana.Instruction {
		return system.NewTransferInstruction(lamports, b.sponsor, to).Build()
	}
	create := func(tag byte, account, owner, program solana.PublicKey) solana.Instruction {
		return call(solana.SPLAssociatedTokenAccountProgramID, []byte{tag},
			b.sponsor, account, owner, solana.PublicKey(b.mint), solana.SystemProgramID, program)
	}

	b.refuses("a transfer from the sponsor", foreign, pay(1, b.player), move)
	b.refuses("a transfer at the end", foreign, putItem, pay(1, b.player))
	b.refuses("more than an item's rent", foreign, pay(itemRent+1, b.player), putItem)
	b.refuses("an item's rent for a stranger", foreign, pay(itemRent, b.stranger), putItem)
	b.refuses("more than a top-up", foreign, pay(890_881, b.stranger), closing)
	b.refuses("a top-up of another than the entry's payer", foreign, pay(1, b.player), closing)
	b.refuses("the sponsor's SOL is wrapped", foreign, pay(5, wrapped), move)
	b.refuses("the sponsor is assigned", foreign, system.NewAssignInstruction(b.stranger, b.sponsor).Build(), move)
	b.refuses("a durable nonce", foreign, call(solana.SystemProgramID, []byte{4, 0, 0, 0},
		b.stranger, solana.SysVarRecentBlockHashesPubkey, b.player), move)
	b.refuses("the sponsor's tokens are sent", foreign, move,
		call(solana.TokenProgramID, []byte{3, 5, 0, 0, 0, 0, 0, 0, 0}, sponsors, own, b.sponsor))
	b.refuses("the sponsor closes a token account", foreign, move,
		call(solana.TokenProgramID, []byte{9}, wrapped, b.player, b.sponsor))
	b.refuses("the sponsor waives memos", foreign, move, call(solana.Token2022ProgramID, []byte{30, 1}, own, b.sponsor))
	b.refuses("the sponsor's tokens are deposited", foreign, move, at.DepositFor(b.sponsor, sponsors, b.mint, me, 9, 5))
	b.refuses("the sponsor's entry is withdrawn", foreign, move, at.Withdraw(b.sponsor, own, b.mint, 3))
	b.refuses("the sponsor's entry is closed", foreign, move, at.Close(b.sponsor, b.player, b.mint, 3))
	b.refuses("the sponsor's item is deposited", foreign, move,
		at.DepositItem(b.sponsor, sponsors, solana.TokenProgramID, b.item, me))
	b.refuses("the sponsor is an account of a hook", foreign,
		at.Withdraw(b.player, own, b.mint, 9, solana.Meta(b.sponsor)))
	b.refuses("the sponsor adds a purse", foreign, move, at.AddPurse(b.sponsor, b.item))
	b.refuses("the wallet adds a purse", foreign, at.AddPurse(b.player, b.item))
	b.refuses("a stranger's entry", foreign, move, at.OpenEntry(b.sponsor, b.mint, intent.Key(b.stranger), 9))
	b.refuses("a deposit for a stranger", foreign, at.DepositFor(b.player, own, b.mint, intent.Key(b.stranger), 3, 5))
	b.refuses("a stranger's request", foreign, move, call(at.Program, []byte{5, 3, 0, 0, 0}, b.stranger, at.Vault))
	b.refuses("two entries", "more than one entry", move,
		at.OpenEntry(b.sponsor, b.mint, me, 9), at.OpenEntry(b.sponsor, b.mint, me, 9))
	b.refuses("a token account that no move uses", foreign, create(1, own, b.player, solana.TokenProgramID), move)
	b.refuses("a stranger's token account", foreign, create(1, own, b.stranger, solana.TokenProgramID), withdraw)
	b.refuses("a token account of an unknown program", foreign, create(1, own, b.player, b.stranger), withdraw)
	b.refuses("a nested token account", foreign, create(2, own, b.player, solana.TokenProgramID), withdraw)
	b.refuses("another vault", foreign,
		vault.NewAddresses(intent.Key(at.Program), intent.Hash{2}).Request(b.player, b.mint, 9, 5))
	b.refuses("another program", foreign, move, call(b.stranger, nil))
	b.refuses("a memo of the wallet's choice", foreign, move, call(solana.MemoProgramID, []byte("hello")))
	b.refuses("no move", "does not call the vault",
		solana.NewInstruction(solana.MemoProgramID, []*solana.AccountMeta{solana.Meta(b.player).SIGNER()},
			[]byte("Paradox entry")))
}

func (b *caseBook) forms() {
	const signers = "signers are not"

	move := b.request()
	good := b.encode(nil, move)
	version0 := func(m *solana.Message) { _, _ = m.SetVersion(solana.MessageVersionV0) }

	b.accepts("version 0", twoFees, 0, b.encode(version0, move))
	b.refusesBytes("a lookup table", " ", b.encode(func(m *solana.Message) {
		version0(m)
		m.AddressTableLookups = solana.MessageAddressTableLookupSlice{{AccountKey: b.stranger, WritableIndexes: []uint8{0}}}
	}, move))
	b.refusesBytes("the sponsor twice", "twice", b.encode(func(m *solana.Message) { m.AccountKeys[3] = b.sponsor }, move))
	b.refusesBytes("another fee payer", signers, b.encode(func(m *solana.Message) { m.AccountKeys[0] = b.stranger }, move))
	b.refusesBytes("a missing account", " ",
		b.encode(func(m *solana.Message) { m.Instructions[0].Accounts[2] = 99 }, move))
	b.refuses("the sponsor alone", signers, b.at.OpenEntry(b.sponsor, b.mint, intent.Key(b.player), 9))
	b.refuses("a third signer", "sign", move, b.at.Request(b.stranger, b.mint, 3, 5))
	b.refusesBytes("a third signer that nothing needs", "sign",
		b.encode(func(m *solana.Message) { m.Header.NumRequiredSignatures = 3 }, move))
	b.refuses("another wallet", "another wallet", b.at.Request(b.stranger, b.mint, 3, 5))
	b.refuses("17 instructions", "instructions", slices.Repeat([]solana.Instruction{move}, 17)...)
	b.refusesBytes("not signed", "signature", slices.Concat(good[:1], make([]byte, 128), good[129:]))
	b.refusesBytes("changed after it was signed", "signature", append(slices.Clone(good[:len(good)-1]), 1))
	b.refusesBytes("a signature too few", " ", slices.Concat([]byte{1}, good[65:]))
	b.refusesBytes("a byte too many", " ", append(slices.Clone(good), 0))
	b.refusesBytes("a byte too few", " ", good[:len(good)-1])
	b.refusesBytes("nothing", " ", nil)

	version1, err := vault.NewTransaction(b.sponsor, solana.Hash{4}, solana.LAMPORTS_PER_SOL, move)
	must(b.t, err)
	b.refusesBytes("version 1, whose header has a fee", " ", signedBy(b.t, version1, key(playerKey)))
}

// TestSponsoredVectors pins the transactions that every sponsor must accept and refuse.
func TestSponsoredVectors(t *testing.T) {
	at, _, moves := vectorMoves(t)
	b := &caseBook{
		t: t, at: at, mint: moves[0].Mint, item: intent.Key(key(10).PublicKey()),
		sponsor: key(sponsorKey).PublicKey(), player: key(playerKey).PublicKey(), stranger: key(strangerKey).PublicKey(),
	}
	b.drafts()
	b.fees()
	b.thefts()
	b.forms()

	v := sponsoredVectors{intent.Key(b.sponsor), intent.Key(b.player), wallet.DefaultMaxPriorityFee, b.cases}
	for _, c := range v.Cases {
		raw, err := hex.DecodeString(c.Transaction)
		must(t, err)

		policy := wallet.SponsorPolicy{
			Sponsor: v.Sponsor, Wallet: v.Wallet, MaxPriorityFee: v.MaxPriorityFee, MaxGift: c.MaxGift,
		}

		got, err := wallet.CheckSponsored(at, policy, raw)
		if c.Refused == "" && (err != nil || got.Cost != c.Cost || got.Gift != c.Gift || got.Wallet != v.Wallet) {
			t.Errorf("%s: got %+v, %v, want a cost of %d with a gift of %d", c.Name, got, err, c.Cost, c.Gift)
		}

		if c.Refused != "" && (!errors.Is(err, wallet.ErrNotSponsored) || !strings.Contains(err.Error(), c.Refused)) {
			t.Errorf("%s: got %v, want %v with %q", c.Name, err, wallet.ErrNotSponsored, c.Refused)
		}
	}

	got, err := json.MarshalIndent(v, "", " ")
	must(t, err)

	if *update {
		must(t, os.WriteFile(sponsoredFile, append(got, '\n'), 0o644))
	}

	if want, err := os.ReadFile(sponsoredFile); err != nil || string(want) != string(got)+"\n" {
		t.Errorf("%s differs (%v); run go test ./chain/wallet -run TestSponsoredVectors -update", sponsoredFile, err)
	}
}

func TestADraftCannotHideAFeeInItsHeader(t *testing.T) {
	at, _, moves := vectorMoves(t)
	m := moves[3]
	ixs, err := m.Instructions(at)
	must(t, err)

	tx, err := vault.NewTransaction(solana.PublicKey(m.Wallet), solana.Hash{4}, solana.LAMPORTS_PER_SOL, ixs...)
	must(t, err)

	if err := wallet.CheckMove(at, m, signedBy(t, tx)); !errors.Is(err, wallet.ErrOtherMove) {
		t.Errorf("got %v, want %v", err, wallet.ErrOtherMove)
	}
}

func TestASponsoredDepositNeedsTheCheckOfItsOwner(t *testing.T) {
	at, _, moves := vectorMoves(t)
	b := &caseBook{t: t, sponsor: key(sponsorKey).PublicKey()}
	m := wallet.Move{
		Tag: vault.TagDeposit, Wallet: intent.Key(key(playerKey).PublicKey()), Mint: moves[0].Mint, Entry: 9, Amount: 5,
		FeePayer: intent.Key(b.sponsor),
	}
	plain, err := m.Instructions(at)
	must(t, err)

	if err := wallet.CheckMove(at, m, b.encode(nil, plain...)); !errors.Is(err, wallet.ErrOtherMove) {
		t.Errorf("got %v, want %v", err, wallet.ErrOtherMove)
	}
}

// FuzzCheckSponsored signs its input as the wallet, so that changed messages reach the rules behind the signature.
func FuzzCheckSponsored(f *testing.F) {
	var v sponsoredVectors

	text, err := os.ReadFile(sponsoredFile)
	if err := errors.Join(err, json.Unmarshal(text, &v)); err != nil {
		f.Fatal(err)
	}

	for _, c := range v.Cases {
		raw, _ := hex.DecodeString(c.Transaction) // TestSponsoredVectors checks the file.
		f.Add(raw)
	}

	f.Fuzz(func(t *testing.T, raw []byte) {
		at, _, _ := vectorMoves(t)
		if signed, err := wallet.Sign(raw, key(playerKey)); err == nil {
			raw = signed
		}

		s, err := wallet.CheckSponsored(at, wallet.SponsorPolicy{Sponsor: v.Sponsor, MaxPriorityFee: 7}, raw)
		if most := uint64(twoFees + 7 + firstEntry); err == nil && (s.Cost < twoFees || s.Cost > most || s.Gift > 0) {
			t.Errorf("%x: got %+v, want a cost of %d to %d and no gift", raw, s, twoFees, most)
		}
	})
}
