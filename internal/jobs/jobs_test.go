package jobs

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestAJobIsFailingUntilItSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b Board

		broken := errors.New("broken")
		want := func(when string, n int) {
			t.Helper()

			if got := b.Failing(); len(got) != n {
				t.Errorf("%s: got the failing jobs %v, want %d", when, got, n)
			}
		}

		if err := b.Report("often", broken); !errors.Is(err, broken) {
			t.Errorf("got %v, want the reported error", err)
		}

		_ = b.Report("seldom", broken)

		want("after one failure each", 0)

		_ = b.Report("often", broken)

		want("after a second failure", 1)
		<-time.After(overdue)
		want("when the other has not tried again", 2)

		_ = b.Report("often", nil)
		_ = b.Report("often", broken)

		want("after a success and a new failure", 1)
	})
}
