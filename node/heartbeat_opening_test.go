package node

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
)

func TestAHeartbeatsRetryAtALaggingEndpointOpensNoSecondEntry(t *testing.T) {
	t.Parallel()

	good := func(err error) {
		t.Helper()

		if err != nil {
			t.Fatal(err)
		}
	}

	cluster, err := localnet.Start(t.Context(), localnet.Config{SlotTime: 5 * time.Millisecond, HashSlots: 2000})
	good(err)
	proxy, err := rpctest.Start(cluster.URL())
	good(err)

	direct := rpc.New(cluster.URL())
	lagging := rpc.New(proxy.URL())

	t.Cleanup(func() { good(errors.Join(direct.Close(), lagging.Close(), proxy.Close(), cluster.Close())) })

	payer := solana.PrivateKey(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, ed25519.SeedSize)))
	mint := solana.PrivateKey(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{2}, ed25519.SeedSize)))
	founder := intent.Key(payer.PublicKey())
	token := intent.Key(mint.PublicKey())
	file := &network.File{
		ProgramID: intent.Key(localnet.DefaultVaultProgram()), Mints: []intent.Mint{{Mint: token, Symbol: "TUSD"}},
		Members: []network.Member{{Key: founder, Weight: 1}}, FeeOwner: founder, WithdrawDelay: 60, DropTime: 60, Gap: 2,
	}

	client := wallet.New(wallet.Config{RPC: direct, Addresses: chain.Addresses(file)})
	good(client.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, payer.PublicKey()))
	good(client.CreateMintBy(t.Context(), payer, mint, 0))
	good(client.CreateVaultBy(t.Context(), payer, chain.Founding(file)))
	good(client.AddPurseBy(t.Context(), payer, token))

	settings := &config.Config{Chain: config.Chain{Submit: true}}
	cfg := Config{File: file, Settings: settings, Keys: &keys.Keys{FeePayer: ed25519.PrivateKey(payer)}}
	opener := newChainOpener(cfg, lagging)
	attempts := make(chan context.CancelFunc, 1)

	proxy.Set(rpctest.Behind(func() { (<-attempts)() }))

	for range 2 {
		ctx, cancel := context.WithCancel(t.Context())
		attempts <- cancel

		if err := opener.OpenEntry(ctx, intent.Key{7}); err == nil {
			t.Fatal("got an entry's number, want an error")
		}
	}

	if all, err := client.Entries(t.Context(), token); err != nil || len(all) != 2 {
		t.Errorf("got %d entries, %v, want that of the fees and one more", len(all), err)
	}
}
