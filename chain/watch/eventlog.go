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
// Events behind the verified one count for nothing.
const (
	logPrefix   = "w/"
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

// clearLog deletes the log, the state first: without it the events count for nothing.
func clearLog(store chain.Store) error {
	changes := []ledger.Change{{Key: []byte(stateKey)}}
	for len(changes) > 0 {
		if err := store.Write(changes); err != nil {
			return fmt.Errorf("watcher: clearing the damaged log: %w", err)
		}

		changes = nil
		err := store.Iterate([]byte(logPrefix), func(k, _ []byte) bool {
			changes = append(changes, ledger.Change{Key: slices.Clone(k)})
			return len(changes) < maxChanges
		})
		if err != nil {
			return fmt.Errorf("watcher: reading the damaged log: %w", err)
		}
	}
	return nil
}

func eventKey(n uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte(eventPrefix), n)
}

// encodeEvent is an event as it is kept: length u8, its bytes, the texts of its transactions' signatures with blanks between
// them; the last is the one that made it. Older logs have that one alone.
func encodeEvent(e *ledger.Event) []byte {
	b := e.Encode()
	text := e.Signature
	if len(e.Signatures) > 0 {
		text = strings.Join(e.Signatures, " ")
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

	e.Number = n
	if list := strings.Fields(string(b[1+int(b[0]):])); len(list) > 0 {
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

	replaying, err := w.loadReplay(founding)
	if err != nil {
		return err
	}

	upTo := w.verified.follower.Cut().Number
	if replaying != nil {
		upTo = replaying.follower.Cut().Number
	}

	read, err := w.loadPoints(upTo, replaying)
	if err != nil {
		return err
	}

	if err := w.completeIndex(read); err != nil {
		return err
	}

	if got := w.cut(w.newest()); got != w.verified.follower.Cut() {
		return fmt.Errorf("watcher: %w: it ends at event %d, its state at %d", errDamaged, got.Number, w.verified.follower.Cut().Number)
	}

	if w.replayStored = replaying != nil; w.replayStored && read == upTo && replaying.hashAt(upTo) == replaying.follower.Cut().Hash {
		w.replaying = replaying
	}

	return nil
}

// loadReplay reads the replay that was not verified yet; one that cannot be used starts again.
func (w *Watcher) loadReplay(founding *vault.Founding) (*replay, error) {
	b, err := w.cfg.Store.Get([]byte(replayKey))
	if err != nil {
		return nil, fmt.Errorf("watcher: reading the log: %w", err)
	}
	if b == nil {
		return nil, nil
	}
	replaying, err := w.decodeReplay(b, founding)
	if err != nil || replaying.follower.Cut().Number <= w.verified.follower.Cut().Number {
		w.cfg.Logger.Info("watcher: what was replayed and not verified is replayed again", "err", err)
		return nil, nil
	}
	replaying.base, replaying.checkpoints = w.verified.number(), map[uint64]*checkpoint{}
	return replaying, nil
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

// loadPoints reads the chain of events up to a number: the verified ones into the watcher, the others into the replay. It returns how
// far the log goes.
func (w *Watcher) loadPoints(upTo uint64, replaying *replay) (read uint64, err error) {
	read = w.began.Number
	verified, bad := w.verified.follower.Cut().Number, error(nil)
	err = w.cfg.Store.Iterate([]byte(eventPrefix), func(k, v []byte) bool {
		n := read + 1
		if n > upTo {
			return false
		}
		if len(k) == len(eventPrefix)+8 && binary.BigEndian.Uint64(k[len(eventPrefix):]) <= w.began.Number {
			return true // another node has given it, and not all of them yet
		}

		e, err := decodeEvent(n, v)
		if err != nil || len(k) != len(eventPrefix)+8 || binary.BigEndian.Uint64(k[len(eventPrefix):]) != n {
			bad = errors.Join(fmt.Errorf("watcher: %w: event %d is missing", errDamaged, n), err)
			return false
		}

		w.verified.recall(&e)
		if replaying != nil {
			replaying.recall(&e)
		}

		if read = n; n <= verified {
			w.addPoints([]point{pointOf(&e, w.cut(n-1).Hash)})
		} else {
			replaying.add(&e, w.cut(verified).Hash)
		}

		return true
	})

	if read >= verified { // what is missing behind the verified events is replayed again
		bad = nil
	}

	return read, errors.Join(err, bad)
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
