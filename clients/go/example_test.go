package client_test

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// This example pays an invoice once, however often it is run, and verifies the receipt. It needs a
// node, such as that of `paradox testnet up`, and a wallet with a deposit.
func Example() {
	file, key := readNetworkAndKey("network.json", "wallet.json")
	c, err := client.New("http://127.0.0.1:8080")
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()
	outbox, err := c.OpenOutbox("outbox")
	if err != nil {
		log.Fatal(err)
	}
	defer outbox.Close()

	const payee = "7vJDrxN46rmZXKAuVyv2ZRCNRMyRn3d25B5P2pkFcvrn"
	ctx, net, wallet := context.Background(), file.Intents(), intent.Key(key.Public().(ed25519.PublicKey))
	wish := client.Wish{Reference: "invoice 17", Wallet: wallet, Signer: wallet}
	wish.Sign = func(i *intent.Intent) (*intent.Signed, error) { return intent.Sign(key, net, *i) }
	wish.Draft = func(nonce uint64) (*intent.Intent, error) {
		b := draft.Builder{From: wallet, Signer: wallet, Nonce: nonce, Now: time.Now(), Memo: "invoice 17"}
		return b.Pay(net, "2.50", "USDC", payee)
	}

	// With upkeep, an unsold ask of the wallet cannot use up its nonces.
	outbox = outbox.WithUpkeep(client.Upkeep{File: file, Sign: wish.Sign})

	sent := outbox.SubmitAll(ctx, net, []client.Wish{wish})[0]
	if sent.Err != nil {
		log.Fatal(sent.Err)
	}
	if sent.Code != "" {
		log.Fatalf("refused with %s: %s", sent.Code, sent.Detail)
	}

	status, err := c.Await(ctx, *sent.ID, client.Settled)
	if err != nil {
		log.Fatal(err)
	}
	header, err := status.Verify(file)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(status.State, "at height", header.Height)
}

// readNetworkAndKey reads a network file, and a key file as solana-keygen writes it.
func readNetworkAndKey(networkPath, keyPath string) (*network.File, ed25519.PrivateKey) {
	data, err := os.ReadFile(networkPath)
	if err != nil {
		log.Fatal(err)
	}
	file, err := network.Parse(data)
	if err != nil {
		log.Fatal(err)
	}

	key, err := solana.PrivateKeyFromSolanaKeygenFile(keyPath)
	if err != nil {
		log.Fatal(err)
	}
	return file, ed25519.PrivateKey(key)
}
