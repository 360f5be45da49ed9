package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const somePeer = "/ip4/127.0.0.1/tcp/1/p2p/12D3KooWGRUacfLoHEFyWjzyK6ohjXa6WwGZBGyZ9nqWFKK4yxcY"

// serveTexts starts a web server that has texts by their paths.
func serveTexts(t *testing.T, texts map[string]string) *httptest.Server {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if text, ok := texts[r.URL.Path]; ok {
			fmt.Fprint(w, text)
			return
		}
		http.NotFound(w, r)
	}))
	t.Cleanup(server.Close)
	return server
}

// endpointOf starts a Solana endpoint that answers getGenesisHash.
func endpointOf(t *testing.T, cluster intent.Hash) string {
	t.Helper()
	return serveTexts(t, map[string]string{"/": fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"result":%q}`, cluster)}).URL
}

// someNetwork returns a network file with these endpoints.
func (s *shell) someNetwork(endpoints ...string) *network.File {
	s.t.Helper()
	f, err := readNetwork(newShell(s.t).networkFile())
	must(s.t, err)
	f.RPC = endpoints
	return f
}

func (s *shell) expectNoHome() {
	s.t.Helper()
	if _, err := os.Stat(filepath.Join(s.home, ".paradox")); err == nil {
		s.t.Error("got a home, want none")
	}
}

func TestInitFetchesTheFileFromANodeOrAWebAddress(t *testing.T) {
	t.Parallel()

	f := newShell(t).someNetwork(endpointOf(t, intent.Hash{3}))
	peers := fmt.Sprintf(`{"bootstrap":["junk",%q]}`, somePeer)
	server := serveTexts(t, map[string]string{
		"/network.json": string(f.JSON()), "/api/network": peers,
		"/proxied/network.json": string(f.JSON()), "/proxied/api/network": peers,
		"/files/garden.json": string(f.JSON()), "/raw": string(f.JSON()),
	})

	for path, want := range map[string][]string{
		"": {somePeer}, "/": {somePeer}, "/network.json": {somePeer}, "/proxied": {somePeer}, "/proxied/": {somePeer},
		"/files/garden.json": nil, "/raw": nil,
	} {
		s := newShell(t)
		out := s.expect(0, "has the hash that you gave", "init", "--network", server.URL+path, "--hash", f.Hash().String())
		if strings.Contains(out, "needs an RPC endpoint") || strings.Contains(out, "knows no peer") != (want == nil) {
			t.Errorf("%q: got\n%s\nwant no call for an endpoint, and one for a peer only if there is none", path, out)
		}

		kept, err := readNetwork(filepath.Join(s.home, ".paradox", "network.json"))
		must(t, err)
		if kept.Hash() != f.Hash() || !slices.Equal(kept.Bootstrap, want) {
			t.Errorf("%q: got %s with peers %v, want %s with %v", path, kept.Hash(), kept.Bootstrap, f.Hash(), want)
		}
	}
}

func TestAFileWithAnotherHashIsRefused(t *testing.T) {
	s := newShell(t)
	f, other := s.someNetwork(), intent.Hash{1}.String()
	server := serveTexts(t, map[string]string{"/network.json": string(f.JSON())})

	for _, command := range [][]string{{"init"}, {"run", "--init"}, {"run", "--await-keys"}} {
		s.expect(2, "another hash, "+f.Hash().String(), append(command, "--network", server.URL, "--hash", other)...)
		s.expect(2, "is not the hash of a network", append(command, "--network", server.URL, "--hash", "abc")...)
	}
	s.expect(2, "another hash", "init", "--network", s.networkFile(), "--hash", other)
	s.env = []string{"PARADOX_NETWORK=" + server.URL, "PARADOX_HASH=" + other}
	s.expect(2, "another hash", "init")
	s.expectNoHome()
}

func TestWithoutAHashTheUserIsAsked(t *testing.T) {
	s := newShell(t)
	f := s.someNetwork()
	server := serveTexts(t, map[string]string{"/network.json": string(f.JSON())})

	s.expect(2, f.Hash().String(), "init", "--network", server.URL)
	s.expect(2, f.Hash().String(), "run", "--init", "--network", server.URL)

	s.secret, s.in = func(string) (string, error) { return "", nil }, "n\n"
	s.expect(1, f.Hash().String(), "init", "--network", server.URL)
	s.expect(1, f.Hash().String(), "run", "--init", "--network", server.URL)
	s.expectNoHome()

	s.in = "y\n"
	s.expect(0, "is a home for cli-test", "init", "--network", server.URL)
	s.expect(0, fmt.Sprintf("hash = %q", f.Hash()), "config")
}

func TestAnAddressWithoutANetworkFileIsExplained(t *testing.T) {
	s := newShell(t)
	server := serveTexts(t, map[string]string{
		"/page.json": "<html>", "/large.json": strings.Repeat(" ", network.MaxFileBytes+1),
	})

	s.expect(2, "HTTP status 404", "init", "--network", server.URL)
	s.expect(2, "network file", "init", "--network", server.URL+"/page.json")
	s.expect(2, "at most", "init", "--network", server.URL+"/large.json")
	s.expect(2, "not an http or https address", "init", "--network", "ftp://127.0.0.1/network.json")
	s.expect(2, "begins with http://", "init", "--network", "127.0.0.1:8080")
	s.expect(2, "HTTP status 404", "wallet", "balance", "--network", server.URL)

	server.Close()
	if code, _, said := s.run("init", "--network", server.URL+"/?token=abc123"); code != 3 ||
		strings.Contains(said, "abc123") {
		t.Errorf("got exit %d and %q, want 3 and no token", code, said)
	}
	s.expectNoHome()
}

func TestTheMissingEndpointIsNamedByItsCluster(t *testing.T) {
	for cluster, want := range map[string]string{
		clusters.Mainnet:        "https://api.mainnet-beta.solana.com",
		clusters.Devnet:         "https://api.devnet.solana.com",
		intent.Hash{3}.String(): intent.Hash{3}.String(),
	} {
		s := newShell(t)
		s.env = []string{"PARADOX_CLOCK_NTP=,", "PARADOX_API_LISTEN=127.0.0.1:0", "PARADOX_P2P_LISTEN=/ip4/127.0.0.1/tcp/0"}
		f := s.someNetwork()
		must(t, f.Cluster.UnmarshalText([]byte(cluster)))
		server := serveTexts(t, map[string]string{"/network.json": string(f.JSON())})

		s.expect(0, want, "init", "--network", server.URL, "--yes")
		s.expect(2, want, "run")
		s.expect(4, want, "doctor")
	}
}

func TestInitAsksTheEndpoints(t *testing.T) {
	s := newShell(t)
	right, wrong := endpointOf(t, intent.Hash{3}), endpointOf(t, intent.Hash{4})
	f := s.someNetwork(wrong)
	server := serveTexts(t, map[string]string{"/network.json": string(f.JSON())})
	join := []string{"init", "--network", server.URL, "--hash", f.Hash().String()}

	s.expect(2, "another cluster", append(join, "--rpc", wrong)...)
	s.expectNoHome()

	var answer map[string]any
	must(t, json.Unmarshal([]byte(newShell(t).expect(0, "", append(join, "--json")...)), &answer))
	if got := fmt.Sprint(answer["needs_rpc"]); !strings.Contains(got, "another cluster") {
		t.Errorf("got needs_rpc %q, want it to say that the file's endpoint is of another cluster", got)
	}

	s.expect(0, "Next: paradox run", append(join, "--rpc", right)...)
	s.expect(0, fmt.Sprintf("chain.rpc = [%q]", right), "config")
}

func TestAHomeKeepsTheFileThatItFetched(t *testing.T) {
	s := newShell(t)
	f, other := s.someNetwork(), s.someNetwork()
	server := serveTexts(t, map[string]string{"/network.json": string(f.JSON()), "/other.json": string(other.JSON())})

	// A start that gets as far as the endpoint has its file and its keys.
	const started = "names no RPC endpoint"
	s.expect(2, started, "run", "--init", "--network", server.URL, "--hash", f.Hash().String())
	s.expect(2, started, "run", "--init", "--network", server.URL)
	s.expect(2, "another hash", "run", "--init", "--network", server.URL+"/other.json")
	s.expect(2, "another hash", "run", "--init", "--network", server.URL+"/other.json", "--hash", other.Hash().String())

	s.expect(2, started, "run", "--init", "--network", server.URL+"/removed.json")

	server.Close()
	s.expect(2, started, "run", "--init", "--network", server.URL, "--hash", f.Hash().String())
	s.expect(2, started, "run", "--init", "--network", server.URL)
}

// A container that has used a mounted network file has data, but no file in its home.
func TestAHomeDoesNotKeepTheFileOfAnotherNetwork(t *testing.T) {
	s, home := newShell(t), releasedHome(t, "5306189/settled.zip")
	must(t, os.Remove(filepath.Join(home, "network.json")))
	other := s.someNetwork()
	server := serveTexts(t, map[string]string{"/network.json": string(other.JSON())})

	staysUntouched(t, home, func() {
		s.expect(2, "belongs to another network",
			"run", "--init", "--home", home, "--network", server.URL, "--hash", other.Hash().String())
	})
}
