// Command standing uses the Go client beside a standing session, as upgrade_standing_test.go describes. Its argument is
// a job of programs_test.go.
package main

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func main() {
	var job struct{ Node, Network, Key, Store, To, Amount, Wallet string }
	if err := json.Unmarshal([]byte(os.Args[1]), &job); err != nil {
		log.Fatal(err)
	}

	var key [ed25519.PrivateKeySize]byte
	if err := json.Unmarshal(must(os.ReadFile(job.Key)), &key); err != nil {
		log.Fatal(err)
	}

	file := must(network.Parse(must(os.ReadFile(job.Network))))
	net := file.Intents()
	outbox := must(must(client.New(strings.Fields(job.Node)[0])).OpenOutbox(job.Store + "/outbox"))
	b := draft.Builder{
		From: must(intent.ParseKey(job.Wallet)), Signer: intent.Key(key[ed25519.SeedSize:]), Nonce: 1, Now: time.Now(),
	}

	if job.Amount == "" {
		owner := outbox.Owner(file, func(i *intent.Intent) (*intent.Signed, error) { return intent.Sign(key[:], net, *i) })
		sent := owner.Send(context.Background(), *must(b.Session(net, job.To, "1", "TUSD", []string{"pay"})))
		fmt.Println(must(sent.Code, sent.Err))

		return
	}

	sign := func(nonce uint64) (*intent.Signed, error) {
		b.Nonce = nonce
		return intent.Sign(key[:], net, *must(b.Pay(net, job.Amount, "TUSD", job.To)))
	}

	result := must(outbox.Submit(context.Background(), "plain", b.From, b.Signer, sign))
	fmt.Println(cmp.Or(string(result.Code), "pays"))
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}

	return v
}
