package records

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestAFurtherLossEndsAWaiverAndItsBound(t *testing.T) {
	dir, key := filepath.Join(t.TempDir(), "data"), intent.Key{1}
	loss := Loss{Reason: "lost", Key: key, Through: ledger.Instance{Height: 7}, Waiver: Accepted}
	withVoteLog(t, dir, key, func(l *VoteLog) { check(t, l.SetLoss(loss)) })
	kept := func(when string, key intent.Key, want bool) {
		withVoteLog(t, dir, key, func(l *VoteLog) {
			got := l.Loss()
			if !l.Incomplete() || want && got != loss || !want && got != (Loss{Reason: got.Reason}) {
				t.Errorf("%s: got %+v; want an incomplete log, with its waiver and bound: %v", when, got, want)
			}
		})
	}

	kept("after a restart", key, true)
	kept("for another key", intent.Key{2}, false)
	check(t, os.WriteFile(markPath(dir), fmt.Appendf(nil, markFormat, 3), 0o600))
	kept("in an older copy", key, false)
}

func FuzzCarriedVotes(f *testing.F) {
	f.Add(append(append([]byte{0x82, 0x58, 32}, make([]byte, 32)...), 0x81, 0x41, 0))
	f.Fuzz(func(t *testing.T, data []byte) {
		if votes, err := parseVotes(data); (votes == nil) == (err == nil) {
			t.Fatalf("got %+v and %v, want one of them", votes, err)
		}
	})
}
