package node

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
)

func TestBundlesGrowOnlyWithoutAWindow(t *testing.T) {
	for _, window := range []time.Duration{0, 30 * time.Second} {
		t.Run(window.String(), func(t *testing.T) {
			c := newClusterWith(t, 1, func(f *network.File) {
				if window > 0 {
					f.WithdrawDelay, f.DropTime = 36_000, 36_000
					f.Params.SetWindow(window, 1)
				}
			})
			c.start(0)

			if got, want := bundlerConfigOf(c.nodes[0].chainLayer).Grow, c.file.Params.Slice == 0; got != want {
				t.Errorf("got bundles that grow: %t, want %t", got, want)
			}
		})
	}
}
