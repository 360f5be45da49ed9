package ledger

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"

	"lukechampine.com/blake3"
	"lukechampine.com/blake3/guts"

	"github.com/phantom-paradox/paradox/intent"
)

// latticeBytes is the size of a lattice sum: 1,024 lanes of 16 bits, the LtHash16 of 2^-200 collision work.
const latticeBytes = 2048

// A lattice is the LtHash16 of a set: the sum, lane by lane modulo 2^16, of the BLAKE3 XOF of its elements. Adding and
// removing are inverse operations and commute.
// Each word has four lanes, the lowest first.
type lattice [latticeBytes / 8]uint64

// topBits has the highest bit of each lane. Those are computed apart, so that no carry or borrow leaves its lane.
const topBits = 0x8000_8000_8000_8000

func addLanes(a, b uint64) uint64 { return (a&^topBits + b&^topBits) ^ ((a ^ b) & topBits) }

func subtractLanes(a, b uint64) uint64 { return ((a | topBits) - b&^topBits) ^ ((a ^ ^b) & topBits) }

// add adds an element to the set. key includes the kind.
func (l *lattice) add(key string, value []byte) {
	var x [latticeBytes]byte
	expand(key, value, &x)
	for i := range l {
		l[i] = addLanes(l[i], binary.LittleEndian.Uint64(x[8*i:8*i+8]))
	}
}

// remove removes an element from the set.
func (l *lattice) remove(key string, value []byte) {
	var x [latticeBytes]byte
	expand(key, value, &x)
	for i := range l {
		l[i] = subtractLanes(l[i], binary.LittleEndian.Uint64(x[8*i:8*i+8]))
	}
}

// merge adds the sum of another set.
func (l *lattice) merge(m *lattice) {
	for i := range l {
		l[i] = addLanes(l[i], m[i])
	}
}

// expand computes the XOF of kind || length of the key u16 || key || value.
func expand(key string, value []byte, out *[latticeBytes]byte) {
	var buf [256]byte
	b := append(buf[:0], key[0])
	b = binary.LittleEndian.AppendUint16(b, uint16(len(key)-1))
	b = append(append(b, key[1:]...), value...)
	if len(b) > guts.ChunkSize { // for example the members of a large committee: several BLAKE3 chunks
		copy(out[:], expandLong(slices.Clone(b)))
		return
	}

	// A single chunk is its own root. The library's reader would start goroutines for 2 KiB of output.
	const half = guts.MaxSIMD * guts.BlockSize
	n := guts.CompressSlice(b, &guts.IV, 0, 0)
	n.Flags |= guts.FlagRoot
	n.Counter = 0
	guts.CompressBlocks((*[half]byte)(out[:half]), n)
	n.Counter = guts.MaxSIMD
	guts.CompressBlocks((*[half]byte)(out[half:]), n)
}

// expandLong computes the XOF of more than one chunk. It is a function of its own so that expand's buffers stay on the stack.
func expandLong(b []byte) []byte {
	out := make([]byte, latticeBytes)
	h := blake3.New(32, nil)
	_, _ = h.Write(b) // a hash does not fail
	_, _ = h.XOF().Read(out)
	return out
}

// bytes returns the sum, lanes little-endian.
func (l *lattice) bytes() []byte {
	b := make([]byte, latticeBytes)
	for i, v := range l {
		binary.LittleEndian.PutUint64(b[8*i:], v)
	}
	return b
}

// digest returns the state digest that a header carries.
func (l *lattice) digest() intent.Hash { return sha256.Sum256(l.bytes()) }

func parseLattice(b []byte) (l lattice, err error) {
	if len(b) != latticeBytes {
		return l, fmt.Errorf("%w: a lattice sum of %d bytes", ErrEncoding, len(b))
	}
	for i := range l {
		l[i] = binary.LittleEndian.Uint64(b[8*i:])
	}
	return l, nil
}

// A replacement has the old and the new value of one key.
type replacement struct {
	key      string
	old, new []byte // nil: absent
}

// latticeShare is the smallest number of elements worth a goroutine: about a millisecond of hashing.
const latticeShare = 512

// replaceAll replaces elements, on all cores if that pays. Sums commute, so the result does not depend on the number of
// cores.
func (l *lattice) replaceAll(replacements []replacement) {
	var mu sync.Mutex
	inParallel(len(replacements), latticeShare, func(from, to int) {
		var part lattice
		part.replaceEach(replacements[from:to])

		mu.Lock()
		defer mu.Unlock()
		l.merge(&part)
	})
}

func (l *lattice) replaceEach(replacements []replacement) {
	for _, s := range replacements {
		if s.old != nil {
			l.remove(s.key, s.old)
		}
		if s.new != nil {
			l.add(s.key, s.new)
		}
	}
}
