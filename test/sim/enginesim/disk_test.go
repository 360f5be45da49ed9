package enginesim

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/phantom-paradox/paradox/storage"
)

// readAll returns what a bucket answers about a key and about a range.
func readAll(b *storage.Bucket, key []byte, r storage.Range) string {
	value := sure(b.Get(key))
	out := fmt.Sprintf("%x (present: %t), then", value, value != nil)

	must(b.Scan(r, func(key, value []byte) bool {
		out += fmt.Sprintf(" %x=%x", key, value)
		return true
	}))
	return out
}

func TestAStoreOnADiskAnswersAsOneOnBadger(t *testing.T) {
	badger := sure(storage.Open(t.TempDir(), storage.Options{}))
	defer badger.Close()

	d := dice{rand.New(rand.NewPCG(1, 1))}
	simulated := storage.OpenOn(newDisk())
	draw := func(length int) []byte {
		out := make([]byte, length)
		for i := range out {
			out[i] = pick[byte](d, 0, 1, 0xff)
		}
		return out
	}

	for step := range 200 {
		name, key, value, deletes := pick(d, "a", "ab"), draw(1+d.IntN(3)), draw(d.IntN(2)), d.oneIn(4)
		r := storage.Range{Prefix: key[:d.IntN(2)], Reverse: d.oneIn(2), KeysOnly: d.oneIn(2)}
		if d.oneIn(2) {
			r.From = key
		}

		var answers []string
		for _, store := range []*storage.Store{simulated, badger} {
			b := sure(store.Bucket(name))
			if deletes {
				must(b.Delete(key, storage.Buffered))
			} else {
				must(b.Set(key, value, storage.Buffered))
			}

			answers = append(answers, readAll(b, key, r))
		}

		if answers[0] != answers[1] {
			t.Fatalf("step %d, range %+v: got %s, want %s", step, r, answers[0], answers[1])
		}
	}
}

func TestAPowerCutKeepsOnlyWhatWasFlushed(t *testing.T) {
	d := newDisk()
	b := sure(storage.OpenOn(d).Bucket("a"))
	must(b.Set([]byte{1}, []byte{1}, storage.Buffered))
	must(b.Set([]byte{2}, []byte{2}, storage.Durable))
	must(b.Set([]byte{3}, []byte{3}, storage.Buffered))
	d.cutPower()

	const want = " (present: false), then 01=01 02=02"
	if got := readAll(b, []byte{3}, storage.Range{}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAReadThatFailsReachesTheCallerOnce(t *testing.T) {
	d := newDisk()
	b := sure(storage.OpenOn(d).Bucket("a"))

	for name, read := range map[string]func() error{
		"scan": func() error { return b.Iterate(nil, func(_, _ []byte) bool { return true }) },
		"get": func() error {
			_, err := b.Get([]byte{1})
			return err
		},
	} {
		d.failRead = 2

		for i, want := range []error{nil, errDisk, nil} {
			if got := read(); !errors.Is(got, want) {
				t.Errorf("%s %d: got %v, want %v", name, i, got, want)
			}
		}
	}
}
