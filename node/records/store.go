package records

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/storage"
)

// bucketName is the bucket of the store's records. It is part of the format of a data directory.
const bucketName = "book"

// The first byte of a key in the bucket, and what is stored under it. Integers in keys are big-endian.
const (
	roundPrefix       = 'r' // height -> storedRound
	roundBodyPrefix   = 'R' // height, SHA-256 of the header -> roundBody, or its first part
	certificatePrefix = 'c' // height -> the round's certificate
	droppedPrefix     = 'd' // received, intent id -> nothing: dropped intents, the oldest first
	outcomePrefix     = 's' // intent id -> IntentOutcome, unless a table has it
	walletPrefix      = 'w' // wallet, height -> index and intent id of each: a wallet's accepted intents
	itemPrefix        = 'o' // item, 0, height -> owner: the owner that a height gave an item
	originPrefix      = 'p' // -> height of the last snapshot that the node took
	statePrefix       = 'a' // -> the name of the bucket with the settled state
	importingPrefix   = 'i' // present while a snapshot is being imported
	evidencePrefix    = 'e' // member, height, view, kind -> two votes that contradict each other
	balancePrefix     = 'b' // mint, entry, height -> Balance: what a height did to a balance
	firstPrefix       = 'f' // -> the first height that has balances
	totalsPrefix      = 't' // -> Totals
	keptPrefix        = 'k' // -> the first height that was not pruned
	thinnedPrefix     = 'Z' // -> Thinned
	gapsPrefix        = 'g' // -> Gaps, as of the last snapshot that the node took
	slicePrefix       = 'x' // height, generation, number -> the certificate of a slice
	movePrefix        = 'm' // wallet, nonce -> the id of an ask whose cancel has announced a successor
	cutoffPrefix      = 'C' // SHA-256 of a subject -> storedCutoff
	recoveredPrefix   = 'K' // -> the height of the last snapshot whose cutoffs are recovered
	repairedPrefix    = 'E' // -> the height of the last snapshot whose false changes of members are deleted

	headPrefix    = 'H' // height -> the head of its tables
	pagePrefix    = 'P' // height, table, number -> rows
	runPrefix     = 'J' // number -> the descriptor of a run of the index
	runPagePrefix = 'I' // number, last row -> rows of that run

	walletRunPrefix     = 'M' // as runPrefix, for the index of wallets
	walletRunPagePrefix = 'N' // as runPagePrefix
	traitRunPrefix      = 'O' // as runPrefix, for the index of traits
	traitRunPagePrefix  = 'Q' // as runPagePrefix

	damagedPrefix = 'L' // height -> nothing: a record of it cannot be read, so it is a gap

	voidPrefix         = 'v' // height, generation -> Void
	voidIntentPrefix   = 'V' // height, generation, intent id -> VoidIntent
	voidByIDPrefix     = 'u' // intent id -> height, generation and id of its latest VoidIntent
	voidByWalletPrefix = 'y' // wallet, height, generation, intent id -> nothing

	slotTimePrefix       = 'T' // slot -> its time, if the vault had an event in it
	slotTimesAfterPrefix = 'A' // -> the height after which events have the times of their slots
)

// errDecode is in errors about a record that this node wrote and cannot read.
var errDecode = errors.New("a record of the node's own does not decode")

// A Store holds the node's records. Its methods are safe for concurrent use.
type Store struct {
	store  *storage.Store
	bucket *storage.Bucket
	filter func() *outcomeFilter // loaded at the first use: most users of a Store need none
	index  *index

	cutoffs *sync.Mutex // cutoffs is the lock of LockCutoffs.

	partBytes int  // partBytes bounds a part of a round's body.
	uncached  bool // uncached keeps the pages that this Store reads out of the cache.
}

// allowTables migrates schema 2, which has one key per intent, wallet and balance. Those keys stay readable, so only
// the number changes. Schema 1 belongs to networks of version 1.
func allowTables(*storage.Bucket, *storage.Batch) error { return nil }

// Open opens the records of a data directory.
func Open(store *storage.Store) (*Store, error) {
	bucket, err := store.Bucket(bucketName, storage.Retired, allowTables)
	if err != nil {
		return nil, fmt.Errorf("opening the records: %w", err)
	}
	s := &Store{store: store, bucket: bucket, partBytes: store.MaxValue(), cutoffs: new(sync.Mutex)}
	s.filter = sync.OnceValue(s.loadFilter)
	s.index = sharedIndex(s)
	return s, nil
}

func (s *Store) get(key []byte, v any) (bool, error) {
	snap, err := s.store.Snapshot()
	if err != nil {
		return false, fmt.Errorf("reading the records: %w", err)
	}
	defer snap.Close()
	return s.getIn(snap, key, v)
}

func (s *Store) getIn(snap *storage.Snapshot, key []byte, v any) (bool, error) {
	data, err := snap.Get(s.bucket, key)
	if err != nil || data == nil {
		return false, err
	}
	if err := cbor.Unmarshal(data, v); err != nil {
		return false, fmt.Errorf("%w: %w", errDecode, err)
	}
	return true, nil
}

func heightKey(prefix byte, height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{prefix}, height)
}
