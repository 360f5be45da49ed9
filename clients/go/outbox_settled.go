package client

import (
	"encoding/binary"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
)

const (
	// holdsDir has one file of [settledHolds] per signing key.
	holdsDir = "holds"
	// holdSize is the size of a slot: a nonce and the end of its hold in Unix seconds, as big-endian numbers.
	holdSize = 16
)

// settledHolds has the nonces of a key's settled references, which a node that is behind offers again. It has one slot
// for each nonce of a window. A nonce takes over the slot of a lower one, which the floor must have passed by then.
type settledHolds []byte

func slotOf(nonce uint64) int { return int(nonce%ledger.NonceWindow) * holdSize }

// has reports whether a nonce is held.
func (h settledHolds) has(nonce uint64) bool {
	if len(h) < slotOf(nonce)+holdSize {
		return false
	}

	slot := h[slotOf(nonce):]
	until := time.Unix(int64(binary.BigEndian.Uint64(slot[8:])), 0)

	return binary.BigEndian.Uint64(slot) >= nonce && time.Now().Before(until)
}

// all yields the highest held nonce of each slot.
func (h settledHolds) all() iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for at := 0; at+holdSize <= len(h); at += holdSize {
			if nonce := binary.BigEndian.Uint64(h[at:]); nonce != 0 && h.has(nonce) && !yield(nonce) {
				return
			}
		}
	}
}

func holdsPath(dir string, key nonceKey) string {
	return filepath.Join(dir, holdsDir, fmt.Sprintf("%x-%x", key.wallet[:], key.signer[:]))
}

// readSettledHolds returns the holds of a key in an outbox's directory.
func readSettledHolds(dir string, key nonceKey) settledHolds {
	holds, _ := os.ReadFile(holdsPath(dir, key)) // Without a hold, a wish can only be refused.
	return holds
}

// settledHoldsOf is readSettledHolds for the outbox that has the lock. It keeps those of the last key, since the wishes
// of a list share theirs. The caller holds o.mu.
func (o *Outbox) settledHoldsOf(key nonceKey) settledHolds {
	if key.nonce = 0; o.lastHolds == nil || o.lastHoldsKey != key {
		o.lastHolds = make(settledHolds, ledger.NonceWindow*holdSize)
		o.lastHoldsKey = key
		copy(o.lastHolds, readSettledHolds(o.dir, key))
	}

	return o.lastHolds
}

// holdSettled keeps the hold of a record that is about to leave for settledDir. It does not wait for the disk.
// The caller holds o.mu.
func (o *Outbox) holdSettled(r *record) error {
	key := keyOf(r)

	holds := o.settledHoldsOf(key)
	if holds.has(key.nonce) {
		return nil
	}

	slot := binary.BigEndian.AppendUint64(nil, key.nonce)
	slot = binary.BigEndian.AppendUint64(slot, uint64(r.heldUntil().Unix()))

	if err := overwrite(holdsPath(o.dir, key), slot, slotOf(key.nonce)); err != nil {
		return err
	}

	copy(holds[slotOf(key.nonce):], slot)

	return nil
}
