// Package eventindex finds the vault's events by wallet, entry, height and transaction.
//
// The index follows the log of events from outside, in a bucket that older releases leave alone. Its watermark is a
// point of the vault's chain of hashes, and is written together with the keys below it. After a start it counts only
// once the log's later events lead from it to the log's head. So an index of any other log is built anew, whichever
// release has rewound or replaced that log. Events above the watermark are not indexed, and a reader walks them.
package eventindex

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"sync/atomic"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

const bucketName = "eventindex"

// The first byte of a key. Integers are big-endian, and "number" is that of an event.
const (
	ownerPrefix       = 'o' // owner, number -> nothing: an event of an item, or the opening of an entry
	entryPrefix       = 'e' // mint, entry u32, number -> nothing: any other event of an entry
	settledPrefix     = 's' // number -> the height that it settled
	heightPrefix      = 'h' // height -> the number that settled it
	transactionPrefix = 't' // half of the SHA-256 of a signature's text -> the height that it settled
	hearsayPrefix     = 'u' // the same for a signature that only a peer has named
	lastHearsayPrefix = 'v' // -> number and signature of the newest event with such signatures
	thinnedPrefix     = 'z' // -> the number up to which events are thinned
	watermarkPrefix   = '!' // -> number and hash of the last indexed event. It sorts first, and so is deleted first.
)

// A Log has the finalised events of the vault. It only grows while the process runs.
type Log interface {
	// Head returns the newest event.
	Head() (cut ledger.Cut, slot uint64)
	// Events returns the events with after < number <= to.
	Events(after, to uint64) ([]ledger.Event, error)
}

// An Index is the index of one log. One goroutine calls Update, and any number call View.
type Index struct {
	store *storage.Store
	log   Log
	view  atomic.Pointer[View]
}

// New returns an index that covers nothing until its first Update.
func New(store *storage.Store, log Log) *Index {
	x := &Index{store: store, log: log}
	x.view.Store(new(View))

	return x
}

// View returns what is indexed now.
func (x *Index) View() View { return *x.view.Load() }

// A View answers for the events up to its watermark. The zero value covers none.
type View struct {
	bucket    *storage.Bucket
	watermark ledger.Cut
}

// Covered returns the number of the last indexed event.
func (v View) Covered() uint64 { return v.watermark.Number }

// LastOfOwner returns the newest event up to last that opened an entry of a wallet or concerned its items, or 0.
func (v View) LastOfOwner(owner intent.Key, last uint64) (uint64, error) {
	number, _, err := v.seek(ownerList(owner), last)

	return number, err
}

// LastOfEntry returns the newest event of an entry up to last, or 0. The opening belongs to the owner.
func (v View) LastOfEntry(mint intent.Key, entry uint32, last uint64) (uint64, error) {
	number, _, err := v.seek(entryList(mint, entry), last)

	return number, err
}

// HeightAt returns the newest height that the indexed events up to last have settled, or 0.
func (v View) HeightAt(last uint64) (uint64, error) {
	_, height, err := v.seek([]byte{settledPrefix}, last)

	return height, err
}

// Settling returns the event that settled a height, which is at most one that HeightAt has returned.
func (v View) Settling(height uint64) (uint64, error) {
	value, err := v.bucket.Get(withNumber([]byte{heightPrefix}, height))
	if err == nil && numberIn(value) == 0 {
		err = fmt.Errorf("%w: the index of events lacks height %d", storage.ErrCorrupted, height)
	}

	return numberIn(value), err
}

// HeightOf returns the height that a transaction settled in whole or in part, or 0.
func (v View) HeightOf(signature string) (uint64, error) {
	if v.Covered() == 0 {
		return 0, nil
	}

	value, err := v.bucket.Get(transactionKey(transactionPrefix, signature))
	if value == nil && err == nil {
		value, err = v.bucket.Get(transactionKey(hearsayPrefix, signature))
	}

	return numberIn(value), err
}

// seek returns the highest number of a list up to last, and its value.
func (v View) seek(list []byte, last uint64) (number, value uint64, err error) {
	last = min(last, v.Covered())
	if last == 0 {
		return 0, 0, nil
	}

	keys := storage.Range{Prefix: list, From: withNumber(list, last), Reverse: true}
	err = v.bucket.Scan(keys, func(key, stored []byte) bool {
		number = numberIn(key[len(list):])
		value = numberIn(stored)

		return false
	})

	return number, value, err
}

func ownerList(owner intent.Key) []byte { return append([]byte{ownerPrefix}, owner[:]...) }

func entryList(mint intent.Key, entry uint32) []byte {
	return binary.BigEndian.AppendUint32(append([]byte{entryPrefix}, mint[:]...), entry)
}

func transactionKey(prefix byte, signature string) []byte {
	hash := sha256.Sum256([]byte(signature))

	return append([]byte{prefix}, hash[:sha256.Size/2]...)
}

func withNumber(prefix []byte, n uint64) []byte { return binary.BigEndian.AppendUint64(prefix, n) }

// numberIn returns the number with which some bytes begin, or 0.
func numberIn(data []byte) uint64 {
	if len(data) < 8 {
		return 0
	}

	return binary.BigEndian.Uint64(data)
}
