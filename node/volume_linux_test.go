package node

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/test/volume"
	"github.com/phantom-paradox/paradox/wire"
)

// pausesWhile runs a sole member whose database is a link to a volume, and lets another program fill that for a while.
func pausesWhile(t *testing.T, take func(t *testing.T, root string) (free func()), says string) {
	t.Helper()

	c := newCluster(t, 1)
	root := volume.Mount(t, "size=200m,nr_inodes=300")
	data := c.config(0, false).Settings.DataDir()

	if err := errors.Join(os.MkdirAll(data, 0o700), os.Symlink(root, filepath.Join(data, "db"))); err != nil {
		t.Fatal(err)
	}

	c.start(0)
	payer := c.wallet(0, 1_000_000)
	payee := c.wallet(1, 0)
	c.seen()

	before := c.take(0, c.pay(payer, payee, 1))
	c.settled(before)
	c.halt(0)
	c.startWith(0, false)

	free := take(t, root)
	c.waitForCheck(0, "disk", wire.Unhealthy, says)
	c.settled(before)
	free()

	c.wait("the node has its state", func() bool { return c.nodes[0].status.Status().Synced })
	c.settled(c.take(0, c.pay(payer, payee, 2)))
	c.halt(0)
	c.startWith(0, false)
	c.settled(before)
	c.halt(0)
}

func TestANodePausesWithoutInodesAndKeepsItsReceipts(t *testing.T) {
	if volume.Enter(t) {
		pausesWhile(t, volume.TakeInodes, "inodes are free")
	}
}

func TestANodePausesWhenTheVolumeOfItsLinkedDatabaseIsFull(t *testing.T) {
	if volume.Enter(t) {
		pausesWhile(t, volume.TakeBytes, "nothing is written")
	}
}
