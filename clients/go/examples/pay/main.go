// Command pay pays through the peers of a network file, and waits for a verified receipt. However often it is repeated
// in one directory with the same reference, it pays once.
//
//	pay NETWORK-FILE KEY-FILE AMOUNT MINT PAYEE REFERENCE
package main

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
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

// timeout bounds the wait. The payment can still settle afterwards, and a repetition continues it.
const timeout = 3 * time.Minute

type order struct{ amount, mint, payee, reference string }

func main() {
	if err := run(os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(args []string) error {
	if len(args) != 6 {
		return errors.New("usage: pay NETWORK-FILE KEY-FILE AMOUNT MINT PAYEE REFERENCE")
	}

	text, err := os.ReadFile(args[0])
	if err != nil {
		return err
	}

	file, err := network.Parse(text)
	if err != nil {
		return err
	}

	key, err := readKey(args[1])
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()

	p, err := peers.Connect(ctx, file, peers.WithCache("peers.json"))
	if err != nil {
		return err
	}
	defer p.Close()

	return pay(ctx, p.Client(), file, key, order{amount: args[2], mint: args[3], payee: args[4], reference: args[5]})
}

func readKey(path string) (ed25519.PrivateKey, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}

	var key ed25519.PrivateKey
	if json.Unmarshal(text, &key) != nil || len(key) != ed25519.PrivateKeySize {
		return nil, fmt.Errorf("%s is not a Solana keypair file; `paradox wallet new --key FILE` creates one", path)
	}

	return key, nil
}

func pay(ctx context.Context, node *client.Client, file *network.File, key ed25519.PrivateKey, o order) error {
	outbox, err := node.OpenOutbox("outbox")
	if err != nil {
		return err
	}
	defer outbox.Close()

	wallet := intent.Key(key[ed25519.SeedSize:])

	result, err := outbox.Submit(ctx, o.reference, wallet, wallet, func(nonce uint64) (*intent.Signed, error) {
		b := draft.Builder{From: wallet, Signer: wallet, Nonce: nonce, Now: time.Now()}

		payment, err := b.Pay(file.Intents(), o.amount, o.mint, o.payee)
		if err != nil {
			return nil, err
		}

		return intent.Sign(key, file.Intents(), *payment)
	})
	if err != nil {
		return err
	}

	if result.Code != "" {
		return fmt.Errorf("refused: %s", result.Detail)
	}

	status, err := node.AwaitProven(ctx, file, *result.ID, client.Settled, nil)
	if err != nil {
		return err
	}

	fmt.Println(status.ID, "is", status.State)

	return nil
}
