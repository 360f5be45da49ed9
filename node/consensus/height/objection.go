package height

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

// maxClockMarks bounds a ChainClock at 64 kB. A request that is older than so many polls with new
// events counts as old.
const maxClockMarks = 4096

// A clockMark says that the vault had no event after number when the cluster's clock showed time.
type clockMark struct {
	number uint64
	time   int64
}

// A ChainClock bounds the times of the vault's events by readings of the cluster's clock. Events have
// only slots, and slots do not measure time across a halt. Numbers ascend strictly, and times never descend.
type ChainClock []clockMark

// With returns the clock with a newer reading: the vault had no event after head when the cluster's clock
// showed a time, in unix seconds. It reuses the memory of c.
func (c ChainClock) With(head uint64, shown int64) ChainClock {
	if shown == 0 {
		return c // the vault has not been read yet
	}

	m := clockMark{head, shown}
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
func (c ChainClock) notBefore(event uint64) int64 {
	if i := sort.Search(len(c), func(i int) bool { return c[i].number >= event }); i > 0 {
		return c[i-1].time
	}
	return 0
}

// OldestRequest returns the number of the first request above the vault's floor, or 0 if there is none.
func OldestRequest(events []ledger.Event, floor uint64) uint64 {
	i := slices.IndexFunc(events, func(e ledger.Event) bool {
		return e.Number > floor && (e.Tag == ledger.EventRequest || e.Tag == ledger.EventItemRequested)
	})
	if i < 0 {
		return 0
	}
	return events[i].Number
}

// Objection returns why a member must not confirm intents now, or nil. It is rule 9 of docs/spec/slices.md.
// shown is the cluster's clock and delay the withdraw delay, in seconds. request is from [OldestRequest].
func (c ChainClock) Objection(now time.Time, shown, delay int64, request uint64) error {
	tooOld := max(now.Unix(), shown) - delay/2
	switch {
	case shown <= tooOld:
		return ErrOldView
	case request != 0 && c.notBefore(request) <= tooOld:
		return ErrOldRequest
	}
	return nil
}
