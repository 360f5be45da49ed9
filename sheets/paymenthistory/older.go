package paymenthistory

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"slices"

	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// A verdict on a single payment depends only on the recent payments, and on those with one of its names. So a long
// cache is split in two files, and the older part is read only when it can matter.
const (
	// recentSuffix and olderSuffix follow the name of the cache. Earlier releases would take a part for the whole.
	recentSuffix = ".recent"
	olderSuffix  = ".older"
	// olderStep is the number of payments by which the older part grows. Nodes that list the same get equal parts.
	olderStep = 512
)

// An olderPart describes the payments that a cache has in its second file. None is a round's row or a known split.
type olderPart struct {
	// Hash is that of the file, and Whole that of the unsplit copy.
	Hash, Whole [sha256.Size]byte
	// Names has the fingerprints of their memos.
	Names []byte

	// path is the cache's, without a suffix.
	path string
}

func fingerprint(key string) []byte {
	return binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE([]byte(key)))
}

// loadCache reads the recent part of a split cache, or else the whole one.
func loadCache(path string) *cache {
	recent := readCache(path + recentSuffix)
	if _, err := os.Stat(path + olderSuffix); err == nil && recent.Older != nil && hasHash(path, recent.Older.Whole) {
		recent.Older.path = path
		return recent
	}

	whole := readCache(path)
	if whole.Node == recent.Node { // An earlier release has not read these, and the node may have deleted them since.
		whole.Payments = append(recent.Payments, whole.Payments...)
	}

	return whole
}

// save writes the cache of a reading, in two parts if it is long.
func (f *Facts) save(path string) error {
	if older, _ := split(f.cacheOf(*f.payee).Payments); len(older) > 0 {
		f.addOlder()
	}

	if f.olderErr != nil {
		return f.olderErr
	}

	c := f.cacheOf(*f.payee)
	if err := c.moveOlder(path); err != nil {
		return err
	}

	if c.Older == nil {
		_ = os.Remove(path + recentSuffix) // Few caches have had one.
		return c.write(path)
	}

	return c.write(path + recentSuffix)
}

// moveOlder moves the older payments into a file, if there are enough of them. It leaves a whole copy for earlier
// releases, since the cache can be the only record of another home's payment in a deleted height.
func (c *cache) moveOlder(path string) error {
	older, recent := split(c.Payments)
	if len(older) == 0 {
		return nil
	}

	whole := *c
	whole.Accounted = -1 // The copy falls behind, so its reader must consult the outbox.

	wholeHash, err := writeHashed(path, &whole)
	if err != nil {
		return err
	}

	hash, err := writeHashed(path+olderSuffix, &cache{Payments: older})
	c.Payments = recent
	c.Older = &olderPart{Hash: hash, Whole: wholeHash}

	for _, p := range older {
		if p.Memo != "" {
			c.Older.Names = append(c.Older.Names, fingerprint(invoicename.Key(p.Memo))...)
		}
	}

	return err
}

// split divides payments, in the order of [Facts.Payments].
func split(payments []cachedPayment) (older, recent []cachedPayment) {
	for _, p := range payments {
		// A round's records can give its payment further names, and a split can matter by any memo.
		if paid.IsOfRound(p.Memo) || len(p.Shares) > 0 {
			recent = append(recent, p)
		} else {
			older = append(older, p)
		}
	}

	slices.SortFunc(older, func(a, b cachedPayment) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.ID, b.ID))
	})

	count := max(0, len(older)-paid.MaxResembled) / olderStep * olderStep

	return older[:count], append(recent, older[count:]...)
}

// addOlder reads the older part of the cache, unless there is none or it has been read.
func (f *Facts) addOlder() {
	part := f.older
	if part == nil {
		return
	}

	f.older = nil

	c := new(cache)
	if hash, isRead := readHashed(part.path+olderSuffix, c); !isRead || hash != part.Hash {
		damage := fmt.Errorf("the cache %s is damaged; repeat the command, which builds it again", part.path+olderSuffix)
		f.olderErr = errors.Join(damage, os.Remove(part.path+olderSuffix))

		return
	}

	c.addTo(f, *f.payee)
}

// addOlderFor reads the older part if one of its payments may have the name of a debt.
func (f *Facts) addOlderFor(d paid.Debt) {
	keys := d.Keys()

	for key := range keys {
		if f.older != nil && bytes.Contains(f.older.Names, fingerprint(key)) {
			f.addOlder()
		}
	}

	for signed, number := range f.numbers {
		if f.older != nil && signed.payee == d.To && keys[invoicename.Key(number)] {
			f.addOlder()
		}
	}
}

// align prepares two readings for a comparison. It reads their older parts unless those are equal.
func (f *Facts) align(other *Facts) {
	if f.older == nil || other.older == nil || f.older.Hash != other.older.Hash {
		f.addOlder()
		other.addOlder()
	}

	f.olderErr = cmp.Or(f.olderErr, other.olderErr)
}
