package agreement_test

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	at "github.com/phantom-paradox/paradox/agreement/agreementtest"
)

// repeatPause returns the duration of the newest repeat timer.
func repeatPause(d *at.Driver) (pause time.Duration) {
	for _, t := range d.Timers {
		if t.Timer.Kind == agreement.RepeatTimer {
			pause = t.After
		}
	}
	return pause
}

func TestRepetitionsBackOffUntilTheNextView(t *testing.T) {
	for size, want := range map[int][]time.Duration{4: {1, 2, 4, 8, 8, 1}, 21: {3, 6, 12, 24, 24, 3}} {
		members := at.Members(slices.Repeat([]uint16{1}, size)...)
		d, s := at.NewDriver(t, members, 1), at.Signers(members)
		d.Start()
		d.Fire()

		var got []time.Duration
		for range 5 {
			got = append(got, repeatPause(d)/time.Second)
			d.Repeat()
		}
		for _, other := range s[2:] {
			accept(t, d, other.Change(2, nil, nil))
		}

		if got = append(got, repeatPause(d)/time.Second); !slices.Equal(got, want) {
			t.Errorf("%d members: got pauses of %d s, want %d", size, got, want)
		}
	}
}

func TestMoreMembersAnswerTheLongerALaggardAsks(t *testing.T) {
	members := at.Members(slices.Repeat([]uint16{1}, 21)...)
	s := at.Signers(members)
	h := s[0].Fresh(0, 1)
	first := at.NewDriver(t, members, 20)
	accept(t, first, s[0].Propose(0, h, nil))
	for _, signer := range s[:15] {
		accept(t, first, signer.Vote(agreement.Commit, 0, h.Digest()))
	}
	decided := agreement.NewDecided(s[0].Instance, h.Digest(), first.Machine.Certificate())

	for attempt, want := range map[uint32]int{0: 4, 1: 4, 2: 8, 3: 16, 4: 20, 1 << 30: 20} {
		asks, got := s[20].Change(1, nil, nil), 0
		asks.Attempt = attempt
		for place := range 20 {
			d := at.NewDriver(t, members, place)
			d.Machine.Silence() // it has lost the votes that the certificate shows
			accept(t, d, decided, asks)
			got += len(d.Replies)
		}
		if got != want {
			t.Errorf("repetition %d: got %d answers, want %d", attempt, got, want)
		}
	}
}
