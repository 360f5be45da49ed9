package ledger

import (
	"fmt"
	"math"
	"reflect"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestASaleThatMissingCutoffsCouldSupersedeIsDeferred(t *testing.T) {
	for name, c := range map[string]struct {
		// asked and placed are seconds after the snapshot. An ask that accepts no bid has no placed.
		asked, placed int64
		isDeferred    bool
	}{
		"an ask that a fast clock has dated": {asked: tolerance, isDeferred: true},
		"a later ask":                        {asked: tolerance + 1},
		"an old bid on a lot dated ahead":    {asked: 100, placed: -1, isDeferred: true},
		"a later bid":                        {asked: 100, placed: 100},
	} {
		k := newKeeper(t)
		ask := k.ask(k.ann, k.axe, 5)
		snapshot := ask.Signed.Created - c.asked

		if c.placed != 0 {
			ask.Signed.To = &k.ben
			ask.Signed.Memo = fmt.Sprint(BidMemo, snapshot+c.placed, " lot")
		}

		params := SelectParams{Time: k.opening().MinTime() + 1, Cutoffs: k, CutoffsMissingUntil: snapshot}
		s, err := k.opening().Select(candidates(k.sale(ask, k.ben)), params)
		k.must(err)

		if got := len(s.Taken) == 0; got != c.isDeferred {
			t.Fatalf("%s: got %+v pending, want it deferred: %t", name, s.Pending, c.isDeferred)
		}

		if p := s.Pending; c.isDeferred && (p[1].Code != intent.Deferred || p[1].RecheckAt > params.Time+unjudgedRecheck) {
			t.Errorf("%s: got %+v, want it deferred for %d seconds", name, p[1], unjudgedRecheck)
		}
	}
}

func TestAReportedCutoffLowersNothingAndEndsAtTheSnapshot(t *testing.T) {
	never := Stamp{Created: math.MaxInt64}
	lie := Cutoff{Ended: never, Bought: never, Parted: never.Created, Revoked: never.Created}
	want := Cutoff{Ended: Stamp{Created: 100}, Bought: Stamp{Created: 100}, Parted: 100 + tolerance, Revoked: 500}

	if got := (Cutoff{Revoked: 500}).WithReported(lie, 100).WithReported(Cutoff{}, 100); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
