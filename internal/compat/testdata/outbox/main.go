// Command outbox is a program of a user of the Go client. It pays 1 TUSD under one reference, and prints
// the intent's id. Each release and the checkout compile it.
//
//	outbox NODE NETWORK KEY PAYEE OUTBOX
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
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func main() {
	node := must(client.New(os.Args[1]))
	file := must(network.Parse(must(os.ReadFile(os.Args[2]))))
	var key [ed25519.PrivateKeySize]byte
	if err := json.Unmarshal(must(os.ReadFile(os.Args[3])), &key); err != nil {
		log.Fatal(err)
	}
	wallet := intent.Key(key[ed25519.SeedSize:])

	sign := func(nonce uint64) (*intent.Signed, error) {
		b := draft.Builder{From: wallet, Signer: wallet, Nonce: nonce, Now: time.Now()}
		return intent.Sign(key[:], file.Intents(), *must(b.Pay(file.Intents(), "1", "TUSD", os.Args[4])))
	}
	result := must(must(node.OpenOutbox(os.Args[5])).Submit(context.Background(), "order 7", wallet, wallet, sign))
	if result.Code != "" {
		log.Fatalf("refused: %s: %s", result.Code, result.Detail)
	}
	fmt.Println(result.ID)
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
