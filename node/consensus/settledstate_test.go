package consensus

import (
	"encoding/binary"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A readCounter is a store that has every key, and counts its reads.
type readCounter struct {
	ledger.MemStore

	reads int
}

func (s *readCounter) Get(key []byte) ([]byte, error) {
	s.reads++

	return key, nil
}

func TestTheCacheHoldsTheWalletsOfAFullHeight(t *testing.T) {
	t.Parallel()

	const valuesPerWallet = 3 // an account, an entry and a nonce window

	for _, maxWallets := range []int{2, network.MaxWallets, 20_000, network.MaxWalletsLimit} {
		disk := &readCounter{}

		cache, err := ledger.NewCache(disk, cacheSize(maxWallets))
		if err != nil {
			t.Fatal(err)
		}

		values := valuesPerWallet * maxWallets
		for n := range 2 * values {
			if _, err := cache.Get(binary.BigEndian.AppendUint32(nil, uint32(n%values))); err != nil {
				t.Fatal(err)
			}
		}

		if disk.reads != values {
			t.Errorf("max_wallets %d: got %d reads of the disk, want %d, one for each value",
				maxWallets, disk.reads, values)
		}
	}
}
