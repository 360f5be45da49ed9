package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"testing"
)

func TestAValueAheadIsWrittenOnce(t *testing.T) {
	for _, keys := range []int{1, largeBatch} {
		s := open(t, t.TempDir())
		b, value := bucket(t, s, "a"), bytes.Repeat([]byte{7}, 8<<20)
		batch := s.Batch()
		batch.SetAhead(b, []byte("page"), value)

		for i := range keys {
			batch.Set(b, binary.BigEndian.AppendUint32([]byte("k"), uint32(i)), []byte{1})
		}
		check(t, batch.Commit(Durable))

		if got, err := b.Get([]byte("page")); err != nil || !bytes.Equal(got, value) || tally(t, b)[1] != keys {
			t.Errorf("beside %d keys: got %d bytes, %v, and the keys %v; want all", keys, len(got), err, tally(t, b))
		}
		if got := s.Traffic().WrittenBytes; got < 8<<20 || got > 10<<20 {
			t.Errorf("beside %d keys: got %d bytes written, want the value's 8 MiB once", keys, got)
		}
	}
}

// A joinedDraft stores its words as one value.
type joinedDraft struct {
	bucket *Bucket
	words  []byte
	err    error
}

func (d *joinedDraft) Commit(batch *Batch, commit func() error) error {
	if d.err != nil {
		return d.err
	}
	batch.Set(d.bucket, []byte("joined"), d.words)
	return commit()
}

func TestDraftsAreCommittedWithTheirBatch(t *testing.T) {
	for _, failure := range []error{nil, errors.New("no table")} {
		s := open(t, t.TempDir())
		a, b, batch := bucket(t, s, "a"), bucket(t, s, "b"), s.Batch()
		draft := func(b *Bucket) *joinedDraft {
			return batch.Draft(b, func() Draft { return &joinedDraft{bucket: b} }).(*joinedDraft)
		}
		draft(a).words = []byte("x")
		draft(a).words = append(draft(a).words, 'y')
		draft(b).err = failure
		if batch.Len() != 2 {
			t.Errorf("got a length of %d, want 2", batch.Len())
		}

		want := "xy"
		if failure != nil {
			want = ""
		}
		if err := batch.Commit(Buffered); !errors.Is(err, failure) {
			t.Errorf("got %v, want %v", err, failure)
		}
		if got, err := a.Get([]byte("joined")); err != nil || string(got) != want {
			t.Errorf("with the failure %v: got %q, %v; want %q", failure, got, err, want)
		}
	}
}

func TestADeferredBatchKeepsItsDraft(t *testing.T) {
	s := open(t, t.TempDir())
	b, batch := bucket(t, s, "a"), s.Batch()
	batch.Set(b, []byte("k"), nil)
	batch.Draft(b, func() Draft { return &joinedDraft{bucket: b, words: []byte("x")} })
	check(t, errors.Join(batch.Defer(), s.Sync()))

	if got, err := b.Get([]byte("joined")); err != nil || string(got) != "x" {
		t.Errorf("got %q, %v; want x", got, err)
	}
}
