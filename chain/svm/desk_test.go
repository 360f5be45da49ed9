package svm_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/ledger"
)

// A desk is a founded vault on a machine of its own, for tests of the wallet and the settler.
// Withdrawals have no delay.
type desk struct {
	*run
	machine *svm.Server
	at      vault.Addresses
	work    sync.WaitGroup
}

// hookKey is the key of a transfer hook that accepts any transfer which lends it no signature.
const hookKey = 78

func pubKey(n uint64) solana.PublicKey { return key(n).PublicKey() }

// onBothRevisions runs a test on each revision of the program.
func onBothRevisions(t *testing.T, test func(*testing.T, *desk)) {
	t.Parallel()
	for _, so := range []string{"released/vault-1.so", "vault.so"} {
		t.Run(filepath.Base(so), func(t *testing.T) {
			t.Parallel()
			test(t, newDeskOf(t, so))
		})
	}
}

func newDesk(t *testing.T) *desk { return newDeskOf(t, "vault.so") }

func newDeskOf(t *testing.T, name string) *desk {
	t.Helper()
	needs.SVM(t)

	ctx, cancel := context.WithTimeout(context.Background(), clientTimeout)
	program := key(77).PublicKey()
	so, err := filepath.Abs("../../program/" + name)
	must(t, err)
	code, err := os.ReadFile(so)
	must(t, err)
	programs := map[solana.PublicKey]string{program: so}
	programs[pubKey(hookKey)], err = filepath.Abs("../../program/relay.so")
	must(t, err)
	machine, err := svm.Start(context.WithoutCancel(ctx), svm.Config{
		Dir: "../../program/svm", Programs: programs, SlotTime: slotTime, Control: true,
	})
	must(t, err)

	d := &desk{run: newRun(ctx, t, machine.URL(), program), machine: machine}
	t.Cleanup(func() {
		cancel()
		d.work.Wait()
		d.client.Close()
		must(t, machine.Close())
	})
	d.file.DropTime, d.file.WithdrawDelay, d.file.CodeHash = 1, 0, sha256.Sum256(code)
	d.at = chain.Addresses(d.file)
	d.wallet = wallet.New(wallet.Config{SignAgain: true, RPC: d.client, Addresses: d.at})

	payer := key(payerKey)
	must(t, d.wallet.Airdrop(ctx, 1000*solana.LAMPORTS_PER_SOL, payer.PublicKey()))
	must(t, d.wallet.CreateMintBy(ctx, payer, key(mintKey), 6))
	must(t, d.wallet.CreateVaultBy(ctx, payer, chain.Founding(d.file)))
	must(t, d.wallet.AddPurseBy(ctx, payer, pub(mintKey)))
	return d
}

func (d *desk) vaultNow() (*vault.Vault, vault.Clock) {
	d.t.Helper()
	v, now, err := d.wallet.Vault(d.ctx)
	must(d.t, err)
	return v, now
}

// await polls the vault until it meets a condition.
func (d *desk) await(what string, ok func(*vault.Vault, vault.Clock) bool) {
	d.t.Helper()
	tick := time.NewTicker(slotTime)
	defer tick.Stop()
	for deadline := time.After(time.Minute); !ok(d.vaultNow()); {
		select {
		case <-deadline:
			d.t.Fatalf("waited in vain until %s", what)
		case <-tick.C:
		}
	}
}

// do sends instructions that the payer pays for and the signers sign.
func (d *desk) do(signers []solana.PrivateKey, ixs ...solana.Instruction) {
	d.t.Helper()
	must(d.t, d.wallet.SendSigned(d.ctx, key(payerKey), signers, ixs...))
}

// put puts an account in place.
func (d *desk) put(k, owner solana.PublicKey, data []byte) {
	d.t.Helper()
	must(d.t, d.machine.SetAccounts(d.ctx, svm.Account{Key: k, Owner: owner, Data: data, Lamports: 1e9}))
}

// abandon certifies a height, applies all but a last chunk that nobody sees, and waits for the drop
// time. Each chunk gets the accounts that accountsOf names behind the vault.
func (d *desk) abandon(chunks [][]byte, accountsOf func(chunk []byte) []*solana.AccountMeta) {
	d.t.Helper()
	v, _ := d.vaultNow()
	heads := vault.Heads(append(slices.Clone(chunks), []byte{9}))
	c := &vault.Certificate{Instance: ledger.Instance{Height: 1}, Cut: v.EventNumber, Head: heads[0]}
	for i := range uint64(5) {
		sig := ed25519.Sign(ed25519.PrivateKey(key(memberKeys+i)), c.Message(d.file.Hash()))
		c.Signed = append(c.Signed, vault.MemberSignature{Member: uint8(i), Signature: intent.Signature(sig)})
	}
	d.do(nil, d.at.Certify(c))

	for i, chunk := range chunks {
		metas := append(solana.AccountMetaSlice{solana.Meta(d.at.Vault).WRITE()}, accountsOf(chunk)...)
		data := slices.Concat([]byte{byte(vault.TagApply)}, heads[i+1][:], chunk)
		d.do(nil, solana.NewInstruction(d.at.Program, metas, data))
	}
	d.await("the drop time is over", func(v *vault.Vault, now vault.Clock) bool {
		return now.Time > int64(v.Pending.Since+v.DropTime+1)
	})
}

// relayed makes a move as a wallet without an endpoint does: a builder drafts it, and the wallet
// checks and signs it.
func (d *desk) relayed(builder *wallet.Client, owner solana.PrivateKey, m wallet.Move) error {
	d.t.Helper()
	m.Wallet, m.Extended = intent.Key(owner.PublicKey()), true
	draft, err := builder.Unsigned(d.ctx, m)
	must(d.t, err)
	must(d.t, wallet.CheckMove(d.at, m, draft.Bytes))

	tx, err := solana.TransactionFromBytes(draft.Bytes)
	must(d.t, err)
	tx.Signatures = nil
	_, err = tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &owner })
	must(d.t, err)
	raw, err := tx.MarshalBinary()
	must(d.t, err)

	sig, err := builder.Relay(d.ctx, raw)
	d.await("the transaction is confirmed", func(*vault.Vault, vault.Clock) bool {
		var state rpc.ConfirmationStatusType
		if err == nil {
			state, err = builder.TransactionState(d.ctx, sig)
		}
		return err != nil || state == rpc.ConfirmationStatusConfirmed || state == rpc.ConfirmationStatusFinalized
	})
	return err
}

// open gives a wallet SOL, an entry that the payer pays for, and tokens outside the vault.
func (d *desk) open(who uint64, mint intent.Key, tokens uint64) uint32 {
	d.t.Helper()
	must(d.t, d.wallet.Airdrop(d.ctx, solana.LAMPORTS_PER_SOL, pubKey(who)))
	must(d.t, d.wallet.Mint(d.ctx, key(payerKey), mint, []wallet.Grant{{Owner: pubKey(who), Amount: tokens}}))
	of, err := d.wallet.OpenEntriesBy(d.ctx, key(payerKey), mint, []intent.Key{pub(who)})
	must(d.t, err)
	return of[pub(who)]
}

func (d *desk) wantTokens(who uint64, mint intent.Key, want uint64) {
	d.t.Helper()
	if got, err := d.wallet.TokenBalance(d.ctx, pubKey(who), mint); err != nil || got != want {
		d.t.Errorf("got %d tokens outside the vault, %v, want %d", got, err, want)
	}
}
