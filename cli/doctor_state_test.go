package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// loseState deletes the keys of a stopped node's state that have a prefix.
func loseState(t *testing.T, data string, prefix []byte) {
	t.Helper()

	store, err := storage.Open(data, storage.Options{})
	must(t, err)

	states, _, err := snapshot.OpenState(store)
	must(t, err)

	batch := store.Batch()

	must(t, states.Scan(storage.Range{Prefix: prefix}, func(key, _ []byte) bool {
		batch.Delete(states, key)

		return true
	}))
	must(t, errors.Join(batch.Commit(storage.Durable), store.Close()))
}

func TestTheDoctorFindsThatADatabaseLacksItsState(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	net := filepath.Join(t.TempDir(), "net")
	up := paradox(t, "testnet", "up", "--home", net, "--members=1", "--observers=0", "--intents=5", "--once")

	if said, err := up.CombinedOutput(); err != nil {
		t.Fatalf("got %v, want a testnet:\n%s", err, said)
	}

	const balances = 3 // It is the first byte of their keys.

	s := newShell(t)
	s.env = []string{"PARADOX_CLOCK_NTP=,", "PARADOX_P2P_PUBLIC=false"}

	for want, harm := range map[string]func(data string){
		"matches its certificate": func(string) {},
		"do not sum to":           func(data string) { loseState(t, data, []byte{balances}) },
		"and no balances":         func(data string) { loseState(t, data, nil) },
		"its database is gone":    func(data string) { must(t, os.RemoveAll(filepath.Join(data, "db"))) },
	} {
		home := filepath.Join(t.TempDir(), "home")
		must(t, os.CopyFS(home, os.DirFS(filepath.Join(net, "nodes", "member1"))))
		harm(filepath.Join(home, "data"))

		if _, out, _ := s.run("doctor", "--home", home, "--json"); !strings.Contains(out, want) {
			t.Errorf("got %s, want %q", out, want)
		}
	}
}
