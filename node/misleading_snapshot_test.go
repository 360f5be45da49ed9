package node

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
)

// snapshotLiars is how many strangers offer a state. They all connect to each other, so their cost is quadratic.
const snapshotLiars = 8

// framed returns a certificate with its length, as a snapshot has it.
func framed(cert []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(nil, uint32(len(cert))), cert...)
}

// falsifiedSnapshots returns variants of the history's snapshot by name: each field of its certificates and each
// element changed, omitted, repeated and cut off. The founder also signs each variant of its change anew.
func (h *archived) falsifiedSnapshots(rng *rand.Rand) map[string][]byte {
	file := h.snapshot()
	change := h.epochs[0].Encode()
	last := h.certs[len(h.certs)-1].Encode()
	out := map[string][]byte{
		"change omitted":  h.snapshotWith(nil),
		"change repeated": h.snapshotWith(slices.Concat(h.epochs, h.epochs)),
		"a byte added":    append(slices.Clone(file), 0),
	}

	for name, lie := range falsified(rng, change) {
		out["change"+name] = bytes.Replace(file, framed(change), framed(lie), 1)
	}

	for name, lie := range falsified(rng, last) {
		out["certificate"+name] = bytes.Replace(file, framed(last), framed(lie), 1)
	}

	for name, body := range falsified(rng, h.epochs[0].Body) {
		if other, err := ledger.ParseHeader(body); err == nil {
			out["signed change"+name] = h.snapshotWith(h.falseChange(func(h *ledger.Header) { *h = *other }))
		}
	}

	for at := bytes.LastIndex(file, last) + len(last); at < len(file)-2; {
		keyEnd := at + 6 + int(binary.LittleEndian.Uint16(file[at:]))
		end := keyEnd + int(binary.LittleEndian.Uint32(file[at+2:]))
		name := fmt.Sprintf("element at %d", at)

		out[name+" omitted"] = slices.Concat(file[:at], file[end:])
		out[name+" repeated"] = slices.Concat(file[:end], file[at:])
		out[name+" cut off"] = file[:keyEnd]
		out[name+" key changed"] = flipped(file, keyEnd-1)
		out[name+" value changed"] = flipped(file, keyEnd+rng.IntN(end-keyEnd))
		at = end
	}

	return out
}

func flipped(b []byte, at int) []byte {
	out := slices.Clone(b)
	out[at] ^= 1

	return out
}

// Strangers and a past quorum falsify each part of a snapshot, and send the true one when no lie is left. Each new
// node that takes a state has the chain's state, and stores and serves the vault's change of members.
func TestMisleadingPeersChangeNoSnapshot(t *testing.T) {
	c := newCluster(t, 1)
	h := c.outvotedFounder()
	truth := h.snapshot()
	lies := h.falsifiedSnapshots(rand.New(rand.NewPCG(3, 0)))
	untold := slices.Sorted(maps.Keys(lies))

	for _, want := range []string{"signed change.time changed", "certificate.body.state_digest changed"} {
		if lies[want] == nil {
			t.Fatalf("got no %q among %d lies, want it", want, len(lies))
		}
	}

	var mu sync.Mutex

	tell := func(_ context.Context, w io.Writer) error {
		mu.Lock()
		defer mu.Unlock()

		file := truth
		if len(untold) > 0 {
			file = lies[untold[0]]
			untold = untold[1:]
		}

		_, err := w.Write(file)

		return err
	}

	for i := range snapshotLiars {
		c.peers = append(c.peers, c.offerState(seedKey("misleader", i), tell).Addrs()...)
	}

	for left := len(lies); left > 0; {
		c.observer()
		h.wantTrueState(c.nodes[len(c.nodes)-1])
		c.halt(len(c.nodes) - 1)

		mu.Lock()
		left = len(untold)
		mu.Unlock()
	}

	t.Logf("%d nodes were told %d different lies", len(c.nodes)-2, len(lies))
}

// wantTrueState waits until a node has taken a state, and checks it and the certificates that came with it.
func (h *archived) wantTrueState(n *running) {
	t := h.c.t
	t.Helper()

	if got := h.c.agreed(stateHeight).StateDigest; got != h.state.Digest() {
		t.Fatalf("got state %s, want %s", got.Hex(), h.state.Digest().Hex())
	}

	stored, err := n.records.Epochs(1, stateHeight)
	h.must(err)

	last, err := n.records.Certificate(stateHeight)
	h.must(err)

	if _, _, err := stored.VerifyLast(h.c.file, last); err != nil || !bytes.Equal(stored[0].Body, h.epochs[0].Body) {
		t.Fatalf("got the stored change %x, %v, want %x", stored[0].Body, err, h.epochs[0].Body)
	}

	if shown, err := n.backend.Network(t.Context()); err != nil || len(shown.Epochs) != 1 {
		t.Fatalf("got the committee %+v, %v, want one with its change", shown, err)
	}
}
