package health

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/consensus"
)

func TestOnlyANewDecisionVouchesForMissingLinks(t *testing.T) {
	var d decisions

	for second, step := range []struct {
		name   string
		status consensus.Status
		weight uint32
		want   bool
	}{
		{"the start", consensus.Status{Height: 1}, 3, false},
		{"catching up", consensus.Status{Height: 5, Synced: true}, 3, false},
		{"a decision", consensus.Status{Height: 6}, 3, true},
		{"a lost link", consensus.Status{Height: 6}, 2, false},
		{"its last votes", consensus.Status{Height: 6, RoundHeight: 7, Provisional: true}, 2, false},
		{"their settlement", consensus.Status{Height: 7}, 2, false},
		{"votes through others", consensus.Status{Height: 8}, 2, true},
		{"a quiet network", consensus.Status{Height: 8}, 2, true},
	} {
		if got := d.poll(&step.status, step.weight, time.Unix(int64(second), 0)); got != step.want {
			t.Errorf("%s: got %t, want %t", step.name, got, step.want)
		}
	}
}
