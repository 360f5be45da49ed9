package mempool

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestRewindTakesBackWhatAClockThatWasAheadHasLeft(t *testing.T) {
	c := pay(t, 1, 1, 1)
	now := c.Signed.Created * 1000
	later := now + 8*3600*1000

	p := open(t, newDisk(), openGate{})
	if err := errors.Join(p.Add(t.Context(), []Candidate{c}, later)[0],
		p.SetBundle("bundle", []intent.ID{c.ID}, later)); err != nil {
		t.Fatal(err)
	}

	p.SetReasons(map[intent.ID]*intent.Error{c.ID: {Code: intent.Expired}})

	if p.Rewind(later) {
		t.Error("at the later time: got something taken back, want nothing")
	}

	found := p.Rewind(now)
	if e, _ := p.Get(c.ID); !found || e.Code != "" || p.Stats().Oldest != now || len(p.Proposable(now)) != 1 {
		t.Errorf("got %t and the entry %+v, want it without a reason, and proposable since %d", found, e, now)
	}
}
