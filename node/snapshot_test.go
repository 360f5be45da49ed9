package node

import (
	"bytes"
	"context"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/node/statesync/move"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// snapshot is that of the history's last height.
func (h *archived) snapshot() []byte {
	h.c.t.Helper()
	return h.snapshotWith(h.epochs)
}

// snapshotWith has these changes of members in it, whatever they were.
func (h *archived) snapshotWith(epochs ledger.Epochs) []byte {
	h.c.t.Helper()
	var b bytes.Buffer
	h.must(snapshot.Write(&b, epochs, h.state, h.certs[len(h.certs)-1]))
	return b.Bytes()
}

func (c *cluster) dataDir(i int) string { return c.config(i, true).Settings.DataDir() }

func pruned(err error) bool {
	_, ok := errors.AsType[*wire.PrunedError](err)
	return ok
}

// TestANodeFromASnapshot: of a running committee, taken over the operator's listener.
func TestANodeFromASnapshot(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 4 {
		c.start(i)
	}
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	for h := range 2 {
		c.settled(c.take(0, c.pay(a, b, 1000)))
		c.agreed(uint64(h) + 1)
	}
	home := c.config(0, false).Settings
	home.Admin.Listen = c.nodes[0].admin.Addr().String()
	c.writeKeys(0, home.KeyDir())

	var exported bytes.Buffer
	if err := move.Snapshot(t.Context(), home, c.file, &exported); err != nil {
		t.Fatal(err)
	}
	snap := exported.Bytes()
	c.settled(c.take(1, c.pay(a, b, 1000)))
	c.newcomer()

	info, err := snapshot.ImportDir(c.dataDir(4), c.file, bytes.NewReader(snap))
	if err != nil || info.Height < 2 || info.Signers < 3 || info.Bytes != int64(len(snap)) {
		t.Fatalf("imported %+v, %v, want height 2 or more, 3 signers or more and %d bytes", info, err, len(snap))
	}
	if _, err := snapshot.ImportDir(c.dataDir(4), c.file, bytes.NewReader(snap)); !errors.Is(err, snapshot.ErrHasState) {
		t.Fatalf("a second import: got %v, want %v", err, snapshot.ErrHasState)
	}

	c.start(4)
	c.settled(c.take(4, c.pay(a, b, 1000))) // rounds go on, and its door is as good
	c.agreed(info.Height + 2)
	n := c.nodes[4]
	for h := range info.Height {
		if _, err := n.backend.Round(t.Context(), h+1); !pruned(err) {
			t.Errorf("round %d: got %v, want a problem of pruned heights", h+1, err)
		}
		if _, err := n.backend.Statement(t.Context(), h+1, a.Public, wire.Page{Limit: 1}); !pruned(err) {
			t.Errorf("the statement of height %d: got %v, want a problem of pruned heights", h+1, err)
		}
	}

	if _, err := n.backend.Round(t.Context(), info.Height+1); err != nil {
		t.Errorf("the first round after the snapshot: %v", err)
	}
	if s, err := n.backend.Statement(t.Context(), info.Height+1, a.Public, wire.Page{Limit: 1}); err != nil ||
		s.Balances[0].Opening != s.Balances[0].Before || s.Balances[0].Delta.Zero() {
		t.Errorf("the first statement after the snapshot: got %+v, %v, want it to open with the balance before it, and a change", s, err)
	}

	for from, want := range map[uint64]bool{1: false, info.Height: true, info.Height + 1: true} {
		request, err := canonical.Encode(gossip.SyncRequest{From: from, Max: 1})
		if err != nil {
			t.Fatal(err)
		}
		var answer gossip.SyncResponse
		body, err := c.nodes[0].host.Request(t.Context(), n.host.ID(), gossip.SyncProtocol(), request)
		if err == nil {
			err = canonical.Decode(body, &answer, canonical.Limits{Nested: 4, List: 64, Pairs: 16})
		}

		if err != nil || len(answer.Certificates) > 0 != want {
			t.Errorf("sync from %d: got %d certificates, %v, want some: %v", from, len(answer.Certificates), err, want)
		}
	}
	c.halt(4)
	c.start(4) // from its own disk
	c.settled(c.take(4, c.pay(a, b, 1000)))
	c.agreed(info.Height + 3)
}

// TestASnapshotMayLagFarBehind: the node catches up from it, past a peer that began above it.
func TestASnapshotMayLagFarBehind(t *testing.T) {
	c := newCluster(t, 4)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	h := c.past(10, a, b)
	snap := h.snapshot()
	for range 30 {
		h.grow(c.pay(a, b, 10))
	}

	h.archive(0, true, h.honest)
	h.archive(1, false, func(_ context.Context, height uint64) [][]byte {
		if height < 20 {
			return [][]byte{}
		}
		return h.from(height)
	})
	c.newcomer()
	if _, err := snapshot.ImportDir(c.dataDir(4), c.file, bytes.NewReader(snap)); err != nil {
		t.Fatal(err)
	}
	c.start(4)
	if last := c.agreed(40); last.StateDigest != h.state.Digest() {
		t.Fatalf("got state %s, want %s", last.StateDigest.Hex(), h.state.Digest().Hex())
	}
}

// TestASnapshotThatTheVaultDidNotSettle: a quorum has signed it, and the node still refuses to go on from it.
func TestASnapshotThatTheVaultDidNotSettle(t *testing.T) {
	c := newCluster(t, 4)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	real, fork := c.vault, consensustest.New(c.file)
	c.vault = fork
	c.wallet(0, 1_000_000)
	c.wallet(1, 0)
	snap := c.past(3, a, b).snapshot()
	c.vault = real
	c.past(3, a, b)
	c.newcomer()
	if _, err := snapshot.ImportDir(c.dataDir(4), c.file, bytes.NewReader(snap)); err != nil {
		t.Fatal(err)
	}

	n, err := New(t.Context(), c.config(4, true))
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Run(t.Context()); !errors.Is(err, consensus.ErrForeignState) {
		t.Errorf("it ran: got %v, want %v", err, consensus.ErrForeignState)
	}
	if s := n.status.Status(); s.Opening != nil || s.Synced || s.RoundHeight != 0 {
		t.Errorf("got status %+v, want nothing read and nothing decided", s)
	}
	if err := n.Close(); err != nil {
		t.Error(err)
	}
}

// TestATamperedSnapshotIsRefused: and leaves nothing behind.
func TestATamperedSnapshotIsRefused(t *testing.T) {
	c := newCluster(t, 4)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	snap := c.past(3, a, b).snapshot()
	dir := filepath.Join(c.dir, "tampered")
	bad := [][]byte{nil, snap[:len(snap)-1], snap[:len(snap)/2], append(bytes.Clone(snap), 0), snap[len("paradox/node-snapshot/1\n")+4:]}
	for at := 0; at < len(snap); at += 1 + len(snap)/40 {
		changed := bytes.Clone(snap)
		changed[at] ^= 1
		bad = append(bad, changed)
	}
	for i, s := range bad {
		if _, err := snapshot.ImportDir(dir, c.file, bytes.NewReader(s)); !errors.Is(err, ledger.ErrSnapshot) {
			t.Errorf("%d: got %v, want %v", i, err, ledger.ErrSnapshot)
		}
	}

	if _, err := snapshot.ExportDir(dir, c.file, io.Discard); !errors.Is(err, snapshot.ErrNothingSettled) {
		t.Errorf("what was refused left a state: got %v, want %v", err, snapshot.ErrNothingSettled)
	}
	other := *c.file
	other.Name = "another"
	if _, err := snapshot.ImportDir(dir, &other, bytes.NewReader(snap)); !errors.Is(err, ledger.ErrSnapshot) {
		t.Errorf("into another network: got %v, want %v", err, ledger.ErrSnapshot)
	}
	if _, err := snapshot.ImportDir(dir, c.file, bytes.NewReader(snap)); err != nil {
		t.Fatal(err)
	}
	var again bytes.Buffer
	if _, err := snapshot.ExportDir(dir, c.file, &again); err != nil || !bytes.Equal(again.Bytes(), snap) {
		t.Errorf("exported again: got %d other bytes, %v, want the same snapshot", again.Len(), err)
	}
}

// TestASnapshotAfterAChangeOfMembers: it carries the certificate of the change, and the node from it has that to show.
func TestASnapshotAfterAChangeOfMembers(t *testing.T) {
	c := newCluster(t, 4)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	h := c.past(2, a, b)
	members := slices.Clone(c.file.Members)
	members[1].Weight = 2
	h.change(members, c.pay(a, b, 10))
	h.grow(c.pay(a, b, 10))
	snap, bad := h.snapshot(), h.snapshotWith(nil)
	h.grow(c.pay(a, b, 10))
	h.archive(0, true, h.honest)
	c.newcomer()
	dir := c.dataDir(4)
	if _, err := snapshot.ImportDir(dir, c.file, bytes.NewReader(bad)); !errors.Is(err, ledger.ErrSnapshot) {
		t.Errorf("without the change: got %v, want %v", err, ledger.ErrSnapshot)
	}

	if _, err := snapshot.ImportDir(dir, c.file, bytes.NewReader(snap)); err != nil {
		t.Fatal(err)
	}
	var again bytes.Buffer
	if _, err := snapshot.ExportDir(dir, c.file, &again); err != nil || !bytes.Equal(again.Bytes(), snap) {
		t.Errorf("exported again: got %d other bytes, %v, want the same snapshot", again.Len(), err)
	}
	c.start(4)
	if last := c.agreed(5); last.StateDigest != h.state.Digest() || last.State.Members()[1].Weight != 2 {
		t.Fatalf("got state %s, want %s, with weight 2 of the second member", last.StateDigest.Hex(), h.state.Digest().Hex())
	}

	rec, err := c.nodes[4].records.Round(5)
	if err != nil {
		t.Fatal(err)
	}
	proof, err := c.nodes[4].backend.Proof(t.Context(), 5, rec.Outcome.Accepted[0])
	if err != nil || len(proof.Epochs) != 1 || proof.Epochs[0].Members[1].Weight != 2 {
		t.Errorf("the proof of an intent after the change: got %+v, %v, want the one change of the members in it", proof, err)
	}
}

// TestAnInterruptedImport: the node does not start on half a state, and the import can be run again.
func TestAnInterruptedImport(t *testing.T) {
	c := newCluster(t, 4)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	h := c.past(3, a, b)
	c.newcomer()
	store, err := storage.Open(c.dataDir(4), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	states, book, err := snapshot.OpenState(store)
	if err == nil {
		err = errors.Join(book.BeginImport(), states.Set([]byte{1}, []byte("half"), storage.Durable), store.Close())
	}

	if err != nil {
		t.Fatal(err)
	}
	if _, err := New(t.Context(), c.config(4, true)); !errors.Is(err, snapshot.ErrHalfImported) {
		t.Fatalf("it started: got %v, want %v", err, snapshot.ErrHalfImported)
	}
	if _, err := snapshot.ImportDir(c.dataDir(4), c.file, bytes.NewReader(h.snapshot())); err != nil {
		t.Fatal(err)
	}
	c.start(4)
	c.agreed(3)
}
