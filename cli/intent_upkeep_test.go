package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
)

func TestAnUnsoldAskStopsNoPayout(t *testing.T) {
	t.Parallel()

	var ask struct{ ID string }

	n := newPayingNetwork(t, "--window=5s")
	bob := n.sessionKey("bob")

	n.must("intent", "issue", "axe", "--wait=settled", "-y")
	n.good(json.Unmarshal([]byte(n.must("intent", "ask", "axe", "1", "TUSD", "-y", "--json")), &ask))

	var kept struct{ ID string }

	n.must("intent", "issue", "bow", "--wait=settled", "-y")
	n.good(json.Unmarshal([]byte(n.must("intent", "ask", "bow", "1", "TUSD", "-y", "--json")), &kept))

	var rows strings.Builder
	for row := range 1030 {
		fmt.Fprintf(&rows, "%s,0.%06d,prize-%d\n", bob.address, 5000+row, row)
	}

	prizes := n.write("prizes.csv", "address,amount,reference\n%s", rows.String())
	n.says(t, 0, []string{`{"displaced":{"id":"` + ask.ID, kept.ID}, "payout", prizes, "--mint=TUSD", "-y", "--json")
	n.says(t, 0, []string{kept.ID + " is pending", "new nonce"}, "intent", "show", kept.ID)
	n.must("intent", "buy", kept.ID, "--key", bob.file, "-y")
	n.says(t, 0, []string{kept.ID + " is settled"}, "intent", "show", kept.ID, "--wait=settled")
	n.must("receipt", "verify", kept.ID)
	n.says(t, 0, []string{"/axe"}, "asks")
	n.must("intent", "cancel", ask.ID, "--wait=settled", "-y")
	n.says(t, 0, []string{"Nothing is offered"}, "asks")

	n.good(json.Unmarshal([]byte(n.must("intent", "ask", "axe", "1", "TUSD", "-y", "--json")), &ask))
	n.must("intent", "buy", ask.ID, "--key", bob.file, "--wait=confirmed", "-y")
	n.says(t, 0, []string{"is not a second buy"}, "intent", "buy", ask.ID, "--key", bob.file, "-y")
	n.good(os.RemoveAll(filepath.Join(n.home, "outbox", n.file.Hash().String(), bob.address)))
	n.says(t, 1, []string{"sold"}, "intent", "buy", ask.ID, "--key", bob.file, "-y")
}

func TestLinksNameTheHostsPublicPage(t *testing.T) {
	const want = "https://testnet.example/wallet"

	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(client.Status{Join: &client.StatusJoin{Wallet: want}})
	}))
	defer host.Close()

	node, err := client.New(host.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()

	if got := (&intentSubmitter{node: node}).walletPage(t.Context()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
