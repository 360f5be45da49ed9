package svm_test

import (
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

func TestADepositAsksForLittleMoreThanItUses(t *testing.T) {
	onBothRevisions(t, func(t *testing.T, d *desk) {
		ann, mint, payer := key(annKey), pub(mintKey), key(payerKey)
		must(t, d.wallet.Mint(d.ctx, payer, mint, []wallet.Grant{{Owner: ann.PublicKey(), Amount: 5}}))
		entries, err := d.wallet.OpenEntriesBy(d.ctx, payer, mint, []intent.Key{pub(annKey)})
		must(t, err)

		var sig solana.Signature
		client := wallet.New(wallet.Config{RPC: d.client, Addresses: d.at, Landed: func(s solana.Signature) { sig = s }})
		five := []wallet.EntryAmount{{Owner: ann, Entry: entries[pub(annKey)], Amount: 5}}
		must(t, client.Deposit(d.ctx, payer, mint, five))

		r, err := d.client.GetTransaction(d.ctx, sig, &rpc.GetTransactionOpts{
			Encoding: solana.EncodingBase64, Commitment: rpc.CommitmentConfirmed, MaxSupportedTransactionVersion: new(uint64(1)),
		})
		must(t, err)
		tx, err := solana.TransactionFromBytes(r.Transaction.GetBinary())
		must(t, err)

		used, limit := *r.Meta.ComputeUnitsConsumed, uint64(*tx.Message.TransactionConfig.ComputeUnitLimit)
		t.Logf("%d of %d units", used, limit)
		if limit > 2*used+5_000 {
			t.Errorf("the deposit asks for %d units and uses %d, want at most twice that and 5,000", limit, used)
		}
	})
}

func TestPlainSOLGoesInAndComesOut(t *testing.T) {
	const amount, kept = 300_000_000, 1_000
	sol := intent.Key(solana.WrappedSol)
	onBothRevisions(t, func(t *testing.T, d *desk) {
		ann, own := key(annKey), d.at.Associated(pubKey(annKey), sol)
		must(t, d.wallet.Airdrop(d.ctx, solana.LAMPORTS_PER_SOL, ann.PublicKey()))
		must(t, d.wallet.AddPurseBy(d.ctx, key(payerKey), sol))
		entries, err := d.wallet.OpenEntriesBy(d.ctx, key(payerKey), sol, []intent.Key{pub(annKey)})
		must(t, err)

		entry := entries[pub(annKey)]
		client := wallet.New(wallet.Config{RPC: d.client, Addresses: d.at, MaxPriorityFee: new(uint64(0))}).Wrapping()
		has := func(step string, transactions, inVault, wrapped uint64) {
			t.Helper()
			lamports, err := client.Lamports(d.ctx, ann.PublicKey())
			must(t, err)
			account, err := client.Lamports(d.ctx, own)
			must(t, err)
			tokens, err := client.TokenBalance(d.ctx, ann.PublicKey(), sol)
			must(t, err)

			want := solana.LAMPORTS_PER_SOL - transactions*chain.UsualFee - inVault
			if lamports+account != want || tokens != wrapped || wrapped == 0 && account != 0 {
				t.Errorf("%s: got %d lamports and %d in a token account of %d tokens, want %d in all and %d tokens",
					step, lamports, account, tokens, want, wrapped)
			}
		}
		request := func(amount uint64) {
			must(t, client.Request(d.ctx, nil, sol, []wallet.EntryAmount{{Owner: ann, Entry: entry, Amount: amount}}))
		}

		must(t, client.Deposit(d.ctx, nil, sol, []wallet.EntryAmount{{Owner: ann, Entry: entry, Amount: amount}}))
		has("after the deposit", 1, amount, 0)
		request(kept)
		must(t, d.relayed(d.wallet, ann, wallet.Move{Tag: vault.TagWithdraw, Mint: sol, Entry: entry}))
		has("after a withdrawal that does not unwrap", 3, amount-kept, kept)

		must(t, d.relayed(d.wallet, ann, wallet.Move{
			Tag: vault.TagDeposit, Mint: sol, Entry: entry, Amount: 2 * kept, Wrap: true, MaxPriorityFee: new(uint64(0)),
		}))
		request(amount + kept)
		must(t, client.Withdraw(d.ctx, nil, sol, ann, entry))
		has("after the last withdrawal", 6, 0, 0)
	})
}
