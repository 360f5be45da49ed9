package node

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

func TestHealthWarnsWhileNoMemberCanPayForSettling(t *testing.T) {
	c := newClusterWith(t, 4, func(f *network.File) { f.Params.SetWindow(time.Second, 4) })
	for i := range 3 {
		c.start(i) // with chain.submit off
	}

	c.observer()
	warning := func(want bool) func() bool {
		return func() bool {
			return !slices.ContainsFunc([]int{0, 1, 2, 4}, func(i int) bool {
				h, err := c.nodes[i].backend.Health(t.Context())
				return err != nil || want != slices.ContainsFunc(h.Checks, func(k wire.Check) bool {
					return k.Name == "payers" && k.Status == wire.Degraded
				})
			})
		}
	}
	c.wait("every node warns", warning(true))

	paying := c.config(3, true)
	paying.Settings.Chain.Submit = true
	if err := c.startConfig(3, paying); err != nil {
		t.Fatal(err)
	}
	c.wait("no node warns", warning(false))
}
