package cli

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

func TestCreateWithGapAndCutMarginStillAsksTheCluster(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	path := filepath.Join(c.home, "net.json")
	args := c.createArgs(path)
	set := func(flag, value string) { args[slices.Index(args, flag)+1] = value }
	set("--rpc", c.net.URL())
	set("--cluster", c.file.Cluster.String())
	c.expect(2, "USD", args...) // The cluster has no such mint.

	set("--mint", "TUSD:"+c.file.Mints[0].Mint.String()+":6")
	c.expect(0, "founds", args...)
	text, err := os.ReadFile(path)
	c.good(err)
	f, err := network.Parse(text)
	c.good(err)
	if usual := network.DefaultParams().Tick; f.Params.Tick >= usual || f.Gap != 2 || f.Params.CutMargin != 8 {
		t.Errorf("got tick %d, gap %d and cut margin %d, want a measured tick below %d, 2 and 8",
			f.Params.Tick, f.Gap, f.Params.CutMargin, usual)
	}
}

func TestCreateWithWindowKeepsItsTick(t *testing.T) {
	c := newCounter(t)
	path := filepath.Join(c.home, "net.json")
	args := c.createArgs(path)
	set := func(flag, value string) { args[slices.Index(args, flag)+1] = value }
	set("--rpc", c.net.URL())
	set("--cluster", c.file.Cluster.String())
	set("--mint", "TUSD:"+c.file.Mints[0].Mint.String()+":6")
	c.expect(2, "at least 1s", append(args, "--window", "500ms")...)
	c.expect(2, "a fifth", append(args, "--window", "30m")...)

	c.expect(0, "founds", append(args, "--window", "6s")...)
	text, err := os.ReadFile(path)
	c.good(err)
	f, err := network.Parse(text)
	c.good(err)
	if p := f.Params; p.MaxWait != 6000 || p.Tick != 2000 || p.Slice != network.MinSlice {
		t.Errorf("got window %d, tick %d and slice %d, want 6000, 2000 and 100", p.MaxWait, p.Tick, p.Slice)
	}
	c.expect(0, "window     6s", "network", "show", path)

	c.good(os.Remove(path))
	c.expect(2, "a fifth", append(args, "--window", "10m", "--drop-time", "30m")...)
	c.expect(0, "the drop time is raised to", append(args, "--window", "10m")...)
}
