package svm_test

import (
	"context"
	"crypto/ed25519"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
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

func newDesk(t *testing.T) *desk {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), clientTimeout)
	program := key(77).PublicKey()
	so, err := filepath.Abs("../../program/vault.so")
	must(t, err)
	machine, err := svm.Start(context.WithoutCancel(ctx), svm.Config{
		Dir: "../../program/svm", Programs: map[solana.PublicKey]string{program: so}, SlotTime: slotTime, Control: true,
	})
	must(t, err)

	d := &desk{run: newRun(ctx, t, machine.URL(), program), machine: machine}
	t.Cleanup(func() {
		cancel()
		d.work.Wait()
		d.client.Close()
		must(t, machine.Close())
	})
	d.file.DropTime, d.file.WithdrawDelay = 1, 0
	d.at = chain.Addresses(d.file)
	d.wallet = wallet.New(wallet.Config{RPC: d.client, Addresses: d.at})

	payer := key(payerKey)
	must(t, d.wallet.Airdrop(ctx, 1000*solana.LAMPORTS_PER_SOL, payer.PublicKey()))
	must(t, d.wallet.CreateMint(ctx, payer, key(mintKey), 6))
	must(t, d.wallet.CreateVault(ctx, payer, chain.Founding(d.file)))
	must(t, d.wallet.AddPurse(ctx, payer, pub(mintKey)))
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
