// Package seek begins the iteration of a sorted store at a key.
package seek

import "bytes"

// A Store visits the keys with a prefix in byte order, until fn returns false.
type Store interface {
	Iterate(prefix []byte, fn func(key, value []byte) bool) error
}

// A Seeker is a Store that can leave out the keys below from without reading them.
type Seeker interface {
	IterateFrom(prefix, from []byte, fn func(key, value []byte) bool) error
}

// From visits the keys with a prefix that are not below from, which has the prefix too or is nil.
func From(s Store, prefix, from []byte, fn func(key, value []byte) bool) error {
	if from == nil {
		return s.Iterate(prefix, fn)
	}

	if seeker, ok := s.(Seeker); ok {
		return seeker.IterateFrom(prefix, from, fn)
	}

	return s.Iterate(prefix, Skipping(from, fn))
}

// Skipping returns fn without the keys below from.
func Skipping(from []byte, fn func(key, value []byte) bool) func(key, value []byte) bool {
	return func(key, value []byte) bool { return bytes.Compare(key, from) < 0 || fn(key, value) }
}
