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
