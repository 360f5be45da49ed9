// Command outbox is a program of a user of the Go client. It makes one payment, and prints its id. Its argument is a
// job of programs_test.go.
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
	var job struct{ Node, Network, Key, Store, To, Amount, Reference string }
	if err := json.Unmarshal([]byte(os.Args[1]), &job); err != nil {
		log.Fatal(err)
	}

	var key [ed25519.PrivateKeySize]byte
	if err := json.Unmarshal(must(os.ReadFile(job.Key)), &key); err != nil {
		log.Fatal(err)
	}

	wallet := intent.Key(key[ed25519.SeedSize:])
	net := must(network.Parse(must(os.ReadFile(job.Network)))).Intents()
	sign := func(nonce uint64) (*intent.Signed, error) {
		b := draft.Builder{From: wallet, Signer: wallet, Nonce: nonce, Now: time.Now()}
		return intent.Sign(key[:], net, *must(b.Pay(net, job.Amount, "TUSD", job.To)))
	}

	outbox := must(must(client.New(job.Node)).OpenOutbox(job.Store))

	result := must(outbox.Submit(context.Background(), job.Reference, wallet, wallet, sign))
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
