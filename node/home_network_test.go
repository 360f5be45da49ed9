package node

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

// refusesAnotherNetwork opens the home of node 0 with a renamed network file in every way.
func (c *cluster) refusesAnotherNetwork() {
	c.t.Helper()
	cfg, renamed := c.config(0, false), *c.file
	renamed.Name, cfg.File = "renamed", &renamed

	dir := cfg.Settings.DataDir()
	_, exporting := snapshot.ExportDir(dir, &renamed, io.Discard)
	_, importing := snapshot.ImportDir(dir, &renamed, &bytes.Buffer{})
	for what, err := range map[string]error{"export": exporting, "import": importing, "start": c.startConfig(0, cfg)} {
		if e, ok := errors.AsType[*records.NetworkError](err); !ok || e.Stored != c.file.Hash() {
			c.t.Fatalf("%s: got %v, want a refusal that names the network %s", what, err, c.file.Hash())
		}
	}
}

func TestAHomeBelongsToTheNetworkOfItsFirstStart(t *testing.T) {
	c := newCluster(t, 1)
	payer, payee := c.wallet(1, 1_000_000), c.wallet(2, 0)
	c.start(0)
	c.halt(0)
	c.refusesAnotherNetwork()

	c.start(0)
	c.seen()
	c.settled(c.take(0, c.pay(payer, payee, 100)))
	c.halt(0)

	// With a mark that a disk has emptied, the certificates name the network.
	if err := os.WriteFile(filepath.Join(c.config(0, false).Settings.DataDir(), "NETWORK"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	c.refusesAnotherNetwork()
	c.start(0)
	c.agreed(1)
}
