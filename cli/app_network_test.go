package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// shortestLine returns a command with a value for all that it requires.
func shortestLine(n *kong.Node) []string {
	var line []string
	for at := n; at.Parent != nil; at = at.Parent {
		line = slices.Insert(line, 0, at.Name)
	}

	for _, p := range n.Positional {
		if p.Required {
			line = append(line, "1")
		}
	}

	for _, f := range n.Flags {
		if f.Required {
			line = append(line, "--"+f.Name, "1")
		}
	}

	return slices.Clip(line)
}

func TestEveryCommandTakesTheNetworkAlike(t *testing.T) {
	t.Parallel()

	k, err := newParser(&cli{})
	must(t, err)

	s := newShell(t)
	s.expect(exitOK, "", "wallet", "new")

	file := s.networkFile()
	server := serveTexts(t, map[string]string{"/network.json": string(s.someNetwork().JSON())})
	aboutOneNode := []string{
		"status", "health", "peers", "network admit", "network remove", "network amend", "network successor",
	}
	runsNodes := []string{"init", "run", "doctor", "config show", "akash sdl", "bench load"}

	for _, n := range k.Model.Leaves(false) {
		needsNetwork := takesFlag(n, "node") || takesFlag(n, "network") || n.Path() == "wallet fund"
		if !needsNetwork || slices.Contains(aboutOneNode, n.Path()) || slices.Contains(runsNodes, n.Path()) {
			continue
		}

		if n.Path() == "network update" { // Its --network is the file that it rewrites.
			continue
		}

		if !hasNetworkFlags(n.Flags) {
			t.Errorf("%s: got no networkFlags, want them", n.Path())

			continue
		}

		line := shortestLine(n)
		if takesFlag(n, "node") {
			line = slices.Concat(line, []string{"--node", viaPeers})
		}

		// Without a network, the error advises only flags that the command has.
		_, _, said := s.run(line...)
		for _, other := range adviceIn(said) {
			said = strings.Replace(said, other, "", 1)
		}

		if unknown := unknownFlags(n, said); unknown != nil {
			t.Errorf("%s: got advice of the flags %q, want only its own in: %s", n.Path(), unknown, said)
		}

		s.expect(exitUsage, "compare the hash", append(line, "--network", server.URL)...)

		if n.Path() == "wallet move" { // Its --hash is the successor's.
			continue
		}

		for _, source := range []string{file, server.URL} {
			s.expect(exitUsage, "another hash", append(line, "--network", source, "--hash", intent.Hash{9}.String())...)
		}
	}
}

func TestANetworksAddressIsAlsoItsNode(t *testing.T) {
	t.Parallel()

	d := newScriptedNode(t)
	address := frontOf(t, d, "").URL
	hash := d.net.Hash.String()
	pay := []string{"pay", "1", "USD", intent.Key{10}.String(), "--yes", "--key", d.key}

	d.expect(exitUsage, "compare the hash", append(pay, "--network", address)...)
	d.expect(exitOK, "is pending", append(pay, "--network", address, "--hash", hash)...)

	d.env = []string{"PARADOX_NETWORK=" + address, "PARADOX_HASH=" + hash}
	d.expect(exitOK, "is pending", pay...)

	d.env = []string{"PARADOX_NETWORK=" + address, "PARADOX_HASH=" + intent.Hash{9}.String()}
	d.expect(exitUsage, "another hash", pay...)
	d.says(exitOK, "warning: PARADOX_HASH", pay...)
}

func TestRecordsComeFromTheNamedNetwork(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	node := serveTexts(t, map[string]string{"/api/network": fmt.Sprintf(`{"hash":%q}`, intent.Hash{9})})
	s.expect(exitUnhealthy, "name a node of that network", "asks", "--network", s.networkFile(), "--node", node.URL)
}

func TestAWaitNamesTheMissingEntryAndGoesOn(t *testing.T) {
	t.Parallel()

	payee := intent.Key{10}.String()

	for field, want := range map[string]string{"from": "deposit AMOUNT USD", "to": "wallet open " + payee + " USD"} {
		for _, flag := range []string{"--reference=order", "--nonce=5"} {
			t.Run(field+flag, func(t *testing.T) {
				t.Parallel()

				d := newScriptedNode(t)
				d.status = `{"id":"ID",SETTLED,"settled":{"transactions":[],"slot":9}}`
				d.answer = func(taken int32) string {
					if taken > 1 {
						return ""
					}

					return `{"results":[{"id":null,"code":"no_entry","field":"` + field + `"}]}`
				}

				d.says(exitOK, "paradox "+want, "pay", "1", "USD", payee, "--yes", "--wait=settled", flag)
			})
		}
	}
}

func TestAMissingSuccessorFileAdvisesNoFlag(t *testing.T) {
	t.Parallel()

	s := newShell(t)

	code, _, said := s.run("network", "successor", filepath.Join(s.home, "none"), "--url", "https://example.org/n.json")
	if code != exitUsage || strings.Contains(said, "--network") {
		t.Errorf("got exit %d and %q, want 2 and no --network, which the command lacks", code, said)
	}
}

func TestAFileNamesItsLikelyNodes(t *testing.T) {
	t.Parallel()

	got := likelyNodes(&network.File{
		RPC: []string{"https://a.example/rpc", "https://provider.example/key"},
		Bootstrap: []string{
			"/ip4/192.0.2.1/tcp/1/p2p/A", "/ip6/::1/tcp/2/ws/p2p/B", "/dns4/b.example/tcp/443/tls/ws/p2p/C",
		},
	})
	if want := []string{"https://a.example", "http://[::1]:2", "https://b.example:443"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
