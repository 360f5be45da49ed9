package storage

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"
)

func TestReadsSeeDeferredWrites(t *testing.T) {
	s, b := openPatient(t, Options{})
	check(t, b.Set([]byte("deleted"), nil, Buffered))

	other := bucket(t, s, "other")
	before := s.Commits()
	batch := s.Batch()
	batch.Delete(b, []byte("deleted"))
	check(t, errors.Join(deferSet(b, "key", []byte("old")), deferSet(b, "key", []byte("new")), batch.Defer()))

	wantKey(t, b, "deleted", false)
	wantKey(t, other, "key", false)

	if got, err := b.Get([]byte("key")); err != nil || string(got) != "new" {
		t.Errorf("got %q and %v, want the newest value", got, err)
	}

	if commits := s.Commits() - before; commits != 0 {
		t.Errorf("got %d commits, want none", commits)
	}
}

func scanned(t *testing.T, b *Bucket, r Range, most int) (pairs []string) {
	t.Helper()

	check(t, b.Scan(r, func(key, value []byte) bool {
		pairs = append(pairs, fmt.Sprintf("%s=%s", key, value))
		return len(pairs) < most
	}))

	return pairs
}

// TestAScanOnAFullDiskSeesWhatACommitWouldLeave applies drawn writes to two stores, and defers some in one.
func TestAScanOnAFullDiskSeesWhatACommitWouldLeave(t *testing.T) {
	var free atomic.Uint64

	free.Store(1 << 40)

	s, b := openPatient(t, Options{free: func(string) (uint64, error) { return free.Load(), nil }})
	model, committed := openPatient(t, Options{})
	random := rand.New(rand.NewPCG(1, 2))
	drawKey := func() []byte { return []byte{"ab"[random.IntN(2)], "0123"[random.IntN(4)]} }

	for step := range 200 {
		free.Store(1 << 40)

		key := drawKey()
		value := fmt.Append(nil, step)

		if random.IntN(3) == 0 {
			value = nil
		}

		batch := s.Batch()
		batch.add(b, key, value)

		modelBatch := model.Batch()
		modelBatch.add(committed, key, value)
		check(t, errors.Join(batch.Defer(), modelBatch.Commit(Buffered)))

		if step%9 == 0 {
			check(t, s.CommitDeferred(Buffered))
		}

		free.Store(0)

		from := drawKey()
		r := Range{Prefix: from[:random.IntN(2)], Reverse: random.IntN(2) == 0, KeysOnly: random.IntN(4) == 0}

		if random.IntN(2) == 0 {
			r.From = from
		}

		most := 1 + random.IntN(8)

		want := scanned(t, committed, r, most)
		if got := scanned(t, b, r, most); !slices.Equal(got, want) {
			t.Fatalf("step %d, %+v: got %v, want %v", step, r, got, want)
		}
	}

	free.Store(1 << 40)
}

func TestADeferredBlockIsServedAndKeptWithoutACommitOfItsOwn(t *testing.T) {
	f := newIPFS(t, newHost(t), nil)
	s := f.cfg.Store
	data := bytestring(300, 1)
	s.opts.MaxDelay = time.Hour
	before := s.Commits()
	id := CIDOf(data)

	_, err := f.PutDeferred(t.Context(), "pool", data)
	check(t, errors.Join(err, f.Pin("height", id)))

	got, err := f.Get(t.Context(), id)
	size, sizeErr := f.blocks.GetSize(t.Context(), id)
	check(t, errors.Join(err, sizeErr))

	if commits := s.Commits() - before; !bytes.Equal(got, data) || size != len(data) || commits != 0 {
		t.Errorf("got %d bytes and the size %d after %d commits, want %d after none", len(got), size, commits, len(data))
	}

	check(t, f.DeleteUnpinned(t.Context(), id))

	if has, err := f.Has(t.Context(), id); !has || err != nil {
		t.Errorf("got stored %t and %v, want the pinned block kept", has, err)
	}
}
