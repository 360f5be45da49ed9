package paymenthistory

import (
	"os"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

func TestAPaymentInAnotherNetworkIsCertainOnlyWithAReceiptAndARecordedMove(t *testing.T) {
	for _, c := range []struct{ isLinked, isUnproven, wantUncertain bool }{
		{true, false, false}, {true, true, true}, {false, false, true},
	} {
		s := ownHome(t, new(listingNode))
		s.Others = []networks.Network{{Home: t.TempDir(), Hash: intent.Hash{1}, IsLinked: c.isLinked}}
		dir := s.Others[0].OutboxDir(s.Wallet)

		p := paid.Payment{ID: intent.ID{1}, Memo: "INV-1", State: client.Settled}
		m := &memory{Payments: []paid.Payment{p}, Unproven: map[string]bool{p.ID.String(): c.isUnproven}}
		must(s, os.MkdirAll(dir, 0o700))
		must(s, m.write(dir))

		got := must(must(s.open()).Payments(t.Context(), nil))
		if len(got) != 1 || got[0].IsUncertain != c.wantUncertain {
			t.Errorf("%+v: got %+v, want one payment that is uncertain: %t", c, got, c.wantUncertain)
		}
	}
}

func TestOnlyAPaymentInAnotherNetworkCountsForItsReference(t *testing.T) {
	cancel := &intent.Signed{Form: 1, Intent: intent.Intent{
		Kind: intent.Cancel, From: ownPayment(0, 1).From, Nonce: 1, Created: 1, Expires: 2,
	}}

	for signed, want := range map[*intent.Signed]int{ownPayment(0, 1): 1, cancel: 0} {
		s := ownHome(t, new(listingNode))
		s.Others = []networks.Network{{Home: t.TempDir(), Hash: intent.Hash{1}}}
		storeAs(t, s.Others[0].OutboxDir(s.Wallet), "INV-1", signed)

		got := must(must(s.open()).Payments(t.Context(), []paid.Debt{invoiceOf(intent.Key{}, "INV-1")}))
		if len(got) != want {
			t.Errorf("after a %s: got %d payments, want %d", signed.Kind, len(got), want)
		}
	}
}
