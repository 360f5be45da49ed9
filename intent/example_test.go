package intent_test

import (
	"crypto/ed25519"
	"fmt"
	"log"

	"github.com/phantom-paradox/paradox/intent"
)

// This example signs a payment of 2.50 USDC, and verifies it as a node does. A real program takes the
// network from its network file.
func Example() {
	usdc := intent.Mint{Mint: intent.Key{1}, Symbol: "USDC", Decimals: 6}
	net := &intent.Network{Name: "example", Mints: []intent.Mint{usdc}, FeeBps: 10, MaxAge: intent.MaxAge{Default: 3600}}
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		log.Fatal(err)
	}

	const amount, now = 2_500_000, 1_800_000_000
	signed, err := intent.Sign(private, net, intent.Intent{
		Kind: intent.Pay, From: intent.Key(public), To: &intent.Key{2}, Mint: &usdc.Mint,
		Amount: amount, Fee: intent.Fee(amount, net.FeeBps), Nonce: 1, Created: now, Expires: now + 600,
	})
	if err != nil {
		log.Fatal(err)
	}

	received, err := intent.Decode(signed.Encode())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(intent.FormatUnits(received.Amount, usdc), "with a fee of", intent.FormatUnits(received.Fee, usdc))
	fmt.Println("as signed:", received.Verify(net) == nil)
	received.Memo = "changed on the way"
	fmt.Println("after a change:", received.Verify(net) == nil)

	// Output:
	// 2.5 USDC with a fee of 0.0025 USDC
	// as signed: true
	// after a change: false
}
