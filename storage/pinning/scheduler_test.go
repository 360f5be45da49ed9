package pinning

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/testseed"
)

// desktop plays a service with a desk in virtual time.
type desktop struct {
	t *testing.T
	*scheduler
	now time.Time
}

func newDesktop(t *testing.T) *desktop {
	return &desktop{t, newScheduler(Intervals{}, nil), time.UnixMilli(1_000_000)}
}

// step expects a verb, at once or when it is due, and gives the answer.
func (d *desktop) step(want action, a response) *remotePin {
	d.t.Helper()
	v, r, again := d.next(d.now)
	if v == actionNone && !again.IsZero() {
		d.now = again
		v, r, _ = d.next(d.now)
	}
	if v != want {
		d.t.Fatalf("the next step is %d, want %d: %s", v, want, d)
	}
	if v == actionAdd {
		d.markRequested(r, d.now)
	}
	d.apply(v, r, a, d.now)
	return r
}

func (d *desktop) String() string {
	var words []string
	for _, r := range d.pins {
		words = append(words, fmt.Sprintf("%d:%d", r.Height, r.State))
	}
	return strings.Join(words, " ")
}

func (d *desktop) is(want string) {
	d.t.Helper()
	if d.String() != want {
		d.t.Errorf("the pins are %q, want %q", d, want)
	}
}

func TestANewerRootTakesThePlaceOfOlderOnes(t *testing.T) {
	d := newDesktop(t)
	d.enqueue(1, nil, d.now)
	d.step(actionAdd, response{request: "a", state: statePinning})
	for h := uint64(2); h <= 50; h++ {
		d.enqueue(h, nil, d.now.Add(time.Duration(h)))
	}
	d.enqueue(7, nil, d.now) // long known
	d.is("1:3 50:1")
	if got := d.oldest().UnixMilli(); got != 1_000_000 {
		t.Errorf("the oldest waits since %d, want 1000000", got)
	}

	d.step(actionCheck, response{request: "a", state: statePinning})
	d.step(actionCheck, response{request: "a", state: statePinned})
	d.step(actionAdd, response{request: "b", state: statePinning})
	d.is("1:4 50:3")
	d.step(actionCheck, response{request: "b", state: statePinned})
	d.is("1:6 50:4")
	d.step(actionRemove, response{})
	d.is("50:4")
	if !d.oldest().IsZero() || d.height() != 50 {
		t.Errorf("got height %d, waiting since %v, want 50 and nothing waiting", d.height(), d.oldest())
	}

	before := d.now
	d.step(actionCheck, response{request: "b", state: statePinned})
	if d.now.Sub(before) != d.intervals.Recheck {
		t.Errorf("the pin was looked at after %v, want %v", d.now.Sub(before), d.intervals.Recheck)
	}
}

func TestAFailingServiceRests(t *testing.T) {
	d := newDesktop(t)
	d.enqueue(1, nil, d.now)
	d.step(actionAdd, response{outcome: outcomeUnavailable, problem: "500"})
	waits := []time.Duration{}
	for range 12 {
		before := d.now
		d.step(actionFind, response{outcome: outcomeUnavailable, problem: "500"})
		waits = append(waits, d.now.Sub(before))
	}

	for i, want := range map[int]time.Duration{0: d.intervals.Retry, 1: 2 * d.intervals.Retry, 11: d.intervals.MaxWait} {
		if waits[i] != want {
			t.Errorf("after failure %d it rested %s, want %s", i+2, waits[i], want)
		}
	}
	if d.problem != "500" || d.failures != 13 {
		t.Errorf("got problem %q and %d failures, want 500 and 13", d.problem, d.failures)
	}
	d.step(actionFind, response{}) // nothing had arrived
	if d.problem != "" || d.consecutiveFailures != 0 {
		t.Errorf("it is well again: got problem %q, %d failures, want none", d.problem, d.consecutiveFailures)
	}

	for _, c := range []struct {
		a    response
		want time.Duration
	}{
		{response{outcome: outcomeRateLimited, wait: 10 * time.Minute}, 10 * time.Minute},
		{response{outcome: outcomeRateLimited, wait: 240 * time.Hour}, maxRetryAfter},
		{response{outcome: outcomeUnauthorized}, d.intervals.MaxWait},
	} {
		d.step(actionAdd, c.a)
		_, _, again := d.next(d.now)
		if got := again.Sub(d.now); got != c.want {
			t.Errorf("after %+v it rests %v, not %v", c.a, got, c.want)
		}
		d.is("1:1") // the service said no: it has nothing
	}

	if !d.unauthorized {
		t.Error("the token was refused, and the status does not show it")
	}
}

func TestAPinThatFailsIsRemovedAndMadeAnew(t *testing.T) {
	d := newDesktop(t)
	d.enqueue(1, nil, d.now)
	d.step(actionAdd, response{request: "a", state: statePinning})
	d.step(actionCheck, response{request: "a", state: stateFailed})
	d.step(actionRemove, response{})
	d.is("1:1")
	before := d.now
	d.step(actionAdd, response{request: "b", state: statePinning})
	if got := d.now.Sub(before); got != d.intervals.Retry {
		t.Errorf("the second try came after %s, want %s", got, d.intervals.Retry)
	}

	since := d.oldest()
	d.enqueue(2, nil, d.now)
	d.step(actionCheck, response{request: "b", state: stateFailed})
	d.step(actionAdd, response{request: "c", state: statePinning})
	d.step(actionRemove, response{}) // 2 holds what 1 would have: it is not tried again
	d.is("2:3")
	if !d.oldest().Equal(since) {
		t.Errorf("the waiting began at %v, not %v", d.oldest(), since)
	}
}

func TestALostPinIsAskedForAgain(t *testing.T) {
	d := newDesktop(t)
	d.enqueue(1, nil, d.now)
	d.step(actionAdd, response{request: "a", state: statePinned})
	d.step(actionCheck, response{outcome: outcomeNotFound})
	d.is("1:1")
	if want := time.UnixMilli(d.now.UnixMilli()); d.lost != 1 || d.oldest() != want || d.problem == "" {
		t.Errorf("got %d lost, waiting since %v, problem %q, want 1, %v and a problem", d.lost, d.oldest(), d.problem, want)
	}
	d.step(actionAdd, response{request: "b", state: statePinned})
	d.enqueue(2, nil, d.now)
	d.step(actionAdd, response{request: "c", state: statePinning})
	d.now = d.now.Add(d.intervals.Recheck)
	d.step(actionCheck, response{request: "c", state: statePinning})
	d.step(actionCheck, response{outcome: outcomeNotFound}) // 1 is lost while 2 is on its way
	d.is("2:3")
}

func TestWhatOthersPinnedCountsAndIsNotRemoved(t *testing.T) {
	d := newDesktop(t)
	d.enqueue(1, nil, d.now)
	d.step(actionAdd, response{outcome: outcomeRejected, problem: "409 duplicate"})
	d.step(actionFind, response{state: statePinned})
	d.is("1:4")
	d.step(actionFind, response{state: statePinned}) // the look at it, later
	d.enqueue(2, nil, d.now)
	d.step(actionAdd, response{request: "b", state: statePinned})
	d.is("2:4")
	d.step(actionCheck, response{request: "b", state: statePinned})
}

func TestARootThatIsRefusedGivesWay(t *testing.T) {
	d := newDesktop(t)
	d.enqueue(1, nil, d.now)
	v, r, _ := d.next(d.now)
	if v != actionAdd {
		t.Fatalf("got %v, want %v", v, actionAdd)
	}

	d.markRequested(r, d.now)
	d.enqueue(2, nil, d.now.Add(time.Minute))
	d.apply(v, r, response{outcome: outcomeRejected, problem: "too large"}, d.now)
	d.is("2:1")
	if got := d.oldest().UnixMilli(); got != 1_000_000 {
		t.Errorf("the oldest waits since %d, want 1000000", got)
	}
	d.step(actionAdd, response{outcome: outcomeRejected, problem: "too large"})
	d.step(actionFind, response{outcome: outcomeRejected, problem: "no lists here"})
	d.step(actionAdd, response{request: "b", state: statePinned})
	d.is("2:4")
}

func TestARootThatNeverComesHoldsUpNoOther(t *testing.T) {
	d := newDesktop(t)
	for h := uint64(1); h <= 7; h++ {
		d.enqueue(h, nil, d.now)
		d.step(actionAdd, response{request: fmt.Sprint(h), state: statePinning})
		d.now = d.now.Add(d.intervals.Stuck)
	}

	flights := 0
	for _, r := range d.pins {
		if r.inFlight() {
			flights++
		}
	}
	if flights != maxInFlight {
		t.Errorf("%d pins are in flight, want %d: %s", flights, maxInFlight, d)
	}
	d.is("1:6 2:6 3:6 4:3 5:3 6:3 7:3")
}

// Whatever a service answers, the desk stays bounded, ordered, equal to what it writes down, and comes to its end when the
// service is well.
func TestAnyAnswersLeadToTheEnd(t *testing.T) {
	for seed := range testseed.Range(t, 0, 300) {
		rnd := rand.New(rand.NewPCG(seed, 1))
		d, disk := newDesktop(t), map[uint64]remotePin{}
		height := uint64(0)
		flush := func() {
			for h, r := range d.dirty {
				disk[h] = *r
			}
			for h := range d.deleted {
				delete(disk, h)
			}

			clear(d.dirty)
			clear(d.deleted)
			if len(disk) != len(d.pins) || len(d.pins) > maxPins {
				t.Fatalf("seed %d: %d rows on disk, want one for each of %d pins, at most %d: %s", seed, len(disk), len(d.pins), maxPins, d)
			}
			for i, r := range d.pins {
				if !reflect.DeepEqual(disk[r.Height], *r) {
					t.Fatalf("seed %d: height %d on disk is %+v, want %+v", seed, r.Height, disk[r.Height], *r)
				}
				if i > 0 && d.pins[i-1].Height >= r.Height {
					t.Fatalf("seed %d: the pins are %s, want them in the order of heights", seed, d)
				}
			}
		}

		for i := range 400 {
			if rnd.IntN(3) == 0 && i < 200 {
				height += 1 + rnd.Uint64N(3)
				d.enqueue(height, nil, d.now)
			}
			v, r, again := d.next(d.now)
			if v == actionNone {
				if !again.IsZero() {
					d.now = again
				}
				continue
			}
			if v == actionAdd {
				d.markRequested(r, d.now)
			}

			flush()
			a := response{request: "x", state: []pinState{statePinning, statePinned, stateFailed}[rnd.IntN(3)]}
			if i < 200 {
				a.outcome = outcome(rnd.IntN(6))
			} else {
				a.state = statePinned
			}
			d.apply(v, r, a, d.now)
			flush()
		}
		if height > 0 && (d.String() != fmt.Sprintf("%d:4", height) || !d.oldest().IsZero()) {
			t.Fatalf("seed %d: it ends with %s, wanted %d", seed, d, height)
		}
	}
}
