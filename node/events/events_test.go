package events

import "testing"

func TestASlowListenerLosesEvents(t *testing.T) {
	b := New[int]()
	slow, end := b.Subscribe()
	defer end()
	for n := range buffer + 3 {
		b.Publish(n)
	}

	for want := range buffer {
		if got := <-slow; got != want {
			t.Fatalf("got event %d, want %d", got, want)
		}
	}
	select {
	case got := <-slow:
		t.Fatalf("got event %d, want none: the buffer was full", got)
	default:
	}
}

func TestAnEndedListenerHearsNothing(t *testing.T) {
	b := New[int]()
	ch, end := b.Subscribe()
	end()
	end() // a second time is harmless
	b.Publish(1)
	if got, open := <-ch; open {
		t.Fatalf("got event %d after the end, want a closed channel", got)
	}
	if n := b.Listeners(); n != 0 {
		t.Fatalf("got %d listeners, want 0", n)
	}
}

func TestFrequentEventsLeaveRoomForOthers(t *testing.T) {
	b := New[string]()
	slow, end := b.Subscribe()
	for range 2 * buffer {
		b.Offer("frequent")
	}
	b.Publish("rare")
	end()

	last := ""
	for e := range slow {
		last = e
	}
	if last != "rare" {
		t.Fatalf("got %q last, want the rare event", last)
	}
}
