package watching

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"log/slog"
	"reflect"
	"testing"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const oldLogEvents = 3 * recentEvents

// An oldLog is a store with a long log and no marks, as an earlier release leaves it. It counts the values read.
type oldLog struct {
	ledger.MemStore

	t        *testing.T
	cfg      Config
	follower *vault.Follower
	events   []ledger.Event
	reads    int
}

func (l *oldLog) Write(changes []ledger.Change) error { return l.Apply(changes) }

func (l *oldLog) Get(key []byte) ([]byte, error) {
	l.reads++

	return l.MemStore.Get(key)
}

func (l *oldLog) Iterate(prefix []byte, fn func(key, value []byte) bool) error {
	return l.MemStore.Iterate(prefix, func(key, value []byte) bool {
		l.reads++

		return fn(key, value)
	})
}

// newOldLog returns a log of requests, in which every tenth event up to a number settles a height.
func newOldLog(t *testing.T, lastSettled uint64) *oldLog {
	t.Helper()

	file := &network.File{Members: []network.Member{{Weight: 1}}}
	l := &oldLog{t: t, cfg: Config{File: file, Logger: slog.New(slog.DiscardHandler)}}
	l.follower = vault.NewFollower(chain.Addresses(file), chain.Founding(file))

	for n := uint64(1); n <= oldLogEvents; n++ {
		e := ledger.Event{Number: n, Slot: n, Tag: ledger.EventRequest, Entry: uint32(n), Amount: 1}
		if n%10 == 0 && n <= lastSettled {
			e = ledger.Event{Number: n, Slot: n, Tag: ledger.EventSettled, Height: n / 10, Epoch: 1}
		}

		l.follower.ApplyEvent(&e)
		l.events = append(l.events, e)
		_ = l.Write(logged(&e))
	}

	state := encodeReplay(&replay{follower: l.follower}, ledger.Cut{})
	_ = l.Write([]ledger.Change{{Key: []byte(stateKey), Value: state}, indexed(oldLogEvents)})

	return l
}

func (l *oldLog) start() *eventLog {
	l.t.Helper()
	l.reads = 0

	m, err := Open(l.cfg, l)
	if err != nil {
		l.t.Fatal(err)
	}

	m.log.store = l

	return m.log
}

// wantWhole checks that a log has all events, and the follower after them.
func (l *oldLog) wantWhole(log *eventLog) {
	l.t.Helper()

	if got, err := log.Events(0, oldLogEvents); err != nil || !reflect.DeepEqual(got, l.events) {
		l.t.Fatalf("got %d events, %v, want all %d as they were", len(got), err, oldLogEvents)
	}

	want := l.follower.Encode()
	if got := log.verified.follower.Encode(); !reflect.DeepEqual(got, want) {
		l.t.Fatalf("got a follower of %d bytes, want the one of %d with all open requests", len(got), len(want))
	}
}

func (l *oldLog) flipLastByte(key []byte) {
	value, _ := l.Get(key)
	value[len(value)-1]++
}

func TestAStartReadsOnlyTheNewestEvents(t *testing.T) {
	l := newOldLog(t, oldLogEvents)
	l.start()

	log := l.start()
	if most := recentEvents + 4*markEvents; l.reads > most {
		t.Errorf("a start with %d events: got %d reads, want at most %d", oldLogEvents, l.reads, most)
	}

	if e, ok := log.Settled(200); !ok || e.Number != 2000 {
		t.Errorf("height 200: got event %d, %t, want 2000", e.Number, ok)
	}

	l.wantWhole(log)
}

func TestAStartRestoresOldRequestsAndAnOldEpoch(t *testing.T) {
	l := newOldLog(t, 5*markEvents)
	l.start()
	l.wantWhole(l.start())
}

func TestADamagedOldEventIsNeverUsedAndTheNextStartReadsItAgain(t *testing.T) {
	const damaged = 2001

	for name, damage := range map[string]func(*oldLog){
		"changed":   func(l *oldLog) { l.flipLastByte(eventKey(damaged)) },
		"cut short": func(l *oldLog) { _ = l.Write([]ledger.Change{{Key: eventKey(damaged), Value: []byte{9}}}) },
		"missing":   func(l *oldLog) { _ = l.Write([]ledger.Change{{Key: eventKey(damaged)}}) },
	} {
		t.Run(name, func(t *testing.T) {
			l := newOldLog(t, oldLogEvents)
			l.start()
			damage(l)

			log := l.start()
			for _, after := range []uint64{0, damaged - 1} {
				if got, err := log.Events(after, damaged); !errors.Is(err, errDamaged) {
					t.Errorf("got %d events, %v, want %v", len(got), err, errDamaged)
				}
			}

			if got, ok := log.Cut(damaged + 1); ok {
				t.Errorf("got the cut %v behind the damage, want none", got)
			}

			if _, err := log.Events(2*markEvents, oldLogEvents); err != nil {
				t.Errorf("the later blocks: got %v, want them served", err)
			}

			log.saveMarks()

			if got := l.start().newest(); got != 0 {
				t.Errorf("after a restart: got %d verified events, want the log to be proved again", got)
			}
		})
	}
}

func TestADamagedMarkLosesNoEvent(t *testing.T) {
	for _, after := range []uint64{markEvents, oldLogEvents - recentEvents - markEvents} {
		l := newOldLog(t, oldLogEvents)
		l.start()

		value, _ := l.Get(markPrefix.key(after))
		value[markBytes-1]++
		binary.BigEndian.PutUint32(value[markBytes:], crc32.ChecksumIEEE(value[:markBytes]))

		log := l.start()
		_, _ = log.Events(0, oldLogEvents)
		log.saveMarks()

		l.wantWhole(l.start())
		l.wantWhole(l.start())
	}
}
