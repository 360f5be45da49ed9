package watching

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/routine"
)

// A poll begins with the retry. If a slow repair were due again at once, every poll would wait for one.
func TestThePauseAfterASlowRepairBeginsAtItsEnd(t *testing.T) {
	w := reopened(t, &memoryLog{})
	v := w.log.verified
	v.unread = unread{more: 1, from: &checkpoint{follower: v.follower.Clone()}}
	now := start

	// retry returns how many lists a retry asks for. Each fails after two pauses.
	retry := func() (lists int) {
		w.routines.Start(func(sc *routine.Scope) { w.replayer.retryUnread(sc, unreadPause) })

		for out := w.routines.Step(routine.Input{Now: now}); !out.Done; lists++ {
			if _, ok := out.Requests[0].What.(ListTransactions); !ok {
				t.Fatalf("got the request %+v, want one for a list", out.Requests[0].What)
			}

			now = now.Add(2 * unreadPause)
			failure := routine.Answer{ID: out.Requests[0].ID, Err: errors.New("the endpoint hangs")}
			out = w.routines.Step(routine.Input{Now: now, Answers: []routine.Answer{failure}})
		}

		return lists
	}

	for _, step := range []struct {
		name  string
		after time.Duration
		want  int
	}{
		{"at first", 0, 1},
		{"a second before the pause ends", unreadPause - time.Second, 0},
		{"when it ends", time.Second, 1},
	} {
		now = now.Add(step.after)
		if got := retry(); got != step.want {
			t.Errorf("%s: got %d requests for a list, want %d", step.name, got, step.want)
		}
	}
}
