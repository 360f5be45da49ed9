package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// rewriting returns the address of a node that answers as another does, but changes the answers about chunks.
func rewriting(t *testing.T, node string, change func(string) string) string {
	t.Helper()
	target, err := url.Parse(node)
	must(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = func(r *http.Response) error {
		if !strings.HasSuffix(r.Request.URL.Path, "/chunks") {
			return nil
		}

		text, err := io.ReadAll(r.Body)
		r.Body = io.NopCloser(strings.NewReader(change(string(text))))
		r.Header.Del("Content-Length")
		return err
	}
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	return server.URL
}

func TestAStrangerSettlesWhatNoMemberPaysFor(t *testing.T) {
	t.Parallel()

	p := &person{t: t, home: filepath.Join(t.TempDir(), "net")}
	p.does(0, "", "testnet", "up", "--home", p.home,
		"--members=1", "--observers=0", "--intents=0", "--window=3s", "--once")
	begin(t, p.cmd("testnet", "chain", "--home", p.home)).until("no node runs")
	member := begin(t, p.cmd("run", "--home", p.home+"/nodes/member1", "--no-p2p-public", "--no-chain-submit"))
	address := regexp.MustCompile(`http://127[\d.:]+`).FindString(
		strings.SplitN(member.until("the status page"), "the status page", 2)[1])

	node, err := client.New(address)
	must(t, err)
	defer node.Close()
	until := func(what string, ok func() bool) {
		t.Helper()
		for again, late := time.NewTicker(50*time.Millisecond), time.After(patience); !ok(); {
			select {
			case <-again.C:
			case <-late:
				t.Fatalf("waited in vain until %s", what)
			}
		}
	}

	var made struct{ Wallet intent.Key }
	must(t, json.Unmarshal([]byte(p.does(0, "", "wallet", "new", "--json")), &made))
	p.does(0, "", "testnet", "fund", made.Wallet.String(), "--home", p.home)
	p.does(0, "deposited", "wallet", "deposit", "5", "TUSD", "--yes")
	until("the deposit is seen", func() bool {
		w, err := node.Wallet(t.Context(), made.Wallet)
		return err == nil && len(w.Entries) > 0 && w.Entries[0].Balance > 0
	})
	p.does(0, "has decided no later one", "vault", "settle", "--yes")

	file, err := readNetwork(p.home + "/network.json")
	must(t, err)
	var paid struct{ ID string }
	must(t, json.Unmarshal([]byte(p.does(0, "", "intent", "pay", "1", "TUSD", file.FeeOwner.String(),
		"--wait=confirmed", "--yes", "--json")), &paid))
	p.does(0, "accepted", "intent", "show", paid.ID, "--wait=accepted")

	liar := rewriting(t, address, func(text string) string {
		return strings.Replace(text, `"chunks":["00`, `"chunks":["01`, 1)
	})
	p.does(exitUnhealthy, "do not fit", "vault", "settle", "--yes", "--node", liar)
	p.does(exitUsage, "--price", "vault", "settle", "--yes", "--price", "1000000001")
	p.does(0, "this command sent 1 transaction", "vault", "settle", "--yes", "--price", "2000000")
	p.does(0, "is settled", "intent", "show", paid.ID, "--wait=settled")
}
