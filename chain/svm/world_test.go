package svm

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"go.uber.org/goleak"

	"github.com/phantom-paradox/paradox/chain/testwallet"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(closing{m}) }

// closing ends the machines that the tests have left before goroutines are counted.
type closing struct{ *testing.M }

func (c closing) Run() int {
	code := c.M.Run()
	for {
		select {
		case s := <-idle:
			if err := s.Close(); err != nil {
				fmt.Fprintln(os.Stderr, err)
				code = 1
			}
		default:
			return code
		}
	}
}

// idle are machines whose test is over: to start one takes as long as most tests.
var idle = make(chan *Server, 16)

const (
	serverDir = "../../program/svm"
	sharedSO  = "../../program/vault.so"

	// deadline of a whole test: a hanging server must not hang the run.
	deadline = 5 * time.Minute
	sol      = 1_000_000_000
	rest     = 32            // slots between heights
	epoch    = 1_700_000_000 // unix seconds at slot 0
)

// vaultSO is the program under test: VAULT_SO is how the build tries a new one.
func vaultSO() string {
	if so := os.Getenv("VAULT_SO"); so != "" {
		return so
	}
	return sharedSO
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T comparable](t testing.TB, have, want T) {
	t.Helper()
	if have != want {
		t.Fatalf("have %v, want %v", have, want)
	}
}

// derived has the keys that were made, by name: to derive one takes as long as to sign.
var derived sync.Map

func key(parts ...any) solana.PrivateKey {
	name := fmt.Sprint(parts...)
	if k, ok := derived.Load(name); ok {
		return k.(solana.PrivateKey)
	}
	seed := sha256.Sum256([]byte(name))
	k := solana.PrivateKey(ed25519.NewKeyFromSeed(seed[:]))
	derived.Store(name, k)
	return k
}

func program() solana.PublicKey { return key("program").PublicKey() }

// start returns a machine with the vault program and a new chain.
func start(t *testing.T) (context.Context, *Server) {
	t.Helper()
	needs.SVM(t)

	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	t.Cleanup(cancel)
	var s *Server
	select {
	case s = <-idle:
		must(t, s.Reset(ctx))
	default:
		so, err := filepath.Abs(vaultSO())
		must(t, err)
		programs := map[solana.PublicKey]string{program(): so, relay(): relaySO(t), testwallet.Program(): otherSO(t, "WALLET_SO", "testwallet.so")}
		s, err = Start(context.WithoutCancel(ctx), Config{Dir: serverDir, Programs: programs, Control: true})
		must(t, err)
	}

	t.Cleanup(func() {
		select {
		case idle <- s:
		default:
			must(t, s.Close())
		}
	})
	return ctx, s
}

// A world is a machine with one vault, and the keys of everybody in it.
type world struct {
	*testing.T
	vault.Addresses
	ctx      context.Context
	s        *Server
	payer    solana.PrivateKey
	members  []solana.PrivateKey
	founding *vault.Founding
	mint     intent.Key
	slot     uint64
	time     uint64 // unix seconds
	nonce    uint64
	keys     map[solana.PublicKey]solana.PrivateKey
	last     Result
	twin     *twin
	alone    bool // the machine has what the model has not
}

const (
	withdrawDelay = 100 // seconds, as the next
	dropTime      = 50
	decimals      = 6
)

// newWorld has a funded payer and n members of weight 10; nothing of the vault is made yet.
func newWorld(t *testing.T, n int) *world {
	t.Helper()
	ctx, s := start(t)
	return worldOn(ctx, t, s, newTwin(), n)
}

// worldOn is newWorld on a given machine and model.
func worldOn(ctx context.Context, t *testing.T, s *Server, model *twin, n int) *world {
	t.Helper()
	w := &world{T: t, ctx: ctx, s: s, slot: 1000, time: epoch + 1000, twin: model}
	w.keys = map[solana.PublicKey]solana.PrivateKey{}
	w.payer = w.person("payer")
	f := &vault.Founding{WithdrawDelay: withdrawDelay, DropTime: dropTime, Gap: rest, FeeOwner: intent.Key(w.person("fees").PublicKey())}
	for i := range n {
		m := key("member", i)
		w.members = append(w.members, m)
		f.Members = append(f.Members, vault.Member{Key: intent.Key(m.PublicKey()), Weight: 10})
	}

	f.Threshold = vault.Threshold(f.Members)
	w.founding = f
	w.Addresses = vault.NewAddresses(intent.Key(program()), f.Hash(program()))
	w.mint = intent.Key(w.newMint("mint", solana.TokenProgramID))
	w.jump(0)
	return w
}

// founded is newWorld with the vault, a purse, and an entry 1, 2, … of each owner.
func founded(t *testing.T, members int, owners ...string) *world {
	t.Helper()
	w := newWorld(t, members)
	w.ok(w.CreateVault(w.payer.PublicKey(), w.founding))
	w.ok(w.AddPurse(w.payer.PublicKey(), w.mint))
	for i, o := range owners {
		w.ok(w.OpenEntry(w.payer.PublicKey(), w.mint, intent.Key(w.person(o).PublicKey()), uint32(i+1)))
	}
	return w
}

// person is a funded key.
func (w *world) person(name string) solana.PrivateKey {
	k := key("person", name)
	if _, ok := w.keys[k.PublicKey()]; !ok {
		w.keys[k.PublicKey()] = k
		w.put(k.PublicKey(), solana.SystemProgramID, nil, 1000*sol)
	}
	return k
}

func (w *world) put(k, owner solana.PublicKey, data []byte, lamports uint64) {
	w.Helper()
	w.twin.put(k, owner, data, lamports)
	must(w, w.s.SetAccounts(w.ctx, Account{Key: k, Owner: owner, Data: data, Lamports: lamports}))
}

// newMint puts a mint in place.
func (w *world) newMint(name string, owner solana.PublicKey) solana.PublicKey {
	w.Helper()
	d := make([]byte, 82)
	d[44], d[45] = decimals, 1
	k := key("mint", name).PublicKey()
	w.put(k, owner, d, sol)
	return k
}

// newTokens puts a token account of the person in place.
func (w *world) newTokens(name string, mint intent.Key, amount uint64) solana.PublicKey {
	w.Helper()
	owner := w.person(name).PublicKey()
	d := make([]byte, 165)
	copy(d, mint[:])
	copy(d[32:], owner[:])
	binary.LittleEndian.PutUint64(d[64:], amount)
	d[108] = 1
	k := key("tokens", name, mint).PublicKey()
	w.put(k, solana.TokenProgramID, d, sol)
	return k
}

// jump lets slots pass, a second each.
func (w *world) jump(slots uint64) { w.Helper(); w.pass(slots, slots) }

// pass lets slots and seconds pass.
func (w *world) pass(slots, seconds uint64) {
	w.Helper()
	w.slot, w.time = w.slot+slots, w.time+seconds
	must(w, w.s.SetClock(w.ctx, w.slot, int64(w.time)))
}

// raw builds and signs a version-1 transaction of these instructions; every one is unlike those before.
func (w *world) raw(ixs ...solana.Instruction) []byte {
	limits := solana.TransactionConfig{}.WithComputeUnitLimit(1_400_000).WithLoadedAccountsDataSizeLimit(8 << 20)
	return w.sealed([]solana.TransactionOption{solana.TransactionMessageVersion(solana.MessageVersionV1), solana.TransactionV1Config(limits)}, ixs...)
}

// rawLegacy is a legacy transaction.
func (w *world) rawLegacy(ixs ...solana.Instruction) []byte { return w.sealed(nil, ixs...) }

func (w *world) sealed(o []solana.TransactionOption, ixs ...solana.Instruction) []byte {
	w.Helper()
	w.nonce++
	var hash solana.Hash
	binary.LittleEndian.PutUint64(hash[:], w.nonce)
	tx, err := solana.NewTransaction(ixs, hash, append(o, solana.TransactionPayer(w.payer.PublicKey()))...)
	must(w, err)
	_, err = tx.Sign(func(k solana.PublicKey) *solana.PrivateKey {
		if p, ok := w.keys[k]; ok {
			return &p
		}
		return nil
	})

	must(w, err)
	b, err := tx.MarshalBinary()
	must(w, err)
	return b
}

func (w *world) run(ixs ...solana.Instruction) Result {
	w.Helper()
	w.last = w.both(w.raw(ixs...))
	return w.last
}

// ok runs a transaction that must succeed.
func (w *world) ok(ixs ...solana.Instruction) {
	w.Helper()
	r := w.run(ixs...)
	if r.Failed() {
		w.Fatalf("got %s, want success\n%v", r.Err, r.Logs)
	}
}

// fails runs a transaction that must fail in its last instruction with the code, and change nothing.
func (w *world) fails(code vault.Code, ixs ...solana.Instruction) {
	w.Helper()
	r := w.run(ixs...)
	index, got, ok := r.Custom()
	if !ok || index != len(ixs)-1 || vault.Code(got) != code {
		w.Fatalf("want %d in instruction %d, have %s\n%v", code, len(ixs)-1, r.Err, r.Logs)
	}
}

func (w *world) account(k solana.PublicKey) *Account {
	w.Helper()
	out, err := w.s.Execute(w.ctx, nil, k)
	must(w, err)
	return out.Accounts[0]
}

func (w *world) vaultNow() *vault.Vault {
	w.Helper()
	v, err := vault.DecodeVault(w.account(w.Vault).Data)
	must(w, err)
	return v
}

func (w *world) purseNow() *vault.Purse {
	w.Helper()
	k, _ := w.Purse(w.mint)
	p, err := vault.DecodePurse(w.account(k).Data)
	must(w, err)
	return p
}

func (w *world) page(index uint32) *Account {
	w.Helper()
	purse, _ := w.Purse(w.mint)
	k, _ := w.Page(purse, index)
	return w.account(k)
}

func (w *world) entry(number uint32) vault.Entry {
	w.Helper()
	p, err := vault.DecodePage(w.page(number / vault.PageEntries).Data)
	must(w, err)
	e := vault.FindEntry(p.Entries, number)
	if e == nil {
		w.Fatalf("there is no entry %d, want one", number)
	}
	return *e
}

// tokens is the balance of a token account.
func (w *world) tokens(k solana.PublicKey) uint64 {
	w.Helper()
	return binary.LittleEndian.Uint64(w.account(k).Data[64:])
}

// deposit puts funds of the owner into an entry.
func (w *world) deposit(owner string, entry uint32, amount uint64) {
	w.Helper()
	from := w.newTokens(owner, w.mint, amount)
	w.ok(w.Deposit(w.person(owner).PublicKey(), from, w.mint, entry, amount))
}

// edit changes an instruction that a builder made.
func edit(ix solana.Instruction, change func(*solana.GenericInstruction)) solana.Instruction {
	g := *ix.(*solana.GenericInstruction)
	g.DataBytes = append([]byte(nil), g.DataBytes...)
	list := solana.AccountMetaSlice{}
	for _, m := range g.AccountValues {
		c := *m
		list = append(list, &c)
	}
	g.AccountValues = list
	change(&g)
	return &g
}

// swap replaces the account at i.
func swap(ix solana.Instruction, i int, k solana.PublicKey) solana.Instruction {
	return edit(ix, func(g *solana.GenericInstruction) { g.AccountValues[i].PublicKey = k })
}

// A header is what the members of a test sign, and its chunks.
type header struct {
	vault.Certificate
	chunks [][]byte
	heads  []intent.Hash
}

// next is a header for the vault as it is.
func (w *world) next(chunks ...[]byte) *header {
	w.Helper()
	v := w.vaultNow()
	h := &header{chunks: chunks, heads: vault.Heads(chunks)}
	h.Instance = ledger.Instance{Epoch: v.Epoch, Height: v.Height + 1, Generation: v.Generation}
	h.Body, h.Cut, h.Head = intent.Hash(sha256.Sum256([]byte(fmt.Sprint("body", v.Height)))), v.EventNumber, h.heads[0]
	return h
}

func sign(k solana.PrivateKey, message []byte) intent.Signature {
	return intent.Signature(ed25519.Sign(ed25519.PrivateKey(k), message))
}

// signed is the header's certificate with the signatures of these keys, each by its member's number. A stranger's number is one that no
// vault has.
func (w *world) signed(h *header, keys ...solana.PrivateKey) *vault.Certificate {
	w.Helper()
	v, c := w.vaultNow(), h.Certificate
	message := c.Message(w.founding.Hash(program()))
	for _, k := range keys {
		c.Signed = append(c.Signed, vault.MemberSignature{Member: uint8(v.MemberIndex(intent.Key(k.PublicKey()))), Signature: sign(k, message)})
	}
	return &c
}

// certify is the instruction with the signatures of these keys.
func (w *world) certify(h *header, keys ...solana.PrivateKey) solana.Instruction {
	w.Helper()
	return w.Certify(w.signed(h, keys...))
}

// quorum are as few of the first members as are enough where all weigh the same.
func (w *world) quorum() []solana.PrivateKey { return w.members[:len(w.members)*2/3+1] }

// decide brings a certified header on chain.
func (w *world) decide(h *header) {
	w.Helper()
	w.ok(w.certify(h, w.quorum()...))
}

func (w *world) apply(h *header, i int) solana.Instruction {
	w.Helper()
	ix, err := w.Apply(h.chunks[i], h.heads[i+1])
	must(w, err)
	return ix
}

// land is apply for a settler, who pays the fee.
func (w *world) land(h *header, i int) solana.Instruction {
	w.Helper()
	ix, err := w.Land(w.payer.PublicKey(), h.chunks[i], h.heads[i+1])
	must(w, err)
	return ix
}

// unapply is the instruction that takes chunk i back.
func (w *world) unapply(h *header, i int) solana.Instruction {
	w.Helper()
	var acc intent.Hash
	for _, c := range h.chunks[:i] {
		acc = vault.Accumulate(acc, c)
	}
	ix, err := w.Unapply(h.chunks[i], acc)
	must(w, err)
	return ix
}

func (w *world) debits(pairs ...vault.Pair) []byte {
	return (&vault.Chunk{Kind: vault.ChunkDebits, Mint: w.mint, Pairs: pairs}).Encode()
}

func (w *world) credits(pairs ...vault.Pair) []byte {
	return (&vault.Chunk{Kind: vault.ChunkCredits, Mint: w.mint, Pairs: pairs}).Encode()
}

// settle decides and applies a whole height.
func (w *world) settle(chunks ...[]byte) {
	w.Helper()
	w.jump(rest)
	h := w.next(chunks...)
	w.decide(h)
	for i := range h.chunks {
		w.ok(w.apply(h, i))
	}
	equal(w, w.vaultNow().Height, h.Height)
}
