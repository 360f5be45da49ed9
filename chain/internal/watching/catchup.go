package watching

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain/routine"
)

// A replayer brings the event log up to the accounts that the sources show.
type replayer struct {
	cfg    *Config
	log    *eventLog
	trust  *trust
	reader *reader
	board  *board
	// beginAtState lets an empty log begin at a settled state, and reports whether the poll is over.
	beginAtState func(*routine.Scope, []observation) bool

	replaying *replay         // replaying is the replay that no account has met yet, or nil.
	observed  map[uint64]bool // observed has the events at which some account stands.
	turn      turn

	// interrupted is a replay whose source has failed or run out of time or transactions, or nil (handover.go).
	interrupted *replay
	// endedEarly is set if that replay ended in a gap, so that it may lack a transaction.
	endedEarly bool

	gapsInRow    int       // gapsInRow counts the polls in a row that ended before what the accounts show.
	gapSince     time.Time // gapSince is when the first of them ended.
	historyAsked time.Time // historyAsked is when peers were last asked for events.
	backfilled   time.Time // backfilled is when they were last asked without the short limit of overtake.
	retriesUntil time.Time // retriesUntil is when that request may be repeated beside a failing source.

	starts       []*checkpoint // starts are where a stuck watcher's replays begin, the first one now (rewind.go).
	kept         *checkpoint   // kept is the end of the stored replay, such as a salvaged one.
	restarted    time.Time     // restarted is when a replay that ended in a gap began again.
	restartPause time.Duration

	retried   time.Time // retried is when the transactions that were set aside were last tried again.
	retryFrom int       // retryFrom is the index in their list at which the next batch begins.
	spared    bool      // spared is set if a retry ended the last fallBack.
}

// resume continues with the replay that the log has stored, which can be nil.
func (r *replayer) resume(t *replay) {
	r.replaying = t
	if t == nil {
		return
	}

	t.advanced = !t.last.IsZero()
	r.noteInterruption(nil)

	r.kept = &checkpoint{follower: t.follower.Clone(), last: t.last, slot: t.slot, points: t.points}
}

// caughtUp notes a poll in which the accounts show no new event.
func (r *replayer) caughtUp(now time.Time) {
	r.gapsInRow = 0
	r.starts = nil
	r.reader.backlog.set(now, 0)
}

// newReplay begins a replay of the events after the newest verified one.
func (r *replayer) newReplay(source int) *replay {
	v := r.log.verified
	from := &checkpoint{follower: v.follower, last: v.last, slot: v.slot, unread: v.unread}

	if len(r.starts) > 0 {
		from = r.starts[0]
	}

	t := from.replay(source, v.follower.Cut())
	if r.interrupted != nil {
		t.area = spareArea
		t.shared = uint64(len(from.points))
	}

	return t
}

// catchUp replays the transactions that one source shows, or else another, until they meet the accounts. An empty log
// begins at a settled state instead, if there is one.
func (r *replayer) catchUp(sc *routine.Scope, good []observation, conflict string) error {
	if r.beginAtState(sc, good) || sc.Err() != nil {
		return sc.Err()
	}
	var gap, wrong, failure error

	liars := make([]error, len(r.cfg.Sources))
	for _, source := range r.trust.replayOrder(sc.Now(), good, r.replayed()) {
		err := r.replayInTurn(sc, source, good)
		switch {
		case err == nil:
			r.trust.clearDissent(source, byTransactions)

			for i, e := range liars {
				if e != nil {
					r.trust.recordDissent(sc.Now(), i, byTransactions, e.Error())
				}
			}

			r.gapsInRow = 0

			return nil
		case sc.Err() != nil:
			return sc.Err()
		case errors.Is(err, errSlow): // The replay goes on with the next poll, unless a peer is faster.
			_, err := r.backfill(sc, good)
			return err
		case errors.Is(err, ErrGap):
			gap = err
		case errors.Is(err, ErrMismatch):
			wrong = err
			liars[source] = err
		default:
			failure = err
		}
	}

	return r.fallBack(sc, good, shortfall{gap: gap, wrong: wrong, failure: failure, conflict: conflict})
}

// A shortfall is why no source has led to the accounts in a poll.
type shortfall struct {
	gap, wrong, failure error
	conflict            string
}

// fallBack turns to what was set aside, to other nodes and to other starts, after no source has led to the accounts.
func (r *replayer) fallBack(sc *routine.Scope, good []observation, s shortfall) error {
	if (s.failure != nil || s.gap != nil) && r.mayPass(sc) {
		return s.failure
	}

	// A liar can make every retry change something, so the next poll goes on to peers and other starts in any case.
	changed := r.retryUnread(sc, historyPause)

	r.spared = changed && !r.spared
	if r.spared {
		return nil
	}

	if s.failure == nil || !r.retriesComeFirst(sc.Now()) {
		if filled, err := r.backfill(sc, good); filled || sc.Err() != nil {
			return err
		}
	}

	if s.gap != nil || s.wrong != nil {
		r.beginAgain(sc.Now(), s.wrong != nil)
	}
	if s.failure != nil {
		if cannotList(s.failure) && r.board.SlotAge(sc.Now()) >= unlistedWait {
			r.board.publish(errUnlisted)
		}

		return s.failure
	}

	err := cmp.Or(s.gap, s.wrong)
	if s.conflict != "" {
		err = fmt.Errorf("%w; %s", err, s.conflict)
	}
	r.board.publish(err)

	return err
}

// mayPass counts a poll that ended before what the accounts show, and reports whether it is too
// early to turn to other nodes: the parts of an endpoint need not move together.
func (r *replayer) mayPass(sc *routine.Scope) bool {
	if r.gapsInRow++; r.gapsInRow == 1 {
		r.gapSince = sc.Now()
	}
	return r.gapsInRow < gapPolls && sc.Since(r.gapSince) < historyPause
}

// replayFrom continues the replay with a source's transactions, so that one failure does not undo hours of reading.
// The replay may be wrong: it starts again at the verified event after a mismatch, or after a gap if it was another's.
func (r *replayer) replayFrom(sc *routine.Scope, source int, good []observation) error {
	if err := r.handOver(sc, source); err != nil {
		return err
	}

	if t := r.replaying; t != nil {
		inherited := t.source != source && t.source != noSource
		t.source = source
		err := r.replayTo(sc, t, good)
		if !errors.Is(err, ErrMismatch) && (!inherited || !errors.Is(err, ErrGap)) {
			return err
		}
	}

	r.replaying = r.newReplay(source)
	err := r.replayTo(sc, r.replaying, good)
	if errors.Is(err, ErrMismatch) {
		r.replaying = nil
	}
	return err
}

// replayTo replays the source's transactions up to the highest observed event, and commits the events that enough
// observations confirm.
func (r *replayer) replayTo(sc *routine.Scope, t *replay, good []observation) (err error) {
	defer func() {
		if t.borrowed && errors.Is(err, ErrGap) {
			r.reader.spoiled = sc.Now()
			r.reader.alone = true
		}
	}()

	highest := r.aimAt(good)

	sigs, err := r.reader.list(sc, t, r.turn)
	if err != nil {
		return err
	}

	r.reader.backlog.set(sc.Now(), r.reader.countUnread(t.source, sigs))

	// Anyone can name the vault in a flood of transactions. One member with a fast endpoint then serves all others.
	if len(sigs) > r.cfg.ReadBurst {
		if filled, err := r.overtake(sc, good); filled || sc.Err() != nil {
			return err
		}
	}

	for len(sigs) > 0 && t.number() < highest {
		n := min(len(sigs), r.cfg.ReplayPage)
		if err := r.applyPage(sc, t, r.turn, sigs[:n], highest); err != nil {
			if errors.Is(err, errInconclusive) { // the follower is half through a transaction
				r.replaying = nil
			}
			return err
		}

		sigs = sigs[n:]
		if len(sigs) > 0 && t.number() < highest && t.unread.count() == 0 { // the log keeps no replay that lacks something
			if err := r.log.saveReplay(t); err != nil {
				return err
			}
			if r.beginAtState(sc, good) { // a peer with a state has come since
				return nil
			}
		}
	}

	return r.match(sc, t, good)
}

// aimAt notes the events at which a replay must keep a checkpoint, and returns the highest.
func (r *replayer) aimAt(good []observation) uint64 {
	r.observed = map[uint64]bool{}
	for _, s := range good {
		r.observed[s.cut.Number] = true
	}
	return slices.Max(eventNumbers(good))
}

// replayed returns the source whose transactions are being replayed, or noSource.
func (r *replayer) replayed() int {
	if r.replaying == nil {
		return noSource
	}

	return r.replaying.source
}

// replayInTurn is replayFrom within the source's turn, which lasts over polls.
func (r *replayer) replayInTurn(sc *routine.Scope, source int, good []observation) error {
	if r.turn.source != source || r.turn.ends.IsZero() {
		r.turn = r.trust.newTurn(sc.Now(), source)
	}

	err := r.replayFrom(sc, source, good)
	r.trust.noteResult(sc.Now(), source, err)

	if err != nil && !errors.Is(err, ErrMismatch) {
		r.noteInterruption(err)
	}

	if err != nil && !errors.Is(err, errSlow) { // The next source is tried at once.
		r.turn = turn{}
	}

	return err
}
