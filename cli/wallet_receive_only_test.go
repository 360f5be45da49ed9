package cli

import "testing"

func TestAnEntryIsReceiveOnlyUntilItsOwnerEndsThat(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.found()
	c.lamports()
	c.tokens(10_000_000)
	c.wallet(1, "has no entry of TUSD", "receive-only", "TUSD", "-y")
	c.wallet(0, "deposited 10 TUSD", "deposit", "10", "TUSD", "-y")

	c.wallet(2, "pass --yes", "receive-only", "TUSD")
	c.wallet(0, "entry 1 of TUSD is receive-only", "receive-only", "TUSD", "-y")
	c.wallet(0, `"transactions":[]`, "receive-only", "TUSD", "-y", "--json")
	c.wallet(1, "paradox wallet receive-only TUSD --off", "request", "1", "TUSD", "-y")
	c.wallet(0, "withdrew 10 TUSD", "withdraw", "TUSD", "--wait", "-y")
	c.wallet(0, "TUSD is receive-only, and protected from the next settled height on", "balance")
	c.wallet(0, "receive-only", "history")

	c.wallet(0, "is not receive-only", "receive-only", "TUSD", "--off", "-y")
	c.wallet(1, "nothing is requested", "withdraw", "TUSD", "-y")

	c.wallet(0, "deposited 10 TUSD", "deposit", "10", "TUSD", "-y")
	c.wallet(0, "requested 4 TUSD", "request", "4", "TUSD", "-y")
	c.wallet(0, "is not receive-only", "receive-only", "TUSD", "--off", "-y")
	c.wallet(0, "withdrew 4 TUSD", "withdraw", "TUSD", "--wait", "-y")
}
