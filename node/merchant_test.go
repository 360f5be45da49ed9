package node

import (
	"errors"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A merchant finds who has paid an invoice by its memo, with what proves it, and asks several nodes for the balance.
func TestAMerchantFindsAPayment(t *testing.T) {
	c := newCluster(t, 2)
	c.start(0)
	c.start(1)
	a, shop := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()

	now := time.Now().Unix()
	invoice := c.signAs(a.Key, intent.Intent{Kind: intent.Pay, From: a.Public, To: &shop.Public, Mint: &c.file.Mints[0].Mint, Amount: 700,
		Fee: intent.Fee(700, c.net.FeeBps), Memo: "invoice 7", Nonce: 1, Created: now, Expires: now + 600})
	a.Nonce = 1
	c.settled(c.take(0, invoice, c.pay(a, shop, 10)))

	cl, err := client.New(c.nodes[0].api.Addr().String(), c.nodes[1].api.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()

	found := func(memo string) (amounts []uint64) {
		for p, err := range cl.Payments(t.Context(), c.file, shop.Public, memo) {
			if err != nil {
				t.Fatalf("payments with the memo %q: %v", memo, err)
			}
			amounts = append(amounts, p.Intent.Amount)
		}
		return amounts
	}
	c.wait("the node lists both payments", func() bool { return len(found("")) == 2 })
	if got := found("invoice 7"); len(got) != 1 || got[0] != 700 {
		t.Errorf("payments of invoice 7: got %v, want one of 700", got)
	}

	other := *c.file
	other.Name = "other"
	for _, err := range cl.Payments(t.Context(), &other, shop.Public, "") {
		if !errors.Is(err, client.ErrUnproven) {
			t.Errorf("with the file of another network: got %v, want %v", err, client.ErrUnproven)
		}
	}

	w, err := cl.AgreedWallet(t.Context(), shop.Public, 2)
	if err != nil || len(w.Entries) != 1 || w.Entries[0].Balance != 710 {
		t.Errorf("the shop as both nodes tell it: got %+v, %v, want 710", w, err)
	}
	if _, err := cl.AgreedWallet(t.Context(), shop.Public, 3); err == nil {
		t.Error("three nodes of two: got no error, want one")
	}
}
