package cli

import (
	"bytes"
	"strings"
	"testing"
)

// outputs runs a command, and returns its standard output and its standard error.
func (n *payingNetwork) outputs(args ...string) (stdout, stderr string) {
	var out, notes bytes.Buffer

	cmd := n.command(args...)
	cmd.Stdout = &out
	cmd.Stderr = &notes
	_ = cmd.Run() // The callers judge by the outputs.

	return out.String(), notes.String()
}

func (n *payingNetwork) testExchangeWarning(t *testing.T) {
	const warning = "so an exchange does not get it"

	exchange := payeeOf("exchange").String()
	sheet := n.sheet("exchange.csv", payeeOf("another exchange").String()+",1,cashing out")

	for _, c := range []struct {
		warns bool
		args  []string
	}{
		{true, []string{"pay", "1", "TUSD", exchange, "--yes"}},
		{true, []string{"wallet", "open", exchange, "TUSD", "--yes"}},
		{true, []string{"payout", sheet, "--dry-run"}},
		{true, []string{"payout", sheet, "--yes"}},
		{false, []string{"payout", sheet, "--dry-run"}},
	} {
		stdout, stderr := n.outputs(c.args...)
		if strings.Contains(stderr, warning) != c.warns || strings.Contains(stdout, warning) {
			t.Errorf("%s: got %q and on standard error %q, want a warning only there: %t", c.args, stdout, stderr, c.warns)
		}
	}
}
