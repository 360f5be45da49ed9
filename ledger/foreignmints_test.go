package ledger

import "testing"

// Anyone can add a purse to the vault, and each gives the fee owner another account.
func TestAccountsInForeignMintsAddNothingToTheCostOfAnAccount(t *testing.T) {
	file := testFile()
	below := &scannedStore{}
	w := newWriter(&MemStore{})

	for n := range 5000 {
		_ = w.putEntry(nil, Entry{Mint: keyOf("foreign", n), Owner: file.FeeOwner})
	}

	_ = below.Apply(changes(w.writes))

	c, _ := NewCache(below, CacheSize)
	if _, err := c.Get(pairKey(kindAccount, file.FeeOwner, file.Mints[0].Mint)); err != nil || c.Size() > valueBytes {
		t.Errorf("one account: got a row of %d bytes, %v, want at most %d", c.Size(), err, valueBytes)
	}
}
