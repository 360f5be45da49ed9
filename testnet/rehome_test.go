package testnet

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/node/config"
)

func TestACopiedHomeUsesItsOwnNetworkFile(t *testing.T) {
	home, original := t.TempDir(), filepath.Join(t.TempDir(), networkFile)
	r := &nodeRecord{Name: "member1", API: "127.0.0.1:1", P2P: 2, WebSocket: 3}
	file, err := os.ReadFile("../docs/spec/vectors/network.json")
	var vectors struct{ File json.RawMessage }
	err = errors.Join(err, json.Unmarshal(file, &vectors), os.MkdirAll(filepath.Join(home, nodeDir, r.Name), 0o700))
	err = errors.Join(err, os.WriteFile(filepath.Join(home, networkFile), vectors.File, 0o600),
		writeConfig(home, original, r), writeClient(home, original, r), rehome(home))
	if err != nil {
		t.Fatal(err)
	}

	for _, dir := range []string{clientDir, filepath.Join(nodeDir, r.Name)} {
		c, err := config.Load(config.Sources{Flags: map[string]any{"home": filepath.Join(home, dir)}})
		if err != nil {
			t.Fatal(err)
		}
		if want := filepath.Join(home, networkFile); c.NetworkFile() != want {
			t.Errorf("%s: got %s, want %s", dir, c.NetworkFile(), want)
		}
	}
}
