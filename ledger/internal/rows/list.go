package rows

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

// A List is a sequence of pairs. Each is the lengths of its key and its value, as varints, and then both of them.
type List []byte

// Append adds a pair at the end, as append does.
func (l List) Append(key, value []byte) List {
	l = binary.AppendUvarint(l, uint64(len(key)))
	l = binary.AppendUvarint(l, uint64(len(value)))

	return append(append(l, key...), value...)
}

// Next returns the first pair of a list that is not empty, and the other pairs.
func (l List) Next() (key, value []byte, rest List) {
	keyLength, n := binary.Uvarint(l)
	valueLength, m := binary.Uvarint(l[n:])
	l = l[n+m:]

	return l[:keyLength], l[keyLength:][:valueLength], l[keyLength+valueLength:]
}

// Get returns the value of a key, or nil.
func (l List) Get(key []byte) []byte {
	_, _, value := l.find(key)

	return value
}

// AppendWithout adds the pairs of another list, except the one with a key.
func (l List) AppendWithout(other List, key []byte) List {
	from, to, _ := other.find(key)

	return append(append(l, other[:from]...), other[to:]...)
}

// find returns where the pair with a key begins and ends, and its value. All are zero if there is none.
func (l List) find(key []byte) (from, to int, value []byte) {
	for from < len(l) {
		k, v, rest := l[from:].Next()
		to = len(l) - len(rest)

		if bytes.Equal(k, key) {
			return from, to, v
		}

		from = to
	}

	return 0, 0, nil
}

// around returns where the pair begins and ends that has the byte at an offset. Both are zero for an empty list.
func (l List) around(offset int) (from, to int) {
	for to <= offset && to < len(l) {
		_, _, rest := l[to:].Next()
		from = to
		to = len(l) - len(rest)
	}

	return from, to
}

func pairSize(key, value []byte) int {
	return varintSize(len(key)) + varintSize(len(value)) + len(key) + len(value)
}

func varintSize(n int) int { return (bits.Len(uint(n)|1) + 6) / 7 }
