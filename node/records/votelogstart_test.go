package records

import (
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

func TestAStartFlushesAndCountsTheVoteOfAKilledProcess(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	key := intent.Key{1}
	check(t, InitVoteLog(dir, key))

	withVoteLog(t, dir, key, func(killed *VoteLog) {
		check(t, killed.bucket.Set(voteKey(0), voteAt(t, 1), storage.Buffered))

		before := killed.store.Flushes()
		l, err := OpenVoteLog(killed.store, key)
		check(t, err)
		check(t, l.Close())

		if killed.store.Flushes() == before {
			t.Error("got no flush at the start, want one")
		}

		check(t, killed.bucket.Delete(voteKey(0), storage.Durable))
	})

	withVoteLog(t, dir, key, func(l *VoteLog) {
		if !l.Incomplete() {
			t.Error("got a whole log without the vote that the last start has restored, want an incomplete one")
		}
	})
}
