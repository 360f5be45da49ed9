package inspect_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

func seeded(n byte) solana.PrivateKey {
	return solana.PrivateKey(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{n}, ed25519.SeedSize)))
}

// TestMintsAreComparedWithTheCluster has a mint that is as the file says, and each way in which one can differ.
func TestMintsAreComparedWithTheCluster(t *testing.T) {
	good := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s, err := localnet.Start(t.Context(), localnet.Config{SlotTime: 5 * time.Millisecond})
	good(err)
	t.Cleanup(func() { good(s.Close()) })
	p, err := rpctest.Start(s.URL())
	good(err)
	t.Cleanup(func() { good(p.Close()) })

	client, payer, mint := rpc.New(p.URL()), seeded(1), seeded(2)
	t.Cleanup(func() { good(client.Close()) })
	w := wallet.New(wallet.Config{RPC: client})
	good(w.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, payer.PublicKey()))
	good(w.CreateMintBy(t.Context(), payer, mint, 6))
	usd := intent.Mint{Mint: intent.Key(mint.PublicKey()), Symbol: "USD", Decimals: 6}
	good(inspect.CheckMints(t.Context(), client, []intent.Mint{usd}))

	other, absent, wallet := usd, intent.Mint{Mint: intent.Key{1}, Symbol: "GONE"}, intent.Mint{Mint: intent.Key(payer.PublicKey()), Symbol: "ME"}
	other.Decimals = 9
	err = inspect.CheckMints(t.Context(), client, []intent.Mint{usd, other, absent, wallet})
	for _, want := range []string{"USD has 6 decimals, not 9", "GONE: there is no account", "ME: the account " + wallet.Mint.String() + " is not of a token program"} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q in it", err, want)
		}
	}

	p.Set(rpctest.Faults{Rewrite: func(_ string, answer []byte) []byte {
		return bytes.ReplaceAll(answer, []byte(solana.TokenProgramID.String()), []byte(solana.Token2022ProgramID.String()))
	}})
	if err := inspect.CheckMints(t.Context(), client, []intent.Mint{usd}); !strings.Contains(fmt.Sprint(err), "of Token-2022") {
		t.Errorf("got %v for a mint of Token-2022, want an error that says so", err)
	}
}
