package cli

import (
	"path/filepath"
	"testing"
)

func TestDowngradeRewritesTheHomeOfAStoppedNode(t *testing.T) {
	t.Parallel()

	p := &person{t: t, home: t.TempDir()}
	home := filepath.Join(p.home, "nodes", "member1")
	p.does(exitUsage, "no node has run", "downgrade", "--home", home)

	nodes := p.up("--members", "1", "--observers", "0")
	p.wallets("alice", "bob")
	p.pays("alice", "bob", "10", "settled")
	p.does(exitInUse, "stop its node first", "downgrade", "--home", home)
	nodes.stop()

	p.does(exitOK, "An earlier release can now open", "downgrade", "--home", home)
	p.does(exitOK, "Rewrote 0 heights", "downgrade", "--home", home, "--ignore-estimate")
}
