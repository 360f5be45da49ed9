// Command pay pays through the peers of a network file, and waits for a verified receipt. However often it is repeated
// in one directory with the same reference, it pays once.
//
//	pay NETWORK-FILE KEY-FILE AMOUNT MINT PAYEE REFERENCE [--renew]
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

var errUnpaid = errors.New("it is not paid from this directory; unless it is from another, repeat with --renew")

type order struct {
	amount, mint, payee, reference string
	renew                          bool
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(args []string) error {
	renew := len(args) == 7 && args[6] == "--renew"
	if len(args) != 6 && !renew {
		return errors.New("usage: pay NETWORK-FILE KEY-FILE AMOUNT MINT PAYEE REFERENCE [--renew]")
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

	o := order{amount: args[2], mint: args[3], payee: args[4], reference: args[5], renew: renew}

	return pay(ctx, p.Client(), file, key, o)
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
	net := file.Intents()

	wish := client.Wish{Reference: o.reference, Wallet: wallet, Signer: wallet, RenewUnpaid: o.renew}
	wish.Sign = func(i *intent.Intent) (*intent.Signed, error) { return intent.Sign(key, net, *i) }
	wish.Draft = func(nonce uint64) (*intent.Intent, error) {
		b := draft.Builder{From: wallet, Signer: wallet, Nonce: nonce, Now: time.Now()}
		return b.Pay(net, o.amount, o.mint, o.payee)
	}

	sent := outbox.SubmitAll(ctx, net, []client.Wish{wish})[0]

	switch {
	case sent.Err != nil:
		return sent.Err
	case sent.EqualPayment != nil:
		return errors.New(sent.Remedy)
	case sent.Lost:
		return errUnpaid
	case sent.Code != "":
		return fmt.Errorf("refused: %s", sent.Detail)
	}

	status, err := node.AwaitProven(ctx, file, *sent.ID, client.Settled, nil)
	if err != nil {
		return err
	}

	if status.State != client.Settled {
		return fmt.Errorf("%s is %s: %w", status.ID, status.State, errUnpaid)
	}

	fmt.Println(status.ID, "is", status.State)

	return nil
}
