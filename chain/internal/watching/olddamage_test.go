package watching

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
)

func TestNoReplayStartsFromADamagedOldEvent(t *testing.T) {
	l := newOldLog(t, oldLogEvents)
	l.start()
	l.flipLastByte(eventKey(2001))

	_, err := l.start().anchor(oldLogEvents, func(*ledger.Event) error { return nil })
	if !errors.Is(err, errDamaged) {
		t.Errorf("got %v, want %v", err, errDamaged)
	}
}

func TestNoDamagedOldEventIsIndexed(t *testing.T) {
	l := newOldLog(t, oldLogEvents)
	l.start()
	l.flipLastByte(eventKey(2001))
	_ = l.Write([]ledger.Change{indexed(1000)})

	if got := l.start().newest(); got != 0 {
		t.Errorf("got %d indexed events, want the log to be proved again", got)
	}
}
