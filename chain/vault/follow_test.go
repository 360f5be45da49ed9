package vault_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
)

func key(n uint64) solana.PrivateKey {
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], n)
	return solana.PrivateKey(ed25519.NewKeyFromSeed(seed[:]))
}

func pub(n uint64) intent.Key { return intent.Key(key(n).PublicKey()) }

// walk is a vault in a bank that random steps are made on, with a follower that sees only transactions.
type walk struct {
	t        *testing.T
	rng      *rand.Rand
	bank     *bank.Bank
	acc      map[solana.PublicKey]*bank.Account
	clock    model.Clock
	addr     vault.Addresses
	founding *vault.Founding
	follow   *vault.Follower
	mints    []intent.Key
	items    []intent.Key // mints of one unit each
	header   *header      // the one that is being settled
	events   map[ledger.EventTag]int
	nonce    uint64
	brought  []string // transactions that brought the header as far as it is
}

// header is a settlement under way.
type header struct {
	vault.Certificate
	chunks [][]byte
	accs   []intent.Hash
}

const members, owners = 5, 4

func newWalk(t *testing.T, seed uint64) *walk {
	program := solana.PublicKey{9, 9, 9}
	w := &walk{
		t: t, rng: rand.New(rand.NewPCG(seed, 2)), bank: bank.New(program), acc: map[solana.PublicKey]*bank.Account{}, clock: model.Clock{Slot: 100, Time: 100},
		mints: []intent.Key{pub(50), pub(51)}, items: []intent.Key{pub(52), pub(53)}, events: map[ledger.EventTag]int{},
		founding: &vault.Founding{WithdrawDelay: 20, DropTime: 10, Gap: 3, FeeOwner: pub(3)},
	}
	for i := range uint64(members) {
		w.founding.Members = append(w.founding.Members, vault.Member{Key: pub(100 + i), Weight: uint16(1 + i)})
	}

	w.founding.Threshold = vault.Threshold(w.founding.Members)
	w.addr = vault.NewAddresses(intent.Key(program), w.founding.Hash(program))
	w.follow = vault.NewFollower(w.addr, w.founding)
	w.acc[key(1).PublicKey()] = &bank.Account{Lamports: 1e12, Owner: solana.SystemProgramID}
	for _, m := range w.mints {
		d := make([]byte, 82)
		d[44], d[45] = 6, 1
		w.acc[solana.PublicKey(m)] = &bank.Account{Lamports: 1e9, Owner: solana.TokenProgramID, Data: d}
		for o := range uint64(owners) {
			w.putTokens(w.tokens(o, m), m, pub(200+o), 1_000_000)
		}
	}

	for i, m := range w.items {
		d := make([]byte, 82)
		d[36], d[45] = 1, 1
		w.acc[solana.PublicKey(m)] = &bank.Account{Lamports: 1e9, Owner: solana.TokenProgramID, Data: d}
		for o := range uint64(owners) {
			w.putTokens(w.tokens(o, m), m, pub(200+o), uint64(1-min(int(o)^i, 1))) // one owner has it
			w.acc[key(200+o).PublicKey()] = &bank.Account{Lamports: 1e9, Owner: solana.SystemProgramID}
		}
	}

	w.ok(w.addr.CreateVault(key(1).PublicKey(), w.founding))
	for _, m := range w.mints {
		w.ok(w.addr.AddPurse(key(1).PublicKey(), m))
		for o := range uint64(owners) {
			w.ok(w.addr.OpenEntry(key(1).PublicKey(), m, pub(200+o), uint32(o)+1))
		}
	}
	return w
}

func (w *walk) tokens(owner uint64, m intent.Key) solana.PublicKey {
	return solana.PublicKey{1, byte(owner), m[0], m[1]}
}

func (w *walk) putTokens(at solana.PublicKey, m, owner intent.Key, amount uint64) {
	d := make([]byte, 165)
	copy(d, m[:])
	copy(d[32:], owner[:])
	binary.LittleEndian.PutUint64(d[64:], amount)
	d[108] = 1
	w.acc[at] = &bank.Account{Lamports: 1e9, Owner: solana.TokenProgramID, Data: d}
}

// do runs instructions in one transaction, shows it to the follower if it succeeds, and compares.
func (w *walk) do(ixs ...solana.Instruction) error {
	w.t.Helper()
	w.nonce++
	tx, err := solana.NewTransaction(append(ixs, vault.ComputePrice(w.nonce%7)), solana.Hash{1}, solana.TransactionPayer(key(1).PublicKey()))
	if err != nil {
		w.t.Fatal(err)
	}
	tx.Signatures = make([]solana.Signature, tx.Message.Header.NumRequiredSignatures)
	binary.LittleEndian.PutUint64(tx.Signatures[0][:], w.nonce)
	r := w.bank.Execute(func(k solana.PublicKey) *bank.Account { return w.acc[k] }, tx, w.clock)
	for k, a := range r.Writes {
		w.acc[k] = a
	}
	if r.Err != nil {
		return r.Err
	}

	events, err := w.follow.Apply(followed(tx, r, w.clock.Slot))
	if err != nil {
		w.t.Fatal(err)
	}

	w.noteBringing(ixs, tx.Signatures[0].String())
	for _, e := range events {
		w.events[e.Tag]++
		if e.Tag != ledger.EventSettled && e.Tag != ledger.EventDropped {
			continue
		}
		if e.Signature != tx.Signatures[0].String() || !slices.Equal(e.Signatures, w.brought) {
			w.t.Fatalf("event %d lists %d transactions, the header had %d", e.Number, len(e.Signatures), len(w.brought))
		}
	}
	w.compare()
	return nil
}

// noteBringing remembers a transaction that was one of those that bring a header on chain.
func (w *walk) noteBringing(ixs []solana.Instruction, signature string) {
	data, err := ixs[len(ixs)-1].Data()
	if err != nil {
		w.t.Fatal(err)
	}
	switch vault.Tag(data[0]) {
	case vault.TagCertify, vault.TagApply, vault.TagLand, vault.TagUnapply, vault.TagDrop:
		w.brought = append(w.brought, signature)
	}
}

func (w *walk) ok(ixs ...solana.Instruction) {
	w.t.Helper()
	if err := w.do(ixs...); err != nil {
		w.t.Fatal(err)
	}
}

func followed(tx *solana.Transaction, r *bank.Result, slot uint64) *vault.Transaction {
	keys := tx.Message.AccountKeys
	list := func(is []uint16) (out []solana.PublicKey) {
		for _, i := range is {
			out = append(out, keys[i])
		}
		return out
	}

	out := &vault.Transaction{Signature: tx.Signatures[0], Slot: slot}
	for i, ix := range tx.Message.Instructions {
		out.Top = append(out.Top, vault.Instruction{Program: keys[ix.ProgramIDIndex], Accounts: list(ix.Accounts), Data: ix.Data})
		var inner []vault.Instruction
		for _, in := range r.Inner[i] {
			inner = append(inner, vault.Instruction{Program: keys[in.Program], Accounts: list(in.Accounts), Data: in.Data})
		}
		out.Inner = append(out.Inner, inner)
	}
	return out
}

func (w *walk) vault() *vault.Vault {
	v, err := vault.DecodeVault(w.acc[w.addr.Vault].Data)
	if err != nil {
		w.t.Fatal(err)
	}
	if !bytes.Equal(v.Encode(), w.acc[w.addr.Vault].Data) {
		w.t.Fatal("the vault does not encode to itself")
	}
	return v
}

// compare holds the follower against the account, the purses against their tokens, and the follower's own bytes.
func (w *walk) compare() {
	w.t.Helper()
	v := w.vault()
	if got, want := w.follow.Cut(), (ledger.Cut{Number: v.EventNumber, Hash: v.EventHash}); got != want {
		w.t.Fatalf("the follower is at %+v, want %+v, where the vault is", got, want)
	}
	kept := w.follow.Encode()
	again, err := vault.DecodeFollower(kept, w.addr, w.founding)
	if err != nil || !bytes.Equal(again.Encode(), kept) {
		w.t.Fatalf("a follower does not survive a restart: %v", err)
	}

	w.follow = again.Clone()
	w.checkItems()
	for _, m := range w.mints {
		key, _ := w.addr.Purse(m)
		if w.acc[key] == nil {
			continue
		}

		purse, _ := vault.DecodePurse(w.acc[key].Data)
		sum := purse.InFlight
		for _, e := range w.entries(m) {
			sum += e.Available
		}
		if held := binary.LittleEndian.Uint64(w.acc[purse.Tokens].Data[64:]); held != sum {
			w.t.Fatalf("the purse holds %d tokens, want the %d that it owes", held, sum)
		}
	}
}

// item is an item in the vault, nil if it is not there.
func (w *walk) item(m intent.Key) *vault.Item {
	at, _ := w.addr.Item(m)
	if w.acc[at] == nil {
		return nil
	}
	i, err := vault.DecodeItem(w.acc[at].Data)
	if err != nil {
		w.t.Fatal(err)
	}
	return i
}

// checkItems: each item is in the vault or with one owner.
func (w *walk) checkItems() {
	w.t.Helper()
	for _, m := range w.items {
		at, _ := w.addr.Item(m)
		tokens, _ := w.addr.Tokens(at)
		places := []solana.PublicKey{tokens}
		for o := range uint64(owners) {
			places = append(places, w.tokens(o, m))
		}

		sum := uint64(0)
		for _, k := range places {
			if a := w.acc[k]; a != nil {
				sum += binary.LittleEndian.Uint64(a.Data[64:])
			}
		}
		if inVault := w.acc[tokens] != nil; sum != 1 || inVault != (w.item(m) != nil) {
			w.t.Fatalf("there are %d units of the item, in the vault: %t, the vault has %+v; want one unit, there if the vault has it", sum, inVault, w.item(m))
		}
	}
}

func (w *walk) entries(m intent.Key) []vault.Entry {
	purse, _ := w.addr.Purse(m)
	at, _ := w.addr.Page(purse, 0)
	p, err := vault.DecodePage(w.acc[at].Data)
	if err != nil {
		w.t.Fatal(err)
	}
	return p.Entries
}

// decide makes a header over the vault as it is: some debits, some credits of the same sum, sometimes members, sometimes nothing.
func (w *walk) decide() {
	v := w.vault()
	h := &header{Certificate: vault.Certificate{
		Instance: ledger.Instance{Epoch: v.Epoch, Height: v.Height + 1, Generation: v.Generation}, View: w.rng.Uint32N(3),
		Body: intent.Hash{byte(w.nonce), byte(w.nonce >> 8)}, Cut: v.EventNumber,
	}}

	var credits [][]byte
	for _, m := range w.mints {
		var debit, credit []vault.Pair
		sum := uint64(0)
		list := w.entries(m)
		for _, e := range list[1:] {
			if free := e.Available - min(e.Available, e.Requested); free > 0 && w.rng.IntN(2) == 0 {
				n := 1 + w.rng.Uint64N(free)
				sum += n
				debit = append(debit, vault.Pair{Entry: e.Number, Amount: n})
			}
		}

		if sum == 0 {
			continue
		}
		credit = append(credit, vault.Pair{Entry: list[w.rng.IntN(len(list))].Number, Amount: sum})
		h.chunks = append(h.chunks, (&vault.Chunk{Kind: vault.ChunkDebits, Mint: m, Pairs: debit}).Encode())
		credits = append(credits, (&vault.Chunk{Kind: vault.ChunkCredits, Mint: m, Pairs: credit}).Encode())
	}

	h.chunks = append(h.chunks, credits...)
	var moves []vault.ItemMove
	for _, m := range w.items {
		if i := w.item(m); i != nil && !i.Requested() {
			moves = append(moves, vault.ItemMove{Mint: m, Before: i.Owner, After: pub(200 + w.rng.Uint64N(owners))})
		}
	}
	if slices.SortFunc(moves, func(a, b vault.ItemMove) int { return bytes.Compare(a.Mint[:], b.Mint[:]) }); len(moves) > 0 {
		h.chunks = append(h.chunks, (&vault.Chunk{Kind: vault.ChunkItems, Items: moves}).Encode())
	}

	if w.rng.IntN(5) == 0 {
		ms := append([]vault.Member(nil), v.Members...)
		w.rng.Shuffle(len(ms), func(i, j int) { ms[i], ms[j] = ms[j], ms[i] })
		h.chunks = append(h.chunks, (&vault.Chunk{Kind: vault.ChunkMembers, Members: ms}).Encode())
	}
	h.accs = []intent.Hash{{}}
	for i, c := range h.chunks {
		h.accs = append(h.accs, vault.Accumulate(h.accs[i], c))
	}
	h.Head = vault.Heads(h.chunks)[0]
	for i, m := range v.Members {
		h.Signed = append(h.Signed, vault.MemberSignature{Member: uint8(i), Signature: sign(m.Key, h.Message(v.Network))})
	}
	w.header, w.brought = h, nil
}

// sign is a member's signature.
func sign(member intent.Key, message []byte) intent.Signature {
	for i := range uint64(members) {
		if pub(100+i) == member {
			return intent.Signature(ed25519.Sign(ed25519.PrivateKey(key(100+i)), message))
		}
	}
	panic("not a member of the walk")
}

func (w *walk) settleStep() error {
	v, h := w.vault(), w.header
	switch {
	case h == nil || h.Height != v.Height+1 || h.Generation != v.Generation:
		w.decide()
		return nil
	case v.Pending == nil:
		return w.do(w.addr.Certify(&h.Certificate))
	case w.rng.IntN(6) == 0 && !v.Pending.Reversing:
		return w.do(w.addr.Drop())
	case v.Pending.Reversing:
		for i, a := range h.accs {
			if a != v.Pending.Accumulator {
				continue
			}

			ix, err := w.addr.Unapply(h.chunks[i-1], h.accs[i-1])
			if err != nil {
				w.t.Fatal(err)
			}
			return w.do(ix)
		}
		return nil
	}

	heads := vault.Heads(h.chunks)
	for i, c := range h.chunks {
		if heads[i] == v.Pending.NextHead {
			ix, err := w.addr.Apply(c, heads[i+1])
			if w.rng.IntN(2) == 0 {
				ix, err = w.addr.Land(key(1).PublicKey(), c, heads[i+1])
			}
			if err != nil {
				w.t.Fatal(err)
			}
			return w.do(ix)
		}
	}
	return nil
}

func (w *walk) fundsStep() error {
	o, m := w.rng.Uint64N(owners), w.mints[w.rng.IntN(len(w.mints))]
	owner, amount := key(200+o).PublicKey(), 1+w.rng.Uint64N(1000)
	at := slices.IndexFunc(w.entries(m), func(e vault.Entry) bool { return e.Owner == intent.Key(owner) })
	if at < 0 { // it was closed
		purse, _ := w.addr.Purse(m)
		p, err := vault.DecodePurse(w.acc[purse].Data)
		if err != nil {
			w.t.Fatal(err)
		}
		return w.do(w.addr.OpenEntry(key(1).PublicKey(), m, intent.Key(owner), p.Entries))
	}

	e := w.entries(m)[at]
	if e.Requested == vault.Everything && w.rng.IntN(4) > 0 {
		return w.closeStep(e, o, m)
	}

	entry := e.Number
	if w.rng.IntN(12) == 0 {
		amount = vault.Everything
	}
	switch w.rng.IntN(9) {
	case 0, 1, 2:
		return w.do(w.addr.Deposit(owner, w.tokens(o, m), m, entry, 1+amount%1000))
	case 3, 4:
		return w.do(w.addr.Request(owner, m, entry, amount))
	case 5:
		return w.do(w.addr.Cancel(owner, m, entry))
	case 6:
		return w.do(w.addr.Delegate(owner, m, entry, ledger.Delegation{Key: pub(300 + amount), Actions: uint8(amount), Volume: amount, End: amount}))
	}
	return w.do(w.addr.Withdraw(owner, w.tokens(o, m), m, entry))
}

// closeStep takes what is in an entry, and closes it.
func (w *walk) closeStep(e vault.Entry, owner uint64, m intent.Key) error {
	var ixs []solana.Instruction
	if e.Available > 0 {
		ixs = append(ixs, w.addr.Withdraw(solana.PublicKey(e.Owner), w.tokens(owner, m), m, e.Number))
	}
	return w.do(append(ixs, w.addr.Close(solana.PublicKey(e.Owner), solana.PublicKey(e.Payer), m, e.Number))...)
}

func (w *walk) itemStep() error {
	m := w.items[w.rng.IntN(len(w.items))]
	i := w.item(m)
	if i == nil {
		for o := range uint64(owners) {
			if at := w.tokens(o, m); w.acc[at].Data[64] == 1 {
				return w.do(w.addr.DepositItem(key(200+o).PublicKey(), at, solana.TokenProgramID, m, pub(200+w.rng.Uint64N(owners))))
			}
		}
	}

	owner, to := solana.PublicKey(i.Owner), w.tokens(w.rng.Uint64N(owners), m)
	switch w.rng.IntN(4) {
	case 0:
		return w.do(w.addr.RequestItem(owner, m))
	case 1:
		return w.do(w.addr.CancelItem(owner, m))
	}
	return w.do(w.addr.WithdrawItem(owner, to, solana.TokenProgramID, m))
}

// TestFollowerMeetsTheVault makes random steps; after each the follower, which sees transactions only, is where the account is.
func TestFollowerMeetsTheVault(t *testing.T) {
	const usualSeeds = 6

	testseed.Each(t, 0, usualSeeds, func(t *testing.T, seed uint64) {
		w := newWalk(t, seed)
		failed := 0
		for range 1500 {
			w.clock.Slot += w.rng.Uint64N(4)
			w.clock.Time += w.rng.Int64N(4)
			step := w.settleStep
			if w.rng.IntN(3) == 0 {
				step = w.fundsStep
			}
			if w.rng.IntN(8) == 0 {
				step = w.itemStep
			}

			if step() != nil {
				failed++
			}
		}

		if seed >= usualSeeds { // Other seeds need not reach every event.
			return
		}

		for tag := ledger.EventOpen; tag <= ledger.EventClosed; tag++ {
			e := ledger.Event{Tag: tag}
			if _, err := ledger.ParseEvent(e.Encode()); err == nil && w.events[tag] == 0 {
				t.Errorf("no event %d in 1,500 steps, %d of which failed: %v", tag, failed, w.events)
			}
		}
		if v := w.vault(); v.Generation == 0 || v.Epoch == 0 || v.Height < 5 {
			t.Errorf("the vault is at generation %d, epoch %d, height %d; want at least 1, 1 and 5",
				v.Generation, v.Epoch, v.Height)
		}
	})
}
