package svm_test

import (
	"errors"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
)

const sponsorKey = 790

func (d *desk) lamportsOf(who uint64) int64 {
	d.t.Helper()
	n, err := d.wallet.Lamports(d.ctx, pubKey(who))
	must(d.t, err)

	return int64(n)
}

// cosigned returns ann's move as the wallet and then the sponsor have checked and signed it.
func (d *desk) cosigned(m wallet.Move) ([]byte, wallet.Sponsorship) {
	d.t.Helper()

	m.Wallet = pub(annKey)
	m.FeePayer = pub(sponsorKey)
	m.MaxPriorityFee = new(uint64(wallet.DefaultMaxPriorityFee))
	m.Expired = 1 // so that it has a price

	draft, err := d.wallet.Unsigned(d.ctx, m)
	must(d.t, err)
	must(d.t, wallet.CheckMove(d.at, m, draft.Bytes))
	raw, err := wallet.Sign(draft.Bytes, key(annKey))
	must(d.t, err)

	policy := wallet.SponsorPolicy{Sponsor: m.FeePayer, MaxPriorityFee: wallet.DefaultMaxPriorityFee, MaxGift: 5e6}
	s, err := wallet.CheckSponsored(d.at, policy, raw)
	must(d.t, err)
	raw, err = wallet.Sign(raw, key(sponsorKey))
	must(d.t, err)

	return raw, s
}

// sponsored makes a move of ann's. The sponsor must lose so much less than the check said it could.
func (d *desk) sponsored(m wallet.Move, less int64) {
	d.t.Helper()

	before := d.lamportsOf(sponsorKey)
	raw, s := d.cosigned(m)
	sig, err := d.wallet.Relay(d.ctx, raw)
	must(d.t, err)

	d.await("the transaction is confirmed", func(*vault.Vault, vault.Clock) bool {
		state, err := d.wallet.TransactionState(d.ctx, sig)
		must(d.t, err)

		return state == rpc.ConfirmationStatusConfirmed || state == rpc.ConfirmationStatusFinalized
	})

	if lost := before - d.lamportsOf(sponsorKey); lost != int64(s.Cost)-less {
		d.t.Errorf("%s: the sponsor lost %d lamports, want %d less than the bound of %d", m.Tag, lost, less, s.Cost)
	}
}

func TestASponsorLosesNoMoreThanItsCheckSays(t *testing.T) {
	const entryRent, pageHeaderRent, itemRent = 751_680, 1_224_960, 4_043_760

	onBothRevisions(t, func(t *testing.T, d *desk) {
		mint := pub(mintKey)
		own := d.at.Associated(pubKey(annKey), mint)
		move := func(tag vault.Tag, amount uint64) wallet.Move {
			return wallet.Move{Tag: tag, Mint: mint, Owner: pub(annKey), Entry: 1, Amount: amount, Payer: pub(sponsorKey)}
		}

		must(t, d.wallet.Airdrop(d.ctx, solana.LAMPORTS_PER_SOL, pubKey(sponsorKey)))
		must(t, d.wallet.Mint(d.ctx, key(payerKey), mint, []wallet.Grant{{Owner: pubKey(annKey), Amount: 100}}))
		must(t, d.wallet.CreateItem(d.ctx, key(payerKey), key(itemKey), pubKey(annKey)))

		d.sponsored(move(vault.TagOpenEntry, 0), pageHeaderRent)
		d.sponsored(move(vault.TagDeposit, 100), 0)
		d.do([]solana.PrivateKey{key(annKey)}, solana.NewInstruction(solana.TokenProgramID, solana.AccountMetaSlice{
			solana.Meta(own).WRITE(), solana.Meta(pubKey(payerKey)).WRITE(), solana.Meta(pubKey(annKey)).SIGNER(),
		}, []byte{9})) // The token account is closed, so that the first withdrawal needs a new one.

		d.sponsored(move(vault.TagRequest, 10), 0)
		d.sponsored(move(vault.TagCancel, 0), 0)
		d.sponsored(move(vault.TagRequest, 20), 0)
		d.sponsored(move(vault.TagWithdraw, 0), 0)
		d.sponsored(move(vault.TagRequest, vault.Everything), 0)
		d.sponsored(move(vault.TagWithdraw, 0), 0)
		d.sponsored(move(vault.TagCloseEntry, 0), entryRent)
		d.wantTokens(annKey, mint, 100)

		for _, tag := range []vault.Tag{vault.TagDepositItem, vault.TagRequestItem, vault.TagCancelItem} {
			d.sponsored(wallet.Move{Tag: tag, Mint: pub(itemKey)}, 0)
		}

		if got := d.lamportsOf(annKey); got != 0 {
			t.Errorf("the wallet has %d lamports, want 0", got)
		}

		d.sponsored(wallet.Move{Tag: vault.TagRequestItem, Mint: pub(itemKey)}, 0)
		d.sponsored(wallet.Move{Tag: vault.TagWithdrawItem, Mint: pub(itemKey)}, 0)

		if got := d.lamportsOf(annKey); got != itemRent {
			t.Errorf("after the item's withdrawal, the wallet has %d lamports, want its rent of %d", got, itemRent)
		}
	})
}

func TestAnOwnerLeavesWithoutItsSponsor(t *testing.T) {
	onBothRevisions(t, func(t *testing.T, d *desk) {
		mint := pub(mintKey)

		must(t, d.wallet.Airdrop(d.ctx, solana.LAMPORTS_PER_SOL, pubKey(sponsorKey)))
		must(t, d.wallet.Mint(d.ctx, key(payerKey), mint, []wallet.Grant{{Owner: pubKey(annKey), Amount: 100}}))
		d.sponsored(wallet.Move{Tag: vault.TagOpenEntry, Mint: mint, Owner: pub(annKey)}, 1_224_960)
		d.sponsored(wallet.Move{Tag: vault.TagDeposit, Mint: mint, Entry: 1, Amount: 100}, 0)

		// The sponsor signs nothing more, and empties the account to which the entry's rent would return.
		must(t, d.wallet.SendSigned(d.ctx, key(payerKey), []solana.PrivateKey{key(sponsorKey)},
			system.NewTransferInstruction(uint64(d.lamportsOf(sponsorKey)), pubKey(sponsorKey), pubKey(payerKey)).Build()))
		must(t, d.wallet.Airdrop(d.ctx, 5_000_000, pubKey(annKey)))

		d.request(mint, 1, vault.Everything)
		must(t, d.wallet.Close(d.ctx, nil, mint, key(annKey), 1))
		d.wantTokens(annKey, mint, 100)

		if e, err := d.wallet.EntryAt(d.ctx, mint, 1); !errors.Is(err, wallet.ErrNoEntry) {
			t.Errorf("got the entry %+v, %v, want it closed", e, err)
		}
	})
}
