package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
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

func TestALinkKeepsThePasswordThatOpensItsNode(t *testing.T) {
	const want = "https://guest:word@node.invalid/paradox"

	node, err := client.New(want)
	must(t, err)

	var k intentSubmitter

	k.node = node
	if got := k.linkedNode(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAFaucetsQueryIsNotTreatedAsASecret(t *testing.T) {
	const faucet = "https://faucet.invalid/give?network=demo"

	newShell(t).expect(exitOK, faucet, "config", "--api-faucet", faucet)
}
