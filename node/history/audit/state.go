package audit

import (
	"bytes"

	"github.com/google/btree"

	"github.com/phantom-paradox/paradox/ledger"
)

// treeDegree gives the tree's nodes a few kilobytes each.
const treeDegree = 32

// A stateTree is a ledger.Store in memory. ledger.MemStore sorts all its keys again after each write, which would make
// the audit of a growing state quadratic.
type stateTree struct{ pairs *btree.BTreeG[ledger.Change] }

func newStateTree() stateTree {
	less := func(a, b ledger.Change) bool { return bytes.Compare(a.Key, b.Key) < 0 }

	return stateTree{pairs: btree.NewG(treeDegree, less)}
}

func (s stateTree) Get(key []byte) ([]byte, error) {
	pair, _ := s.pairs.Get(ledger.Change{Key: key})

	return pair.Value, nil
}

func (s stateTree) Iterate(prefix []byte, visit func(key, value []byte) bool) error {
	s.pairs.AscendGreaterOrEqual(ledger.Change{Key: prefix}, func(pair ledger.Change) bool {
		return bytes.HasPrefix(pair.Key, prefix) && visit(pair.Key, pair.Value)
	})

	return nil
}

// apply stores copies, so that no pair keeps a larger buffer of its height alive.
func (s stateTree) apply(changes []ledger.Change) {
	for _, c := range changes {
		if c.Value == nil {
			s.pairs.Delete(c)
		} else {
			s.pairs.ReplaceOrInsert(ledger.Change{Key: bytes.Clone(c.Key), Value: bytes.Clone(c.Value)})
		}
	}
}
