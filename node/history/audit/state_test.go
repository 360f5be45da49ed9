package audit

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
)

func TestTheTreeAnswersLikeTheLedgersOwnStore(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	anyKey := func() []byte { return fmt.Appendf(nil, "%b", random.IntN(64)) }
	read := func(s ledger.Store, key []byte) string {
		value, _ := s.Get(key)
		text := fmt.Sprintf("%t %q", value == nil, value)

		_ = s.Iterate(key, func(key, value []byte) bool {
			text += fmt.Sprintf(" %q=%q", key, value)

			return len(text) < 100
		})

		return text
	}

	tree := newStateTree()
	reference := &ledger.MemStore{}

	for range 1000 {
		changes := []ledger.Change{{Key: anyKey(), Value: [][]byte{nil, {}, anyKey()}[random.IntN(3)]}}
		tree.apply(changes)

		_ = reference.Apply(changes)

		key := anyKey()
		want := read(reference, key)

		if got := read(tree, key); got != want {
			t.Fatalf("%s: got %s, want %s", key, got, want)
		}
	}
}
