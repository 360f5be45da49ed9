package watching

import (
	"cmp"
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// load reads the log, checks its chain, and returns the replay that was not verified yet, or nil. Stored marks
// spare it the old events.
func (l *eventLog) load() (*replay, error) {
	founding := chain.Founding(l.cfg.File)
	l.verified = &replay{source: noSource, follower: vault.NewFollower(l.addr, founding)}

	if err := l.loadBeginning(); err != nil {
		return nil, err
	}

	state, err := l.store.Get([]byte(stateKey))
	if err != nil {
		return nil, fmt.Errorf("watcher: reading the log: %w", err)
	}

	if state != nil {
		l.verified, err = l.decodeReplay(state, founding)
		if err != nil {
			return nil, err
		}

		if err := l.loadUnread(founding); err != nil {
			return nil, err
		}
	}

	if !l.hashesAll {
		if err := l.loadMarks(l.lastOldEvent()); err != nil {
			return nil, err
		}
	}

	epoch, err := l.loadPoints()
	if err != nil {
		return nil, err
	}
	if got := l.cut(l.newest()); got != l.verified.follower.Cut() {
		return nil, fmt.Errorf("watcher: %w: its %d events do not lead to the hash that was proved at event %d",
			errDamaged, got.Number, l.verified.number())
	}
	if got := l.verified.follower.Epoch(); got != epoch {
		return nil, fmt.Errorf("watcher: %w: its state is of epoch %d, and its events of epoch %d",
			errDamaged, got, epoch)
	}
	if err := l.completeIndex(l.newest()); err != nil {
		return nil, err
	}

	l.saveMarks()
	l.discard(spareArea)
	l.discard(peerArea)
	l.discard(earlierArea)
	if l.began.Number == 0 {
		l.discard(outlineArea)
	}

	return l.loadReplay(founding)
}

// loadReplay reads the replay that was not verified yet; one that cannot be used starts again.
func (l *eventLog) loadReplay(founding *vault.Founding) (*replay, error) {
	b, err := l.store.Get([]byte(replayKey))
	if err != nil {
		return nil, fmt.Errorf("watcher: reading the log: %w", err)
	}
	if b == nil {
		l.discard(replayArea)
		return nil, nil
	}

	l.replayStored = true

	t, err := l.decodeReplay(b, founding)
	if err == nil {
		err = l.restage(t)
	}
	if err != nil {
		l.cfg.Logger.Info("watcher: what was replayed and not verified is replayed again", "err", err)
		return nil, nil
	}

	return t, nil
}

// restage reads the staged events of a stored replay.
func (l *eventLog) restage(t *replay) error {
	t.staged = staged{area: replayArea, base: l.verified.follower.Cut()}
	t.checkpoints = map[uint64]*checkpoint{}

	// The follower has left out the requests that events made, verified or not.
	after := max(l.began.Number, min(t.recallsAfter(), t.base.Number))
	if err := l.checkBlocks(after, t.number()); err != nil {
		return err
	}

	for n := after + 1; n <= t.number(); n++ {
		from := replayArea
		if n <= t.base.Number {
			from = logArea
		}

		e, err := from.read(l.store, n)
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

// lastOldEvent returns the number up to which neither a round, nor the follower, nor the node's state needs events.
func (l *eventLog) lastOldEvent() uint64 {
	newest := l.verified.number()
	recent := min(newest, uint64(l.sizes.recent()))

	return min(newest-recent, l.verified.recallsAfter(), cmp.Or(l.cfg.SettledCut, newest))
}

// loadPoints reads the chain of the verified events after the marks, and returns the epoch after them.
func (l *eventLog) loadPoints() (epoch uint32, err error) {
	if n := len(l.marks); n > 0 && l.marks[n-1].settled > 0 {
		last, _ := l.oldSettled(l.marks[n-1].settled)
		epoch = last.Epoch
	}

	at := l.markCut(len(l.marks)).Hash
	err = logArea.scan(l.store, l.newest(), l.verified.number(), func(e *ledger.Event) {
		if e.Tag == ledger.EventSettled {
			epoch = e.Epoch
		}

		p := pointOf(e, at)
		at = p.hash

		l.verified.recall(e)
		l.addPoints([]point{p})
	})
	if err != nil {
		return 0, fmt.Errorf("watcher: %w", err)
	}
	return epoch, nil
}

// beginning is the change of the log by which it begins at a cut; the zero cut: at the first event.
func beginning(c ledger.Cut) ledger.Change {
	if c.Number == 0 {
		return ledger.Change{Key: []byte(beganKey)}
	}

	value := append(binary.BigEndian.AppendUint64(nil, c.Number), c.Hash[:]...)

	return ledger.Change{Key: []byte(beganKey), Value: value}
}

// loadBeginning reads where the log begins. One that begins behind the node's own state is of no use to it: the state
// was to be taken from a peer, and the node stopped before it had.
func (l *eventLog) loadBeginning() error {
	b, err := l.store.Get([]byte(beganKey))
	if err != nil {
		return fmt.Errorf("watcher: reading the log: %w", err)
	}
	if b == nil {
		return nil
	}
	if len(b) != 8+len(intent.Hash{}) {
		return fmt.Errorf("watcher: %w: its beginning has %d bytes", errDamaged, len(b))
	}

	l.began = ledger.Cut{Number: binary.BigEndian.Uint64(b), Hash: intent.Hash(b[8:])}
	if l.began.Number > l.cfg.SettledCut {
		return fmt.Errorf("watcher: %w: it begins at event %d, behind the node's state, which counts up to event %d",
			errDamaged, l.began.Number, l.cfg.SettledCut)
	}
	return nil
}
