package mempool

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestOnlyAFailedBidGivesUpItsNonce(t *testing.T) {
	const bid = ledger.BidMemo + "1000 lot"

	for name, c := range map[string]struct {
		memo string
		code intent.Code
		free bool
	}{
		"a superseded bid": {bid, intent.AskTaken, true},
		"a new bid":        {bid, "", false},
		"an uncovered bid": {bid, intent.Uncovered, true},
		"an ordinary buy":  {"", intent.AskTaken, false},
	} {
		p := open(t, newDisk(), openGate{})
		bidder := keyOf("w", 0)
		seller := keyOf("w", 1)
		mint := &testNet.Mints[0].Mint

		ask := candidate(t, 1, intent.Intent{
			Kind: intent.Ask, From: seller, To: &bidder, Mint: mint, Amount: 5, Item: seller.String() + "/sword",
			Nonce: 1, Created: 1000, Expires: 2000, Memo: c.memo,
		})
		buy := candidate(t, 0, intent.Intent{
			Kind: intent.Buy, From: bidder, Mint: mint, Amount: 5, Ask: &ask.ID, Nonce: 7, Created: 1000, Expires: 2000,
		})

		if err := errors.Join(add(t, p, ask, buy)...); err != nil {
			t.Fatal(err)
		}

		p.SetReasons(map[intent.ID]*intent.Error{buy.ID: {Code: c.code}})

		if _, got := p.First(bidder, *mint, func(*Entry) bool { return true }); got != (c.memo == "") {
			t.Errorf("%s can hold up a payment: got %t, want %t", name, got, !got)
		}

		shown := !p.WalletNonces(bidder, bidder)[7]
		if err := add(t, p, pay(t, 0, 7, 1))[0]; shown != c.free || (err == nil) != c.free {
			t.Errorf("the nonce of %s is free: got %t and the error %v, want %t", name, shown, err, c.free)
		}
	}
}
