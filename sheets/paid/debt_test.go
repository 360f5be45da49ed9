package paid

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
)

func TestAnInvoiceThatDoesNotFitAMemoIsHashed(t *testing.T) {
	for invoice, want := range map[string]bool{
		"F 1": false, "F;1": true, "F\t1": true, "Fü-1": true, strings.Repeat("1", intent.MaxMemo): true,
	} {
		if got := Published(invoice) != invoice; got != want {
			t.Errorf("%q is hashed: got %t, want %t", invoice, got, want)
		}
	}
}

func TestDifferentDebtsOfOneRound(t *testing.T) {
	for other, want := range map[string]bool{serialOf(1) + "0": true, serialOf(1): false, serialOf(2): false, "F": false} {
		if got := AreOfOneRound(serialOf(1), other); got != want {
			t.Errorf("%q: got %t, want %t", other, got, want)
		}
	}
}

func TestAnUncertainPaymentIsNotDescribedAsPending(t *testing.T) {
	const want = "may have settled, although"

	if got := (Payment{IsUncertain: true}).Describe(new(intent.Network)); !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAGarbledNumberIsRecognisedInARecordAndAsAKey(t *testing.T) {
	for stored, want := range map[string]bool{
		"Ñ÷åò-1": true, invoicename.Key("Ñ÷åò-1"): true, "Ñ÷åò-2": false, "Счет-1": false, "": false,
	} {
		if got := IsGarbled("Счет-1", stored); got != want {
			t.Errorf("%q: got %t, want %t", stored, got, want)
		}
	}
}
