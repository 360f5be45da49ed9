package cli

import (
	"encoding/json"
	"strconv"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

// An entry that another wallet opened is closed by its owner, with what is in it, and its rent goes back to that wallet. No node runs.
func TestAWalletClosesItsEntry(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.found()
	c.lamports()
	c.tokens(10_000_000)
	c.wallet(1, "has no entry of TUSD", "close", "TUSD", "-y")
	_, err := c.client.OpenEntriesBy(t.Context(), c.payer, c.file.Mints[0].Mint, []intent.Key{c.me})
	c.good(err)
	c.wallet(0, "deposited 10 TUSD", "deposit", "10", "TUSD", "-y")

	had, err := c.client.Lamports(t.Context(), c.payer.PublicKey())
	c.good(err)

	var got closeView
	c.good(json.Unmarshal([]byte(c.wallet(0, "", "close", "TUSD", "-y", "--wait", "--json")), &got))
	if !got.Closed || got.Payer != intent.Key(c.payer.PublicKey()) || got.Amount != "10000000" {
		t.Errorf("the answer is %+v, want entry 1 closed with 10 TUSD, and its rent back at %s", got, c.payer.PublicKey())
	}
	has, err := c.client.Lamports(t.Context(), c.payer.PublicKey())
	c.good(err)
	if back := strconv.FormatUint(has-had, 10); back != got.Rent || has == had {
		t.Errorf("%s lamports came back, want the rent of %s", back, got.Rent)
	}
	c.wallet(0, "no entry", "balance")
	c.wallet(0, "close", "history")

	c.wallet(0, "deposited 10 TUSD into entry 2", "deposit", "10", "TUSD", "-y")
	entry, err := c.client.Account(t.Context(), c.me, c.file.Mints[0].Mint)
	c.good(err)
	if entry.Entry.Payer != c.me || solana.PublicKey(entry.Entry.Owner) != solana.PublicKey(c.me) {
		t.Errorf("the new entry is %+v, want one that %s opened for itself", entry.Entry, c.me)
	}
}

func TestAWalletCancelsTheClosingOfItsEntry(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.file.WithdrawDelay = 3600 // A delay that ends during the command lets it close the entry at once.
	c.refound()
	c.tokens(10_000_000)
	c.wallet(0, "deposited 10 TUSD", "deposit", "10", "TUSD", "-y")

	c.wallet(0, "Next: paradox wallet close TUSD --wait", "close", "TUSD", "-y")
	c.wallet(0, "everything", "balance")
	c.wallet(0, "is closing entry 1 for TUSD", "open", c.me.String(), "TUSD", "-y")
	c.wallet(0, "cancelled the request of everything", "cancel", "TUSD", "-y")
}
