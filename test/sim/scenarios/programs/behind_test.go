package programs

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/test/sim/scenarios"
	"github.com/phantom-paradox/paradox/wire"
)

// markingAfter marks all histories but the first few.
type markingAfter struct {
	http.RoundTripper

	unmarked int
}

func (m *markingAfter) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := m.RoundTripper.RoundTrip(r)
	if err == nil && strings.HasSuffix(r.URL.Path, "/history") {
		if m.unmarked--; m.unmarked < 0 {
			answer.Header.Set(wire.HeaderBehind, "true")
		}
	}

	return answer, err
}

func TestAPayoutSignsNothingAtAMark(t *testing.T) {
	for when, unmarked := range map[string]int{"in the plan": 0, "after the plan": 2} {
		scenarios.Follow(t, Library, scenarios.Wage, func(s *scenarios.Script) {
			got := s.Run(func(ctx context.Context, c scenarios.Call) scenarios.Outcome {
				c.Transport = &markingAfter{RoundTripper: c.Transport, unmarked: unmarked}
				return Library(ctx, c)
			})

			if !strings.Contains(got.Text, wire.BehindNotice) || s.Payments() != 0 {
				t.Errorf("%s: got %q and %d payments, want it stopped", when, got.Text, s.Payments())
			}

			if got := s.Call(); got.End != scenarios.Paid {
				t.Errorf("%s, and then without a mark: got %q, want it paid", when, got.Text)
			}
		})
	}
}
