package consensus

import (
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/height"
	"github.com/phantom-paradox/paradox/storage"
)

// A fullLog takes no vote.
type fullLog struct{ VoteLog }

func (fullLog) Append(ledger.Instance, []byte) error { return storage.ErrDiskFull }

func TestAHaltBehindARefusedVoteHolds(t *testing.T) {
	const reason = "another process votes with this key"

	x := newTraitor(t)
	x.do(func() {
		x.Engine.VoteLog = fullLog{x.Engine.VoteLog}
		x.perform([]height.Effect{height.Persist{}, height.Halt{Reason: reason}})

		if got := x.Engine.VoteLog.Halted(); got != reason {
			t.Errorf("got the halt %q, want %q", got, reason)
		}
	})
}

// fullBlocks take no pin.
type fullBlocks struct{ Blocks }

func (fullBlocks) Pin(string, ...ledger.CID) error { return storage.ErrDiskFull }

// The disk has room again for the state. A batch without its pins would be collected, even by an archive.
func TestAHeightIsNotMergedIfAFullDiskRefusesItsPins(t *testing.T) {
	x := newTraitor(t)
	d := &height.Decision{
		Certificate: x.certifiedBy(x.keys[1:], x.good.Header), Digest: x.good.Digest, Proposal: (*height.Proposal)(x.good),
	}

	x.do(func() {
		x.pins.Blocks = fullBlocks{x.pins.Blocks}
		x.merge(&ledger.Event{Height: 1, Digest: d.Digest}, d, false)

		if got := x.Engine.settled.Height(); got != 0 || !x.pausesFor(x.failed) {
			t.Errorf("got height %d and the failure %v, want 0 and %v", got, x.failed, storage.ErrDiskFull)
		}
	})
}

func TestOnlyAFullDiskLetsTheLoopGoOn(t *testing.T) {
	broken := errors.New("input/output error")
	halfWritten := fmt.Errorf("%w (%w)", storage.ErrFailed, storage.ErrDiskFull)

	for name, c := range map[string]struct {
		failures     []error
		endsWhenFull bool
		want         error
	}{
		"full":              {failures: []error{storage.ErrDiskFull}},
		"full, then broken": {failures: []error{storage.ErrDiskFull, broken}, want: broken},
		"broken, then full": {failures: []error{broken, storage.ErrDiskFull}, want: broken},
		"half written":      {failures: []error{halfWritten}, want: storage.ErrFailed},
		"an audit":          {failures: []error{storage.ErrDiskFull}, endsWhenFull: true, want: storage.ErrDiskFull},
	} {
		e := &Engine{Config: Config{Logger: slog.New(slog.DiscardHandler), EndsWhenFull: c.endsWhenFull}}
		for _, err := range c.failures {
			e.fail(err)
		}

		if got := (&Stepper{e: e}).Err(); !errors.Is(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAStateStaysReadableHoweverOftenItsSuccessorIsRefused(t *testing.T) {
	versions := newStateVersions(&ledger.MemStore{})
	current := versions.newest

	for range 2 * keptVersions {
		if err := versions.prepare([]ledger.Change{{Key: []byte("key"), Value: []byte("value")}}); err != nil {
			t.Fatal(err)
		}

		versions.cancel(current)
	}

	if value, err := current.Get([]byte("key")); value != nil || err != nil {
		t.Errorf("got %q and %v, want no value and no error", value, err)
	}
}

// A fullMedium has no free byte, so its store never gets to write to it.
type fullMedium struct{ storage.Medium }

func (fullMedium) FreeBytes() uint64 { return 0 }

// An archive fills its disk while it catches up, and it is a worker that cannot store the next batch.
func TestANodeThatStartedBehindAnswersOnAFullDisk(t *testing.T) {
	s := newSlicer(t, 4)
	s.payment(1)
	rival := s.rivalHeader()

	s.do(func() {
		s.vault.Settle(rival)
		s.follow()
		s.follower.gate = nil // as after a start
		s.publish()

		s.Store = storage.OpenOn(fullMedium{})
		s.pause.Store = s.Store
		s.caughtUp(s.follower.shown, progress{err: storage.ErrDiskFull})
		s.step()

		if got := s.Status.Status(); !s.Status.Ready() || got.Why != whyPaused {
			t.Errorf("got ready %t and the reason %q, want true and %q", s.Status.Ready(), got.Why, whyPaused)
		}
	})
}

// Health would blame the committee for a round that stands still, and the endpoints for a slot that does.
func TestAPausedNodeShowsNoStallOfOthers(t *testing.T) {
	last := &Status{Opening: &ledger.Opening{}, View: 2, Started: time.Unix(1, 0)}
	p := pause{}

	got := p.describe(&Status{Slot: 7}, last)
	if got.View != 0 || !got.Started.IsZero() {
		t.Errorf("got view %d of a round that started at %v, want neither", got.View, got.Started)
	}

	if got.Slot != 7 {
		t.Errorf("got slot %d, want 7", got.Slot)
	}
}
