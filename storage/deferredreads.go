package storage

import (
	"bytes"
	"slices"
)

// waiting returns the deferred writes, oldest first.
func (d *deferred) waiting() []op {
	if ops := d.visible.Load(); ops != nil {
		return *ops
	}

	return nil
}

// lookUp returns a copy of the newest deferred value of a key. The value is nil for a deletion.
func (d *deferred) lookUp(prefix, key []byte) (value []byte, found bool) {
	for _, o := range slices.Backward(d.waiting()) {
		if rest, ok := bytes.CutPrefix(o.key, prefix); ok && bytes.Equal(rest, key) {
			return bytes.Clone(o.value), true
		}
	}

	return nil, false
}

// order compares two keys in the order in which the range visits them.
func (r Range) order(a, b []byte) int {
	if r.Reverse {
		return bytes.Compare(b, a)
	}

	return bytes.Compare(a, b)
}

// newestIn returns the newest write of each key in a bucket's range, in the order of the range, and without the
// bucket's prefix.
func newestIn(ops []op, b *Bucket, r Range) []op {
	var found []op

	for _, o := range slices.Backward(ops) {
		key, ok := bytes.CutPrefix(o.key, b.prefix)
		if ok && bytes.HasPrefix(key, r.Prefix) && (r.From == nil || r.order(r.From, key) <= 0) {
			found = append(found, op{key: key, value: o.value})
		}
	}

	slices.SortStableFunc(found, func(x, y op) int { return r.order(x.key, y.key) })

	return slices.CompactFunc(found, func(x, y op) bool { return bytes.Equal(x.key, y.key) })
}

// snapshotWithDeferred returns a snapshot, and the deferred writes that were waiting when it was taken.
func (s *Store) snapshotWithDeferred() (*Snapshot, []op, error) {
	for {
		before := s.deferred.waiting()

		snap, err := s.Snapshot()
		if err != nil {
			return nil, nil, err
		}

		// If a commit has taken the writes meanwhile, the snapshot may have newer values. That takes a flush of the
		// disk each time, so the loop ends.
		if len(before) == 0 || beginAlike(before, s.deferred.waiting()) {
			return snap, before, nil
		}

		snap.Close()
	}
}

// beginAlike reports whether two lists begin with the very same write. The first is not empty.
func beginAlike(a, b []op) bool { return len(b) > 0 && &a[0].key[0] == &b[0].key[0] }

// scanWith is Scan with some writes applied, which newestIn has selected. It writes nothing, so it works on a full
// disk.
func (n *Snapshot) scanWith(writes []op, b *Bucket, r Range, fn func(key, value []byte) bool) error {
	goesOn := true
	visitWrite := func() {
		w := writes[0]
		writes = writes[1:]

		switch {
		case w.value == nil:
		case r.KeysOnly:
			goesOn = fn(bytes.Clone(w.key), nil)
		default:
			goesOn = fn(bytes.Clone(w.key), bytes.Clone(w.value))
		}
	}

	err := n.Scan(b, r, func(key, value []byte) bool {
		isReplaced := false

		for goesOn && len(writes) > 0 && r.order(writes[0].key, key) <= 0 {
			isReplaced = bytes.Equal(writes[0].key, key)

			visitWrite()
		}

		if goesOn && !isReplaced {
			goesOn = fn(key, value)
		}

		return goesOn
	})

	for err == nil && goesOn && len(writes) > 0 {
		visitWrite()
	}

	return err
}
