package payout

import (
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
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
