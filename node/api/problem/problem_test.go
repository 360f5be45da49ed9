package problem_test

import (
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

func TestOnlyAnUnfinishedSearchHasItsReason(t *testing.T) {
	for want, err := range map[string]error{
		"searching": wire.ErrSearching, "busy": wire.ErrBusy, "": wire.ErrNotReady,
	} {
		got := problem.From(fmt.Errorf("%w: any words", err), "", nil)
		if got.Code != "not_ready" || got.Reason != want {
			t.Errorf("got %s with the reason %q, want not_ready with %q", got.Code, got.Reason, want)
		}
	}
}
