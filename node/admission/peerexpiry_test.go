package admission

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/mempool"
)

type emptyDisk struct{ mempool.Disk }

func (emptyDisk) Load(func(mempool.Record) error) error { return nil }

func TestAnExpiryThatAWrongClockHasNotedCausesOneHeight(t *testing.T) {
	const now = 1_800_000_000

	pool, err := mempool.New(&intent.Network{}, emptyDisk{}, ClosedGate{})
	if err != nil {
		t.Fatal(err)
	}

	a := New(Config{Pool: pool})
	a.noteExpired(&intent.Signed{Intent: intent.Intent{Expires: now + 3600}})

	first := a.awaitsHeight(now-10, now)
	if second := a.awaitsHeight(now+2, now+12); !first || second {
		t.Errorf("got a first height: %t, and a second: %t, want only the first", first, second)
	}
}
