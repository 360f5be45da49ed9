package api

import (
	"errors"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func TestResultsHaveTheBytesOfTheFrameworksJSON(t *testing.T) {
	pending := wire.Result{ID: &intent.ID{1, 255}, State: wire.Pending}

	for name, list := range map[string][]wire.Result{
		"nil":          nil,
		"none":         {},
		"one":          {pending},
		"two":          {pending, {ID: &intent.ID{2}, State: wire.Pending}},
		"no id":        {pending, {State: wire.Pending}},
		"settled":      {pending, {ID: pending.ID, State: wire.Settled}},
		"refused":      {{ID: pending.ID, Code: intent.Expired}, pending},
		"foreign":      {{ID: pending.ID, State: wire.Pending, Foreign: true}},
		"with reasons": {{ID: pending.ID, State: wire.Pending, Pending: &wire.Why{Code: intent.Uncovered}}},
	} {
		var got, want strings.Builder

		results := &wire.Results{Results: list}
		err := errors.Join(jsonFormat().Marshal(&got, results), huma.DefaultJSONFormat.Marshal(&want, results))

		if err != nil || got.String() != want.String() {
			t.Errorf("%s: got %q, %v, want %q", name, got.String(), err, want.String())
		}
	}
}
