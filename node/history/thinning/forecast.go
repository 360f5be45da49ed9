package thinning

import (
	"cmp"
	"errors"
	"math"
	"sort"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// sampleEvents is how many of the newest events stand for those of a day.
const sampleEvents = 256

// A Forecast describes what pruning leaves on a volume. Its sizes are estimates, in bytes.
type Forecast struct {
	Mode Mode
	// Thinned is the height up to which the home is thinned, or 0.
	Thinned uint64
	// Lasting is the size of the certificates, the events and their index, and State that of the settled state.
	Lasting, State uint64
	// Unthinned is the size of the certificates above Thinned, which thinning may still free.
	Unthinned uint64
	// PerDay is the present growth of Lasting, and ThinnedPerDay what thinning leaves of that.
	PerDay, ThinnedPerDay uint64
	// AwaitsWebhook is set if thinning has reached the heights that the webhook has not delivered.
	AwaitsWebhook bool
}

// History is what becomes of the batches and receipts as the volume fills.
type History int

// The kinds of History.
const (
	// Grows means that nothing is pruned.
	Grows History = iota
	// Stays means that the history has a bound, and does not shrink to make room.
	Stays
	// Yields means that the pruner deletes more heights as the rest grows.
	Yields
)

// DaysLeft estimates when the store refuses writes at the present pace, or when WhenFull deletes certificates to
// prevent that. It is infinite on an idle network.
func (f *Forecast) DaysLeft(u storage.Usage, history History) float64 {
	if f.PerDay == 0 {
		return math.Inf(1)
	}

	used := u.Tree + u.Values
	heights := used - min(used, f.Lasting+f.State)
	room := float64(u.Free - min(u.Free, u.Min))

	if f.Mode == WhenFull {
		room = max(0, room-float64(u.Margin()))
	}

	if history == Yields {
		room += float64(heights) / 2 // The newest heights and the database's logs stay.
	}

	days := room / float64(f.PerDay)

	switch {
	case history == Grows && f.Lasting > leastReclaim: // In a smaller home, the logs outweigh the heights.
		return days * float64(f.Lasting) / float64(f.Lasting+heights)
	case f.Mode == Never, f.Mode == WhenFull, f.AwaitsWebhook:
		return days
	case float64(f.Unthinned)+room < float64(f.PerDay)*float64(sparedAge/day): // The volume cannot hold the last week.
		return days
	}

	return room / float64(f.ThinnedPerDay)
}

func (t *Thinner) renewForecast(mode Mode) error {
	newest, err := t.cfg.Records.HeaderFrom(t.cfg.Height())
	if err != nil || newest == nil {
		return err
	}

	at, err := t.cfg.Records.Thinned()
	if err != nil {
		return err
	}

	f := &Forecast{Mode: mode, Thinned: at.Height}

	pruned, err := t.lastPruned()
	f.AwaitsWebhook = mode != Never && t.cfg.Needed() <= min(at.Height+1, pruned)

	// The hour notices a rise early, and the day does not forget it at night.
	err = errors.Join(err, t.measure(f, newest.Height), t.addPace(f, newest, time.Hour), t.addPace(f, newest, day))
	if err != nil {
		return err
	}

	t.forecast.Store(f)

	return nil
}

// measure fills in the sizes of a forecast.
func (t *Thinner) measure(f *Forecast, newest uint64) error {
	origin, err := t.cfg.Records.SnapshotHeight()
	if err != nil {
		return err
	}

	certificate, err := t.certificateBytes(newest)
	if err != nil {
		return err
	}

	f.Unthinned = certificate * (newest - min(newest, max(f.Thinned, origin)))

	states, _, err := snapshot.OpenState(t.cfg.Store)
	if err != nil {
		return err
	}

	f.State, err = t.cfg.Store.TreeBytes(map[string]string{states.Name(): ""})
	if err != nil {
		return err
	}

	f.Lasting, err = t.lastingBytes()

	return err
}

// addPace raises the growth in a forecast to that of the last period.
func (t *Thinner) addPace(f *Forecast, newest *ledger.Header, period time.Duration) error {
	first, err := t.firstSince(t.cfg.Clock().Add(-period).Unix(), newest, f.Thinned)
	if err != nil || first.Height >= newest.Height || first.Cut.Number > newest.Cut.Number {
		return err
	}

	full, thinned, err := t.growth(first, newest)

	// Headers can be newer than the clock, which stands at 1970 until it is confirmed.
	perDay := day.Seconds() / max(period.Seconds(), float64(newest.Time-first.Time))
	f.PerDay = max(f.PerDay, uint64(full*perDay))
	f.ThinnedPerDay = max(f.ThinnedPerDay, uint64(thinned*perDay))

	return err
}

// firstSince returns the first stored header above a height that is not older than a time, or else the newest.
func (t *Thinner) firstSince(unix int64, newest *ledger.Header, above uint64) (first *ledger.Header, failed error) {
	first = newest

	sort.Search(int(newest.Height-min(newest.Height, above)), func(i int) bool {
		h, err := t.cfg.Records.HeaderFrom(above + 1 + uint64(i))

		failed = cmp.Or(failed, err)
		if h == nil || h.Time < unix {
			return false
		}

		first = h

		return true
	})

	return first, failed
}

// growth returns the bytes that the heights after one and up to another leave, before and after thinning.
func (t *Thinner) growth(first, last *ledger.Header) (full, thinned float64, _ error) {
	certificate, err := t.certificateBytes(last.Height)
	if err != nil {
		return 0, 0, err
	}

	count := last.Cut.Number - first.Cut.Number
	sample, err := t.cfg.Log.Events(last.Cut.Number-min(count, sampleEvents), last.Cut.Number)
	weight := float64(count) / float64(max(1, len(sample)))
	full = float64((last.Height - first.Height) * certificate)

	for i := range sample {
		e := &sample[i]
		full += weight * float64(eventBytes(e))

		if isOfHeight(e) {
			thinned += weight * float64(bareBytes(e))
		} else {
			thinned += weight * float64(eventBytes(e)+2*certificate)
		}
	}

	return full, min(full, thinned), err
}
