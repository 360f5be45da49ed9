package paymenthistory

import (
	"maps"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

func TestOnlyAnExpiredPaymentThatNobodyHasSeenIsStoredAsUnpaid(t *testing.T) {
	const now = 1000

	f, err := Sources{Dir: t.TempDir(), Now: func() time.Time { return time.Unix(now, 0) }}.open()
	if err != nil {
		t.Fatal(err)
	}

	sign := func(expires int64) intent.ID {
		id := intent.ID{byte(len(f.own))}
		f.own[id] = new(paid.Payment)
		f.intents[id] = &intent.Signed{Intent: intent.Intent{Expires: expires}}

		return id
	}

	f.own[sign(1)].State = client.Settled
	f.listed[sign(1)] = &paid.Payment{State: client.Settled}
	sign(now - expiryMargin)

	want := map[string]outcome{sign(now - expiryMargin - 1).String(): unpaid}
	if got := f.newEvidence(new(memory), new(client.Nonce)).outcomes(); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
