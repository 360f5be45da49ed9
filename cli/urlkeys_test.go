package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestARelayTakesANodesRouteInItsQuery(t *testing.T) {
	batch := ledger.BlockCID(nil).String()

	relay := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.RequestURI)
	}))
	defer relay.Close()

	s := newShell(t)
	s.expect(exitOK, "/relay?path=/api/batches/"+batch, "batch", "show", batch, "--node", relay.URL+"/relay?path=")
}

func TestNoMessageHasTheKeyOfAnAddress(t *testing.T) {
	s := newShell(t)
	home := s.nodeHome(s.networkFile())
	server := serveTexts(t, map[string]string{"/SECRET/junk": "junk", "/api/status": "junk"})
	keyed := strings.Replace(server.URL, "//", "//me:SECRET@", 1)

	for _, args := range [][]string{
		{"status", "--node", keyed},
		{"snapshot", "import", keyed + "/SECRET/junk?token=SECRET"},
		{"snapshot", "import", keyed + "/SECRET/absent?token=SECRET"},
		{"snapshot", "import", keyed + "/%zz?token=SECRET"},
		{"batch", "verify", "--gateway", server.URL, keyed + "/SECRET?token=SECRET"},
		{"batch", "verify", "CID", "--gateway", keyed, keyed + "/SECRET?token=SECRET"},
		{"config", "--ipfs-gateways", server.URL, keyed + "/SECRET?token=SECRET"},
	} {
		_, out, errs := s.run(append(args, "--home", home)...)

		got := out + errs
		if strings.Contains(got, "SECRET") || (!strings.Contains(got, server.URL) && !strings.Contains(got, "%zz")) {
			t.Errorf("%v: got %s, want the server or the fault without the key", args, got)
		}
	}
}

func TestANodeIsNamedByItsHost(t *testing.T) {
	s := newShell(t)
	home := s.nodeHome(s.networkFile())
	debts := filepath.Join(home, "debts.csv")
	must(t, os.WriteFile(debts, fmt.Appendf(nil, "%s,%s,5", payeeOf(1), payeeOf(2)), 0o600))

	gone := httptest.NewServer(nil)
	gone.Close()

	junk := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "junk") }))
	defer junk.Close()

	empty := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") }))
	defer empty.Close()

	commands := [][]string{
		{"status", "--node"}, {"health", "--node"}, {"history", payeeOf(1).String(), "--node"},
		{"clearing", "status", debts, "--node"}, {"clearing", "status", debts, "--network"},
		{"status", "--wait=1ms", "--node", empty.URL, "--with"}, {"wallet", "fund", "--to", payeeOf(1).String()},
	}
	forms := []string{
		"http://HOST/SECRET", "http://me:SECRET@HOST/SECRET", "http://HOST/r?key=SECRET&path=", "ftp://HOST/SECRET",
	}

	for _, server := range []*httptest.Server{gone, junk, empty} {
		host := server.Listener.Addr().String()

		for _, form := range forms {
			for _, command := range commands {
				args := append(slices.Clone(command), strings.Replace(form, "HOST", host, 1), "--home", home)

				if _, out, errs := s.run(args...); strings.Contains(out+errs, "SECRET") {
					t.Errorf("%v: got %s%s, want no key", args, out, errs)
				}
			}
		}

		_, _, errs := s.run("clearing", "status", debts, "--home", home, "--node", host+"/SECRET")
		if server != empty && (strings.Contains(errs, "SECRET") || !strings.Contains(errs, host)) {
			t.Errorf("got %s, want the host %s without the key", errs, host)
		}
	}
}

func TestLinksLeadOnlyToANodeWhoseURLHasNoKey(t *testing.T) {
	for address, want := range map[string]string{
		"https://node.invalid/":             "https://node.invalid",
		"https://guest:word@node.invalid":   "",
		"https://node.invalid/paradox":      "",
		"https://node.invalid/?key=k&path=": "",
	} {
		node, err := client.New(address)
		must(t, err)

		k := &intentSubmitter{node: node}
		page := k.walletPage(t.Context())

		if got := k.linkedNode(); got != want || strings.TrimSuffix(page, "/wallet") != want {
			t.Errorf("%s: got %q and the page %q, want both at %q", address, got, page, want)
		}
	}
}

func TestAFaucetsQueryIsNotTreatedAsASecret(t *testing.T) {
	const faucet = "https://faucet.invalid/give?network=demo"

	newShell(t).expect(exitOK, faucet, "config", "--api-faucet", faucet)
}
