package cli

import (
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
	c.wallet(0, ledger.DepositedItem(mint), append([]string{"deposit"}, item...)...)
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
