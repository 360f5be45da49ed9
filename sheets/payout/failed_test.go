package payout

import (
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

func TestALostRowNamesAnEqualPayment(t *testing.T) {
	r := &run{Payout: &Payout{}}
	row := &Row{Reference: "rent"}
	equal := intent.ID{1}
	want := "the equal payment " + equal.String()

	err := r.note(row, client.Sent{Lost: true, EqualPayment: &equal})
	if err != nil || row.State != Failed || !strings.HasPrefix(row.Detail, want) {
		t.Errorf("got %s: %q, %v, want it failed for %s", row.State, row.Detail, err, want)
	}
}

func TestALostRowIsRetriedOnlyWithAWholeHistory(t *testing.T) {
	node, err := client.New("http://node.invalid") // It is never asked.
	if err != nil {
		t.Fatal(err)
	}

	box, err := node.OpenOutbox(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer box.Close()

	for _, c := range []struct {
		isBlind, isAllowed bool
		want               State
	}{{true, false, Failed}, {true, true, Unpaid}, {false, false, Unpaid}} {
		row := &Row{Reference: "rent"}
		p := &Payout{Outbox: box, past: &paymenthistory.Facts{Blind: c.isBlind}, Allow: Allow{Incomplete: c.isAllowed}}
		r := &run{Payout: p, retry: map[*Row]bool{row: true}}

		err := r.note(row, client.Sent{Lost: true})
		isQueued := len(r.queued) > 0
		isAdvised := strings.Contains(row.Detail, "--allow-incomplete")

		if err != nil || row.State != c.want || isQueued != (c.want == Unpaid) || isAdvised == isQueued {
			t.Errorf("%+v: got %s, %q, queued %t, %v; want it queued, or else failed with the advice",
				c, row.State, row.Detail, isQueued, err)
		}
	}
}
