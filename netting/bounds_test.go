package netting

import (
	"fmt"
	"testing"
)

func TestOnlyTheMovesBeyondTheBoundOfAnItemAreDeferred(t *testing.T) {
	for want := range 3 {
		c := &Case{Items: []Holding{{Item: "axe", Owner: "w0"}}}

		for n := range MaxItemMoves + want {
			buyer := fmt.Sprint("w", n+1)
			c.Balances = append(c.Balances, Balance{buyer, "USD", 1})
			c.Moves = append(c.Moves, Move{
				ID: fmt.Sprintf("t%03d", n), Kind: Sale, From: buyer, To: fmt.Sprint("w", n), Asset: "USD", Amount: 1, Nonce: 1,
				Item: "axe", Quantity: 1, SellerNonce: 2,
			})
		}

		if o := Net(c); len(o.Accepted) != MaxItemMoves || len(o.Rejected) != want {
			t.Errorf("got %d moves and the rejections %v, want %d and %d", len(o.Accepted), o.Rejected, MaxItemMoves, want)
		}
	}
}

func TestReadmissionStopsAtTheLimitOfASession(t *testing.T) {
	c := &Case{
		Balances: []Balance{{"ann", "USD", 10}},
		Limits:   []Limit{{Wallet: "ann", Signer: "key", Asset: "USD", Max: 4}},
	}

	for n, amount := range []uint64{100, 3, 3} {
		c.Moves = append(c.Moves, Move{
			ID: fmt.Sprint("t", n), From: "ann", Signer: "key", To: "bob", Asset: "USD", Amount: amount, Nonce: uint64(n + 1),
		})
	}

	if got := selectWithReadmission(c).Accepted; len(got) != 1 {
		t.Errorf("got %v, want one payment of 3", got)
	}
}
