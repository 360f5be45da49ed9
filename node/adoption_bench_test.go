package node

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/test/meter"
)

// BenchmarkAdoption measures the pause of one member with the state of BenchmarkPopulation: from its approval of an
// amendment until it judges intents under the new rules. It reports the processor time and the wall time of each.
func BenchmarkAdoption(b *testing.B) {
	c := newClusterWith(b, 1, func(f *network.File) {
		f.FeeBps = 0
		f.Params.ViewTimeout = network.MaxMillis
		f.Params.ViewTimeoutMax = network.MaxMillis
		f.Params.MaxWallets = 20_000
	})
	c.longWait = time.Hour
	list := c.populate(*population, 1)

	cfg := c.config(0, false)
	cfg.Settings.History.Size = "6GiB"

	if err := c.startConfig(0, cfg); err != nil {
		b.Fatal(err)
	}

	c.seen()
	c.settled(c.take(0, list...))

	m := meter.Start(b)
	adoptions := 0

	for b.Loop() {
		adoptions++

		c.adopt(network.Amendment{MaxItems: c.file.Params.MaxItems + adoptions})
	}

	b.ReportMetric(m.Used(b).Seconds()/float64(adoptions), "cpu-s/op")
}
