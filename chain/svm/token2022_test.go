package svm

import (
	"encoding/binary"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// An extension is one of a mint in these tests: the bytes that it takes in the mint's account, and the instruction that makes it.
type extension struct {
	size int
	data []byte
}

func join(parts ...[]byte) (out []byte) {
	for _, p := range parts {
		out = append(out, p...)
	}
	return out
}

// The extensions, of each of which an issuer is the authority.
func (w *world) extensions(issuer, mint solana.PublicKey) map[string]extension {
	return map[string]extension{
		"transfer-fee":          {108, join([]byte{26, 0, 1}, issuer[:], []byte{1}, issuer[:], make([]byte, 10))},
		"close-authority":       {32, join([]byte{25, 1}, issuer[:])},
		"confidential-transfer": {65, join([]byte{27, 0}, issuer[:], make([]byte, 33))},
		"default-state":         {1, []byte{28, 0, 1}},
		"permanent-delegate":    {32, join([]byte{35}, issuer[:])},
		"transfer-hook":         {64, join([]byte{36, 0}, issuer[:], make([]byte, 32))},
		"metadata-pointer":      {64, join([]byte{39, 0}, issuer[:], mint[:])},
		"group-pointer":         {64, join([]byte{40, 0}, issuer[:], mint[:])},
		"pausable":              {33, join([]byte{44, 0}, issuer[:])},
	}
}

// token2022 is an instruction of Token-2022, with accounts as in tokenCall.
func token2022(data []byte, flags string, keys ...solana.PublicKey) solana.Instruction {
	ix := tokenCall(0, nil, flags, keys...).(*solana.GenericInstruction)
	ix.ProgID, ix.DataBytes = solana.Token2022ProgramID, data
	return ix
}

// real runs a transaction that must succeed on the machine alone, and shows the model what became of these accounts and the payer's.
func (w *world) real(ixs []solana.Instruction, keys ...solana.PublicKey) {
	w.Helper()
	alone := w.alone
	w.alone = true
	w.ok(ixs...)
	w.alone = alone
	for _, k := range append(keys, w.payer.PublicKey()) {
		if a := w.account(k); a != nil {
			w.twin.put(k, a.Owner, a.Data, a.Lamports)
		}
	}
}

// makeMint makes a mint of Token-2022 by the program itself. The payer is its issuer.
func (w *world) makeMint(name string, extensions ...string) intent.Key {
	w.Helper()
	k, issuer := key("mint", name), w.payer.PublicKey()
	mint := k.PublicKey()
	w.keys[mint] = k
	size, all := 82, w.extensions(issuer, mint)
	var ixs []solana.Instruction
	for _, e := range extensions {
		size = max(size, 166) + 4 + all[e].size
		ixs = append(ixs, token2022(all[e].data, "w", mint))
	}

	le := binary.LittleEndian
	create := join(le.AppendUint64(le.AppendUint64(make([]byte, 4), sol), uint64(size)), solana.Token2022ProgramID[:])
	first := solana.NewInstruction(solana.SystemProgramID, solana.AccountMetaSlice{solana.Meta(issuer).WRITE().SIGNER(), solana.Meta(mint).WRITE().SIGNER()}, create)
	last := token2022(join([]byte{20, decimals}, issuer[:], []byte{1}, issuer[:]), "w", mint)
	w.real(append(append([]solana.Instruction{first}, ixs...), last), mint)
	return intent.Key(mint)
}

// makeTokens makes a person's associated token account by the programs themselves, and mints to it.
func (w *world) makeTokens(name string, amount uint64) solana.PublicKey {
	w.Helper()
	owner, issuer, mint := w.person(name).PublicKey(), w.payer.PublicKey(), solana.PublicKey(w.mint)
	k := w.Associated(owner, w.mint)
	create := solana.NewInstruction(solana.SPLAssociatedTokenAccountProgramID, solana.AccountMetaSlice{
		solana.Meta(issuer).WRITE().SIGNER(), solana.Meta(k).WRITE(), solana.Meta(owner), solana.Meta(mint), solana.Meta(solana.SystemProgramID),
		solana.Meta(solana.Token2022ProgramID),
	}, []byte{1})
	mintTo := token2022(binary.LittleEndian.AppendUint64([]byte{7}, amount), "wws", mint, k, issuer)
	w.real([]solana.Instruction{create, mintTo}, k, mint)
	return k
}

// with2022 is a world whose mint is one of Token-2022, with entries 1 of ann and 2 of ben. The model does not know what gives an issuer power:
// with such extensions the machine is alone.
func with2022(t *testing.T, extensions ...string) *world {
	t.Helper()
	w := newWorld(t, 4)
	for _, e := range extensions {
		w.alone = w.alone || e != "metadata-pointer" && e != "group-pointer"
	}
	w.mint = w.makeMint("2022", extensions...)
	w.Token2022 = map[intent.Key]bool{w.mint: true}

	payer := w.payer.PublicKey()
	w.ok(w.CreateVault(payer, w.founding))
	w.ok(w.AddPurse(payer, w.mint))
	for i, name := range []string{"ann", "ben"} {
		w.ok(w.OpenEntry(payer, w.mint, intent.Key(w.person(name).PublicKey()), uint32(i+1)))
	}
	return w
}

// refused runs an instruction that the token program must refuse, and that must change nothing in the vault.
func (w *world) refused(code uint32, ix solana.Instruction) {
	w.Helper()
	before := w.vaultNow()
	r := w.run(ix)
	if _, got, ok := r.Custom(); !ok || got != code {
		w.Fatalf("got %s, want the token program's error %d\n%v", r.Err, code, r.Logs)
	}
	equal(w, w.vaultNow().EventHash, before.EventHash)
}

func (w *world) depositWorks(amount uint64) solana.PublicKey {
	w.Helper()
	from := w.makeTokens("ann", amount)
	w.ok(w.Deposit(w.person("ann").PublicKey(), from, w.mint, 1, amount))
	equal(w, w.tokens(from), 0)
	equal(w, w.entry(1).Available, amount)
	return from
}

// Mints of Token-2022 go from deposit to withdrawal, also those whose extensions the founders have to accept, as long as their issuer does nothing.
func TestToken2022FromDepositToWithdrawal(t *testing.T) {
	t.Parallel()
	for name, extensions := range map[string][]string{
		"plain":        nil,
		"harmless":     {"metadata-pointer", "group-pointer"},
		"confidential": {"confidential-transfer"},
		"accepted":     {"transfer-fee", "close-authority", "default-state", "permanent-delegate", "transfer-hook", "metadata-pointer", "pausable"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := with2022(t, extensions...)
			w.depositWorks(100)
			w.settle(w.debits(vault.Pair{Entry: 1, Amount: 60}), w.credits(vault.Pair{Entry: 2, Amount: 60}))

			ben, to := w.person("ben").PublicKey(), w.makeTokens("ben", 0)
			w.ok(w.Request(ben, w.mint, 2, 60))
			w.settle()
			w.ok(w.Withdraw(ben, to, w.mint, 2))
			equal(t, w.tokens(to), 60)
			equal(t, w.tokens(w.purseNow().Tokens), 40)
		})
	}
}

// Founding reads the same extensions from the accounts that the real program makes, and refuses each of them until it is accepted.
func TestFoundingJudgesRealMints(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	for name := range w.extensions(solana.PublicKey{}, solana.PublicKey{}) {
		k := w.makeMint(name, name)
		data := w.account(solana.PublicKey(k)).Data
		m := intent.Mint{Mint: k, Symbol: "USD", Decimals: decimals, Token2022: true}
		err := network.CheckMint(&m, true, data)
		harmless := name == "metadata-pointer" || name == "group-pointer"
		if harmless != (err == nil) {
			t.Errorf("%s: got %v, want an error unless it is harmless", name, err)
		}

		m.Accepts = []string{name}
		if err := network.CheckMint(&m, true, data); err != nil {
			t.Errorf("%s, accepted: got %v, want no error", name, err)
		}
	}
	equal(t, inspect.CheckMint(&intent.Mint{}, nil) != nil, true)
}

// A fee that an issuer sets after founding is taken from no one in the vault: deposits are refused, and a withdrawal pays it out of its own amount.
func TestAFeeThatAppearsLater(t *testing.T) {
	t.Parallel()
	w := with2022(t, "transfer-fee")
	ann, issuer, mint := w.person("ann").PublicKey(), w.payer.PublicKey(), solana.PublicKey(w.mint)
	w.depositWorks(1000)
	le := binary.LittleEndian
	w.ok(token2022(le.AppendUint64([]byte{26, 5, 100, 0}, 1000), "ws", mint, issuer)) // one percent
	const newer = 166 + 4 + 64 + 8 + 18                                               // behind two authorities, what is withheld, and the older fee
	w.patch(mint, set64(newer, 0))                                                    // two epochs later

	from := w.makeTokens("ann", 500)
	w.fails(vault.TransferFee, w.Deposit(ann, from, w.mint, 1, 500))
	equal(t, w.tokens(from), 500)
	w.ok(w.Request(ann, w.mint, 1, 400))
	w.settle()
	w.ok(w.Withdraw(ann, from, w.mint, 1))
	equal(t, w.tokens(from), 500+396)
	equal(t, w.entry(1).Available, 600)
	equal(t, w.tokens(w.purseNow().Tokens), 600)
}

// A transfer hook that an issuer sets after founding stops deposits. Withdrawals hand on what it needs.
func TestAHookThatAppearsLater(t *testing.T) {
	t.Parallel()
	w := with2022(t, "transfer-hook")
	ann, issuer, mint := w.person("ann").PublicKey(), w.payer.PublicKey(), solana.PublicKey(w.mint)
	from := w.depositWorks(1000)
	hook := solana.ComputeBudget // a program that accepts whatever it is called with
	w.ok(token2022(join([]byte{36, 1}, hook[:]), "ws", mint, issuer))

	w.ok(w.Request(ann, w.mint, 1, 400))
	w.settle()
	if r := w.run(w.Withdraw(ann, from, w.mint, 1)); !r.Failed() {
		t.Fatal("got a withdrawal past the hook, want an error")
	}
	w.ok(w.Withdraw(ann, from, w.mint, 1, solana.Meta(hook)))
	equal(t, w.tokens(from), 400)
	if r := w.run(w.Deposit(ann, from, w.mint, 1, 400)); !r.Failed() {
		t.Fatal("got a deposit past the hook, want an error")
	}
	equal(t, w.entry(1).Available, 600)
}

// A transfer hook gets no signature from a withdrawal, also where it asks for the owner's: it could take the owner's other tokens with it. The
// vault lends none to Token-2022, and Token-2022 passes none on.
func TestAHookGetsNoSignature(t *testing.T) {
	t.Parallel()
	w := with2022(t, "transfer-hook")
	ann, issuer, mint, hook := w.person("ann").PublicKey(), w.payer.PublicKey(), solana.PublicKey(w.mint), relay()
	from := w.depositWorks(1000)
	w.ok(token2022(join([]byte{36, 1}, hook[:]), "ws", mint, issuer))

	// What a hook asks for stands in an account of its own, as spl_tlv_account_resolution writes it: here one account, ann, who signs.
	asks, _, err := solana.FindProgramAddress([][]byte{[]byte("extra-account-metas"), mint[:]}, hook)
	must(t, err)
	execute := []byte{105, 37, 101, 197, 75, 251, 102, 26}
	w.put(asks, hook, join(execute, []byte{39, 0, 0, 0, 1, 0, 0, 0}, []byte{0}, ann[:], []byte{1, 0}), sol)

	w.ok(w.Request(ann, w.mint, 1, 400))
	w.settle()
	w.ok(w.Withdraw(ann, from, w.mint, 1, solana.Meta(hook), solana.Meta(asks)))
	equal(t, w.tokens(from), 400)

	// The hook does refuse a signature, if it gets one.
	for _, signs := range []bool{false, true} {
		r := w.run(solana.NewInstruction(hook, solana.AccountMetaSlice{solana.NewAccountMeta(ann, false, signs)}, execute))
		if r.Failed() != signs {
			t.Errorf("the hook, called with a signature: %t: got %s, want an error with one alone", signs, r.Err)
		}
	}
}

// A hook may ask for the token program and for any account of the transfer, which a withdrawal
// cannot name a second time.
func TestAHookThatAsksForTheTransfersAccounts(t *testing.T) {
	t.Parallel()
	w := with2022(t, "transfer-hook")
	ann, mint, hook := w.person("ann").PublicKey(), solana.PublicKey(w.mint), solana.ComputeBudget
	from := w.depositWorks(1000)
	w.ok(token2022(join([]byte{36, 1}, hook[:]), "ws", mint, w.payer.PublicKey()))
	asks, _, err := solana.FindProgramAddress([][]byte{[]byte("extra-account-metas"), mint[:]}, hook)
	must(t, err)

	purse, _ := w.Purse(w.mint)
	for _, k := range []solana.PublicKey{solana.Token2022ProgramID, mint, w.purseNow().Tokens, from, purse} {
		list := []byte{105, 37, 101, 197, 75, 251, 102, 26, 39, 0, 0, 0, 1, 0, 0, 0, 0} // as in the test above
		w.put(asks, hook, join(list, k[:], []byte{0, 0}), sol)
		w.ok(w.Request(ann, w.mint, 1, 100))
		w.settle()
		w.ok(w.Withdraw(ann, from, w.mint, 1, solana.Meta(hook), solana.Meta(asks)))
	}
	equal(t, w.tokens(from), 500)
}

// An issuer that pauses its mint holds up deposits and withdrawals. Entries and requests stay as they are, and are paid afterwards.
func TestAPausedMint(t *testing.T) {
	t.Parallel()
	w := with2022(t, "pausable")
	ann, issuer, mint := w.person("ann").PublicKey(), w.payer.PublicKey(), solana.PublicKey(w.mint)
	from := w.depositWorks(1000)
	w.ok(w.Request(ann, w.mint, 1, 400))
	w.settle()
	w.ok(token2022([]byte{44, 1}, "ws", mint, issuer))

	const paused = 67
	w.refused(paused, w.Withdraw(ann, from, w.mint, 1))
	w.settle(w.debits(vault.Pair{Entry: 1, Amount: 60}), w.credits(vault.Pair{Entry: 2, Amount: 60}))
	w.ok(token2022([]byte{44, 2}, "ws", mint, issuer))
	w.ok(w.Withdraw(ann, from, w.mint, 1))
	equal(t, w.tokens(from), 400)
	equal(t, w.entry(1).Available+w.entry(2).Available, 600)
}

// A mint without supply can be closed and made anew with other extensions: only so does one that changes amounts appear after founding. The vault
// holds nothing of it then, and takes nothing.
func TestAMintThatIsMadeAnew(t *testing.T) {
	t.Parallel()
	w := with2022(t, "close-authority")
	ann, issuer, mint := w.person("ann").PublicKey(), w.payer.PublicKey(), solana.PublicKey(w.mint)
	from := w.makeTokens("ann", 0)
	w.ok(token2022([]byte{9}, "wws", mint, w.person("ben").PublicKey(), issuer))
	w.fails(vault.BadMint, w.Deposit(ann, from, w.mint, 1, 1))

	equal(t, w.makeMint("2022", "transfer-fee"), w.mint)
	w.ok(token2022(binary.LittleEndian.AppendUint64([]byte{26, 5, 100, 0}, 1000), "ws", mint, issuer))
	const newer = 166 + 4 + 64 + 8 + 18
	w.patch(mint, set64(newer, 0))
	from = w.makeTokens("ben", 500)
	const invalidState = 13 // the purse's tokens have no room for a fee
	w.refused(invalidState, w.Deposit(w.person("ben").PublicKey(), from, w.mint, 2, 500))
	equal(t, w.tokens(from), 500)
}

// Metadata may be written into a mint at any time, and change nothing.
func TestMetadataThatAppearsLater(t *testing.T) {
	t.Parallel()
	w := with2022(t, "metadata-pointer")
	issuer, mint := w.payer.PublicKey(), solana.PublicKey(w.mint)
	text := func(s string) []byte { return append(binary.LittleEndian.AppendUint32(nil, uint32(len(s))), s...) }
	initialize := []byte{210, 225, 30, 162, 88, 184, 77, 141} // of spl_token_metadata_interface
	write := token2022(join(initialize, text("A dollar"), text("USD"), text("https://example.org")), "wrrs", mint, issuer, mint, issuer)

	w.real([]solana.Instruction{write}, mint)
	got, err := network.MintExtensions(w.account(mint).Data)
	must(t, err)
	equal(t, len(got), 2)
	w.depositWorks(100)
}
