package node

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// endlessState returns the handler that sends the history's true certificate and then nonce windows without end,
// well above the least rate. It needs no key. begun is closed when the first download begins.
func (h *archived) endlessState() (write func(context.Context, io.Writer) error, begun <-chan struct{}) {
	const (
		perWrite = 64
		pause    = 50 * time.Millisecond
	)

	file := h.snapshot()
	cert := h.certs[len(h.certs)-1].Encode()
	head := file[:bytes.LastIndex(file, cert)+len(cert)]
	key, value := h.lastWindow(file[len(head):])
	started, start := context.WithCancel(context.Background())

	h.c.t.Cleanup(start)

	return func(ctx context.Context, w io.Writer) error {
		start()

		_, err := w.Write(head)
		for n := uint64(0); err == nil; err = errors.Join(err, backoff.Sleep(ctx, pause)) {
			var page []byte

			for range perWrite {
				n++

				page = binary.LittleEndian.AppendUint16(page, uint16(len(key)))
				page = binary.LittleEndian.AppendUint32(page, uint32(len(value)))
				page = binary.BigEndian.AppendUint64(append(page, key[0]), n)
				page = append(append(page, key[9:]...), value...)
			}

			_, err = w.Write(page)
		}

		return err
	}, started.Done()
}

// lastWindow returns the last element of a snapshot. In a state without sessions it is a nonce window.
func (h *archived) lastWindow(elements []byte) (key, value []byte) {
	for len(elements) > 2 {
		keyEnd := 6 + int(binary.LittleEndian.Uint16(elements))
		end := keyEnd + int(binary.LittleEndian.Uint32(elements[2:]))
		key = elements[6:keyEnd]
		value = elements[keyEnd:end]
		elements = elements[end:]
	}

	return key, value
}

// behindAStranger starts a node that lacks some heights, and waits until a stranger sends it an endless state.
func behindAStranger(t *testing.T) (*archived, *running) {
	t.Helper()

	c := newCluster(t, 1)
	h := c.past(stateHeight, c.wallet(0, openingFunds), c.wallet(1, 0))
	write, begun := h.endlessState()

	c.observer()
	mustConnect(t, c.offerState(seedKey("stranger", 0), write), c.nodes[1].host.Info())

	<-begun

	return h, c.nodes[1]
}

// statesOnDisk returns how many of the two buckets of states are not empty.
func (h *archived) statesOnDisk(n *running) (count int) {
	for _, name := range []string{"state", "statetwo"} {
		bucket, err := n.store.Bucket(name)
		h.must(err)
		h.must(bucket.Iterate(nil, func(_, _ []byte) bool {
			count++

			return false
		}))
	}

	return count
}

func TestHeightsAreExecutedWhileAStrangerSendsAState(t *testing.T) {
	h, n := behindAStranger(t)
	h.c.wait("a part of the stranger's state is stored", func() bool { return h.statesOnDisk(n) == 1 })
	mustConnect(t, h.archive(0, true, h.honest), n.host.Info())

	if last := h.c.agreed(stateHeight); last.StateDigest != h.state.Digest() {
		t.Errorf("got state %s, want %s", last.StateDigest.Hex(), h.state.Digest().Hex())
	}

	h.c.wait("the stranger's state is deleted", func() bool { return h.statesOnDisk(n) == 1 })
}

// No peer keeps the heights here, so only a state helps.
func TestAMembersStateInterruptsAStrangers(t *testing.T) {
	h, n := behindAStranger(t)
	mustConnect(t, h.c.offerState(h.c.keys[0].Member, sending(h.snapshot())), n.host.Info())

	if last := h.c.agreed(stateHeight); last.StateDigest != h.state.Digest() {
		t.Errorf("got state %s, want %s", last.StateDigest.Hex(), h.state.Digest().Hex())
	}
}

func TestAStagedStateIsBoundedByTheBytesStored(t *testing.T) {
	c := newCluster(t, 1)
	h := c.past(1, c.wallet(0, openingFunds), c.wallet(1, 0))
	file := h.snapshot()

	store, err := storage.Open(t.TempDir(), storage.Options{})
	h.must(err)

	defer func() { h.must(store.Close()) }()

	stored := 0

	h.must(h.store.Iterate(nil, func(key, value []byte) bool {
		stored += len(key) + len(value)

		return true
	}))

	if stored <= len(file) {
		t.Fatalf("the state stores %d bytes, want more than the %d of its snapshot", stored, len(file))
	}

	_, err = snapshot.StageWithin(store, c.file, bytes.NewReader(file), uint64(stored-1))
	if !errors.Is(err, snapshot.ErrNoRoom) || errors.Is(err, ledger.ErrSnapshot) {
		t.Errorf("with too little room: got %v, want %v", err, snapshot.ErrNoRoom)
	}

	if _, err := snapshot.StageWithin(store, c.file, bytes.NewReader(file), uint64(2*stored)); err != nil {
		t.Errorf("with room: got %v, want no error", err)
	}
}
