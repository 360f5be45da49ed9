//go:build hostile

package testnet

import (
	"context"
	"crypto/ed25519"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/testnet/traffic"
)

// hoardedPayments and a wallet's most sessions nearly fill its window of nonces.
const hoardedPayments = 800

// hoard lets wallets fill their places in the pools with copies of a session, and with payments that they cannot cover.
// One copy opens, and the others rest until the test ends.
func (s *siege) hoard(ctx context.Context, wallets []traffic.Wallet) {
	s.t.Helper()

	if len(wallets) == 0 {
		s.t.Fatal("got no wallets that can hoard intents, want some")
	}

	net := s.file.Intents()
	other := s.to.Public()

	for _, w := range wallets {
		session := intent.Intent{Kind: intent.Session, To: &other, MaxVolume: 1, Actions: []intent.Action{"pay"}}
		s.submitCopies(ctx, s.nodes[0], w.Key, session, mempool.MaxSessionsPerWallet)

		payment := intent.Intent{Kind: intent.Pay, To: &other, Amount: 1 << 60, Fee: intent.Fee(1<<60, net.FeeBps)}
		s.submitCopies(ctx, s.nodes[0], w.Key, payment, hoardedPayments)
	}
}

// submitCopies submits copies of an intent with a wallet's next nonces.
func (s *siege) submitCopies(ctx context.Context, node *client.Client, key ed25519.PrivateKey, i intent.Intent, n int) {
	s.t.Helper()

	net := s.file.Intents()
	i.Network = net.Hash
	i.From = intent.Key(key[ed25519.SeedSize:])
	i.Mint = &net.Mints[0].Mint
	i.Created = time.Now().Unix()
	i.Expires = i.Created + int64(hostileTime.Seconds())

	nonce, err := node.Nonce(ctx, i.From, i.From)
	if err != nil {
		s.t.Fatal(err)
	}

	copies := make([]*intent.Signed, n)
	for k := range copies {
		i.Nonce = nonce.Next + uint64(k)
		if copies[k], err = intent.Sign(key, net, i); err != nil {
			s.t.Fatal(err)
		}
	}

	for list := range slices.Chunk(copies, intent.MaxListLen) {
		if got, err := node.Submit(ctx, list); err != nil || got[len(got)-1].Code != "" {
			s.t.Fatalf("copies of a %s: got %+v, %v, want them pooled", i.Kind, got, err)
		}
	}
}
