// Command shop is a shop that uses the Go client. It prints what it finds of its payments, as amended_clients_test.go
// describes. Its argument is a job of programs_test.go.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func main() {
	var job struct {
		Node, Network string
		To            intent.Key
	}

	if err := json.Unmarshal([]byte(os.Args[1]), &job); err != nil {
		log.Fatal(err)
	}

	ctx := context.Background()
	file := must(network.Parse(must(os.ReadFile(job.Network))))
	node := must(client.New(job.Node))

	_, err := node.Wallet(ctx, job.To)
	seen := []any{outcome("ok", err)}

	for _, reference := range []string{"usual", "crafted", "added"} {
		mint, err := draft.Mint(file.Intents(), "EURC")
		if err != nil || reference != "added" {
			mint = must(draft.Mint(file.Intents(), "TUSD"))
		}

		request := &client.Request{To: job.To, Mint: mint.Mint, Amount: 1, Reference: reference}
		p, err := node.FindPayment(ctx, file, request)
		seen = append(seen, outcome(map[bool]string{true: "paid", false: "unpaid"}[p != nil], err))
	}

	listed := 0

	for _, err = range node.Payments(ctx, file, job.To, "") {
		if err == nil {
			listed++
		}
	}

	fmt.Println(append(seen, outcome("ok", err), listed)...)
}

// outcome returns the result of a call, or the class of its error.
func outcome(result string, err error) string {
	switch {
	case err == nil:
		return result
	case strings.Contains(err.Error(), "paradox network update"):
		return "update"
	}

	return "error"
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}

	return v
}
