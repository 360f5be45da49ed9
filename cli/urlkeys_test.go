package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestANodeGetsTheKeyInTheQueryOfItsAddress(t *testing.T) {
	s := newShell(t)
	f := s.someNetwork(endpointOf(t, intent.Hash{3}))
	batch := ledger.BlockCID(nil).String()
	texts := map[string]string{
		"/network.json": string(f.JSON()), "/api/network": fmt.Sprintf(`{"hash":%q}`, f.Hash()),
		"/api/batches/" + batch: "the batch",
	}

	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("token") != "SECRET" {
			w.WriteHeader(http.StatusUnauthorized)
		}

		fmt.Fprint(w, texts[r.URL.Path])
	}))
	defer node.Close()

	address := node.URL + "/?token=SECRET"
	s.expect(exitOK, "the batch", "batch", "show", batch, "--node", address)
	s.expect(exitOK, "the batch", "batch", "show", batch, "--network", address, "--hash", f.Hash().String())
}

func TestNoMessageHasTheKeyOfAnAddress(t *testing.T) {
	s := newShell(t)
	home := s.nodeHome(s.networkFile())
	server := serveTexts(t, map[string]string{"/SECRET/junk": "junk", "/api/status": "junk"})
	keyed := strings.Replace(server.URL, "//", "//me:SECRET@", 1)

	for _, args := range [][]string{
		{"status", "--node", keyed + "?token=SECRET"},
		{"snapshot", "import", keyed + "/SECRET/junk?token=SECRET"},
		{"snapshot", "import", keyed + "/SECRET/absent?token=SECRET"},
		{"snapshot", "import", keyed + "/%zz?token=SECRET"},
		{"config", "--api-faucet", keyed + "?token=SECRET"},
	} {
		_, out, errs := s.run(append(args, "--home", home)...)

		got := out + errs
		if strings.Contains(got, "SECRET") || (!strings.Contains(got, server.URL) && !strings.Contains(got, "%zz")) {
			t.Errorf("%v: got %s, want the server or the fault without the key", args, got)
		}
	}
}

func TestALinkForOthersLacksTheKeysOfTheNode(t *testing.T) {
	node, err := client.New("https://me:SECRET@node.invalid/paradox?token=SECRET")
	must(t, err)

	var k intentSubmitter

	k.node = node
	if got, want := k.linkedNode(), "https://node.invalid/paradox"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
