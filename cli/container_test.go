package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestAContainerOutlivesAFailedStart(t *testing.T) {
	for _, variable := range []string{"PARADOX_STAY_UP=true", "AKASH_DEPLOYMENT_SEQUENCE=1"} {
		api := freeAddress(t)
		cmd := paradox(t, "run", "--inti")
		cmd.Env = append(cmd.Env, variable, "PARADOX_HOME="+t.TempDir(), "PARADOX_API_LISTEN="+api)
		p := begin(t, cmd)
		p.until("unknown flag --inti")

		// Nothing listens during an attempt, which a busy machine may have reached by now.
		for _, pause := range []string{"1s", "2s", "4s", "8s", "16s"} {
			p.until("next_attempt_in=" + pause)
			code, out, _ := newShell(t).run("health", "--node", api)
			if code == exitUnhealthy && strings.Contains(out, "exit code 2") {
				break
			}
			if code != exitUnreachable || pause == "16s" {
				t.Fatalf("%s: health: got exit %d and %q, want 4 and the node's exit code", variable, code, out)
			}
		}
		p.stop()
	}
}

// validates runs `akash validate` on a deployment file in which one text is replaced.
func (s *shell) validates(code int, says, text, old, replacement string) {
	s.t.Helper()
	if !strings.Contains(text, old) {
		s.t.Fatalf("got a file without %q, want it there", old)
	}
	path := filepath.Join(s.home, "node.yaml")
	must(s.t, os.WriteFile(path, []byte(strings.Replace(text, old, replacement, 1)), 0o600))
	s.expect(code, says, "akash", "validate", path)
}

func TestValidateRefusesWhatCannotStart(t *testing.T) {
	s := newShell(t)
	text := s.expect(0, "the project's image does not", "akash", "sdl", "--no-ip")
	s.validates(0, "Warning: The node starts only from an image", text, "", "")

	const spare = "PARADOX_LOG_FORMAT=json"
	s.validates(0, "holds", text, spare, "PARADOX_IPFS_PINNING_TOKENS=ac-secret://TOKENS\n"+
		"      - PARADOX_IPFS_PINNING=https://pins.example.org")

	for _, c := range []struct{ old, replacement, says string }{
		{"- --init", "- --inti", "--inti"},
		{"- --init", "- --help", "does not run a node"},
		{"- --init", "- --version", "does not run a node"},
		{"- --init", "- --json", "a new volume has no keys"},
		{"- run", "- rnu", "rnu"},
		{"- /paradox", "- /bin/sh", "only /paradox"},

		{spare, "PARADOX_P2P_BOOTSTRAP=127.0.0.1:4001", "p2p.bootstrap"},
		{spare, "PARADOX_LOG_FROMAT=json", "PARADOX_LOG_FROMAT"},
		{spare, "PARADOX_CHAIN_RPC=rpc.example.org", "chain.rpc"},
		{spare, "PARADOX_CHAIN_RPC=http://127.0.0.1:1", "the container itself"},
		{"=/etc/paradox/network.json", "=http://127.0.0.1:1", "PARADOX_HASH is missing"},
		{"size: 1Gi", "size: 1Mi", "1Mi of memory"},
		{"0.0.0.0:8080", "0.0.0.0:8081", "port 8081"},
		{"0.0.0.0:8080", "127.0.0.1:8080", "cannot reach"},
		{"=/data/paradox", "=/database", "would lose the keys"},
		{"as: 4002", "as: 4001", "twice"},
	} {
		s.validates(2, c.says, text, c.old, c.replacement)
	}
}

func TestValidateAsksTheNetwork(t *testing.T) {
	s := newShell(t)
	f := s.someNetwork()
	server := serveTexts(t, map[string]string{"/network.json": string(f.JSON())})
	right := endpointOf(t, f.Cluster)
	s.expect(2, "--hash", "akash", "sdl", "--network", server.URL)
	text := s.expect(0, "PARADOX_NETWORK="+server.URL, "akash", "sdl",
		"--network", server.URL, "--hash", f.Hash().String(), "--chain-rpc", right)

	s.validates(0, "practice", text, "", "")
	s.validates(0, "holds", text, right, "ac-secret://RPC")
	s.validates(2, "another hash", text, f.Hash().String(), intent.Hash{1}.String())
	s.validates(2, "another cluster", text, right, endpointOf(t, intent.Hash{4}))
	s.validates(2, "names no RPC endpoint", text, right, "")
}

func TestAkashSDLDropsNothingInSilence(t *testing.T) {
	s := newShell(t)
	s.env = []string{
		"PARADOX_CLOCK_NTP=,", "PARADOX_EXPECT_MIN_INTENTS=3",
		"PARADOX_REMOTE_NODE=https://node.example.org", "PARADOX_JOIN_NODE=paradox run",
	}

	out := s.expect(0, "PARADOX_CLOCK_NTP=\n", "akash", "sdl")
	if !strings.Contains(out, "MIN_INTENTS=3") || strings.Contains(out, "REMOTE_NODE") || strings.Contains(out, "JOIN") {
		t.Errorf("got\n%s\nwant the expectation in it, and no setting of this machine", out)
	}

	s.env = []string{
		"PARADOX_CHAIN_RPC=https://rpc.example.org/?api-key=abc123", "PARADOX_WEBHOOK_URL=https://shop.example.org/paradox",
		"PARADOX_WEBHOOK_SECRET=whsec_" + strings.Repeat("A", 32), "PARADOX_WEBHOOK_WALLETS=" + intent.Key{1}.String(),
	}

	code, out, said := s.run("akash", "sdl")
	if code != exitUsage || out != "" || !strings.Contains(said, "chain.rpc") || strings.Contains(said, "abc123") {
		t.Errorf("got exit %d, %q and %q, want 2, no file, and the setting without its key", code, out, said)
	}

	out = s.expect(0, "PARADOX_CHAIN_RPC=ac-secret://", "akash", "sdl", "--secrets")
	if !strings.Contains(out, "PARADOX_WEBHOOK_URL=") || strings.Contains(out, "abc123") {
		t.Errorf("got\n%s\nwant the webhook in it, and no key", out)
	}
}
