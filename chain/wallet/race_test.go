package wallet_test

import (
	"context"
	"crypto/ed25519"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// beforeSending is an endpoint that calls a function before it takes a transaction.
type beforeSending struct {
	chain.Client
	call func()
}

func (b beforeSending) SendRawTransactionWithOpts(
	ctx context.Context, raw []byte, o rpc.TransactionOpts,
) (solana.Signature, error) {
	b.call()
	return b.Client.SendRawTransactionWithOpts(ctx, raw, o)
}

// A withdrawal that heights keep holding up gets out through a rest that the wallet never sees.
func TestAWithdrawalRacesATurnedQuorum(t *testing.T) {
	t.Parallel()

	_, client := start(t)
	ctx, f, program := t.Context(), founding(), localnet.DefaultVaultProgram()
	a := vault.NewAddresses(intent.Key(program), f.Hash(program))
	w, ann, mint := wallet.New(wallet.Config{RPC: client, Addresses: a}), key(1), intent.Key(key(2).PublicKey())
	k := ann.PublicKey()
	must(t, w.Airdrop(ctx, 10*solana.LAMPORTS_PER_SOL, k))
	must(t, w.CreateMintBy(ctx, ann, key(2), 0))
	must(t, w.Mint(ctx, ann, mint, []wallet.Grant{{Owner: k, Amount: 10}}))
	must(t, w.SendSigned(ctx, ann, nil, a.CreateVault(k, f), a.AddPurse(k, mint), a.OpenEntry(k, mint, intent.Key(k), 1)))
	must(t, w.SendSigned(ctx, ann, nil, a.Deposit(k, a.Associated(k, mint), mint, 1, 10), a.Request(k, mint, 1, 5)))

	chunk := func(kind uint8, amount uint64) []byte {
		return (&vault.Chunk{Kind: kind, Mint: mint, Pairs: []vault.Pair{{Entry: 1, Amount: amount}}}).Encode()
	}
	chunks := [][]byte{chunk(vault.ChunkDebits, 2), chunk(vault.ChunkCredits, 1), chunk(vault.ChunkCredits, 1)}
	heads := vault.Heads(chunks)
	c := &vault.Certificate{Instance: ledger.Instance{Height: 1}, Cut: 4, Head: heads[0]}
	for i := range uint8(3) {
		signature := ed25519.Sign(ed25519.PrivateKey(key(100+uint64(i))), c.Message(f.Hash(program)))
		c.Signed = append(c.Signed, vault.MemberSignature{Member: i, Signature: intent.Signature(signature)})
	}

	height := []solana.Instruction{a.Certify(c)}
	for i := range chunks {
		ix, err := a.Apply(chunks[i], heads[i+1])
		must(t, err)
		height = append(height, ix)
	}
	must(t, w.SendSigned(ctx, ann, nil, height[:3]...))

	copies := 0
	hers := wallet.New(wallet.Config{Addresses: a, RPC: beforeSending{client, func() {
		if copies++; copies == 5 {
			must(t, w.SendSigned(ctx, ann, nil, height[3]))
		}
	}}})

	var race wallet.Race
	for i, h := range []uint64{7, 7, 8, 9} {
		step, racer := race.Next(hers, wallet.WithdrawalStatus{Step: wallet.StepPending, Acknowledged: true, Height: h})
		if (step == wallet.StepTake) != (i == 3) {
			t.Fatalf("poll %d: got step %d, want a withdrawal at the third height and no sooner", i, step)
		}
		if step == wallet.StepTake {
			must(t, racer.Withdraw(ctx, nil, mint, ann, 1))
		}
	}
	if got, err := w.TokenBalance(ctx, k, mint); err != nil || got != 5 || copies > 100 {
		t.Errorf("got %d tokens after %d copies, %v, want 5 and an early end", got, copies, err)
	}
}

// An entry that a pending height has emptied gets its money back when that height is dropped.
func TestAnEntryThatAPendingHeightEmptied(t *testing.T) {
	v, e := &vault.Vault{DropTime: 10, Pending: &vault.Pending{Cut: 3}}, vault.Entry{Requested: 5, Request: 4}
	for now, want := range map[int64]wallet.WithdrawalStep{10: wallet.StepPending, 11: wallet.StepDrop} {
		if got := wallet.NextStep(v, e, vault.Clock{Time: now}).Step; got != want {
			t.Errorf("at %d s: got step %d, want %d", now, got, want)
		}
	}
}
