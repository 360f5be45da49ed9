package rpc

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// Providers do not publish their limits in the protocol, so a budget learns them. Requests are
// unlimited until one is refused, strays aside (stray.go). A refusal pauses its lane and doubles the
// interval between the lane's requests, though not beyond what the lane has just achieved. Each answer
// shortens it again.
const (
	firstInterval = 100 * time.Millisecond
	maxInterval   = 4 * time.Second
	// recovery is the part of the interval that an answer takes off: 16 answers undo one refusal.
	recovery = 24
	// leastInterval is the interval below which a lane is unlimited again.
	leastInterval = 10 * time.Millisecond

	// firstPause doubles with each refusal in a row, up to maxPause. Most limits count over 1 s or 10 s.
	firstPause = time.Second
	maxPause   = 8 * time.Second

	// maxPatiences is how many times its patience a request waits in a queue that moves.
	maxPatiences = 4

	// yieldBefore and yieldAfter are how long other requests are held around the retry of a refused
	// settling request, so that it finds the limit unused.
	yieldBefore = time.Second
	yieldAfter  = 250 * time.Millisecond
)

// airdropMethod has a limit of its own, which devnet's refusal does not say. Its Retry-After is a day.
const airdropMethod = "requestAirdrop"

// A purpose is what a request is for. Requests of one purpose never queue behind those of another.
type purpose uint8

const (
	forOthers purpose = iota
	forWatching
	forSettling
)

type purposeKey struct{}

// Settling marks the requests made with the returned context as those that bring heights on chain.
// At an endpoint that refuses one of them, other requests give way.
func Settling(ctx context.Context) context.Context {
	return context.WithValue(ctx, purposeKey{}, forSettling)
}

// A laneKey names the requests that share a pace. The public endpoints limit each method by itself.
type laneKey struct {
	method  string
	purpose purpose
}

// A lane is the pace of the requests of one laneKey. The budget's lock guards its fields.
type lane struct {
	// turn is held by the first of the requests that wait. The others queue for it in order.
	turn chan struct{}

	interval time.Duration // interval is the least time between two requests.
	pause    time.Duration // pause is the length of the last pause, or 0 after an answer.
	last     time.Time     // last is when the last request began.
	refused  time.Time     // refused is when the lane last slowed down.
	until    time.Time     // until is when its pause ends.
	answered time.Time     // answered is when the endpoint last answered it.

	// answers counts those since a time, which is the first answer after a pause.
	answers int
	since   time.Time

	owed    int  // owed is how many answers would make up for its stray refusals.
	limited bool // limited is set while it follows a limit that has shown itself. No refusal is a stray then.
}

// A budget decides when a request may be sent to one endpoint. Its zero value is unlimited.
type budget struct {
	surroundings

	mu      sync.Mutex
	lanes   map[laneKey]*lane // lanes is bounded by the methods that the program calls.
	until   time.Time         // until is the end of a Retry-After for the whole endpoint.
	yield   time.Time         // yield is when a refused settling request is retried.
	refusal error             // refusal is the last one.
}

// lane returns the lane of a key. The caller holds b.mu.
func (b *budget) lane(k laneKey) *lane {
	if b.lanes == nil {
		b.lanes = map[laneKey]*lane{}
	}
	if b.lanes[k] == nil {
		b.lanes[k] = &lane{turn: make(chan struct{}, 1)}
	}
	return b.lanes[k]
}

// next returns the earliest time for a request. The caller holds b.mu.
func (b *budget) next(k laneKey) time.Time {
	l, at := b.lane(k), b.now()
	for _, t := range []time.Time{l.last.Add(l.interval), l.until, b.until} {
		if t.After(at) {
			at = t
		}
	}

	if end := b.yield.Add(yieldAfter); k.purpose != forSettling && at.Before(end) && b.yield.Sub(at) <= yieldBefore {
		return end
	}
	return at
}

// delay returns how long a request has to wait at least.
func (b *budget) delay(k laneKey) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.timeLeft(b.next(k))
}

// take reports whether a request may be sent now, and then counts it. Only the holder of the lane's
// turn gets ahead of requests that wait.
func (b *budget) take(k laneKey, hasTurn bool) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	l := b.lane(k)
	if b.next(k).After(b.now()) || !hasTurn && len(l.turn) > 0 {
		return false
	}
	l.last = b.now()
	return true
}

// patienceLeft returns how much longer a request that began at a time may wait. Its patience begins
// again with each answer to a request ahead of it.
func (b *budget) patienceLeft(k laneKey, began time.Time, patience time.Duration) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	left := max(b.timeLeft(began.Add(patience)), b.timeLeft(b.lane(k).answered.Add(patience)))
	return min(left, b.timeLeft(began.Add(maxPatiences*patience)))
}

// wait is like take, but waits. It gives up as soon as it is clear that ctx or the patience of a
// request that began at a time ends first.
func (b *budget) wait(ctx context.Context, k laneKey, began time.Time, patience time.Duration) bool {
	b.mu.Lock()
	turn := b.lane(k).turn
	b.mu.Unlock()

	// Those ahead give up by themselves once nothing is answered, so only the outer bound applies here.
	queueing, cancel := b.env().WithTimeout(ctx, b.timeLeft(began.Add(maxPatiences*patience)))
	defer cancel()
	if b.env().Acquire(queueing, turn) != nil {
		return false
	}
	defer func() { <-turn }()

	for !b.take(k, true) {
		if d := b.delay(k); d > b.patienceLeft(k, began, patience) || !b.sleep(ctx, d) {
			return false
		}
	}
	return true
}

// accepted records that the endpoint answered a request that began at a time.
func (b *budget) accepted(k laneKey, began time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	l := b.lane(k)
	l.owed = max(l.owed-1, 0)
	if began.Before(l.refused) {
		return
	}

	if l.pause > 0 && l.answers > 0 {
		l.interval = min(l.interval, b.since(l.since)/time.Duration(l.answers))
	}
	if l.pause > 0 || l.answers == 0 {
		l.answers, l.since = 0, b.now()
	}

	l.answers++
	l.answered, l.pause, l.interval = b.now(), 0, l.interval-l.interval/recovery
	if l.interval < leastInterval {
		l.interval = 0
		l.limited = false
	}
}

// refuse records the refusal of a request that began at a time. Requests that were under way
// together slow their lane down once.
func (b *budget) refuse(k laneKey, began time.Time, r *limitError) {
	b.mu.Lock()
	defer b.mu.Unlock()
	l, now := b.lane(k), b.now()
	if r.strayPause = l.strayPause(r); r.strayPause > 0 {
		return
	}
	b.refusal = r
	if end := now.Add(r.retryAfter); !r.ofMethod && k.method != airdropMethod && end.After(b.until) {
		b.until = end
	}
	if began.Before(l.refused) {
		return
	}

	l.refused, l.interval = now, min(max(2*l.interval, firstInterval), maxInterval)
	l.pause = min(max(2*l.pause, firstPause), maxPause)
	if r.retryAfter > 0 {
		l.pause = r.retryAfter
	}
	// Nodes that share a limit must not come back in the same order each time.
	l.until = now.Add(l.pause + b.env().Jitter(firstPause/4))
	if k.purpose == forSettling {
		b.yield = l.until
	}
}

// exhausted returns the error for a request that the budget held back.
func (b *budget) exhausted() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return fmt.Errorf("%w for its rate limit: %w", ErrResting, b.refusal)
}

// paused reports whether the pause after a refusal lasts.
func (b *budget) paused() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.now()
	for _, l := range b.lanes {
		if now.Before(l.until) {
			return true
		}
	}
	return now.Before(b.until)
}

// A meter counts requests by the minute, over the last hour.
type meter struct {
	mu     sync.Mutex
	began  time.Time
	minute int64 // minute is the newest one that counts has, counted from began.
	counts [60]uint64
}

// advance clears the minutes that have left the last hour. The caller holds m.mu.
func (m *meter) advance() {
	for now := int64(time.Since(m.began) / time.Minute); m.minute < now; {
		m.minute++
		m.counts[m.minute%int64(len(m.counts))] = 0
	}
}

// add counts a request.
func (m *meter) add() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.advance()
	m.counts[m.minute%int64(len(m.counts))]++
}

// perDay returns how many requests a day has at the rate of the last hour.
func (m *meter) perDay() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.advance()
	var sum uint64
	for _, n := range m.counts {
		sum += n
	}

	age := time.Since(m.began)
	over := max(min(age, time.Hour-time.Minute+age%time.Minute), time.Minute)
	return uint64(float64(sum) * float64(24*time.Hour) / float64(over))
}
