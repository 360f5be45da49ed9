package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/keys"
)

// quickWork is the scrypt work factor of the tests: the real one takes a second, and several times that under the race detector.
const quickWork = 4

func TestKeysAreSealedWithTheFullWorkFactor(t *testing.T) {
	if got := newSystemApp(testVersion).sealWork; got != keys.SealWork {
		t.Errorf("scrypt work factor of a command: got %d, want %d", got, keys.SealWork)
	}
}

// A node that waits for keys goes on once they are restored, from a backup that was pasted and a passphrase that was typed after it.
func TestANodeWaitsForItsKeys(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	file := s.networkFile()
	s.secret = func(string) (string, error) { return "a passphrase", nil } // an interactive terminal
	first, second := filepath.Join(s.home, "first"), filepath.Join(s.home, "second")
	s.expect(0, "", "keys", "new", "--home", first)
	text := s.expect(0, "BEGIN AGE", "keys", "backup", "--home", first)
	run := []string{"run", "--await-keys", "--home", second, "--network", file, "--api-listen", "127.0.0.1:0", "--p2p-listen", "/ip4/127.0.0.1/tcp/0", "--no-p2p-public"}

	gone, cancel := context.WithCancel(t.Context())
	cancel()
	s.ctx = gone
	s.expect(0, "waiting for keys", run...)

	s.ctx = t.Context()
	ended := make(chan string, 1)
	waits := *s
	go func() {
		code, _, err := waits.run(run...)
		if code != exitUnreachable { // the network's RPC endpoint, which comes after the keys
			err = fmt.Sprintf("exit %d: %s", code, err)
		}
		ended <- err
	}()
	s.in = text + "what is typed next"
	s.expect(0, "silent until", "keys", "restore", "-", "--home", second)
	if err := <-ended; !strings.Contains(err, "RPC endpoint") || strings.HasPrefix(err, "exit ") {
		t.Errorf("a node that has got its keys: got %s, want exit %d, as it reaches no RPC endpoint", err, exitUnreachable)
	}

	for _, name := range []string{"member.json", "vrf.hex", "fee-payer.json"} {
		a, errA := os.ReadFile(filepath.Join(first, "keys", name))
		b, errB := os.ReadFile(filepath.Join(second, "keys", name))
		if errA != nil || errB != nil || string(a) != string(b) {
			t.Errorf("restored %s: got another file, %v, want that of the backup", name, errors.Join(errA, errB))
		}
	}
	s.in = text
	s.expect(5, "must not be replaced", "keys", "restore", "-", "--home", second)
	s.in = text[:100]
	s.expect(2, "from its first line to its last", "keys", "restore", "-", "--home", filepath.Join(s.home, "third"))
	s.expect(2, "no-such", "keys", "restore", "no-such", "--home", filepath.Join(s.home, "third"))
}
