package consensus

import (
	"errors"
	"slices"
	"sort"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
)

// A request that no settlement acknowledges within the withdraw delay can change the generation, which
// voids the height. So a member confirms intents only while half of that delay is left for every request,
// also for one that it has not seen yet. Otherwise it lets heights settle without confirmations.

// The reasons why a member does not confirm intents.
var (
	// ErrOldView means that the cluster's clock lags, the cluster has halted, or the endpoints are behind.
	ErrOldView = errors.New("the vault's time is behind by half of the withdraw delay or more")
	// ErrOldRequest means that a request is old, or was made while the node could not see the vault.
	ErrOldRequest = errors.New("a withdrawal request may have waited for half of the withdraw delay")
)

// maxClockMarks bounds a chainClock at 64 kB. A request that is older than so many polls with new
// events counts as old.
const maxClockMarks = 4096

// A clockMark says that the vault had no event after number when the cluster's clock showed time.
type clockMark struct {
	number uint64
	time   int64
}

// A chainClock bounds the times of the vault's events by readings of the cluster's clock. Events have
// only slots, and slots do not measure time across a halt. Numbers ascend strictly, and times never descend.
type chainClock []clockMark

// with returns the clock with a newer reading. It reuses the memory of c.
func (c chainClock) with(m clockMark) chainClock {
	if m.time == 0 {
		return c // the vault has not been read yet
	}

	for len(c) > 0 && c[len(c)-1].number >= m.number {
		c = c[:len(c)-1]
	}
	for i := len(c) - 1; i >= 0 && c[i].time > m.time; i-- {
		c[i].time = m.time // an endpoint has shown a time of the future
	}
	return append(c[max(0, len(c)+1-maxClockMarks):], m)
}

// notBefore returns a time, in unix seconds, before which an event has not happened. It is 0 for an
// event that is older than all readings.
func (c chainClock) notBefore(event uint64) int64 {
	if i := sort.Search(len(c), func(i int) bool { return c[i].number >= event }); i > 0 {
		return c[i-1].time
	}
	return 0
}

// oldestRequest returns the number of the first request above the vault's floor, or 0 if there is none.
func oldestRequest(events []ledger.Event, floor uint64) uint64 {
	i := slices.IndexFunc(events, func(e ledger.Event) bool {
		return e.Number > floor && (e.Tag == ledger.EventRequest || e.Tag == ledger.EventItemRequested)
	})
	if i < 0 {
		return 0
	}
	return events[i].Number
}

// objectToIntents returns why this node must not confirm intents now, or nil.
func (e *Engine) objectToIntents(now time.Time) error {
	shown := e.Vault.Time()
	tooOld := max(now.Unix(), shown) - int64(e.File.WithdrawDelay/2)
	if shown <= tooOld {
		return ErrOldView
	}
	if head, _ := e.Vault.Head(); head == e.gate.Cut() && !opensRequests(e.gate) { // the gate can lag behind the time
		return nil
	}

	events, _, err := e.events()
	if err != nil {
		return err
	}
	if request := oldestRequest(events, e.gate.Floor()); request != 0 && e.chainClock.notBefore(request) <= tooOld {
		return ErrOldRequest
	}
	return nil
}

// reviewObjection reads the cluster's clock, and updates whether this node confirms intents.
func (e *Engine) reviewObjection() {
	if e.File.Params.Slice == 0 {
		return
	}
	shown := e.Vault.Time() // before the head, which is then no older
	head, _ := e.Vault.Head()
	e.chainClock = e.chainClock.with(clockMark{head.Number, shown})

	var objection error
	if e.gate != nil && e.Vault.Err() == nil && !e.sync.behind {
		objection = e.objectToIntents(e.Clock())
	}
	switch {
	case objection != nil && e.objection == nil:
		e.Logger.Warn("this node confirms no intents; heights settle without confirmations", "reason", objection)
	case objection == nil && e.objection != nil:
		e.Logger.Info("this node no longer objects to confirmations")
	}
	e.objection = objection
}

// fallsBack reports whether intents wait that this node will not confirm. The height then closes: a
// header without confirmed intents is free to take them, as on a network without a window.
func (e *Engine) fallsBack() bool { return e.objection != nil && e.Pool.Stats().Oldest != 0 }
