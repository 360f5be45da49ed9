package records

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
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

// A running node prunes its log, so another reader can find a vote missing that the node does not need.
func TestARefusedExportLeavesTheLogWhole(t *testing.T) {
	dir, key := filepath.Join(t.TempDir(), "data"), intent.Key{1}
	check(t, InitVoteLog(dir, key))
	withVoteLog(t, dir, key, func(l *VoteLog) {
		for height := range uint64(2) {
			check(t, l.Append(ledger.Instance{}, voteAt(t, height+1)))
		}

		check(t, l.bucket.Delete(voteKey(0), storage.Buffered))
		if data, err := ExportVotes(l.store); err == nil {
			t.Errorf("got %d bytes of a key that still votes, want an error", len(data))
		}
		check(t, l.setOldest(1, storage.Buffered))
	})

	withVoteLog(t, dir, key, func(l *VoteLog) {
		if l.Incomplete() {
			t.Errorf("got an incomplete log (%s), want a whole one", l.IncompleteReason())
		}
	})
}

func TestCarriedVotesArriveInOneWrite(t *testing.T) {
	dir, key := filepath.Join(t.TempDir(), "data"), intent.Key{1}
	votes := &carriedVotes{Key: key, Records: [][]byte{voteAt(t, 1), voteAt(t, 2), voteAt(t, 3)}}
	withVoteLog(t, dir, key, func(l *VoteLog) {
		before := l.store.Flushes()
		check(t, l.carry(votes))
		if got := l.store.Flushes() - before; got != 1 {
			t.Errorf("got %d durable writes, want 1", got)
		}
	})

	for _, marked := range []int{3, 0} { // A crash can come before the mark is raised.
		check(t, os.WriteFile(markPath(dir), fmt.Appendf(nil, markFormat, marked), 0o600))
		withVoteLog(t, dir, key, func(l *VoteLog) {
			if l.Loss().Waiver != Carried || l.next != 3 {
				t.Errorf("mark %d: got %+v and %d votes, want a carried log of 3", marked, l.Loss(), l.next)
			}
		})
	}
}

func FuzzCarriedVotes(f *testing.F) {
	f.Add(append(append([]byte{0x82, 0x58, 32}, make([]byte, 32)...), 0x81, 0x41, 0))
	f.Fuzz(func(t *testing.T, data []byte) {
		if votes, err := parseVotes(data); (votes == nil) == (err == nil) {
			t.Fatalf("got %+v and %v, want one of them", votes, err)
		}
	})
}
