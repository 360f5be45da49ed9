package admission

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/outcome"
)

func TestOnlyAdmittedCompanyMakesACallerWait(t *testing.T) {
	pending := []outcome.Verdict{{State: outcome.Pending}, {State: outcome.Pending}}
	admitted := []*shortList{{intents: make([]Checked, len(pending)), verdicts: pending}}
	refused := []*shortList{{verdicts: []outcome.Verdict{{Err: &intent.Error{Code: intent.BadSignature}}}}}

	for _, c := range []struct {
		admitted, refused int
		want              time.Duration
	}{{1, 0, 0}, {0, 5, 0}, {1, 50, 0}, {3, 1, 2 * pausePerRequest}, {500, 0, maxPause}} {
		group := slices.Concat(slices.Repeat(admitted, c.admitted), slices.Repeat(refused, c.refused))
		if got := pauseAfter(group); got != c.want {
			t.Errorf("%d admitted and %d refused requests: got a pause of %s, want %s", c.admitted, c.refused, got, c.want)
		}
	}
}
