package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// An item goes into the vault and out of it by commands, with no committee anywhere, and what is no item stays where it is.
func TestAnItemInAndOutOfTheVault(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.found()
	c.lamports()
	mint := intent.Key(seeded('i').PublicKey())
	item := []string{"--item", mint.String(), "--yes"}
	c.wallet(2, "give either AMOUNT MINT or --item MINT", "deposit", "--yes")
	c.wallet(2, "give either AMOUNT MINT or --item MINT", append([]string{"deposit", "5", "TUSD"}, item...)...)
	c.wallet(1, "there is no mint", append([]string{"deposit"}, item...)...)
	c.wallet(1, "the item's mint has decimals", "deposit", "--item", c.file.Mints[0].Mint.String(), "--yes")
	derived := vault.Edition(mint) // without an account, as the ID of a compressed NFT
	c.wallet(1, "compressed NFT", "deposit", "--item", derived.String(), "--yes")

	c.good(c.client.CreateItem(t.Context(), c.payer, seeded('i'), solana.PublicKey(c.me)))
	c.wallet(1, "is not in the vault", append([]string{"request"}, item...)...)
	c.wallet(0, ledger.DepositedItem(mint), append([]string{"deposit", "--node", c.noNode()}, item...)...)
	c.wallet(1, "is in the vault already", append([]string{"deposit"}, item...)...)
	c.wallet(1, "nothing is requested", append([]string{"withdraw"}, item...)...)
	c.wallet(1, "nothing to cancel", append([]string{"cancel"}, item...)...)

	c.wallet(0, "It can be taken", append([]string{"request"}, item...)...)
	c.wallet(0, "cancelled", append([]string{"cancel"}, item...)...)
	c.wallet(0, "It can be taken", append([]string{"request"}, item...)...)
	c.wallet(0, "withdrew item", append([]string{"withdraw", "--wait"}, item...)...)
	c.wallet(0, "item    "+mint.String(), "history")
	c.expect(0, "items       0", "vault", "status", "--home", c.home)

	i, err := c.client.Item(t.Context(), c.me, mint)
	c.good(err)
	if i.Vault != nil || i.Tokens != 1 {
		t.Errorf("the item is %+v, want it with its owner", i)
	}
}

// noNode returns the address of a server that is not a node.
func (c *counter) noNode() string {
	server := httptest.NewServer(http.NotFoundHandler())
	c.t.Cleanup(server.Close)

	return server.URL
}

// nodeWithOldAsk returns the address of a node that hides an ask of the wallet as not buyable, and what it is sent.
func (c *counter) nodeWithOldAsk(mint intent.Key, nonce uint64) (string, <-chan *intent.Signed) {
	n := c.file.Intents()
	key, err := loadWallet(filepath.Join(c.home, "wallet.json"), nil)
	c.good(err)
	ask, err := intent.Sign(key, n, intent.Intent{
		Network: n.Hash, Kind: intent.Ask, From: c.me, Item: ledger.DepositedItem(mint), Mint: &n.Mints[0].Mint, Amount: 1,
		Nonce: nonce, Created: c.clock().Unix(), Expires: c.clock().Unix() + 600,
	})
	c.good(err)
	id, err := ask.ID(n)
	c.good(err)
	text, err := ask.JSON(n)
	c.good(err)

	status := fmt.Sprintf(`{"id":%q,"state":"pending","intent":%s}`, id, text)
	sent := make(chan *intent.Signed, 8)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/api/network":
			fmt.Fprintf(w, `{"hash":%q}`, n.Hash)
		case r.URL.Query().Get("show") == "all":
			fmt.Fprintf(w, `{"asks":[%s]}`, status)
		case r.Method == http.MethodPost:
			body, _ := io.ReadAll(r.Body)
			if list, err := intent.DecodeList(body); err == nil {
				sent <- list[0]
			}

			w.WriteHeader(http.StatusAccepted)
			fmt.Fprint(w, `{"results":[{"state":"pending"}]}`)
		default:
			fmt.Fprint(w, status)
		}
	}))
	c.t.Cleanup(server.Close)

	return server.URL, sent
}

func TestAnItemsDepositCancelsItsOldAsks(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.found()
	c.lamports()
	c.good(c.client.CreateItem(t.Context(), c.payer, seeded('i'), solana.PublicKey(c.me)))
	c.good(c.client.CreateItem(t.Context(), c.payer, seeded('j'), solana.PublicKey(c.me)))
	c.wallet(0, "may sell it again", "deposit", "--item", seeded('j').PublicKey().String(), "--node", c.noNode(), "-y")

	mint := intent.Key(seeded('i').PublicKey())
	node, sent := c.nodeWithOldAsk(mint, 7)
	c.wallet(2, "pass --yes", "deposit", "--item", mint.String(), "--node", node)
	c.wallet(0, "deposited item", "deposit", "--item", mint.String(), "--node", node, "-y")
	c.wallet(1, "is in the vault already", "deposit", "--item", mint.String(), "--node", node, "-y")

	if len(sent) != 1 {
		t.Fatalf("got %d intents, want one, from the deposit that was made", len(sent))
	}

	if got := <-sent; got.Kind != intent.Cancel || got.Nonce != 7 {
		t.Errorf("got a %s of nonce %d, want a cancel of nonce 7", got.Kind, got.Nonce)
	}
}
