package wallet_test

import (
	"fmt"
	"net/http/httptest"
	"testing"

	"github.com/gagliardetto/solana-go"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/wallet"
)

func TestAnEndpointThatChangesItsClusterCannotDenyADeposit(t *testing.T) {
	m := newMoody(t)
	first := httptest.NewServer(m)
	t.Cleanup(first.Close)
	m.set(0, func(string, func()) string { return fmt.Sprintf(`"result":%q`, solana.Hash{7}) })

	cfg := endpoints.Config{Endpoints: []string{first.URL, m.cluster.URL()}, Genesis: m.cluster.GenesisHash()}
	pool, err := endpoints.New(t.Context(), cfg)
	must(t, err)
	t.Cleanup(func() { must(t, pool.Close()) })

	client := wallet.New(wallet.Config{RPC: pool, Addresses: m.at, SignAgain: true})

	m.set(100, m.forget)
	must(t, pool.Check(t.Context()))
	must(t, client.Deposit(t.Context(), nil, m.mint, m.ten()))
	m.holds(10)
}
