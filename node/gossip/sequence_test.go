package gossip

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/p2p"
)

func TestAClockThatWasAheadDoesNotThrottleItsMember(t *testing.T) {
	f := newFiltered(t)
	offset := 8 * time.Hour
	g := &Gossip{Config: Config{
		Network: f.file.Hash(), Key: f.keys[0], Self: publicOf(f.keys[0]),
		Clock: func() time.Time { return f.now.Add(offset) },
	}}
	vote := f.cast(0, agreement.Prepare, 0, intent.Hash{1})
	f.expect("with the wrong clock", g.SignEnvelope(vote), p2p.Accept)

	const sent = 10 * outsideBurst

	offset = 0
	passed := 0

	for range sent {
		f.now = f.now.Add(agreement.SequenceSlot)
		if _, verdict := f.filter.Admit(g.SignEnvelope(vote)); verdict == p2p.Accept {
			passed++
		}
	}

	if passed != sent {
		t.Errorf("got %d envelopes passed after the clock was corrected, want all %d", passed, sent)
	}
}
