package chain_test

import (
	"context"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// padding is an endpoint that adds calls of the vault to the inner instructions of each transaction.
type padding struct {
	chain.Client
	addr  vault.Addresses
	calls [][]byte
}

func (p *padding) GetTransaction(
	ctx context.Context, sig solana.Signature, o *rpc.GetTransactionOpts,
) (*rpc.GetTransactionResult, error) {
	r, err := p.Client.GetTransaction(ctx, sig, o)
	if err != nil {
		return nil, err
	}
	tx, err := r.Transaction.GetTransaction()
	if err != nil {
		return nil, err
	}

	place := func(k solana.PublicKey) uint16 { return uint16(slices.Index(tx.Message.AccountKeys, k)) }
	var group rpc.InnerInstruction
	for _, data := range p.calls {
		group.Instructions = append(group.Instructions, rpc.CompiledInstruction{
			ProgramIDIndex: place(p.addr.Program), Accounts: []uint16{place(p.addr.Vault)}, Data: data,
		})
	}
	r.Meta.InnerInstructions = append(r.Meta.InnerInstructions, group)
	return r, nil
}

// A certificate and a chunk that is not the last make no event, so the hashes cannot refute them. If they
// raised the epoch, no account would agree with the watcher again.
func TestOneEndpointOfTwoInventsNoEpoch(t *testing.T) { virtual(oneEndpointOfTwoInventsNoEpoch)(t) }

func oneEndpointOfTwoInventsNoEpoch(t *testing.T) {
	w, truth, honest := settledWorld(t)
	store := copyOf(t, honest)
	w.request(truth)

	more := intent.Hash{1}
	certificate := &vault.Certificate{Head: more, Signed: make([]vault.MemberSignature, 1)}
	members := &vault.Chunk{Kind: vault.ChunkMembers, Members: chain.Founding(w.file).Members}
	liar := &padding{Client: w.rpc, addr: w.addr, calls: [][]byte{
		slices.Concat([]byte{byte(vault.TagCertify)}, certificate.Encode()),
		slices.Concat([]byte{byte(vault.TagApply)}, more[:], members.Encode()),
	}}

	x := w.watcherOf(store, nil, chain.Source{Name: "liar", RPC: liar}, chain.Source{Name: "honest", RPC: w.rpc})
	must(t, w.follow(x, truth))
	if err := x.Err(); err != nil {
		t.Errorf("got %v and the dissents %+v, want a watcher that may vote", err, x.Dissents())
	}
}

// A release can have stored an invented epoch beside true events.
func TestAnInventedEpochInTheLogIsRepaired(t *testing.T) {
	virtual(anInventedEpochInTheLogIsRepaired)(t)
}

func anInventedEpochInTheLogIsRepaired(t *testing.T) {
	w, truth, honest := settledWorld(t)
	store := copyOf(t, honest)

	const followerAt = solana.SignatureLength + 8
	state, _ := store.Get([]byte("w/s"))
	var kept map[string]any
	must(t, cbor.Unmarshal(state[followerAt:], &kept))
	account, _ := kept["vault"].([]byte)
	v, err := vault.DecodeVault(account)
	must(t, err)
	v.Epoch++
	kept["vault"] = v.Encode()
	follower, err := cbor.Marshal(kept)
	must(t, err)
	must(t, store.Write([]ledger.Change{{Key: []byte("w/s"), Value: slices.Concat(state[:followerAt], follower)}}))

	w.request(truth)
	x := w.watcher(store)
	must(t, w.follow(x, truth))
	if err := x.Err(); err != nil {
		t.Errorf("got %v, want a watcher that may vote", err)
	}
}

// misquoting is an endpoint that is ahead of others, and whose account has another digest of the last header.
type misquoting struct{ chain.Client }

func (m misquoting) GetMultipleAccountsWithOpts(
	ctx context.Context, keys []solana.PublicKey, o *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	r, err := m.Client.GetMultipleAccountsWithOpts(ctx, keys, o)
	if err != nil {
		return nil, err
	}
	v, err := vault.DecodeVault(r.Value[0].Data.GetBinary())
	if err != nil {
		return nil, err
	}

	v.LastDigest[0]++
	r.Context.Slot += 1000
	r.Value[0].Data = rpc.DataBytesOrJSONFromBytes(v.Encode())
	return r, nil
}

func TestOneEndpointOfTwoMakesNoSettledHeightLookDropped(t *testing.T) {
	virtual(oneEndpointOfTwoMakesNoSettledHeightLookDropped)(t)
}

func oneEndpointOfTwoMakesNoSettledHeightLookDropped(t *testing.T) {
	w := newWorld(t, 4, 2)
	sources := []chain.Source{{Name: "liar", RPC: misquoting{w.rpc}}, {Name: "honest", RPC: w.rpc}}
	x := w.watcherOf(&memStore{}, nil, sources...)
	w.run(x.Run)
	w.seen(x, 5)

	z := w.settler(&memStore{}, x)
	chunks := w.transfer(firstWallet, firstWallet+1, 1)
	must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), headOf(x), chunks, 4)))
	w.run(z.Run)

	var got settle.Stage
	w.poll("the job is over", func() bool {
		status, _ := z.Status(1)
		got = status.Stage
		return got == settle.StageSettled || got == settle.StageDropped
	})
	if got != settle.StageSettled {
		t.Errorf("got the stage %s, want %s", got, settle.StageSettled)
	}
}
