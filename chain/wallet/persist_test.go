package wallet_test

import (
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"

	"github.com/phantom-paradox/paradox/chain"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
)

// An owner undoes a height that the committee has left half applied, though a stranger has named the vault in many transactions since, and
// the endpoint drops every fifth request for one.
func TestNeitherStrangersNorAPoorEndpointHoldAnOwner(t *testing.T) {
	t.Parallel()

	const named, dropped = 60, 0.2
	s, client := start(t)
	a := begin(t, client, 3)
	must(t, a.w.Airdrop(a.ctx, solana.LAMPORTS_PER_SOL, solana.PublicKey(a.owner(2))))
	cut := a.events()
	a.request(2, eachHas)
	a.apply(a.certify(400, cut), 0)
	at := chain.Addresses(a.file)
	for i := range uint64(named) {
		must(t, a.w.Send(a.ctx, key(1), system.NewTransferInstruction(1+i, key(1).PublicKey(), at.Vault).Build()))
	}
	a.until(func(*vault.Vault, vault.Clock) bool { return a.ready(2).Step == wallet.StepDrop })

	p, err := rpctest.Start(s.URL())
	must(t, err)
	defer p.Close()
	p.Set(rpctest.Faults{Cut: dropped, Methods: []string{"getTransaction"}, Seed: 1})
	pool, err := chainrpc.New(a.ctx, chainrpc.Config{Endpoints: []string{p.URL()}})
	must(t, err)
	defer pool.Close()
	if err := wallet.New(wallet.Config{RPC: pool, Addresses: at}).DropPendingBy(a.ctx, key(firstOwner+2)); err != nil {
		t.Fatalf("got %v, want the height undone", err)
	}

	v, _, err := a.w.Vault(a.ctx)
	must(t, err)
	if v.Pending != nil || p.Calls("getTransaction") <= named {
		t.Errorf("got %+v pending after %d requests, want nothing, and requests that were repeated", v.Pending, p.Calls("getTransaction"))
	}
}
