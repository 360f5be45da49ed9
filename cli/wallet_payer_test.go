package cli

import (
	"bytes"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

// payerFlag returns the flag by which the counter's payer pays for a command.
func (c *counter) payerFlag() string {
	numbers := make([]int, len(c.payer))
	for i, b := range c.payer {
		numbers[i] = int(b)
	}

	text, err := json.Marshal(numbers)
	c.good(err)

	return "--payer=" + c.write("payer.json", string(text), 0o600)
}

func TestAWalletWithoutSOLDoesEverythingWithAPayer(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.found()
	c.tokens(5_000_000)
	c.good(c.client.CreateItem(t.Context(), c.payer, seeded('i'), solana.PublicKey(c.me)))
	item := "--item=" + intent.Key(seeded('i').PublicKey()).String()

	for _, command := range []string{
		"deposit 5 TUSD", "request 1 TUSD", "cancel TUSD", "withdraw 2 TUSD", "close TUSD --wait",
		"deposit " + item, "request " + item,
	} {
		c.wallet(0, "", append(strings.Fields(command), "--yes", c.payerFlag())...)

		if got, err := c.client.Lamports(t.Context(), solana.PublicKey(c.me)); err != nil || got != 0 {
			t.Errorf("after %s: the wallet has %d lamports, %v, want 0", command, got, err)
		}
	}

	c.wallet(0, "withdrew item", "withdraw", item, "--wait", "--yes", c.payerFlag())
}

// A slowAnswer is a terminal at which something happens before the person answers.
type slowAnswer struct {
	meanwhile func()
	answer    io.Reader
}

func (s *slowAnswer) Read(p []byte) (int, error) {
	s.meanwhile()
	s.meanwhile = func() {}

	return s.answer.Read(p)
}

func TestAConfirmationThatOutlastsABlockhashDepositsOnce(t *testing.T) {
	const hashSlots = 2000 // how many slots a counter's blockhash lasts

	c := newCounter(t)
	c.found()
	c.lamports()
	c.tokens(5_000_000)
	c.types("y")

	for i, flag := range []string{"--payer=", c.payerFlag()} {
		var out bytes.Buffer

		var advanced error

		in := &slowAnswer{func() { advanced = c.net.Advance(hashSlots * 4 / 3) }, strings.NewReader("y\n")}
		a := &app{in: in, out: &out, err: &out, readSecret: c.secret, userDir: c.home, now: c.clock}
		code := execute(t.Context(), a, []string{"wallet", "deposit", "1", "TUSD", "--home", c.home, flag})
		c.good(advanced)

		account, err := c.client.Account(t.Context(), c.me, c.file.Mints[0].Mint)
		c.good(err)

		if want := uint64(i+1) * 1_000_000; code != exitOK || account.Entry.Available != want {
			t.Errorf("with %s: got exit %d and %d in the vault, want 0 and %d:\n%s",
				flag, code, account.Entry.Available, want, &out)
		}
	}
}
