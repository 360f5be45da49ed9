package admission_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// forgedPerSecond is the rate that the API allows one address by default.
const forgedPerSecond = 250

// forge submits a payment with a bad signature at that rate, until ctx ends.
func (d *fixture) forge(ctx context.Context, s *intent.Signed) {
	s.Sig[40]++

	tick := time.NewTicker(time.Second / forgedPerSecond)
	defer tick.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			_, _ = d.Submit(ctx, []*intent.Signed{s})
		}
	}
}

// timeSingles returns how long some callers take to submit payments one by one.
func timeSingles(b *testing.B, callers int, isForged bool) time.Duration {
	b.Helper()

	const payments = 600

	d := newFixture(b)
	list := d.payments(payments + 1)
	ctx, stop := context.WithCancel(b.Context())

	var forger, honest sync.WaitGroup
	if isForged {
		forger.Go(func() { d.forge(ctx, list[payments]) })
	}

	began := time.Now()

	for first := range callers {
		honest.Go(func() {
			for k := first; k < payments; k += callers {
				d.submit(list[k : k+1])
			}
		})
	}

	honest.Wait()

	took := time.Since(began)

	stop()
	forger.Wait()

	return took
}

// BenchmarkBesideAForger reports the share of their rate that honest callers keep beside bad signatures.
func BenchmarkBesideAForger(b *testing.B) {
	for name, callers := range map[string]int{"one": 1, "four": 4, "sixteen": 16} {
		b.Run(name, func(b *testing.B) {
			var alone, beside time.Duration
			for b.Loop() {
				alone += timeSingles(b, callers, false)
				beside += timeSingles(b, callers, true)
			}

			b.ReportMetric(float64(alone)/float64(beside), "of-the-rate")
		})
	}
}
