// Package meter measures, for benchmarks, the processor time that an intent costs. Other work on the machine changes it little, unlike the
// time on the clock. Its unit beside microseconds is the strict verification of one signature, measured in the same run: no node can do with
// less than one for each intent, so the figure tells how far a benchmark is from that limit, on any machine.
package meter

import (
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/platform"
)

// A Meter adds up the processor time of the measured parts of a benchmark.
type Meter struct {
	used         time.Duration // by the parts before the last Resume
	resumed      time.Duration
	verification time.Duration
}

// Start measures a verification and begins a measurement of this process.
func Start(b *testing.B) *Meter {
	b.Helper()
	const checks = 2000
	key, text := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), make([]byte, 400) // as long as the text of a payment
	sig, public := intent.Signature(ed25519.Sign(key, text)), intent.Key(key[ed25519.SeedSize:])

	began := processorTime(b)
	for range checks {
		if !intent.VerifySignature(public, text, sig) {
			b.Fatal("a good signature is refused")
		}
	}
	now := processorTime(b)
	return &Meter{resumed: now, verification: (now - began) / checks}
}

// Pause ends a part, before work that is not to be measured. Resume begins the next.
func (m *Meter) Pause(b *testing.B) {
	b.Helper()
	b.StopTimer()
	m.used += processorTime(b) - m.resumed
}

// Resume begins a part.
func (m *Meter) Resume(b *testing.B) {
	b.Helper()
	m.resumed = processorTime(b)
	b.StartTimer()
}

// Used returns the processor time of the measured parts so far. The meter is not paused.
func (m *Meter) Used(b *testing.B) time.Duration {
	b.Helper()
	return m.used + processorTime(b) - m.resumed
}

// Report reports the processor time of each of the intents in the measured parts, and how many verifications that is.
func (m *Meter) Report(b *testing.B, intents int) {
	b.Helper()
	each := m.Used(b) / time.Duration(intents)
	b.ReportMetric(float64(each.Nanoseconds())/1000, "cpu-µs/intent")
	b.ReportMetric(float64(each)/float64(m.verification), "verifications/intent")
}

func processorTime(b *testing.B) time.Duration {
	b.Helper()

	used, err := platform.ProcessorTime()
	if err != nil {
		b.Fatal(err)
	}

	return used
}
