package watching

import "testing"

func TestADamagedHeightInAMarkHidesNoSettlement(t *testing.T) {
	l := newOldLog(t, oldLogEvents)
	l.start()

	value, _ := l.Get(markPrefix.key(markEvents))
	value[15] ^= 0x40

	if e, ok := l.start().Settled(200); !ok || e.Number != 2000 {
		t.Errorf("height 200: got event %d, %t, want 2000", e.Number, ok)
	}
}
