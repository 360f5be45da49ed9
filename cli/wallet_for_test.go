package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/base58"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// importMessage runs the instructions of an output's last line in a transaction of another payer, as a multisig does.
func (c *counter) importMessage(owner solana.PrivateKey, output string) {
	c.t.Helper()

	lines := strings.Split(strings.TrimSpace(output), "\n")
	raw, err := base58.Decode(lines[len(lines)-1])
	c.good(err)

	tx, err := solana.TransactionFromBytes(slices.Concat([]byte{1}, make([]byte, solana.SignatureLength), raw))
	c.good(err)

	if keys := tx.Message.AccountKeys; raw[0] != 1 || keys[0] != owner.PublicKey() || keys.Has(solana.ComputeBudget) {
		c.t.Fatalf("got %+v, want a legacy message of the owner alone, without a budget", tx.Message)
	}

	var ixs []solana.Instruction

	for _, ix := range tx.Message.Instructions {
		accounts, err := ix.ResolveInstructionAccounts(&tx.Message)
		c.good(err)

		ixs = append(ixs, solana.NewInstruction(tx.Message.AccountKeys[ix.ProgramIDIndex], accounts, ix.Data))
	}

	c.good(c.client.SendSigned(c.t.Context(), c.payer, []solana.PrivateKey{owner}, ixs...))
	c.good(c.net.Advance(10)) // past the withdraw delay
}

func TestAMultisigImportsEachStep(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	c := newCounter(t)
	owner := seeded('o')
	other := c.me.String()
	item := seeded('i').PublicKey().String()
	c.me = intent.Key(owner.PublicKey())
	c.found()
	c.tokens(10e6)
	c.lamports()
	c.good(c.client.CreateItem(c.t.Context(), c.payer, seeded('i'), owner.PublicKey()))

	for _, step := range []struct {
		command, says     string
		inside, requested uint64
	}{
		{"deposit 8 TUSD", "only opens the entry", 0, 0},
		{"deposit 8 TUSD", "Nothing was sent", 8e6, 0},
		{"open " + other + " TUSD", "", 8e6, 0},
		{"delegate " + other + " 1 TUSD " + c.budgetNode(true), "(base64)\n", 8e6, 0},
		{"request 1 TUSD", "", 8e6, 1e6},
		{"cancel TUSD", "", 8e6, 0},
		{"receive-only TUSD", "", 8e6, vault.ReceiveOnly},
		{"receive-only TUSD --off", "", 8e6, 0},
		{"withdraw 3 TUSD", "without the amount", 8e6, 3e6},
		{"withdraw TUSD --wait", "", 5e6, 0},
		{"close TUSD", "repeat this command", 5e6, vault.Everything},
		{"close TUSD --wait", "", 0, 0},
		{"deposit --item " + item, "", 0, 0},
		{"request --item " + item, "", 0, 0},
		{"withdraw --wait --item " + item, "", 0, 0},
	} {
		c.importMessage(owner, c.wallet(0, step.says, append(strings.Fields(step.command), "--for", c.me.String())...))

		got, err := c.client.Account(t.Context(), c.me, c.file.Mints[0].Mint)
		c.good(err)

		if e := got.Entry; e.Available != step.inside || e.Requested != step.requested || got.Tokens != 10e6-step.inside {
			t.Fatalf("got the account %+v, want %+v", got, step)
		}
	}

	c.wallet(0, `"next":"It only opens`, "deposit", "1", "TUSD", "--for", c.me.String(), "--json")
	c.wallet(2, "--payer cannot be used", "deposit", "1", "TUSD", "--for", c.me.String(), "--payer=other.json")
}

// A script whose variable is unset must not move the money of the home's own key.
func TestAnEmptyForSendsNothing(t *testing.T) {
	newShell(t).expect(2, "--for is empty", "wallet", "deposit", "1", "TUSD", "--for", "", "-y")
}
