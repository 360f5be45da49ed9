package payout

import (
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
)

func TestOnePaymentPaysOnlyOneRow(t *testing.T) {
	const thirdRound = "clr-fedcba9876543210-3"

	for _, references := range [][2]string{
		{"INV-7", newerRound + " INV-7"},
		{newerRound + " INV-7", thirdRound + " INV-7"},
	} {
		sheet := "to,amount,ref\n@,5," + references[0] + "\n@,5," + references[1]

		rows := compared(t, sheet, olderRound+" INV-7", client.Settled, true)
		if rows[0].State != Paid || rows[1].State != Invalid {
			t.Errorf("%q: got %s and %s, want the first row paid and the second stopped",
				references, rows[0].State, rows[1].State)
		}
	}
}
