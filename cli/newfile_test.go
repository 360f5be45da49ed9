package cli

import (
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
)

// TestWhatAFlagNamesIsWrong: the message is about what is wrong with it, and repeating the command gives the same.
func TestWhatAFlagNamesIsWrong(t *testing.T) {
	s := newShell(t)
	file, dir := s.networkFile(), t.TempDir()
	nowhere := filepath.Join(dir, "nowhere")
	for _, c := range []struct {
		says string
		args []string
	}{
		{"there is no directory " + nowhere, []string{"wallet", "new", "--key", filepath.Join(nowhere, "key.json")}},
		{"there is no directory " + nowhere, s.createArgs(filepath.Join(nowhere, "net.json"))},
		{"there is no directory " + nowhere, []string{"snapshot", "export", filepath.Join(nowhere, "snapshot"), "--home", s.home}},
		{file + " is there already", s.createArgs(file)},
		{dir + " is a directory", []string{"wallet", "address", "--key", dir}},
		{dir + " is a directory", []string{"network", "show", dir}},
		{"a part of this path is a file", []string{"wallet", "address", "--home", file}},

		{"--rpc: an address does not begin with http", []string{"network", "verify", file, "--rpc", "api.devnet.solana.com"}},
		{"--rpc: an address does not begin with http", []string{"wallet", "balance", "--network", file, "--rpc", "api.devnet.solana.com"}},
		{"--gateway: an address does not begin with http", []string{"batch", "verify", ledger.BlockCID(nil).String(), "--network", file, "--gateway", "ipfs.io"}},
		{"--timeout 0s", []string{"wallet", "balance", "--network", file, "--timeout", "0s"}},
		{"pass --seal FILE", []string{"keys", "backup", "--home", s.nodeHome(file)}},
	} {
		s.expect(exitUsage, c.says, c.args...)
	}
}

// nodeHome makes a node's home, and returns it.
func (s *shell) nodeHome(network string) string {
	s.t.Helper()
	home := filepath.Join(s.t.TempDir(), "node")
	s.expect(0, "is a home", "init", "--network", network, "--home", home)
	return home
}
