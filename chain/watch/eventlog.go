package watch

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// The log: "w/e" and the number (u64, big-endian) holds an event, "w/s" the follower's state after the newest verified event
// and its position, "w/p" the same of a long replay that is not verified yet, "w/u" the transactions before the verified event that
// could not be read, "w/b" the cut at which the log begins, if other nodes still have to give the events before it. tenures.go has the rest.
// Events behind the verified one count for nothing, and those that are not proved are under "w/q" (staged.go).
const (
	stateKey    = "w/s"
	replayKey   = "w/p"
	unreadKey   = "w/u"
	beganKey    = "w/b"
	eventPrefix = "w/e"
)

// errDamaged is returned for a log that the watcher did not leave like that.
var errDamaged = errors.New("the event log is damaged")

// maxChanges bounds the keys that are written or deleted at once.
const maxChanges = 10_000

// deleteKeys deletes all keys with a prefix.
func deleteKeys(store chain.Store, prefix string) error {
	for {
		var changes []ledger.Change
		err := store.Iterate([]byte(prefix), func(k, _ []byte) bool {
			changes = append(changes, ledger.Change{Key: slices.Clone(k)})
			return len(changes) < maxChanges
		})
		if err != nil || len(changes) == 0 {
			return err
		}

		if err := store.Write(changes); err != nil {
			return err
		}
	}
}

func eventKey(n uint64) []byte { return logArea.key(n) }

// unverifiedMark stands before the signatures of an event that came from a peer. It is a blank, so that
// releases which do not know it can read the log.
const unverifiedMark = " "

// encodeEvent is an event as it is kept: length u8, its bytes, the texts of its transactions' signatures with blanks between
// them; the last is the one that made it. Older logs have that one alone.
func encodeEvent(e *ledger.Event) []byte {
	b := e.Encode()
	text := e.Signature
	if len(e.Signatures) > 0 {
		text = strings.Join(e.Signatures, " ")
	}
	if e.Unverified {
		text = unverifiedMark + text
	}
	return append(append([]byte{byte(len(b))}, b...), text...)
}

func decodeEvent(n uint64, b []byte) (ledger.Event, error) {
	if len(b) < 1 || len(b) < 1+int(b[0]) {
		return ledger.Event{}, fmt.Errorf("%w: event %d is cut short; start the node again, which reads the log again from the chain", errDamaged, n)
	}

	e, err := ledger.ParseEvent(b[1 : 1+int(b[0])])
	if err != nil {
		return ledger.Event{}, fmt.Errorf("%w: event %d: %w; start the node again, which reads the log again from the chain", errDamaged, n, err)
	}

	text := string(b[1+int(b[0]):])
	e.Number, e.Unverified = n, strings.HasPrefix(text, unverifiedMark)
	if list := strings.Fields(text); len(list) > 0 {
		e.Signature = list[len(list)-1]
		if e.Tag == ledger.EventSettled || e.Tag == ledger.EventDropped {
			e.Signatures = list
		}
	}

	return e, nil
}

// load reads the log, checks its chain, and continues a long replay where it stopped.
func (w *Watcher) load() error {
	founding := chain.Founding(w.cfg.File)
	w.verified = &replay{source: noSource, follower: vault.NewFollower(w.addr, founding)}

	if err := w.loadBeginning(); err != nil {
		return err
	}
	state, err := w.cfg.Store.Get([]byte(stateKey))
	if err != nil {
		return fmt.Errorf("watcher: reading the log: %w", err)
	}

	if state != nil {
		if w.verified, err = w.decodeReplay(state, founding); err != nil {
			return err
		}

		if err := w.loadUnread(founding); err != nil {
			return err
		}
	}

	epoch, err := w.loadPoints()
	if err != nil {
		return err
	}
	if got := w.cut(w.newest()); got != w.verified.follower.Cut() {
		return fmt.Errorf("watcher: %w: its %d events do not lead to the hash that was proved at event %d",
			errDamaged, got.Number, w.verified.number())
	}
	if got := w.verified.follower.Epoch(); got != epoch {
		return fmt.Errorf("watcher: %w: its state is of epoch %d, and its events of epoch %d", errDamaged, got, epoch)
	}
	if err := w.completeIndex(w.newest()); err != nil {
		return err
	}

	w.discard(peerArea)
	w.discard(earlierArea)
	return w.loadReplay(founding)
}

// loadReplay reads the replay that was not verified yet; one that cannot be used starts again.
func (w *Watcher) loadReplay(founding *vault.Founding) error {
	b, err := w.cfg.Store.Get([]byte(replayKey))
	if err != nil {
		return fmt.Errorf("watcher: reading the log: %w", err)
	}
	if b == nil {
		w.discard(replayArea)
		return nil
	}
	w.replayStored = true

	t, err := w.decodeReplay(b, founding)
	if err == nil {
		err = w.restage(t)
	}
	if err != nil {
		w.cfg.Logger.Info("watcher: what was replayed and not verified is replayed again", "err", err)
		return nil
	}
	w.replaying = t
	if t.base.Number == 0 {
		w.kept = &checkpoint{follower: t.follower.Clone(), last: t.last, slot: t.slot, points: t.points}
	}
	return nil
}

// restage reads the staged events of a stored replay.
func (w *Watcher) restage(t *replay) error {
	t.staged = staged{area: replayArea, base: w.verified.follower.Cut()}
	t.checkpoints = map[uint64]*checkpoint{}

	// The follower has left out the requests that events made, verified or not.
	for n := w.began.Number + 1; n <= t.number(); n++ {
		from := replayArea
		if n <= t.base.Number {
			from = logArea
		}
		e, err := from.read(w.cfg.Store, n)
		if err != nil {
			return err
		}

		t.recall(&e)
		if from == replayArea {
			t.points = append(t.points, pointOf(&e, t.end().Hash))
		}
	}

	if t.number() >= t.base.Number && t.end() != t.follower.Cut() {
		return fmt.Errorf("the staged events do not lead to event %d", t.number())
	}
	return nil
}

func (w *Watcher) decodeReplay(b []byte, founding *vault.Founding) (*replay, error) {
	if len(b) < 72 {
		return nil, fmt.Errorf("watcher: %w: its state is cut short", errDamaged)
	}
	f, err := vault.DecodeFollower(b[72:], w.addr, founding)
	if err != nil {
		return nil, fmt.Errorf("watcher: %w: %w", errDamaged, err)
	}
	return &replay{source: noSource, follower: f, last: solana.Signature(b[:64]), slot: binary.LittleEndian.Uint64(b[64:])}, nil
}

// loadPoints reads the chain of the verified events, and returns the epoch after them.
func (w *Watcher) loadPoints() (epoch uint32, err error) {
	var bad error
	err = w.cfg.Store.Iterate([]byte(eventPrefix), func(k, v []byte) bool {
		n := w.newest() + 1
		if n > w.verified.number() {
			return false
		}
		if len(k) == len(eventPrefix)+8 && binary.BigEndian.Uint64(k[len(eventPrefix):]) <= w.began.Number {
			return true // It is before the beginning, and not all of those are here yet.
		}

		e, err := decodeEvent(n, v)
		if err != nil || len(k) != len(eventPrefix)+8 || binary.BigEndian.Uint64(k[len(eventPrefix):]) != n {
			bad = errors.Join(fmt.Errorf("watcher: %w: event %d is missing", errDamaged, n), err)
			return false
		}

		if e.Tag == ledger.EventSettled {
			epoch = e.Epoch
		}
		w.verified.recall(&e)
		w.addPoints([]point{pointOf(&e, w.cut(n-1).Hash)})
		return true
	})
	return epoch, errors.Join(err, bad)
}

// A point is the summary of an event that the watcher keeps in memory.
type point struct {
	hash    intent.Hash
	slot    uint64
	settled uint64 // the height that it settled, or 0
}

func pointOf(e *ledger.Event, previous intent.Hash) point {
	m := point{hash: e.Next(previous), slot: e.Slot}
	if e.Tag == ledger.EventSettled {
		m.settled = e.Height
	}
	return m
}

// addPoints adds events to what is known. mu is held, or no other goroutine has the watcher yet.
func (w *Watcher) addPoints(points []point) {
	for _, m := range points {
		w.points = append(w.points, m)
		if m.settled != 0 {
			w.settled[m.settled] = w.newest()
		}
		if len(w.points) == recentEvents+markEvents {
			w.fold()
		}
	}
}

// encodeReplay encodes a follower's state and its position, for a log that begins behind a cut. The
// requests that the log's events made are left out, and recall restores them.
func encodeReplay(t *replay, began ledger.Cut) []byte {
	b := append([]byte(nil), t.last[:]...)
	return append(binary.LittleEndian.AppendUint64(b, t.slot), t.follower.EncodeBefore(began.Number+1)...)
}

// recall shows an event of the log to the followers of a replay that was read from it.
func (t *replay) recall(e *ledger.Event) {
	t.follower.Recall(e)
	if from := t.unread.from; from != nil {
		from.follower.Recall(e)
	}
}
