package intent

import (
	"errors"
	"strconv"
)

// Bounds of a list of intents. A list is both a gossip message and an IPFS block.
const (
	// MaxListLen is the largest number of intents in a list.
	MaxListLen = 256
	// MaxListBytes is the largest list in bytes: MaxListLen intents of MaxBytes, and room for the heads.
	MaxListBytes = 288 << 10
)

// EncodeList returns the canonical dag-cbor list.
func EncodeList(list []*Signed) []byte {
	b := appendHead(make([]byte, 0, 16+420*len(list)), cborArray, uint64(len(list)))
	for _, s := range list {
		b = s.AppendEncode(b)
	}
	return b
}

// DecodeList reads a canonical dag-cbor list of at most MaxListLen intents and MaxListBytes, each as Decode reads it. One wrong
// intent refuses the whole list; the error is an *Error that names it. An empty list is valid.
func DecodeList(b []byte) ([]*Signed, error) {
	r, count, err := openList(b)
	if err != nil {
		return nil, err
	}
	list := make([]*Signed, 0, min(count, MaxListLen))
	for k := range count {
		before := len(r.b)
		s, err := r.intent()
		if err == nil && before-len(r.b) > MaxBytes {
			err = tooLarge("has more than 1024 bytes")
		}

		if err != nil {
			if e, ok := errors.AsType[*Error](err); ok {
				e.Detail = "intent " + strconv.Itoa(k) + " of the list: " + e.Detail
			}
			return nil, err
		}
		list = append(list, s)
	}
	if len(r.b) != 0 {
		return nil, badEncoding("bytes follow the list")
	}
	return list, nil
}

// openList reads a list's head and returns the number of intents.
func openList(b []byte) (*reader, int, error) {
	if len(b) > MaxListBytes {
		return nil, 0, tooLarge("is " + strconv.Itoa(len(b)) + " bytes; a list has at most 288 KiB")
	}
	r := &reader{b: b}
	count, err := r.expect(cborArray, "a list of intents")
	if err != nil {
		return nil, 0, err
	}
	if count > MaxListLen {
		return nil, 0, tooLarge("has more than 256 intents")
	}
	return r, int(count), nil
}

// SplitList splits a list without decoding its intents, so that each can be answered separately. The parts share b's memory.
func SplitList(b []byte) ([][]byte, error) {
	r, count, err := openList(b)
	if err != nil {
		return nil, err
	}

	parts := make([][]byte, 0, count)
	for range count {
		start := r.b
		if err := r.skip(maxDepth); err != nil {
			return nil, err
		}
		parts = append(parts, start[:len(start)-len(r.b)])
	}
	if len(r.b) != 0 {
		return nil, badEncoding("bytes follow the list")
	}
	return parts, nil
}

// maxDepth bounds the nesting that SplitList follows. An intent is a map that contains lists.
const maxDepth = 4

// skip skips one item of any type that dag-cbor has.
func (r *reader) skip(depth int) error {
	if depth == 0 {
		return badEncoding("is nested too deep")
	}
	major, n, err := r.head()
	if err != nil {
		return err
	}

	switch major {
	case cborBytes, cborText:
		if n > uint64(len(r.b)) {
			return badEncoding("ends too early")
		}
		r.b = r.b[n:]
	case cborArray, cborMap:
		if n > uint64(len(r.b)) { // each item has at least one byte
			return badEncoding("ends too early")
		}

		if major == cborMap {
			n *= 2
		}
		for range n {
			if err := r.skip(depth - 1); err != nil {
				return err
			}
		}
	case cborUint, cborNeg:
	default: // a tag, a float or a simple value
		return badEncoding("has a tag, a float or a simple value, which no intent has")
	}
	return nil
}
