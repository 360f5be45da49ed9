package health

import (
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// clusters that a network can be founded on, or find itself on later.
func alpenglow() inspect.Pace { return inspect.Pace{Slot: 300 * time.Millisecond, Finality: 1} }
func towerBFT() inspect.Pace  { return inspect.Pace{Slot: 400 * time.Millisecond, Finality: 32} }
func rapid() inspect.Pace     { return inspect.Pace{Slot: 100 * time.Millisecond, Finality: 2} }

// foundedOn is a network file with what founding measured.
func foundedOn(p inspect.Pace) *network.File {
	f := &network.File{Gap: p.Gap(), Params: network.DefaultParams()}
	f.Params.CutMargin, f.Params.Tick = p.CutMargin(), p.Tick().Milliseconds()
	return f
}

// measured are so many measurements of a cluster.
func measured(m inspect.Pace, looks int) (p pace) {
	for range looks {
		p.add(m)
	}
	return p
}

// TestAClusterThatHasChanged: health warns of each parameter that a cluster has left, with the figures and the remedy, and of none that fits.
func TestAClusterThatHasChanged(t *testing.T) {
	local := &network.File{Gap: network.LocalGap, Params: network.LocalParams()}
	demo := &network.File{Gap: network.LocalGap, Params: network.LocalParams()}
	demo.Params.SetWindow(5*time.Second, 4)

	windowed := foundedOn(towerBFT())
	windowed.Params.SetWindow(5*time.Second, 4)

	for what, c := range map[string]struct {
		file *network.File
		now  inspect.Pace
		want []string // name: a part of the text
	}{
		"the cluster that it was founded on":        {foundedOn(alpenglow()), alpenglow(), nil},
		"the same, of before":                       {foundedOn(towerBFT()), towerBFT(), nil},
		"a local network, whose times are its own":  {local, inspect.Pace{Slot: 40 * time.Millisecond, Finality: 2}, nil},
		"slots that are a little shorter than then": {foundedOn(alpenglow()), inspect.Pace{Slot: 200 * time.Millisecond, Finality: 1}, nil},
		"a local network with a window":             {demo, rapid(), nil},
		"a window, which sets the tick":             {windowed, towerBFT(), nil},

		"a local network on a chain of before": {local, towerBFT(), []string{"gap: after 32 slots"}},
		"a cluster that has become slower": {foundedOn(alpenglow()), towerBFT(),
			[]string{"gap: after 32 slots, and the network's gap is 2", "tick: tick is 1s, and founding would measure 5s"}},

		"one that has become faster": {foundedOn(towerBFT()), alpenglow(),
			[]string{"gap: gap is 32 slots, and the cluster finalises a slot after 1: each height waits 9.3s longer"}},
		"one whose slots have become much shorter": {foundedOn(alpenglow()), rapid(),
			[]string{"cut margin: cut margin is 7 slots of 100ms, and 20 are needed"}},
	} {
		got := measured(c.now, paceLooks).checks(c.file)
		if len(got) != len(c.want) {
			t.Errorf("%s: got %+v, want %d warnings", what, got, len(c.want))
			continue
		}

		for i, w := range c.want {
			name, text, _ := strings.Cut(w, ": ")
			named := got[i].Name == name && got[i].Status == wire.Degraded && strings.Contains(got[i].Detail, text)
			if !named || !strings.Contains(got[i].Remedy, "paradox network create --rpc") {
				t.Errorf("%s: got %+v, want a warning of the %s with %q, and the remedy", what, got[i], name, text)
			}
		}
	}
}

// TestOneLookProvesNothing: a departure counts when all of the last measurements show it.
func TestOneLookProvesNothing(t *testing.T) {
	f := foundedOn(alpenglow())
	if got := measured(towerBFT(), paceLooks-1).checks(f); got != nil {
		t.Errorf("after %d measurements: got %+v, want no warning", paceLooks-1, got)
	}

	p := measured(towerBFT(), paceLooks)
	p.add(alpenglow())
	if got := p.checks(f); got != nil {
		t.Errorf("after one that fits: got %+v, want no warning", got)
	}
	if len(p) != paceLooks {
		t.Errorf("got %d measurements kept, want %d", len(p), paceLooks)
	}
}
