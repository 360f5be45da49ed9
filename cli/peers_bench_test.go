package cli

import (
	"context"
	"crypto/ed25519"
	"flag"
	"slices"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/clients/go/peers"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/testnet"
)

var runningHome = flag.String("running", "", "the home of a running testnet with a window")

// lonePause lets the least time between two slices pass, so that no payment waits for the one before.
const lonePause = 250 * time.Millisecond

// BenchmarkConfirmation reports the median time from the request for a nonce to a verified confirmation. The ways take
// turns on one network. A cold start also connects, and verifies the committee.
func BenchmarkConfirmation(b *testing.B) {
	if *runningHome == "" {
		b.Skip("make bench ROWS=peers runs it")
	}

	target, err := testnet.PrepareLoad(b.Context(), *runningHome, 2)
	if err != nil {
		b.Fatal(err)
	}

	overHTTP := func() (*client.Client, func()) {
		c, _ := client.New(target.Members[0], target.Members[1:]...) // PrepareLoad has used them.

		return c, c.Close
	}
	overPeers := func() (*client.Client, func()) {
		p, err := peers.Connect(b.Context(), target.Network)
		if err != nil {
			b.Fatal(err)
		}

		return p.Client(), func() { p.Close() }
	}
	keptOpen := func(c *client.Client, end func()) func() (*client.Client, func()) {
		b.Cleanup(end)

		return func() (*client.Client, func()) { return c, func() {} }
	}

	ways := map[string]func() (*client.Client, func()){
		"ms-http": keptOpen(overHTTP()), "ms-peers": keptOpen(overPeers()),
		"ms-cold-http": overHTTP, "ms-cold-peers": overPeers,
	}
	times := map[string][]time.Duration{}

	for b.Loop() {
		for unit, connect := range ways {
			begun := <-time.After(lonePause)
			c, end := connect()

			if err := payConfirmed(b.Context(), c, target.Network, target.Wallets[0], publicOf(target.Wallets[1])); err != nil {
				b.Fatalf("%s: %v", unit, err)
			}

			times[unit] = append(times[unit], time.Since(begun))

			end()
		}
	}

	for unit, list := range times {
		slices.Sort(list)
		b.ReportMetric(list[len(list)/2].Seconds()*1000, unit)
	}
}

func payConfirmed(ctx context.Context, c *client.Client, f *network.File, key ed25519.PrivateKey, to intent.Key) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	net := f.Intents()

	nonce, err := c.Nonce(ctx, publicOf(key), publicOf(key))
	if err != nil {
		return err
	}

	builder := draft.Builder{From: publicOf(key), Signer: publicOf(key), Nonce: nonce.Next, Now: time.Now()}
	made, _ := builder.Pay(net, "0.01", net.Mints[0].Symbol, to.String()) // These are valid.
	signed, _ := intent.Sign(key, net, *made)
	id, _ := signed.ID(net)

	if _, err := c.Submit(ctx, []*intent.Signed{signed}); err != nil {
		return err
	}

	_, err = c.AwaitConfirmed(ctx, f, id, nil)

	return err
}
