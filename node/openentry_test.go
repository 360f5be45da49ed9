package node

import (
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A payee without an entry is refused with the way to open one. Anyone opens it through a node, and then the payment settles.
func TestAnEntryForAnotherWallet(t *testing.T) {
	w := onLocalnet(t, 4, true)
	for i := range 4 {
		w.start(i)
	}
	w.seenChain()
	ctx, cl := t.Context(), w.dial(0)
	payer, payee := w.people[0], &testWallet{Key: seedKey("stranger", 0)}
	payee.Public = publicOf(payee.Key)

	got, err := cl.Submit(ctx, []*intent.Signed{w.pay(payer, payee, 5)})
	if err != nil || got[0].Code != intent.NoEntry || got[0].Field != "to" || !strings.Contains(got[0].Remedy, "paradox wallet open "+payee.Public.String()) ||
		!strings.Contains(got[0].Remedy, "/api/vault/drafts") || !strings.Contains(got[0].Remedy, "an exchange does not") {
		t.Fatalf("got %+v, %v, want %s of the payee with the command and the path that open an entry", got, err, intent.NoEntry)
	}

	open := client.VaultMove{Move: client.MoveOpen, Wallet: payer.Public, Mint: w.mint, Owner: &payee.Public}
	if _, err := cl.DraftMove(ctx, open); err == nil || !strings.Contains(err.Error(), "the wallet has 0 SOL") {
		t.Errorf("without SOL: got %v, want that named", err)
	}

	w.must(w.client.Airdrop(ctx, solana.LAMPORTS_PER_SOL, solana.PublicKey(payer.Public)))
	d, err := cl.DraftMove(ctx, open)
	w.must(err)
	w.must(wallet.CheckMove(w.addr, wallet.Move{Tag: vault.TagOpenEntry, Wallet: payer.Public, Mint: w.mint, Owner: payee.Public}, d.Transaction))
	sent, err := cl.SendMove(ctx, signTransaction(t, solana.PrivateKey(payer.Key), d.Transaction))
	w.must(err)
	w.wait("the entry is open", func() bool {
		a, err := w.client.Account(ctx, payee.Public, w.mint)
		return err == nil && a.Open
	})
	if s, err := cl.MoveState(ctx, sent.Signature); err != nil || s.State != "confirmed" && s.State != "finalized" {
		t.Errorf("got %+v, %v, want the transaction confirmed", s, err)
	}

	w.seenChain()
	w.settled(w.take(0, w.pay(payer, payee, 5)))
	w.wait("the payee has what was paid", func() bool {
		is, err := cl.Wallet(ctx, payee.Public)
		return err == nil && len(is.Entries) == 1 && is.Entries[0].Balance == 5
	})
	w.closes(cl, payer, payee)
}

// closes has the payee close its entry through a node, with transactions that it only signs. The rent goes back to the payer.
func (w *onChain) closes(cl *client.Client, payer, payee *testWallet) {
	w.t.Helper()
	ctx := w.t.Context()
	w.must(w.client.Airdrop(ctx, solana.LAMPORTS_PER_SOL, solana.PublicKey(payee.Public)))
	try := func(m client.VaultMove) error {
		m.Wallet, m.Mint = payee.Public, w.mint
		d, err := cl.DraftMove(ctx, m)
		if err == nil {
			_, err = cl.SendMove(ctx, signTransaction(w.t, solana.PrivateKey(payee.Key), d.Transaction))
		}
		return err
	}

	had, err := w.client.Lamports(ctx, solana.PublicKey(payer.Public))
	w.must(err)
	if err := try(client.VaultMove{Move: client.MoveClose}); err == nil || !strings.Contains(err.Error(), "request 18446744073709551615 base units first") {
		w.t.Errorf("closing without a request: got %v, want the request named", err)
	}

	w.must(try(client.VaultMove{Move: client.MoveRequest, Amount: vault.Everything}))
	w.wait("the payee has taken what it had", func() bool {
		_ = try(client.VaultMove{Move: client.MoveWithdraw}) // refused until a height knows the request
		a, err := w.client.Account(ctx, payee.Public, w.mint)
		return err == nil && a.Tokens == 5
	})
	open := client.VaultMove{Move: client.MoveOpen, Wallet: payer.Public, Mint: w.mint, Owner: &payee.Public}
	if _, err := cl.DraftMove(ctx, open); err == nil || !strings.Contains(err.Error(), "is closing its entry") {
		w.t.Errorf("opening an entry for a wallet that closes one: got %v, want that named", err)
	}

	w.seenChain()
	got, err := cl.Submit(ctx, []*intent.Signed{w.pay(payer, payee, 5)})
	if err != nil || got[0].Code != intent.NoEntry || !got[0].Closing || !strings.HasPrefix(got[0].Remedy, "Ask the payee to keep it: paradox wallet cancel") {
		w.t.Errorf("a payment to a wallet that closes its entry: got %+v, %v, want %s with the payee's choice as remedy", got, err, intent.NoEntry)
	}

	w.wait("the entry is closed", func() bool {
		_ = try(client.VaultMove{Move: client.MoveClose})
		a, err := w.client.Account(ctx, payee.Public, w.mint)
		return err == nil && !a.Open
	})
	has, err := w.client.Lamports(ctx, solana.PublicKey(payer.Public))
	w.must(err)
	if has <= had {
		w.t.Errorf("the payer has %d lamports, want more than %d: the rent is back", has, had)
	}
	w.wait("the nodes know it", func() bool {
		is, err := cl.Wallet(ctx, payee.Public)
		return err == nil && len(is.Entries) == 0
	})
}

// signTransaction plays a wallet that signs what it is given.
func signTransaction(t testing.TB, key solana.PrivateKey, raw []byte) []byte {
	t.Helper()
	tx, err := solana.TransactionFromBytes(raw)
	if err != nil {
		t.Fatal(err)
	}
	tx.Signatures = nil
	if _, err := tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &key }); err != nil {
		t.Fatal(err)
	}
	signed, err := tx.MarshalBinary()
	if err != nil {
		t.Fatal(err)
	}
	return signed
}
