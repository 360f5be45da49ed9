package wallet_test

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

var update = flag.Bool("update", false, "write docs/spec/vectors/moves.json anew")

// signed plays the wallet: it signs what it is given.
func signed(t *testing.T, owner solana.PrivateKey, raw []byte) []byte {
	t.Helper()
	tx, err := solana.TransactionFromBytes(raw)
	must(t, err)
	tx.Signatures = nil
	_, err = tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &owner })
	must(t, err)
	out, err := tx.MarshalBinary()
	must(t, err)
	return out
}

// world is a vault with one mint, and an owner who has SOL and tokens.
type world struct {
	client *wallet.Client
	at     vault.Addresses
	owner  solana.PrivateKey
	mint   intent.Key
}

func newWorld(t *testing.T) *world {
	t.Helper()
	_, client := start(t)

	return newWorldAt(t, client)
}

func newWorldAt(t *testing.T, client *rpc.Client) *world {
	t.Helper()
	program, f := localnet.DefaultVaultProgram(), founding()
	w := &world{at: vault.NewAddresses(intent.Key(program), f.Hash(program)), owner: key(7), mint: intent.Key(key(2).PublicKey())}
	w.client = wallet.New(wallet.Config{RPC: client, Addresses: w.at})
	payer := key(1)
	must(t, w.client.Airdrop(t.Context(), 10*solana.LAMPORTS_PER_SOL, payer.PublicKey(), w.owner.PublicKey()))
	must(t, w.client.CreateMintBy(t.Context(), payer, key(2), 6))
	must(t, w.client.CreateVaultBy(t.Context(), payer, f))
	must(t, w.client.AddPurseBy(t.Context(), payer, w.mint))
	must(t, w.client.Mint(t.Context(), payer, w.mint, []wallet.Grant{{Owner: w.owner.PublicKey(), Amount: 100}}))
	return w
}

// relay signs and relays a transaction, and waits for its fate.
func (w *world) relay(t *testing.T, u *wallet.Unsigned, err error) error {
	t.Helper()
	must(t, err)
	sig, err := w.client.Relay(t.Context(), signed(t, w.owner, u.Bytes))
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for ctx.Err() == nil {
		state, err := w.client.TransactionState(ctx, sig)
		if err != nil || state == rpc.ConfirmationStatusConfirmed || state == rpc.ConfirmationStatusFinalized {
			return err
		}
	}
	return ctx.Err()
}

// A wallet whose key is elsewhere deposits and withdraws with transactions that it only signs.
func TestTransactionsThatAreSignedElsewhere(t *testing.T) {
	t.Parallel()

	w := newWorld(t)
	ctx, me := t.Context(), intent.Key(w.owner.PublicKey())
	if n, found, err := w.client.FindNewest(ctx, me, w.mint, func(vault.Entry) bool { return true }); err != nil || found {
		t.Fatalf("before the entry is open: got entry %d, %v, %v; want none", n, found, err)
	}

	build := func(m wallet.Move) (*wallet.Unsigned, error) {
		m.Wallet, m.Mint = me, w.mint
		return w.client.Unsigned(ctx, m)
	}
	u, err := build(wallet.Move{Tag: vault.TagOpenEntry, Owner: me})
	must(t, w.relay(t, u, err))
	entry, found, err := w.client.FindNewest(ctx, me, w.mint, func(vault.Entry) bool { return true })
	if err != nil || !found || entry == 0 {
		t.Fatalf("after it is open: got entry %d, %v, %v; want one behind that of the fees", entry, found, err)
	}

	u, err = build(wallet.Move{Tag: vault.TagDeposit, Entry: entry, Amount: 60})
	must(t, w.relay(t, u, err))
	u, err = build(wallet.Move{Tag: vault.TagRequest, Entry: entry, Amount: 50})
	must(t, w.relay(t, u, err))
	u, err = build(wallet.Move{Tag: vault.TagCancel, Entry: entry})
	must(t, w.relay(t, u, err))
	u, err = build(wallet.Move{Tag: vault.TagRequest, Entry: entry, Amount: 20})
	must(t, w.relay(t, u, err))

	locked := new(wallet.FailedError)
	for err = vault.Locked; err != nil; {
		u, draft := build(wallet.Move{Tag: vault.TagWithdraw, Entry: entry})
		if err = w.relay(t, u, draft); err != nil && (!errors.As(err, &locked) || locked.Code != vault.Locked) {
			t.Fatalf("withdrawing before the delay has passed: got %v, want %v", err, vault.Locked)
		}
	}

	got, err := w.client.TokenBalance(ctx, w.owner.PublicKey(), w.mint)
	must(t, err)
	e, err := w.client.EntryAt(ctx, w.mint, entry)
	must(t, err)
	if got != 100-60+20 || e.Available != 40 || e.Owner != me {
		t.Errorf("got %d tokens and %+v; want 60 outside the vault and 40 in the owner's entry", got, e)
	}

	u, err = build(wallet.Move{Tag: vault.TagRequest, Entry: entry, Amount: vault.Everything})
	must(t, w.relay(t, u, err))
	for err = vault.Locked; err != nil; {
		u, draft := build(wallet.Move{Tag: vault.TagWithdraw, Entry: entry})
		if err = w.relay(t, u, draft); err != nil && (!errors.As(err, &locked) || locked.Code != vault.Locked) {
			t.Fatalf("withdrawing everything before the delay has passed: got %v, want %v", err, vault.Locked)
		}
	}
	u, err = build(wallet.Move{Tag: vault.TagCloseEntry, Entry: entry, Payer: e.Payer})
	must(t, w.relay(t, u, err))
	if e, err := w.client.EntryAt(ctx, w.mint, entry); err == nil {
		t.Errorf("after the closing: got %+v, want no entry %d", e, entry)
	}
}

// Nothing but signed transactions of wallets with this vault passes.
func TestWhatIsNotRelayed(t *testing.T) {
	at := vault.NewAddresses(intent.Key(localnet.DefaultVaultProgram()), intent.Hash{1})
	other := vault.NewAddresses(intent.Key(at.Program), intent.Hash{2})
	c := wallet.New(wallet.Config{Addresses: at})
	owner, mint := key(7), intent.Key{3}
	me := owner.PublicKey()
	build := func(ixs ...solana.Instruction) []byte {
		raw, err := wallet.UnsignedBytes(solana.Hash{4}, me, ixs...)
		must(t, err)
		return signed(t, owner, raw)
	}

	deposit := at.Deposit(me, at.Associated(me, mint), mint, 1, 5)
	good := build(deposit)
	if _, err := c.ParseMove(good); err != nil {
		t.Fatalf("a deposit: got %v, want none", err)
	}

	unsigned, err := wallet.UnsignedBytes(solana.Hash{4}, me, deposit)
	must(t, err)

	for name, raw := range map[string][]byte{
		"nothing":              nil,
		"noise":                {1, 2, 3},
		"too long":             append(good, make([]byte, 1232)...),
		"unsigned":             unsigned,
		"a transfer of SOL":    build(system.NewTransferInstruction(1, me, key(8).PublicKey()).Build()),
		"a transfer beside it": build(deposit, system.NewTransferInstruction(1, me, key(8).PublicKey()).Build()),
		"of another vault":     build(other.Deposit(me, at.Associated(me, mint), mint, 1, 5)),
		"of a settler":         build(at.Drop()),
		"none with the vault":  build(wallet.CreateAssociated(at, me, mint)),
	} {
		if _, err := c.ParseMove(raw); !errors.Is(err, wallet.ErrForeign) {
			t.Errorf("%s: got %v, want %v", name, err, wallet.ErrForeign)
		}
	}
}

// FuzzRelay: no bytes that a client sends make the node panic.
func FuzzRelay(f *testing.F) {
	at := vault.NewAddresses(intent.Key(localnet.DefaultVaultProgram()), intent.Hash{1})
	c := wallet.New(wallet.Config{Addresses: at})
	raw, err := wallet.UnsignedBytes(solana.Hash{4}, key(7).PublicKey(), at.Drop())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(raw)
	f.Fuzz(func(t *testing.T, raw []byte) {
		if tx, err := c.ParseMove(raw); err == nil && len(tx.Signatures) > 2 {
			t.Errorf("%x passes with %d signatures, want at most 2", raw, len(tx.Signatures))
		}
	})
}

// A move is a transaction of docs/spec/vectors/moves.json, by which clients in other languages check what a node gives them to sign.
type move struct {
	Move        string      `json:"move"`
	Wallet      intent.Key  `json:"wallet"`
	Mint        intent.Key  `json:"mint"`
	Item        bool        `json:"item,omitempty"`  // the mint is that of an item
	Owner       *intent.Key `json:"owner,omitempty"` // of the opened entry, where it is not the wallet's own
	Entry       uint32      `json:"entry,omitempty"`
	Amount      uint64      `json:"amount,omitempty"`
	Transaction string      `json:"transaction"`
}

// vectorMoves returns the moves of the vectors, and the addresses of the network of docs/spec/vectors/network.json.
func vectorMoves(t *testing.T) (vault.Addresses, []move, []wallet.Move) {
	t.Helper()
	var network struct {
		File struct {
			Program intent.Key `json:"program_id"`
			Mints   []struct{ Mint intent.Key }
		}
		Hash intent.Hash
	}
	b, err := os.ReadFile("../../docs/spec/vectors/network.json")
	must(t, err)
	must(t, json.Unmarshal(b, &network))

	mint, owner, payee := network.File.Mints[0].Mint, intent.Key(key(7).PublicKey()), intent.Key(key(8).PublicKey())
	shown := []move{{Move: "open"}, {Move: "open", Owner: &payee}, {Move: "deposit", Entry: 9, Amount: 1_500_000}, {Move: "request", Entry: 9, Amount: 700},
		{Move: "cancel", Entry: 9}, {Move: "withdraw", Entry: 9}, {Move: "close", Entry: 9}}
	tags := map[string]vault.Tag{"open": vault.TagOpenEntry, "deposit": vault.TagDeposit, "request": vault.TagRequest, "cancel": vault.TagCancel, "withdraw": vault.TagWithdraw, "close": vault.TagCloseEntry}
	var moves []wallet.Move
	for i := range shown {
		m := &shown[i]
		m.Wallet, m.Mint = owner, mint
		made := wallet.Move{Tag: tags[m.Move], Wallet: owner, Mint: mint, Owner: owner, Entry: 9, Amount: m.Amount, Payer: payee}
		if m.Owner != nil {
			made.Owner = *m.Owner
		}
		moves = append(moves, made)
	}

	item := intent.Key(key(10).PublicKey())
	for _, m := range []wallet.Move{
		{Tag: vault.TagDepositItem}, {Tag: vault.TagRequestItem}, {Tag: vault.TagCancelItem}, {Tag: vault.TagWithdrawItem},
		{Tag: vault.TagDepositItem, Token2022: true}, {Tag: vault.TagWithdrawItem, Token2022: true},
	} {
		m.Wallet, m.Mint = owner, item
		moves = append(moves, m)
		name := map[vault.Tag]string{vault.TagDepositItem: "deposit", vault.TagRequestItem: "request", vault.TagCancelItem: "cancel", vault.TagWithdrawItem: "withdraw"}[m.Tag]
		shown = append(shown, move{Move: name, Wallet: owner, Mint: item, Item: true})
	}

	return vault.NewAddresses(network.File.Program, network.Hash), shown, moves
}

// TestMoveVectors pins the transactions of moves.
func TestMoveVectors(t *testing.T) {
	at, list, moves := vectorMoves(t)
	for i, m := range moves {
		ixs, err := m.Instructions(at)
		must(t, err)
		raw, err := wallet.UnsignedBytes(solana.Hash{4}, solana.PublicKey(m.Wallet), ixs...)
		must(t, err)
		list[i].Transaction = hex.EncodeToString(raw)
	}

	got, err := json.MarshalIndent(list, "", " ")
	must(t, err)
	got = append(got, '\n')
	const file = "../../docs/spec/vectors/moves.json"
	if *update {
		must(t, os.WriteFile(file, got, 0o644))
	}

	want, err := os.ReadFile(file)
	must(t, err)
	if string(want) != string(got) {
		t.Errorf("%s differs from what this package builds; run go test ./chain/wallet -run TestMoveVectors -update", file)
	}
}
