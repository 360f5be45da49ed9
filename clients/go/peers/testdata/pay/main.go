// Command pay pays through the peers of a network file, and waits for a verified receipt.
//
//	pay NETWORK-FILE KEY-FILE AMOUNT MINT PAYEE REFERENCE
package main

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/clients/go/peers"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}

	return v
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()

	var key ed25519.PrivateKey
	if err := json.Unmarshal(must(os.ReadFile(os.Args[2])), &key); err != nil {
		log.Fatal(err)
	}

	file := must(network.Parse(must(os.ReadFile(os.Args[1]))))
	wallet := intent.Key(key.Public().(ed25519.PublicKey))

	p := must(peers.Connect(ctx, file, peers.WithCache("peers.json")))
	defer p.Close()

	node := p.Client()

	outbox := must(node.OpenOutbox("outbox"))
	defer outbox.Close()

	result := must(outbox.Submit(ctx, os.Args[6], wallet, wallet, func(nonce uint64) (*intent.Signed, error) {
		b := draft.Builder{From: wallet, Signer: wallet, Nonce: nonce, Now: time.Now()}

		return intent.Sign(key, file.Intents(), *must(b.Pay(file.Intents(), os.Args[3], os.Args[4], os.Args[5])))
	}))
	if result.Code != "" {
		log.Fatalf("refused: %s", result.Detail)
	}

	status := must(node.AwaitProven(ctx, file, *result.ID, client.Settled, nil))
	fmt.Println(status.ID, "is", status.State)
}
