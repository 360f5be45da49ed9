//go:build linux

package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/network"
)

const oneProviderRisk = "fools a quorum"

// A mainnet is a garden whose chain stands for Solana's mainnet behind the endpoints of two hosts.
type mainnet struct {
	*garden

	shell         *shell
	first, second string
	// parameters are the flags of network found that name the program, the token and the wallet that pays.
	parameters string
}

func newMainnet(t *testing.T) *mainnet {
	t.Helper()

	m := &mainnet{garden: newGarden(t), shell: newShell(t)}
	m.shell.env = offline

	endpoint := func(host string) string {
		p, err := rpctest.Start(m.rpc)
		must(t, err)
		t.Cleanup(func() { must(t, p.Close()) })
		p.Set(rpctest.Faults{Genesis: new(solana.MustHashFromBase58(clusters.Mainnet))})

		return strings.Replace(p.URL(), "127.0.0.1", host, 1)
	}
	m.first = endpoint("127.0.0.1")
	m.second = endpoint("localhost")

	template, err := ceremony.ReadTemplate(m.path("chain/template.json"))
	must(t, err)

	key := m.path("payer.json")
	m.does(exitOK, "", "wallet new --key "+key)

	mint := strings.TrimSpace(m.does(exitOK, "", "testnet mint --decimals 6 --rpc "+m.rpc+" --key "+key))
	m.parameters = " --program-id " + template.ProgramID.String() + " --code-hash " + template.CodeHash.String() +
		" --mint USD:" + mint + ":6 --key " + key + " --gap 2 --cut-margin 2"

	return m
}

// does runs a command line without a terminal, and checks its exit code and a text.
func (m *mainnet) does(exit int, text, line string) string {
	m.t.Helper()

	return m.shell.expect(exit, text, strings.Fields(line)...)
}

func (m *mainnet) memberKey(name string) string {
	return strings.Fields(m.does(exitOK, "member key", "keys new --home "+m.path(name)))[2]
}

func (m *mainnet) file(home string) *network.File {
	f, err := readNetwork(m.path(home + "/network.json"))
	must(m.t, err)

	return f
}

// filesWith returns the files directly in a home that contain a text.
func (m *mainnet) filesWith(home, text string) (names []string) {
	entries, err := os.ReadDir(m.path(home))
	must(m.t, err)

	for _, e := range entries {
		content, err := os.ReadFile(filepath.Join(m.path(home), e.Name()))
		if err == nil && strings.Contains(string(content), text) {
			names = append(names, e.Name())
		}
	}

	return names
}

func TestMainnetFoundersNeedTwoProvidersAndKeepTheirKeys(t *testing.T) {
	t.Parallel()

	m := newMainnet(t)
	aliceKey := m.memberKey("alice")
	bobKey := m.memberKey("bob")
	found := "network found --name garden --as alice --yes --with " + bobKey + " --address " + freeAddress(t) +
		m.parameters
	own := " --rpc " + m.first + "/?api-key=of-alice," + m.second

	m.at("alice", found+" --rpc "+m.first).ends(exitUsage, oneProviderRisk)
	m.at("alice", found+" --rpc "+m.first+","+m.first+"/other").ends(exitUsage, "same host")

	// The draft's endpoint is alice's choice, so a script without its own declines.
	alice := m.at("alice", found+own)
	accept := "network accept " + alice.invitation() + " --as bob --address " + freeAddress(t)
	m.at("bob", accept+" --yes --with "+aliceKey).ends(exitUsage, oneProviderRisk)
	alice.ends(exitFailed, "bob has declined")

	alice = m.at("alice", found+own)
	bob := m.at("bob", accept)
	bob.answers("Solana RPC endpoints", m.first)
	bob.answers(oneProviderRisk, m.first+"/v2/of-bob "+m.second)
	bob.answers("Compare the code", "y")
	bob.ends(exitOK, "Next: paradox run")
	alice.ends(exitOK, "Next: paradox run")

	for _, c := range [][3]string{
		{"alice", "of-alice", "config.toml"}, {"bob", "of-bob", "config.toml"}, {"alice", "of-bob"}, {"bob", "of-alice"},
	} {
		if got := strings.Join(m.filesWith(c[0], c[1]), " "); got != c[2] {
			t.Errorf("the files of %s with the key %s: got %q, want %q", c[0], c[1], got, c[2])
		}
	}

	if p := m.file("bob").Params; p.Slice == 0 || p.MaxWait != ceremony.DefaultWindow.Milliseconds() {
		t.Errorf("got %+v, want a window of %s", p, ceremony.DefaultWindow)
	}
}

func TestAScriptSignsNoUnknownProgramOnMainnet(t *testing.T) {
	f := newShell(t).someNetwork()
	must(t, f.Cluster.UnmarshalText([]byte(clusters.Mainnet)))

	script := &participant{founderFlags: founderFlags{Yes: true}}

	err := networkAcceptCmd{}.agree(t.Context(), script, f, "")
	if !errors.Is(err, errMismatch) || !strings.Contains(err.Error(), "another program") {
		t.Errorf("got %v, want a refusal of the code hash", err)
	}
}

func TestTheInterviewOffersAWindowOnMainnet(t *testing.T) {
	t.Parallel()

	m := newMainnet(t)

	for answer, wantWindow := range map[string]bool{"": true, "none": false} {
		home := "alice" + answer
		alice := m.at(home, "network found --founders 1 --fee-bps 1 --max-wallets 3000 --max-items 1024 --as alice "+
			"--address "+freeAddress(t)+m.parameters)

		alice.answers("network's name", "garden"+answer)
		alice.answers("Solana RPC endpoints", m.first)
		alice.answers(oneProviderRisk, m.first+" "+m.second)
		alice.answers("or none [30s]", answer)

		if wantWindow {
			alice.answers("Sessions that sign", "")
		}

		alice.answers("Compare the code", "y")
		alice.ends(exitOK, "Next: paradox run")

		if got := m.file(home).Params.Slice > 0; got != wantWindow {
			t.Errorf("after the answer %q, the network has a window: got %t, want %t", answer, got, wantWindow)
		}
	}
}

func TestAMemberOnMainnetStartsOnlyWithTwoProviders(t *testing.T) {
	t.Parallel()

	const started = "the HTTP API and the status page"

	m := newMainnet(t)
	both := m.first + "," + m.second
	home := " --home " + m.path("alice")
	m.does(exitOK, "", "network found --name garden --founders 1 --as alice --yes --rpc "+both+
		" --address "+freeAddress(t)+" --api-listen "+freeAddress(t)+m.parameters+home)

	// The time limit ends a node that does start.
	m.types("timeout 60 paradox run --home alice --chain-rpc " + m.first + " || echo one: exit $?")
	m.types("timeout 60 paradox run --home alice --chain-rpc " + m.second + "," + m.rpc + " || echo foreign: exit $?")
	m.hasSaid("one: exit 2", "names only one endpoint", "foreign: exit 2", "another cluster")
	m.opens("paradox run --home alice", started)

	m.does(exitOK, "", "init --network "+m.path("alice/network.json")+" --home "+m.path("observer")+" --rpc "+m.first)
	m.opens("paradox run --home observer --p2p-listen /ip4/127.0.0.1/tcp/0 --api-listen "+freeAddress(t), started)
}

func TestKeysEnterAMainnetHomeOnlyWithTwoProviders(t *testing.T) {
	s := newShell(t)
	s.secret = func(string) (string, error) { return "a passphrase", nil }

	f := s.someNetwork("http://127.0.0.1:1")
	must(t, f.Cluster.UnmarshalText([]byte(clusters.Mainnet)))

	file := filepath.Join(s.home, "file")
	backup := filepath.Join(s.home, "backup")
	moved := filepath.Join(s.home, "moved")
	must(t, os.WriteFile(file, f.JSON(), 0o600))

	old := s.nodeHome(file)
	must(t, os.WriteFile(backup, []byte(s.expect(exitOK, "", "keys", "backup", "--home", old)), 0o600))
	s.expect(exitOK, "", "move", "out", moved, "--yes", "--home", old)

	for _, command := range [][]string{{"keys", "restore", backup}, {"move", "in", moved}} {
		home := filepath.Join(t.TempDir(), "new")
		must(t, os.Mkdir(home, 0o700))
		must(t, os.WriteFile(filepath.Join(home, "network.json"), f.JSON(), 0o600))

		command = append(command, "--home", home)
		s.expect(exitUsage, oneProviderRisk, command...)
		s.expect(exitOK, "", "config", "set", "chain.rpc", "http://127.0.0.1:1", "http://localhost:1", "--home", home)
		s.expect(exitOK, "The keys of", command...) // It would refuse if the first attempt had stored them.
	}
}
