package cli

import (
	"path/filepath"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// depositAdded deposits 10 EURC, a mint with two decimals that the home's network file lacks. It returns the mint, and
// a client whose file has it.
func (c *counter) depositAdded(isToken2022 bool) (intent.Mint, *wallet.Client) {
	ctx := c.t.Context()
	mint := intent.Mint{Mint: intent.Key(seeded('e').PublicKey()), Symbol: "EURC", Decimals: 2, Token2022: isToken2022}

	amended, err := c.file.Amended(network.Adoption{Height: 1, Time: c.file.Time, Mint: &mint})
	c.good(err)

	knowing := wallet.New(wallet.Config{RPC: rpc.New(c.net.URL()), Addresses: chain.Addresses(amended)})
	c.good(knowing.CreateMintBy(ctx, c.payer, seeded('e'), mint.Decimals))
	c.good(knowing.Mint(ctx, c.payer, mint.Mint, []wallet.Grant{{Owner: solana.PublicKey(c.me), Amount: 1000}}))
	c.good(knowing.AddPurseBy(ctx, c.payer, mint.Mint))
	c.lamports()
	c.wallet(0, "", "deposit", "10", "EURC", "-y", "--network", c.write("amended.json", string(amended.JSON()), 0o600))

	return mint, knowing
}

func (c *counter) wantTokens(at *wallet.Client, mint intent.Key, want uint64) {
	c.t.Helper()

	if got, err := at.TokenBalance(c.t.Context(), solana.PublicKey(c.me), mint); got != want || err != nil {
		c.t.Errorf("got %d base units outside the vault and the error %v, want %d", got, err, want)
	}
}

func TestTheFoundersFileTakesOutAnAddedMint(t *testing.T) {
	t.Parallel()

	for name, isToken2022 := range map[string]bool{"classic": false, "Token-2022": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			c := newCounter(t)
			c.found()

			mint, knowing := c.depositAdded(isToken2022)
			address, keyFile := mint.Mint.String(), filepath.Join(c.home, walletFile)

			c.wallet(2, "give the mint's address", "withdraw", "all", "EURC", "-y")
			c.wallet(2, "is not a mint of", "withdraw", "all", c.me.String(), "-y")
			c.wallet(2, "is not a mint of", "deposit", "1", address, "-y")
			c.wallet(0, "paradox withdraw all "+address, "balance")

			account := knowing.Associated(solana.PublicKey(c.me), mint.Mint).String()
			c.wallet(0, "withdrew 1.5 "+address+" to token account "+account, "withdraw", "1.5", address, "-y")
			c.wallet(0, "", "withdraw", "1", address, "-y", newDevice(t, keyFile).flag)
			c.wantTokens(knowing, mint.Mint, 250)

			key, err := loadWallet(keyFile, nil)
			c.good(err)

			multisig := "--for=" + c.me.String()
			c.importMessage(solana.PrivateKey(key), c.wallet(0, "", "request", "2", address, multisig))
			c.importMessage(solana.PrivateKey(key), c.wallet(0, "", "withdraw", address, multisig))
			c.wantTokens(knowing, mint.Mint, 450)

			c.wallet(0, "closed entry 1 of "+address, "close", address, "--wait", "-y")
			c.wantTokens(knowing, mint.Mint, 1000)
		})
	}
}

func TestTheFoundersFileRollsBackAHeightInAnAddedMint(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.foundAsMember()

	mint, knowing := c.depositAdded(true)
	debits := vault.Chunk{Kind: vault.ChunkDebits, Mint: mint.Mint, Pairs: []vault.Pair{{Entry: 1, Amount: 600}}}
	credits := vault.Chunk{Kind: vault.ChunkCredits, Mint: mint.Mint, Pairs: []vault.Pair{{Entry: 0, Amount: 600}}}
	heads := vault.Heads([][]byte{debits.Encode(), credits.Encode()})

	c.wallet(0, "", "request", "all", mint.Mint.String(), "-y")
	c.certify(heads[0])

	debit, err := chain.Addresses(c.file).Apply(debits.Encode(), heads[1])
	c.good(err)
	c.good(c.client.SendSigned(t.Context(), c.payer, nil, debit))

	c.wallet(0, "withdrew 10 ", "withdraw", mint.Mint.String(), "--wait", "-y")
	c.wantTokens(knowing, mint.Mint, 1000)
}

func TestAMoveTakesAnAddedMintThatTheSuccessorAccepts(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.found()

	mint, _ := c.depositAdded(true)
	next := *c.file
	next.Name, next.Mints = "counter-2", []intent.Mint{mint}

	there := wallet.New(wallet.Config{RPC: rpc.New(c.net.URL()), Addresses: chain.Addresses(&next)})
	c.good(there.CreateVaultBy(t.Context(), c.payer, chain.Founding(&next)))
	c.good(there.AddPurseBy(t.Context(), c.payer, mint.Mint))
	c.wallet(0, "has moved", "move", "--to", c.write("next.json", string(next.JSON()), 0o600), "-y")

	if got, err := there.Account(t.Context(), c.me, mint.Mint); err != nil || got.Entry.Available != 1000 {
		t.Errorf("got %+v and the error %v, want 1000 base units in the successor's vault", got, err)
	}
}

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
