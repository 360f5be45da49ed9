package node

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/move"
)

// writeKeys writes the keys of a cluster's node to its home, which a cluster does without.
func (c *cluster) writeKeys(i int, dir string) {
	c.t.Helper()
	vrf := sha256.Sum256([]byte{byte(i), 1}) // as consensustest makes it
	err := errors.Join(os.MkdirAll(dir, 0o700), keys.WriteSolana(filepath.Join(dir, keys.MemberFile), c.keys[i].Member),
		keys.WriteSolana(filepath.Join(dir, keys.FeePayerFile), c.keys[i].FeePayer), os.WriteFile(filepath.Join(dir, keys.VRFFile), []byte(hex.EncodeToString(vrf[:])), 0o600))
	if err != nil {
		c.t.Fatal(err)
	}
}

// halfDecided settles a height, then stops two of four members, and lets the leader of the next height vote for a payment that nothing can decide.
func halfDecided(t *testing.T) (c *cluster, at int, others []int, a, b *testWallet) {
	t.Helper()
	c = newCluster(t, 4)
	for i := range 4 {
		c.start(i)
	}
	a, b = c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.settled(c.take(0, c.pay(a, b, 1000)))
	height := c.agreed(1).Height
	c.wait("the next height is open", func() bool {
		op := c.nodes[0].status.Status().Opening
		return op != nil && op.Instance().Height == height+1
	})

	op := c.nodes[0].status.Status().Opening
	at = leader.Draw{}.Order(height+1, op.Seed(), op.Members())[0]
	others = slices.DeleteFunc([]int{0, 1, 2, 3}, func(i int) bool { return i == at })
	c.halt(others[1])
	c.halt(others[2])
	c.take(at, c.pay(a, b, 1000))
	c.wait("the other has prepared the leader's proposal", func() bool { return c.nodes[others[0]].status.Status().Phase == agreement.PhasePrepared })
	return c, at, others, a, b
}

// A member's provider takes its machine back in the middle of a height that the member leads and has voted for. The node moves with its keys and its
// state to an empty volume, and contradicts nothing that it has said; then it votes again.
func TestAMemberMovesToAnotherHome(t *testing.T) {
	c, at, others, a, b := halfDecided(t)
	old := &config.Config{Home: filepath.Join(c.dir, fmt.Sprint(at))}
	old.Admin.Listen = c.nodes[at].admin.Addr().String()
	c.writeKeys(at, old.KeyDir())

	var file bytes.Buffer
	if err := move.Out(t.Context(), old, c.file, move.Sealing{Passphrase: "some words", Work: 4}, &file); err != nil {
		t.Fatal(err)
	}
	c.wait("the old home is silent", func() bool {
		s := c.nodes[at].status.Status()
		return s.Voting == consensus.Silent && strings.Contains(s.Halted, "moved to another home")
	})
	c.halt(at)
	if _, err := records.Resume(old.DataDir()); !errors.Is(err, records.ErrMoved) {
		t.Errorf("resuming the old home: got %v, want %v", err, records.ErrMoved)
	}

	volume := &config.Config{Home: filepath.Join(t.TempDir(), "volume")}
	text := file.Bytes()
	wrong := func(string) (string, error) { return "other words", nil }
	unended := io.MultiReader(bytes.NewReader(text), iotest.ErrReader(errors.New("it waits for the end of input")))
	if _, _, err := new(move.Options).In(volume, c.file, unended, wrong); !errors.Is(err, keys.ErrPassphrase) {
		t.Errorf("another passphrase: got %v, want %v", err, keys.ErrPassphrase)
	}

	// A transfer breaks off within the state, and its command goes on waiting while the next one runs.
	line, sender := io.Pipe()
	broken := make(chan error, 1)
	go func() {
		_, _, err := new(move.Options).In(volume, c.file, line, func(string) (string, error) { return "some words", nil })
		broken <- errors.Join(err, line.Close())
	}()
	defer func() {
		sender.CloseWithError(io.ErrNoProgress)
		if err := <-broken; !errors.Is(err, io.ErrNoProgress) {
			t.Errorf("the broken transfer: got %v, want %v", err, io.ErrNoProgress)
		}
	}()

	for _, part := range [][]byte{text[:len(text)-20], text[len(text)-20 : len(text)-10]} {
		if _, err := sender.Write(part); err != nil {
			t.Fatalf("the broken transfer: got %v, want it to wait for the rest", err)
		}
	}

	k, _, err := new(move.Options).In(volume, c.file, bytes.NewReader(text),
		func(string) (string, error) { return "some words", nil })
	if err != nil {
		t.Fatal(err)
	}

	cfg := c.config(at, false)
	cfg.Settings.Home, cfg.Keys = volume.Home, k
	if err := c.startConfig(at, cfg); err != nil {
		t.Fatal(err)
	}
	ids := c.take(at, c.pay(a, b, 2000)) // without its silence it would propose this in the place of what it proposed before
	c.start(others[1])
	c.start(others[2])
	c.settled(ids)

	c.wait("it votes again", func() bool { return c.nodes[at].status.Status().Voting == consensus.Voter })
	c.moves(at, a, b)
	for i, n := range c.nodes {
		if list, err := n.records.Evidence(); err != nil || len(list) > 0 {
			t.Errorf("node %d: got evidence %+v, %v; want none", i, list, err)
		}
	}
}
