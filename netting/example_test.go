package netting_test

import (
	"fmt"

	"github.com/phantom-paradox/paradox/netting"
)

// Three wallets owe each other in a circle. Anna's balance of 10 settles all three payments.
func Example() {
	outcome := netting.Net(&netting.Case{
		Balances: []netting.Balance{{Wallet: "anna", Asset: "USDC", Amount: 10}},
		Moves: []netting.Move{
			{ID: "a", Kind: netting.Pay, From: "anna", To: "ben", Asset: "USDC", Amount: 100, Nonce: 1},
			{ID: "b", Kind: netting.Pay, From: "ben", To: "carla", Asset: "USDC", Amount: 100, Nonce: 1},
			{ID: "c", Kind: netting.Pay, From: "carla", To: "anna", Asset: "USDC", Amount: 90, Nonce: 1},
		},
	})

	fmt.Println("accepted:", outcome.Accepted)
	for _, d := range outcome.Deltas {
		fmt.Println(d.Wallet, d.Amount)
	}
	// Output:
	// accepted: [a b c]
	// anna -10
	// carla 10
}
