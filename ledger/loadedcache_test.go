package ledger

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

// A scannedStore counts all reads, and can fail a scan after some rows.
type scannedStore struct {
	countingStore

	failAfter int
}

func (s *scannedStore) Iterate(prefix []byte, fn func(key, value []byte) bool) (err error) {
	s.reads++

	_ = s.MemStore.Iterate(prefix, func(key, value []byte) bool {
		s.failAfter--
		if s.failAfter == 0 {
			err = errors.New("input/output error")
		}

		return err == nil && fn(key, value)
	})

	return err
}

// The keys have every shape, and mints also stand where wallets do.
func TestALoadedCacheIsExactWithinAnyBound(t *testing.T) {
	file := testFile()
	words := []intent.Key{{}, {1}, {2}, {0, 1}, file.Mints[0].Mint, file.Mints[1].Mint}

	for seed := range testseed.Range(t, 0, 30) {
		r := rand.New(rand.NewPCG(seed, 0))
		drawKey := func() []byte {
			key := []byte{[]byte{0, kindEntry, kindItem, kindWindow, kindSession, kindAccount}[r.IntN(6)]}
			for range r.IntN(4) {
				key = append(key, words[r.IntN(len(words))][:]...)
			}

			return append(key, make([]byte, r.IntN(2)*r.IntN(3))...)
		}
		below := &scannedStore{failAfter: r.IntN(400)}
		write := func(count int) (changes []Change) {
			for range count {
				value := bytes.Repeat([]byte{byte(r.IntN(256))}, []int{0, 4, 4, 56, 145}[r.IntN(5)])
				changes = append(changes, Change{Key: drawKey(), Value: [][]byte{nil, value, value}[r.IntN(3)]})
			}

			_ = below.Apply(changes)

			return changes
		}

		write(r.IntN(300))

		limit := 1 << (4 + seed%15)
		c := LoadCache(file, below, limit)
		below.failAfter = 0

		for range 100 {
			c.Update(write(r.IntN(8)))

			for range 10 {
				checkKey(t, c, below, drawKey())
			}

			if c.Size() > limit {
				t.Fatalf("seed %d: got %d bytes, want at most %d", seed, c.Size(), limit)
			}
		}
	}
}

func checkKey(t *testing.T, c *Cache, below Store, key []byte) {
	t.Helper()

	want, _ := below.Get(key)
	if got, err := c.Get(key); err != nil || !bytes.Equal(got, want) || (got == nil) != (want == nil) {
		t.Fatalf("key %x: got %x, %v, want %x", key, got, err, want)
	}

	wantRows := rowsOf(below, key)
	if got := rowsOf(c, key); !slices.Equal(got, wantRows) {
		t.Fatalf("prefix %x: got %x, want %x", key, got, wantRows)
	}
}

// walletsOnDisk returns a store of wallets that have paid, and a function that reads all that a payment needs of one.
func walletsOnDisk(count int) (*scannedStore, func(c *Cache, n int)) {
	file := testFile()
	below := &scannedStore{}

	for n := range count {
		e := Entry{Mint: file.Mints[0].Mint, Number: uint32(n), Owner: keyOf("player", n), Balance: 1}
		w := newWriter(&MemStore{})
		_ = w.putEntry(nil, e)
		w.putWindow(e.Owner, e.Owner, nil, &Nonces{Floor: 1})
		_ = below.Apply(changes(w.writes))
	}

	return below, func(c *Cache, n int) {
		v := StateReader{file: file, table: c}
		wallet := keyOf("player", n)
		_, _ = v.Accounts(wallet)
		_, _ = v.NonceWindow(wallet, wallet)
		_, _ = v.Sessions(wallet)
	}
}

func TestAStateThatFitsIsNeverReadFromDisk(t *testing.T) {
	const wallets, each = 2000, 166

	below, pay := walletsOnDisk(wallets)
	c := LoadCache(testFile(), below, wallets*each)
	below.reads = 0

	for n := range 2 * wallets { // The second half does not exist.
		pay(c, n)
	}

	if below.reads != 0 || c.Size() != wallets*each {
		t.Errorf("got %d reads and %d bytes, want none and %d", below.reads, c.Size(), wallets*each)
	}
}

func TestActiveWalletsStayInAMemoryThatIsTooSmallForAll(t *testing.T) {
	const wallets, active = 2000, 100

	below, pay := walletsOnDisk(wallets)
	c := LoadCache(testFile(), below, wallets*60)

	for range 20 {
		below.reads = 0

		for n := range active {
			pay(c, wallets-1-n)
		}
	}

	if below.reads > active/10 {
		t.Errorf("%d active wallets: got %d reads, want next to none", active, below.reads)
	}
}
