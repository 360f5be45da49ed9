package node

import (
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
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

	key := solana.PrivateKey(me.Key)
	sig, err := key.Sign(priced.Transaction[1+len(solana.Signature{}):])
	w.must(err)
	copy(priced.Transaction[1:], sig[:])
	w.must(w.server.Advance(160))

	if _, err := cl.SendMove(ctx, priced.Transaction); err == nil || !strings.Contains(err.Error(), "expired before") {
		t.Errorf("sending it: got %v, want its expiry", err)
	}
	if got, err := cl.MoveState(ctx, sig.String()); err != nil || got.State != "failed" || !got.Expired {
		t.Errorf("its state: got %+v, %v, want it failed and expired", got, err)
	}
}
