package node

import (
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A wallet asks for a draft with a fee, and signs it too late.
func TestAPricedDraftIsCappedAndItsExpiryIsReported(t *testing.T) {
	w := onLocalnet(t, 1, true)
	w.start(0)
	w.seenChain()
	ctx, cl, me := t.Context(), w.dial(0), w.people[0]
	w.must(w.client.Airdrop(ctx, solana.LAMPORTS_PER_SOL, solana.PublicKey(me.Public)))

	const most = 700
	asked := client.VaultMove{Move: client.MoveRequest, Wallet: me.Public, Mint: w.mint, Amount: 5}
	plain, err := cl.DraftMove(ctx, asked)
	w.must(err)
	priced, err := cl.DraftMoveWith(ctx, asked, client.DraftOptions{MaxPriorityFee: most, Expired: 1})
	w.must(err)
	if plain.PriorityFee != 0 || priced.PriorityFee != most || priced.Cost != plain.Cost+most {
		t.Errorf("got the drafts %+v and %+v, want a priority fee of %d in the second alone", plain, priced, most)
	}

	m := wallet.Move{Tag: vault.TagRequest, Wallet: me.Public, Mint: w.mint, Entry: *plain.Entry, Amount: 5}
	w.must(wallet.CheckMove(w.addr, m, plain.Transaction))
	m.MaxPriorityFee = new(uint64(most))
	w.must(wallet.CheckMove(w.addr, m, priced.Transaction))

	sig := w.signDraft(me, priced)
	w.must(w.server.Advance(160))

	if _, err := cl.SendMove(ctx, priced.Transaction); err == nil || !strings.Contains(err.Error(), "expired before") {
		t.Errorf("sending it: got %v, want its expiry", err)
	}
	if got, err := cl.MoveState(ctx, sig.String()); err != nil || got.State != "failed" || !got.Expired {
		t.Errorf("its state: got %+v, %v, want it failed and expired", got, err)
	}
}

// signDraft puts a wallet's signature into a draft.
func (w *onChain) signDraft(by *testWallet, draft *client.VaultDraft) solana.Signature {
	w.t.Helper()
	sig, err := solana.PrivateKey(by.Key).Sign(draft.Transaction[1+len(solana.Signature{}):])
	w.must(err)
	copy(draft.Transaction[1:], sig[:])
	return sig
}

func TestANodeWrapsSOLOnlyOnRequest(t *testing.T) {
	w := onLocalnet(t, 1, true)
	ctx, me := t.Context(), w.people[0]
	w.mint = intent.Key(solana.WrappedSol)
	w.file.Mints = []intent.Mint{{Mint: w.mint, Symbol: "SOL", Decimals: 9}}
	w.net, w.addr = w.file.Intents(), chain.Addresses(w.file)
	w.client = wallet.New(wallet.Config{SignAgain: true, RPC: w.raw, Addresses: w.addr})

	w.must(w.client.CreateVaultBy(ctx, w.payer, chain.Founding(w.file)))
	w.must(w.client.AddPurseBy(ctx, w.payer, w.mint))
	w.must(w.client.Airdrop(ctx, solana.LAMPORTS_PER_SOL, solana.PublicKey(me.Public)))
	entries, err := w.client.OpenEntriesBy(ctx, w.payer, w.mint, []intent.Key{me.Public})
	w.must(err)
	w.start(0)
	w.seenChain()

	cl, wrap := w.dial(0), client.DraftOptions{Wrap: true}
	asked := client.VaultMove{Move: client.MoveDeposit, Wallet: me.Public, Mint: w.mint, Amount: 1e9}
	if _, err := cl.DraftMoveWith(ctx, asked, wrap); err == nil || !strings.Contains(err.Error(), "has 1 SOL") {
		t.Errorf("wrapping all SOL: got %v, want a refusal that leaves some for the fee", err)
	}
	asked.Amount = 5e8
	if _, err := cl.DraftMove(ctx, asked); err == nil || !strings.Contains(err.Error(), "has 0 SOL outside") {
		t.Errorf("without wrap: got %v, want a refusal for lack of tokens", err)
	}

	draft, err := cl.DraftMoveWith(ctx, asked, wrap)
	w.must(err)
	m := wallet.Move{Tag: vault.TagDeposit, Wallet: me.Public, Mint: w.mint, Entry: entries[me.Public], Amount: 5e8}
	m.Extended, m.Wrap = true, true
	w.must(wallet.CheckMove(w.addr, m, draft.Transaction))

	w.signDraft(me, draft)
	_, err = cl.SendMove(ctx, draft.Transaction)
	w.must(err)
	w.wait("the deposit has arrived", func() bool {
		e, err := w.client.EntryAt(ctx, w.mint, m.Entry)
		return err == nil && e.Available == m.Amount
	})
}
