package cli

import (
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func TestAMoveNamesMoneyInAMintThatItsFileLacks(t *testing.T) {
	t.Parallel()

	c := newCrossing(t)
	mint := intent.Mint{Mint: intent.Key(seeded('e').PublicKey()), Symbol: "EURC"}
	grant := wallet.Grant{Owner: solana.PublicKey(c.me), Amount: 9}

	c.good(c.client.CreateMintBy(t.Context(), c.payer, seeded('e'), mint.Decimals))
	c.good(c.client.Mint(t.Context(), c.payer, mint.Mint, []wallet.Grant{grant}))
	c.good(c.client.AddPurseBy(t.Context(), c.payer, mint.Mint))

	amended, err := c.file.Amended(network.Adoption{Height: 1, Time: c.file.Time, Mint: &mint})
	c.good(err)

	c.wallet(0, "", "deposit", "4", "EURC", "-y", "--network", c.write("amended.json", string(amended.JSON()), 0o600))
	c.wallet(0, "stays    4 base units of "+mint.Mint.String()+": the network file lacks this mint; "+updateAdvice,
		"move", "--to", c.path, "-y")
}
