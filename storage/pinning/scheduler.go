package pinning

import (
	"slices"
	"time"
)

// Bounds of what is asked of one service.
const (
	// maxInFlight is the number of roots that a service may fetch at once. One is usual: the next is requested only when the one
	// before takes very long, and beyond this bound the oldest is given up.
	maxInFlight = 4
	// maxPins bounds the queue of a service: pins in flight, one that waits, one that is complete, and those being removed.
	maxPins = 16
	// maxRetryAfter is the longest Retry-After that is respected.
	maxRetryAfter = time.Hour
	// lagPolls is how many polls a service may take to know a request that it accepted: about a minute.
	lagPolls = 6
)

// Intervals are the times between requests to a service. The zero value is ready to use.
type Intervals struct {
	Answer  time.Duration // timeout of one request
	Poll    time.Duration // from the request of a pin to the first check; doubles
	PollMax time.Duration // upper bound of Poll
	Retry   time.Duration // pause after the first failure; doubles
	MaxWait time.Duration // upper bound of Retry
	Recheck time.Duration // between checks of a complete pin
	Stuck   time.Duration // how long a root may be in flight before a newer one is requested too
}

func (p Intervals) withDefaults() Intervals {
	for _, f := range []struct {
		field *time.Duration
		value time.Duration
	}{{&p.Answer, 20 * time.Second}, {&p.Poll, time.Second}, {&p.PollMax, time.Minute}, {&p.Retry, 2 * time.Second}, {&p.MaxWait, 15 * time.Minute},
		{&p.Recheck, 6 * time.Hour}, {&p.Stuck, time.Hour}} {
		if *f.field == 0 {
			*f.field = f.value
		}
	}
	return p
}

// pinState is the state of a root at a service. Its values are stored.
type pinState uint8

const (
	stateWanted    pinState = iota + 1 // not yet requested
	stateRequested                     // a request was sent, and may have arrived
	statePinning                       // the service accepted the request and fetches the blocks
	statePinned                        // the service has the blocks
	stateFailed                        // the service gave up: the request is to be removed and repeated
	stateObsolete                      // a newer root covers these blocks: the request is to be removed
)

// remotePin is a root at a service, as it is stored. Times are unix milliseconds of this machine's clock.
type remotePin struct {
	Height  uint64   `cbor:"1,keyasint"`
	CID     []byte   `cbor:"2,keyasint"`
	State   pinState `cbor:"3,keyasint"`
	Request string   `cbor:"4,keyasint"` // the service's request ID
	Since   int64    `cbor:"5,keyasint"` // since when the blocks that it adds to older pins wait
	Sent    int64    `cbor:"6,keyasint"` // when it was requested
	Next    int64    `cbor:"7,keyasint"` // no action before this time
	Polls   uint8    `cbor:"8,keyasint"`
	Fails   uint8    `cbor:"9,keyasint"`
}

func (r *remotePin) inFlight() bool { return r.State == stateRequested || r.State == statePinning }
func (r *remotePin) pending() bool  { return r.State != statePinned && r.State != stateObsolete }

// action is the next request to make for a pin.
type action uint8

const (
	actionNone   action = iota
	actionFind          // GET /pins: a request may have arrived before this process started, or its response was lost
	actionAdd           // POST /pins
	actionCheck         // GET /pins/ID
	actionRemove        // DELETE /pins/ID
)

// outcome classifies a response, and so decides what has to wait.
type outcome uint8

const (
	outcomeOK           outcome = iota
	outcomeUnavailable          // no response, or one that violates the protocol: the request may have been accepted
	outcomeRateLimited          // the service asked to retry later
	outcomeUnauthorized         // the token was rejected
	outcomeRejected             // the token was accepted, but not this request
	outcomeNotFound             // the service does not know the request ID
)

// response is the result of a request to a service.
type response struct {
	outcome outcome
	problem string        // for people; contains no secret
	wait    time.Duration // Retry-After
	request string        // request ID; "": pinned under another name, so this node must not remove it
	state   pinState      // statePinning, statePinned or stateFailed; 0 if actionFind found nothing
	denied  bool          // denied is set if the service did not know the request that was to be removed.
}

// scheduler decides what to ask of one service. It does no I/O and has no clock. Its pins are ordered by height.
type scheduler struct {
	intervals Intervals
	pins      []*remotePin

	consecutiveFailures uint8     // failures of the service since its last success
	notBefore           time.Time // no request before this time
	problem             string    // of the last response; "" after a success
	unauthorized        bool      // the token was rejected the last time
	failures            uint64
	lost                uint64

	sweepAt time.Time // sweepAt is the earliest time of the next sweep.
	sweeps  uint8     // sweeps counts those since the last doubt.

	dirty   map[uint64]*remotePin // pins to be written
	deleted map[uint64]bool       // heights of pins to be deleted
}

func newScheduler(p Intervals, rows []*remotePin) *scheduler {
	slices.SortFunc(rows, func(a, b *remotePin) int {
		if a.Height < b.Height {
			return -1
		}
		return 1
	})
	return &scheduler{intervals: p.withDefaults(), pins: rows, dirty: map[uint64]*remotePin{}, deleted: map[uint64]bool{}}
}

func (s *scheduler) markDirty(r *remotePin) {
	s.dirty[r.Height] = r
	delete(s.deleted, r.Height)
}

func (s *scheduler) remove(r *remotePin) {
	s.pins = slices.DeleteFunc(s.pins, func(x *remotePin) bool { return x == r })
	s.deleted[r.Height] = true
	delete(s.dirty, r.Height)
}

// enqueue adds a newer root. It replaces one that is not yet requested, since the newer root links to it.
func (s *scheduler) enqueue(height uint64, id []byte, now time.Time) {
	r := &remotePin{Height: height, CID: id, State: stateWanted, Since: now.UnixMilli()}
	if n := len(s.pins); n > 0 {
		last := s.pins[n-1]
		if last.Height >= height {
			return
		}

		if last.State == stateWanted {
			r.Since, r.Next, r.Fails = last.Since, last.Next, last.Fails
			s.remove(last)
		}
	}

	s.pins = append(s.pins, r)
	s.markDirty(r)
	for i := 0; len(s.pins) > maxPins && i < len(s.pins); { // happens only if a service accepts no removals for days
		if s.pins[i].State == statePinned {
			i++
			continue
		}

		s.remove(s.pins[i])
	}
}

// next returns the action to take now and its pin. With actionNone it returns the time to ask again, zero if only a new root can
// change anything.
func (s *scheduler) next(now time.Time) (action, *remotePin, time.Time) {
	var best *remotePin
	for _, r := range s.pins {
		if s.blocked(r, now) {
			continue
		}
		if best == nil || r.Next < best.Next {
			best = r
		}
	}

	if best == nil {
		return actionNone, nil, time.Time{}
	}

	due := time.UnixMilli(best.Next)
	if due.Before(s.notBefore) {
		due = s.notBefore
	}
	if due.After(now) {
		return actionNone, nil, due
	}

	switch best.State {
	case stateWanted:
		return actionAdd, best, now
	case stateRequested:
		return actionFind, best, now
	case statePinning, statePinned:
		if best.Request == "" { // pinned under another name
			return actionFind, best, now
		}

		return actionCheck, best, now
	default:
		return actionRemove, best, now
	}
}

// blocked reports whether a pin has to wait for another one in flight. That one becomes due often enough to look again.
func (s *scheduler) blocked(r *remotePin, now time.Time) bool {
	return r.State == stateWanted && slices.ContainsFunc(s.pins, func(x *remotePin) bool {
		return x.inFlight() && now.Sub(time.UnixMilli(x.Sent)) < s.intervals.Stuck
	})
}

// markRequested records that a pin is about to be requested: from now on the service may have it.
func (s *scheduler) markRequested(r *remotePin, now time.Time) {
	inFlight := 0
	for _, x := range slices.Backward(s.pins) {
		if !x.inFlight() {
			continue
		}
		if inFlight++; inFlight >= maxInFlight {
			s.release(x, now)
		}
	}
	r.State, r.Sent, r.Polls = stateRequested, now.UnixMilli(), 0
	s.markDirty(r)
}

// release marks a pin that is no longer needed for removal.
func (s *scheduler) release(r *remotePin, now time.Time) {
	if r.Request == "" {
		s.remove(r)
		return
	}
	r.State, r.Next, r.Polls = stateObsolete, now.UnixMilli(), 0
	s.markDirty(r)
}

// newest reports whether the pin is the newest of all.
func (s *scheduler) newest(r *remotePin) bool { return s.pins[len(s.pins)-1] == r }

// apply updates the state with the service's response to an action.
func (s *scheduler) apply(v action, r *remotePin, a response, now time.Time) {
	if a.denied || a.outcome == outcomeNotFound || v == actionAdd && a.outcome == outcomeUnavailable {
		s.doubt()
	}
	if !slices.Contains(s.pins, r) {
		return // a newer root replaced it meanwhile
	}
	defer func() {
		if slices.Contains(s.pins, r) {
			s.markDirty(r)
		}
	}()

	if a.outcome == outcomeUnavailable || a.outcome == outcomeRateLimited || a.outcome == outcomeUnauthorized {
		s.backOff(a, now)
		if v == actionAdd && a.outcome != outcomeUnavailable {
			r.State = stateWanted // the request was rejected, so the service has nothing
		}

		return
	}

	s.consecutiveFailures, s.problem, s.unauthorized = 0, "", false
	switch {
	case a.outcome == outcomeRejected:
		s.rejected(v, r, a, now)
	case v == actionRemove:
		s.removed(r, now)
	case a.outcome == outcomeNotFound && r.State == statePinning && r.Polls < lagPolls:
		s.updateState(r, response{state: statePinning}, now)
	case a.outcome == outcomeNotFound:
		s.pinLost(r, now)
	case v == actionFind && a.state == 0 && r.State == statePinned:
		s.pinLost(r, now)
	case v == actionFind && a.state == 0:
		r.State = stateWanted
	default:
		r.Request = a.request

		s.updateState(r, a, now)
	}
}

// backOff pauses all requests to the service.
func (s *scheduler) backOff(a response, now time.Time) {
	wait := backoffDelay(s.intervals.Retry, s.consecutiveFailures, s.intervals.MaxWait)
	if a.outcome == outcomeUnauthorized {
		wait = s.intervals.MaxWait // only the operator can fix it
	}
	s.notBefore = now.Add(max(wait, min(a.wait, maxRetryAfter)))
	s.consecutiveFailures = saturatingIncrement(s.consecutiveFailures)
	s.problem, s.unauthorized = a.problem, a.outcome == outcomeUnauthorized
	s.failures++
}

// rejected pauses one pin: the service works, but rejects the request. A pin that cannot be added is looked for before the next
// attempt, since some services reject what they already have.
func (s *scheduler) rejected(v action, r *remotePin, a response, now time.Time) {
	s.problem = a.problem
	s.failures++
	if v == actionAdd && !s.newest(r) {
		s.supersede(r)
		return
	}
	if v == actionFind && r.State != statePinned {
		r.State = stateWanted
	}
	r.Next, r.Fails = now.Add(backoffDelay(s.intervals.Retry, r.Fails, s.intervals.MaxWait)).UnixMilli(), saturatingIncrement(r.Fails)
}

// removed handles a successful removal: an obsolete pin is done, a failed one is requested again.
func (s *scheduler) removed(r *remotePin, now time.Time) {
	if r.State == stateObsolete {
		s.remove(r)
		return
	}
	if !s.newest(r) {
		s.supersede(r)
		return
	}
	r.State, r.Request = stateWanted, ""
	r.Next, r.Fails = now.Add(backoffDelay(s.intervals.Retry, r.Fails, s.intervals.MaxWait)).UnixMilli(), saturatingIncrement(r.Fails)
}

// supersede drops a pin in favour of the next newer root, which inherits its waiting time.
func (s *scheduler) supersede(r *remotePin) {
	if i := slices.Index(s.pins, r); r.pending() && i+1 < len(s.pins) {
		newer := s.pins[i+1]
		newer.Since = min(newer.Since, r.Since)
		s.markDirty(newer)
	}
	s.remove(r)
}

// pinLost handles a request that the service no longer knows.
func (s *scheduler) pinLost(r *remotePin, now time.Time) {
	s.lost++
	if !s.newest(r) {
		s.supersede(r)
		return
	}
	if r.State == statePinned {
		r.Since = now.UnixMilli()
	}
	s.problem = "it lost a pin; requested again"
	r.State, r.Request = stateWanted, ""
	r.Next, r.Fails = now.Add(backoffDelay(s.intervals.Retry, r.Fails, s.intervals.MaxWait)).UnixMilli(), saturatingIncrement(r.Fails)
}

// updateState applies the state of a request.
func (s *scheduler) updateState(r *remotePin, a response, now time.Time) {
	switch {
	case r.State == stateObsolete:
	case a.state == statePinned:
		r.State, r.Polls, r.Fails, r.Next = statePinned, 0, 0, now.Add(s.intervals.Recheck).UnixMilli()
		for _, older := range slices.Clone(s.pins) {
			if older.Height < r.Height && older.State != stateObsolete {
				s.release(older, now)
			}
		}
	case a.state == stateFailed:
		s.failures++
		if s.problem = "it could not get a batch's blocks"; r.State == statePinned {
			s.lost++
			r.Since = now.UnixMilli()
		}

		r.State, r.Next = stateFailed, now.UnixMilli()
	default:
		if r.State == statePinned {
			r.Since, r.Sent = now.UnixMilli(), now.UnixMilli()
		}

		r.State, r.Next, r.Polls = statePinning, now.Add(backoffDelay(s.intervals.Poll, r.Polls, s.intervals.PollMax)).UnixMilli(), saturatingIncrement(r.Polls)
	}
}

// backoffDelay returns first doubled n times, at most most.
func backoffDelay(first time.Duration, n uint8, most time.Duration) time.Duration {
	return min(first<<min(n, 20), most)
}

func saturatingIncrement(n uint8) uint8 { return min(n, 254) + 1 }

// oldest returns the time since which the oldest pending pin has been waiting, or zero if there is none.
func (s *scheduler) oldest() time.Time {
	var at time.Time
	for _, r := range s.pins {
		if t := time.UnixMilli(r.Since); r.pending() && (at.IsZero() || t.Before(at)) {
			at = t
		}
	}
	return at
}

// height returns the newest height that the service holds, or 0.
func (s *scheduler) height() uint64 {
	for _, r := range slices.Backward(s.pins) {
		if r.State == statePinned {
			return r.Height
		}
	}
	return 0
}
