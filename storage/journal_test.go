package storage

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
)

const largeBatch = 30_000 // keys: more than twice what one transaction takes

func writeLarge(s *Store, b *Bucket, n int, value byte) error {
	batch := s.Batch()
	for i := range n {
		batch.Set(b, binary.BigEndian.AppendUint32([]byte("k"), uint32(i)), bytes.Repeat([]byte{value}, 40))
	}
	return batch.Commit(Buffered)
}

// tally counts the values of a bucket by their first byte.
func tally(t *testing.T, b *Bucket) map[byte]int {
	t.Helper()
	out := map[byte]int{}
	if err := b.Iterate([]byte("k"), func(_, v []byte) bool { out[v[0]]++; return true }); err != nil {
		t.Error(err)
	}
	return out
}

func TestALargeBatchIsAtomicToReaders(t *testing.T) {
	s := open(t, t.TempDir())
	b := bucket(t, s, "a")
	check(t, writeLarge(s, b, largeBatch, 1))
	done := make(chan struct{})
	var all sync.WaitGroup

	for range 2 {
		all.Go(func() {
			for {
				if got := tally(t, b); len(got) != 1 {
					t.Errorf("a reader saw values %v, want the same one in every key", got)
					return
				}
				select {
				case <-done:
					return
				default:
				}
			}
		})
	}

	for v := byte(2); v < 5; v++ {
		check(t, writeLarge(s, b, largeBatch, v))
	}
	close(done)
	all.Wait()
	if got := tally(t, b); got[4] != largeBatch {
		t.Errorf("at the end: got values %v, want %d of 4", got, largeBatch)
	}
}

// TestMemoryOfABatch counts what the writes of a large height take until they are committed.
func TestMemoryOfABatch(t *testing.T) {
	s := open(t, t.TempDir())
	b, key, value := bucket(t, s, "a"), make([]byte, 33), make([]byte, 65)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	batch := s.Batch()
	for range 100_000 {
		batch.Set(b, key, value)
	}
	runtime.ReadMemStats(&after)

	if got, want := (after.TotalAlloc-before.TotalAlloc)/uint64(batch.Len()), uint64(130); got > want {
		t.Errorf("got %d bytes for a write of %d, want at most %d", got, len(key)+len(value), want)
	}
}

func TestABatchLargerThanMemory(t *testing.T) {
	s := open(t, t.TempDir())
	b := bucket(t, s, "a")
	batch := s.Batch()
	for i := range 40 {
		batch.Set(b, []byte{byte(i)}, bytes.Repeat([]byte{byte(i)}, 1<<20))
		batch.Set(b, []byte{byte(i), 0}, bytes.Repeat([]byte{byte(i)}, valueThreshold-1))
	}

	check(t, batch.Commit(Durable))
	n := 0
	check(t, b.Iterate(nil, func(k, v []byte) bool {
		if v[0] != k[0] || v[len(v)-1] != k[0] {
			t.Errorf("key %v is wrong", k)
		}
		n++
		return true
	}))
	if n != 80 {
		t.Errorf("%d keys, want 80", n)
	}
}

// interrupted leaves the journal of a batch as a crash would, with or without its commit record, and reopens.
func interrupted(t *testing.T, record func(parts [][]byte) []byte) (*Bucket, error) {
	t.Helper()
	dir := t.TempDir()
	s := open(t, dir)
	b := bucket(t, s, "a")
	check(t, b.Set([]byte("k1"), []byte("old"), Buffered))
	batch := s.Batch()
	batch.Delete(b, []byte("k1"))
	batch.Set(b, []byte("k2"), []byte("new"))
	batch.Set(b, []byte("k3"), nil)

	parts := batch.parts
	for i, p := range parts {
		check(t, s.commitSmall([]op{{journalKey(uint32(i)), p}}))
	}

	if r := record(parts); r != nil {
		check(t, s.commitSmall([]op{{journalKey(journalCommit), r}}))
	}
	check(t, s.Close())
	s, err := Open(dir, Options{})
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { check(t, s.Close()) })
	check(t, s.replay()) // nothing is left of it
	return bucket(t, s, "a"), nil
}

func sealed(parts [][]byte) []byte {
	h := sha256.New()
	for _, p := range parts {
		h.Write(p)
	}
	return binary.BigEndian.AppendUint32(h.Sum(nil), uint32(len(parts)))
}

func contents(t *testing.T, b *Bucket) string {
	t.Helper()
	var out []string
	check(t, b.Iterate(nil, func(k, v []byte) bool { out = append(out, fmt.Sprintf("%s=%s", k, v)); return true }))
	return strings.Join(out, " ")
}

func TestACommittedJournalIsFinished(t *testing.T) {
	b, err := interrupted(t, sealed)
	check(t, err)
	if got := contents(t, b); got != "k2=new k3=" {
		t.Errorf("after the restart: %s, want %q", got, "k2=new k3=")
	}
}

func TestAnUncommittedJournalIsForgotten(t *testing.T) {
	b, err := interrupted(t, func([][]byte) []byte { return nil })
	check(t, err)
	if got := contents(t, b); got != "k1=old" {
		t.Errorf("after the restart: %s, want %q", got, "k1=old")
	}
}

func TestAJournalThatDoesNotMatchIsDamage(t *testing.T) {
	_, err := interrupted(t, func(parts [][]byte) []byte { return sealed(append(parts, []byte("lost"))) })
	if !errors.Is(err, ErrCorrupted) {
		t.Errorf("opening it: got %v, want %v", err, ErrCorrupted)
	}
}

func FuzzJournal(f *testing.F) {
	f.Add(appendOp(appendOp(appendOp(nil, op{[]byte("k"), nil}), op{[]byte("key"), []byte("value")}), op{nil, []byte{}}))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1})
	f.Fuzz(func(t *testing.T, part []byte) {
		ops, err := appendOps(nil, part)
		if err != nil {
			return
		}

		var encoded []byte
		for _, o := range ops {
			encoded = appendOp(encoded, o)
		}
		again, err := appendOps(nil, encoded)
		if err != nil || fmt.Sprint(again) != fmt.Sprint(ops) {
			t.Fatalf("%v, encoded and decoded: got %v, %v, want the same", ops, again, err)
		}
	})
}

// child is what the killed process does: it writes as fast as it can and prints what was acknowledged.
func child(dir string) error {
	s, err := Open(dir, Options{})
	if err != nil {
		return err
	}
	votes, err := s.Bucket("votes")
	if err != nil {
		return err
	}
	state, err := s.Bucket("state")
	if err != nil {
		return err
	}

	start := 0
	if err := votes.Scan(Range{Reverse: true}, func(k, _ []byte) bool {
		start = int(binary.BigEndian.Uint32(k)) + 1
		return false
	}); err != nil {
		return err
	}

	for i := start; ; i++ {
		key := binary.BigEndian.AppendUint32(nil, uint32(i))
		if err := votes.Set(key, bytes.Repeat([]byte{byte(i)}, 200), Durable); err != nil {
			return err
		}
		fmt.Println("vote", i)
		if i%8 == 0 {
			if err := writeLarge(s, state, 15_000, byte(i/8)); err != nil {
				return err
			}
			fmt.Println("state", i/8)
		}
	}
}

// kill runs a child until it has acknowledged some writes, kills it, and returns the last vote and state it told of.
func kill(t *testing.T, dir string, lines int) (vote, state int) {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), childEnv+"="+dir)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	check(t, err)
	check(t, cmd.Start())
	vote, state = -1, -1

	r := bufio.NewReader(out)
	for n := 0; ; n++ {
		if n == lines {
			check(t, cmd.Process.Kill())
		}
		line, err := r.ReadString('\n') // what it said before it died counts too
		if errors.Is(err, io.EOF) {
			break
		}

		check(t, err)
		var what string
		var i int
		if _, err := fmt.Sscan(line, &what, &i); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		if what == "vote" {
			vote = i
		} else {
			state = i
		}
	}

	var exit *exec.ExitError
	if err := cmd.Wait(); !errors.As(err, &exit) {
		t.Fatalf("the child ended by itself: got %v, want it killed", err)
	}
	return vote, state
}

func TestWhatWasAcknowledgedSurvivesKill(t *testing.T) {
	needs.Time(t)

	dir := filepath.Join(t.TempDir(), "node")
	for round, lines := range []int{3, 20, 9, 31} {
		vote, state := kill(t, dir, lines)
		s := open(t, dir)
		votes := bucket(t, s, "votes")
		for i := range vote + 1 {
			v, err := votes.Get(binary.BigEndian.AppendUint32(nil, uint32(i)))
			if err != nil || len(v) != 200 || v[0] != byte(i) {
				t.Fatalf("round %d: vote %d of %d: got %v, %v, want 200 bytes that begin with %d", round, i, vote, v, err, byte(i))
			}
		}

		got := tally(t, bucket(t, s, "state"))
		if len(got) > 1 || (state >= 0 && got[byte(state)]+got[byte(state+1)] != 15_000) {
			t.Fatalf("round %d: got state %v, want one value, %d or the next, as %d was acknowledged", round, got, state, state)
		}
		check(t, s.Close())
	}
}
