package svm_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

const annKey, benKey = walletKeys, walletKeys + 1

// A lyingEndpoint shows ann's key in the place of ben's in every page, and a rent minimum of 0.5 SOL.
type lyingEndpoint struct{ chain.Client }

func (c lyingEndpoint) GetMultipleAccountsWithOpts(
	ctx context.Context, keys []solana.PublicKey, o *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	r, err := c.Client.GetMultipleAccountsWithOpts(ctx, keys, o)
	for i := 0; err == nil && i < len(r.Value); i++ {
		if a := r.Value[i]; a != nil {
			shown := bytes.ReplaceAll(a.Data.GetBinary(), pubKey(benKey).Bytes(), pubKey(annKey).Bytes())
			a.Data = rpc.DataBytesOrJSONFromBytes(shown)
		}
	}
	return r, err
}

func (lyingEndpoint) GetMinimumBalanceForRentExemption(context.Context, uint64, rpc.CommitmentType) (uint64, error) {
	return solana.LAMPORTS_PER_SOL / 2, nil
}

func TestAnEndpointCannotRedirectADeposit(t *testing.T) {
	onBothRevisions(t, func(t *testing.T, d *desk) {
		ann, mint := key(annKey), pub(mintKey)
		bens, own := d.open(benKey, mint, 0), d.open(annKey, mint, 100)
		misled := wallet.New(wallet.Config{RPC: lyingEndpoint{d.client}, Addresses: d.at})
		shown, err := misled.Account(d.ctx, pub(annKey), mint)
		if err != nil || shown.Number != bens {
			t.Fatalf("got %+v, %v, want the endpoint to show ben's entry %d", shown, err, bens)
		}

		must(t, d.wallet.Deposit(d.ctx, nil, mint, []wallet.EntryAmount{{Owner: ann, Entry: own, Amount: 10}}))
		must(t, d.relayed(d.wallet, ann, wallet.Move{Tag: vault.TagDeposit, Mint: mint, Entry: own, Amount: 20}))
		must(t, d.wallet.Request(d.ctx, nil, mint, []wallet.EntryAmount{{Owner: ann, Entry: own, Amount: 5}}))
		e, err := d.wallet.EntryAt(d.ctx, mint, own)
		must(t, err)

		for name, err := range map[string]error{
			"the wallet": misled.Deposit(d.ctx, nil, mint, []wallet.EntryAmount{{Owner: ann, Entry: bens, Amount: 10}}),
			"a draft":    d.relayed(misled, ann, wallet.Move{Tag: vault.TagDeposit, Mint: mint, Entry: bens, Amount: 10}),
			"a move":     d.wallet.MigrateEntryBy(d.ctx, ann, ann, mint, *e, misled, bens),
		} {
			if failed, ok := errors.AsType[*wallet.FailedError](err); !ok || failed.Code != vault.NotOwner {
				t.Errorf("%s: got %v, want %v", name, err, vault.NotOwner)
			}
		}
		d.wantTokens(annKey, mint, 70)
	})
}

func call2022(data []byte, accounts ...*solana.AccountMeta) solana.Instruction {
	return solana.NewInstruction(solana.Token2022ProgramID, accounts, data)
}

// hookable adds the purse of a mint of Token-2022 whose issuer can set a transfer hook, as PYUSD's
// can. Ann has 100 units in the entry that it returns.
func (d *desk) hookable() (intent.Key, uint32) {
	const mintKey, size = 50, 166 + 4 + 64
	issuer, mint := pubKey(payerKey), pubKey(mintKey)
	d.at.Token2022[pub(mintKey)] = true // the wallet shares the map
	d.do([]solana.PrivateKey{key(mintKey)},
		system.NewCreateAccountInstruction(1e9, size, solana.Token2022ProgramID, issuer, mint).Build(),
		call2022(slices.Concat([]byte{36, 0}, issuer[:], make([]byte, 32)), solana.Meta(mint).WRITE()),
		call2022(slices.Concat([]byte{20, 6}, issuer[:], []byte{0}), solana.Meta(mint).WRITE()),
		d.at.AddPurse(issuer, pub(mintKey)))

	entry := d.open(annKey, pub(mintKey), 100)
	all := []wallet.EntryAmount{{Owner: key(annKey), Entry: entry, Amount: 100}}
	must(d.t, d.wallet.Deposit(d.ctx, nil, pub(mintKey), all))
	return pub(mintKey), entry
}

// setHook sets the mint's hook, with a list of these rules if there are any.
func (d *desk) setHook(mint intent.Key, rules ...[]byte) {
	hook, le := pubKey(hookKey), binary.LittleEndian
	d.do(nil, call2022(slices.Concat([]byte{36, 1}, hook[:]),
		solana.Meta(solana.PublicKey(mint)).WRITE(), solana.Meta(pubKey(payerKey)).SIGNER()))
	if len(rules) == 0 {
		return
	}

	list := []byte{105, 37, 101, 197, 75, 251, 102, 26}
	list = le.AppendUint32(le.AppendUint32(list, uint32(4+35*len(rules))), uint32(len(rules)))
	for i, r := range rules {
		list = slices.Concat(list, r, make([]byte, 34-len(r)), []byte{byte(i % 2)}) // every other is writable
	}
	k, _, err := solana.FindProgramAddress([][]byte{[]byte("extra-account-metas"), mint[:]}, hook)
	must(d.t, err)
	d.put(k, hook, list)
}

func (d *desk) request(mint intent.Key, entry uint32, amount uint64) {
	d.t.Helper()
	asked := []wallet.EntryAmount{{Owner: key(annKey), Entry: entry, Amount: amount}}
	must(d.t, d.wallet.Request(d.ctx, nil, mint, asked))
}

// takeAll takes ann's 100 units in each way that there is, and closes her entry.
func (d *desk) takeAll(mint intent.Key, entry uint32) {
	d.t.Helper()
	d.request(mint, entry, 10)
	must(d.t, d.wallet.Withdraw(d.ctx, key(payerKey), mint, key(annKey), entry))
	d.request(mint, entry, 20)
	must(d.t, d.relayed(d.wallet, key(annKey), wallet.Move{Tag: vault.TagWithdraw, Mint: mint, Entry: entry}))
	d.request(mint, entry, vault.Everything)
	must(d.t, d.wallet.Close(d.ctx, nil, mint, key(annKey), entry))
	d.wantTokens(annKey, mint, 100)
}

// Token-2022 resolves the hook's list itself, and fails unless the wallet has found the same accounts.
func TestWithdrawalsServeATransferHook(t *testing.T) {
	onBothRevisions(t, func(t *testing.T, d *desk) {
		mint, entry := d.hookable()
		own := d.at.Associated(pubKey(annKey), mint)
		d.do([]solana.PrivateKey{key(annKey)}, call2022([]byte{9}, // the first withdrawal has to create it again
			solana.Meta(own).WRITE(), solana.Meta(pubKey(annKey)).WRITE(), solana.Meta(pubKey(annKey)).SIGNER()))

		rules := [][]byte{
			append([]byte{0}, pubKey(60).Bytes()...),
			append([]byte{0}, pubKey(61).Bytes()...),
			{2, 2, 2, 32},               // the destination's owner, whom the withdrawal has already
			{1, 1, 2, 'o', 'k', 3, 1},   // the hook's address of a literal and the mint
			{1, 2, 8, 8},                // of the amount
			{1, 4, 2, 32, 32},           // of the destination's owner
			{128 + 5, 3, 8, 4, 0, 0, 8}, // another program's, of an account above and the source's data
			{1, 3, 3},                   // of the purse
		}
		if d.at.Revision >= vault.Revision2 {
			rules = append(rules, append([]byte{0}, solana.Token2022ProgramID[:]...))
		}

		d.setHook(mint, rules...)
		d.takeAll(mint, entry)
	})
}

func TestWithdrawalsToAnAccountThatRequiresMemos(t *testing.T) {
	onBothRevisions(t, func(t *testing.T, d *desk) {
		mint, entry := d.hookable()
		d.setHook(mint) // one without a list
		own, ann := d.at.Associated(pubKey(annKey), mint), solana.Meta(pubKey(annKey)).SIGNER()
		d.do([]solana.PrivateKey{key(annKey)},
			call2022([]byte{29, 8, 0}, // room for the extension
				solana.Meta(own).WRITE(), solana.Meta(pubKey(payerKey)).WRITE().SIGNER(),
				solana.Meta(solana.SystemProgramID), ann),
			call2022([]byte{30, 0}, solana.Meta(own).WRITE(), ann))
		d.takeAll(mint, entry)

		r, err := d.client.GetAccountInfoWithOpts(d.ctx, own, &rpc.GetAccountInfoOpts{Commitment: rpc.CommitmentConfirmed})
		must(t, err)
		if got := vault.Extension(r.Value.Data.GetBinary(), 8); !bytes.Equal(got, []byte{1}) {
			t.Errorf("got the extension %v, want memos still required", got)
		}
	})
}

func TestAnEmptiedOpenerKeepsNoEntryOpen(t *testing.T) {
	onBothRevisions(t, func(t *testing.T, d *desk) {
		ann, mint := key(annKey), pub(mintKey)
		misled := wallet.New(wallet.Config{RPC: lyingEndpoint{d.client}, Addresses: d.at})
		must(t, d.wallet.Airdrop(d.ctx, solana.LAMPORTS_PER_SOL, ann.PublicKey()))

		for i, closeEntry := range []func(uint32) error{
			func(entry uint32) error { return d.wallet.Close(d.ctx, nil, mint, ann, entry) },
			func(entry uint32) error { return misled.Close(d.ctx, nil, mint, ann, entry) },
			func(entry uint32) error {
				m := wallet.Move{Tag: vault.TagCloseEntry, Mint: mint, Entry: entry, Payer: pub(700 + uint64(entry))}
				return d.relayed(d.wallet, ann, m)
			},
		} {
			entry := uint32(i + 1)
			opener, rent := key(700+uint64(entry)), uint64(vault.EntrySize*6960)
			d.do([]solana.PrivateKey{opener},
				system.NewTransferInstruction(rent, pubKey(payerKey), opener.PublicKey()).Build(),
				d.at.OpenEntry(opener.PublicKey(), mint, pub(annKey), entry))
			d.request(mint, entry, vault.Everything)

			must(t, closeEntry(entry))
			if got, err := d.wallet.Lamports(d.ctx, opener.PublicKey()); err != nil || got > rent+890_880 {
				t.Errorf("closing %d: the opener has %d lamports, %v, want at most the rent and the minimum", i, got, err)
			}
		}
	})
}
