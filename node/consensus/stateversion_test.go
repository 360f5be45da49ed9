package consensus

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
)

// rowsOf returns up to limit rows of a store.
func rowsOf(s ledger.Store, prefix string, limit int) (rows []string, err error) {
	err = s.Iterate([]byte(prefix), func(key, value []byte) bool {
		rows = append(rows, fmt.Sprintf("%s=%s", key, value))
		return len(rows) < limit
	})

	return rows, err
}

func versionKeys() []string { return strings.Fields("a1 a2 a3 a4 b1 b2 b3 b4") }

// wantVersion fails unless a version reads as a map does.
func wantVersion(t *testing.T, v *stateVersion, want map[string]string, limit int) {
	t.Helper()

	for _, key := range versionKeys() {
		if got, err := v.Get([]byte(key)); err != nil || string(got) != want[key] {
			t.Fatalf("%s: got %q, %v, want %q", key, got, err, want[key])
		}
	}

	for _, prefix := range []string{"", "a", "b"} {
		var rows []string

		for _, key := range slices.Sorted(maps.Keys(want)) {
			if strings.HasPrefix(key, prefix) && len(rows) < limit {
				rows = append(rows, key+"="+want[key])
			}
		}

		if got, err := rowsOf(v, prefix, limit); err != nil || !slices.Equal(got, rows) {
			t.Fatalf("%d rows of %q: got %v, %v, want %v", limit, prefix, got, err, rows)
		}
	}
}

// randomChanges draws writes and deletions, and applies them to a map.
func randomChanges(dice *rand.Rand, values map[string]string) (changes []ledger.Change) {
	for _, key := range versionKeys() {
		switch dice.IntN(4) {
		case 0:
			delete(values, key)
			changes = append(changes, ledger.Change{Key: []byte(key)})
		case 1:
			values[key] = fmt.Sprint(dice.Uint32())
			changes = append(changes, ledger.Change{Key: []byte(key), Value: []byte(values[key])})
		}
	}

	return changes
}

func TestAVersionReadsTheSameAfterLaterWrites(t *testing.T) {
	var (
		all   []*stateVersion
		wants []map[string]string
	)

	dice := rand.New(rand.NewPCG(1, 2))
	live := &ledger.MemStore{}
	versions := newStateVersions(live)
	values := map[string]string{}

	for range 100 {
		all = append(all, versions.newest)
		wants = append(wants, maps.Clone(values))
		changes := randomChanges(dice, values)

		if err := errors.Join(versions.prepare(changes), live.Apply(changes)); err != nil {
			t.Fatal(err)
		}

		for i := max(0, len(all)-keptVersions); i < len(all); i++ {
			wantVersion(t, all[i], wants[i], 1+dice.IntN(8))
		}
	}

	tooOld := all[len(all)-keptVersions-1]
	_, getErr := tooOld.Get([]byte("a1"))
	rows, err := rowsOf(tooOld, "", 8)

	if !errors.Is(getErr, admission.ErrNotReady) || !errors.Is(err, admission.ErrNotReady) || rows != nil {
		t.Errorf("a version that is not kept: got %v, and %v with %v, want ErrNotReady twice", getErr, rows, err)
	}
}
