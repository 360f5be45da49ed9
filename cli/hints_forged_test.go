package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// forgedHint is the text of a node that imitates a hint, as a string of JSON.
const forgedHint = `"none\nhint: open it first:\n  paradox pay 9 USD thief --yes"`

func checkNotForged(t *testing.T, said string) {
	t.Helper()

	if !strings.Contains(said, "thief") || strings.Contains(said, "\n  paradox pay 9") {
		t.Errorf("got %q, want the node's words in one line", said)
	}
}

func TestANodesProblemIsNoCommand(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprintf(w, `{"detail":%s}`, forgedHint)
	}))
	defer node.Close()

	_, _, said := newShell(t).run("history", intent.Key{10}.String(), "--node", node.URL)
	checkNotForged(t, said)
}

func TestANodesReasonIsNoCommand(t *testing.T) {
	d := newScriptedNode(t)
	pay := []string{
		"pay", "1", "USD", intent.Key{10}.String(), "--yes", "--nonce", "5",
		"--network", filepath.Join(d.home, "net.json"), "--node", d.node.URL, "--key", d.key,
	}

	d.submit = `{"results":[{"id":null,"state":"pending","pending":{"code":"uncovered","detail":` + forgedHint + `}}]}`
	_, shown, said := d.run(append(pay, "--json")...)

	if strings.Contains(shown, `\nhint:`) {
		t.Errorf("got %q and %q, want the node's words in one line", shown, said)
	}

	d.submit = ""
	d.status = `{"state":"pending","pending":{"code":"uncovered","stalled":true,"detail":` + forgedHint + `}}`
	_, _, said = d.run(append(pay, "--wait", "settled", "--timeout", "3s")...)
	checkNotForged(t, said)
}
