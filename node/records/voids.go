package records

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// A void and the certificates of its slices are kept for good, as those of headers are. Its intents
// are pruned with its height.

// voidPlaceSize is the size of a height and a generation in a key.
const voidPlaceSize = 8 + 4

// A VoidCause is the reason why confirmations are void.
type VoidCause string

// The causes of a void.
const (
	// NewGeneration means that a forced withdrawal or a rollback came before the height was settled.
	NewGeneration VoidCause = "generation"
	// Omitted means that a quorum settled the height without intents that a quorum had confirmed.
	Omitted VoidCause = "omitted"
)

// A Void records that intents which were confirmed in one height and generation did not settle in it.
type Void struct {
	Height     uint64
	Generation uint32
	Cause      VoidCause
	// At is when this node found out, in unix milliseconds.
	At int64
	// Intents is the number of void confirmations, and Slices that of the stored slices.
	Intents int
	Slices  uint32
}

// A VoidIntent is an intent whose confirmation is void.
type VoidIntent struct {
	ID intent.ID
	// Instance is that of the slice that confirmed the intent, and Proof leads to the slice's root.
	Instance ledger.Instance
	Proof    ledger.Proof
	// Wire is the encoded intent. Ask is the encoded ask of a buy, and nil otherwise.
	Wire, Ask []byte
	// Wallets are the wallet that signed the intent and the one that it pays.
	Wallets []intent.Key
}

func appendVoidPlace(key []byte, height uint64, generation uint32) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(key, height), generation)
}

func voidKey(height uint64, generation uint32) []byte {
	return appendVoidPlace([]byte{voidPrefix}, height, generation)
}

// key returns the key of the intent's record. Without its first byte, it is the value of the index
// by id and the end of the keys of the index by wallet.
func (v *VoidIntent) key() []byte {
	return append(appendVoidPlace([]byte{voidIntentPrefix}, v.Instance.Height, v.Instance.Generation), v.ID[:]...)
}

func voidByIDKey(id intent.ID) []byte { return append([]byte{voidByIDPrefix}, id[:]...) }

func voidByWalletKey(wallet intent.Key, rest []byte) []byte {
	return append(append([]byte{voidByWalletPrefix}, wallet[:]...), rest...)
}

// PutVoid stores a void with its intents, in one durable write. From then on DeleteSlices spares its slices.
func (s *Store) PutVoid(v *Void, intents []VoidIntent) error {
	batch := s.store.Batch()
	data, err := cbor.Marshal(v)
	if err != nil {
		return fmt.Errorf("encoding the void of height %d: %w", v.Height, err)
	}
	batch.Set(s.bucket, voidKey(v.Height, v.Generation), data)

	for i := range intents {
		x := &intents[i]
		data, err := cbor.Marshal(x)
		if err != nil {
			return fmt.Errorf("encoding the void confirmation of %s: %w", x.ID, err)
		}

		key := x.key()
		batch.Set(s.bucket, key, data)
		batch.Set(s.bucket, voidByIDKey(x.ID), key[1:])
		for _, wallet := range x.Wallets {
			batch.Set(s.bucket, voidByWalletKey(wallet, key[1:]), nil)
		}
	}

	if err := batch.Commit(storage.Durable); err != nil {
		return fmt.Errorf("storing the void of height %d: %w", v.Height, err)
	}
	return nil
}

// Void returns the void of a height and generation, or nil.
func (s *Store) Void(height uint64, generation uint32) (*Void, error) {
	var v Void
	if ok, err := s.get(voidKey(height, generation), &v); err != nil {
		return nil, fmt.Errorf("reading the void of height %d: %w", height, err)
	} else if !ok {
		return nil, nil
	}
	return &v, nil
}

// Voids visits the voids until fn returns false. They ascend by height and generation, which is the
// order in which they happened.
func (s *Store) Voids(fn func(Void) bool) error {
	return scanRecords(s, storage.Range{Prefix: []byte{voidPrefix}}, fn)
}

// LatestVoids visits the voids, the newest first, until fn returns false.
func (s *Store) LatestVoids(fn func(Void) bool) error {
	return scanRecords(s, storage.Range{Prefix: []byte{voidPrefix}, Reverse: true}, fn)
}

// LatestVoid returns the newest void, or nil if there has been none.
func (s *Store) LatestVoid() (latest *Void, err error) {
	err = s.LatestVoids(func(v Void) bool {
		latest = &v
		return false
	})
	return latest, err
}

// VoidIntents visits the intents of a void, ascending by id, until fn returns false.
func (s *Store) VoidIntents(height uint64, generation uint32, fn func(VoidIntent) bool) error {
	return scanRecords(s, storage.Range{Prefix: appendVoidPlace([]byte{voidIntentPrefix}, height, generation)}, fn)
}

// VoidIntent returns the latest void confirmation of an intent, or nil.
func (s *Store) VoidIntent(id intent.ID) (*VoidIntent, error) {
	rest, err := s.bucket.Get(voidByIDKey(id))
	var x VoidIntent
	found := false
	if err == nil && rest != nil {
		found, err = s.get(append([]byte{voidIntentPrefix}, rest...), &x)
	}

	if err != nil {
		return nil, fmt.Errorf("reading the void confirmation of %s: %w", id, err)
	} else if !found {
		return nil, nil
	}
	return &x, nil
}

// VoidIDs returns up to limit intents with a void confirmation that a wallet signed or that pay it.
// Those of the newest void come first.
func (s *Store) VoidIDs(wallet intent.Key, limit int) ([]intent.ID, error) {
	var ids []intent.ID
	seen := map[intent.ID]bool{}
	prefix := voidByWalletKey(wallet, nil)
	err := s.bucket.Scan(storage.Range{Prefix: prefix, Reverse: true, KeysOnly: true}, func(key, _ []byte) bool {
		var id intent.ID
		copy(id[:], key[min(len(key), len(prefix)+voidPlaceSize):])
		if !seen[id] {
			seen[id] = true
			ids = append(ids, id)
		}
		return len(ids) < limit
	})

	if err != nil {
		return nil, fmt.Errorf("reading the void confirmations of %s: %w", wallet, err)
	}
	return ids, nil
}

// voidKeysThrough returns the keys of the void intents up to a height. A record follows its indexes,
// so that an interrupted deletion can be repeated.
func (s *Store) voidKeysThrough(height uint64) (keys [][]byte, err error) {
	var old []VoidIntent
	err = scanRecords(s, storage.Range{Prefix: []byte{voidIntentPrefix}}, func(x VoidIntent) bool {
		if x.Instance.Height > height {
			return false
		}
		old = append(old, x)
		return true
	})
	if err != nil {
		return nil, err
	}

	for i := range old {
		key, byID := old[i].key(), voidByIDKey(old[i].ID)
		latest, err := s.bucket.Get(byID)
		if err != nil {
			return nil, err
		}

		if bytes.Equal(latest, key[1:]) {
			keys = append(keys, byID)
		}
		for _, wallet := range old[i].Wallets {
			keys = append(keys, voidByWalletKey(wallet, key[1:]))
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// scanRecords decodes the values of a range and visits them until fn returns false.
func scanRecords[T any](s *Store, r storage.Range, fn func(T) bool) error {
	var bad error
	err := s.bucket.Scan(r, func(_, value []byte) bool {
		var record T
		if err := cbor.Unmarshal(value, &record); err != nil {
			bad = fmt.Errorf("%w: %w", errDecode, err)
			return false
		}
		return fn(record)
	})
	return errors.Join(err, bad)
}
