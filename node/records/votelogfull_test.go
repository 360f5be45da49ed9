package records

import (
	"math"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

// A fillingMedium is a storage.BoundedMedium.
type fillingMedium struct {
	hookedMedium

	free uint64
}

func (m *fillingMedium) FreeBytes() uint64 { return m.free }

func TestWhatAFullDiskRefusesHoldsAndIsWrittenLater(t *testing.T) {
	const reason = "another process has the key"

	key := intent.Key{1}
	medium := &fillingMedium{hookedMedium{keys: keyMap{}}, math.MaxInt64}

	mark, err := os.Create(filepath.Join(t.TempDir(), MarkFile))
	check(t, err)

	defer mark.Close()

	open := func() *VoteLog {
		l, err := OpenVoteLogOn(storage.OpenOn(medium), key, mark)
		check(t, err)

		return l
	}

	l := open()
	check(t, l.MarkComplete(key))

	medium.free = 0

	for _, err := range []error{l.Halt(reason), l.MarkIncomplete("a commit is missing"), l.WritePending()} {
		if !storage.IsFull(err) {
			t.Errorf("got %v, want %v", err, storage.ErrDiskFull)
		}
	}

	medium.free = math.MaxInt64

	check(t, l.WritePending())

	for name, l := range map[string]*VoteLog{"this process": l, "the next process": open()} {
		if l.Halted() != reason || !l.Incomplete() {
			t.Errorf("%s: got the halt %q and incomplete %t, want %q and true", name, l.Halted(), l.Incomplete(), reason)
		}
	}
}

// An operator may go back to an earlier release, which knows only the key of the full reason.
func TestAHaltWithoutItsReasonBecomesAnOrdinaryOne(t *testing.T) {
	store := storage.OpenOn(&hookedMedium{keys: keyMap{}})
	votes, err := store.Bucket(votesBucket)
	check(t, err)
	check(t, votes.SetVital([]byte(votesBrief), []byte(unwrittenReason)))

	mark, err := os.Create(filepath.Join(t.TempDir(), MarkFile))
	check(t, err)

	l, err := OpenVoteLogOn(store, intent.Key{1}, mark)
	check(t, err)
	check(t, l.Close())

	if got, err := votes.Get([]byte(votesHalt)); string(got) != unwrittenReason || err != nil {
		t.Errorf("got the halt %q and %v, want %q", got, err, unwrittenReason)
	}
}
