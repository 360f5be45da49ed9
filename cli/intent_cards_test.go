package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestCommandsShowACardBeforeTheySign(t *testing.T) {
	d := newScriptedNode(t)
	item := d.me.String() + "/sword"
	ask := d.says(0, "", "intent", "ask", item, "11", "USD", "--offline", "--nonce", "1", "--yes")
	signed, err := intent.ParseJSON([]byte(ask), d.net)
	must(t, err)

	id, err := signed.ID(d.net)
	must(t, err)

	d.setStatus(fmt.Sprintf(`{"id":"ID","state":"pending","intent":%s}`, ask))

	d.onlyID = id.String()
	mux := http.NewServeMux()
	mux.HandleFunc("/", d.serve)
	mux.HandleFunc("/api/cards", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"has_catalogues":true,"cards":[{"item":%q,"changed":1,"terms_changed":1,`+
			`"card":{"name":"Sword\norigin","domain":"studio.example","terms":"A fee."}}]}`, r.FormValue("item"))
	})

	withCards := httptest.NewServer(mux)
	defer withCards.Close()

	const want = "listed by studio.example\nterms    A fee.\nwarning  The issuer changed this item's terms on 1970-01-01."

	for _, line := range []string{
		fmt.Sprintf("intent buy %s --from %s", id, intent.Key{8}), "intent ask sword 1 USD --nonce 9", "intent issue sword",
		"bid place " + item + " 1 USD", "auction open sword 1 USD",
	} {
		args := append(strings.Fields(line), "--key", d.key, "--network", d.founder.path, "--node")

		_, out, got := d.run(append(args, withCards.URL)...)
		if out != "" || !strings.Contains(got, want) || strings.Count(got, "\norigin") != 1 {
			t.Errorf("%s: got %q and %q, want one origin and %q on standard error", line, out, got, want)
		}

		if _, _, got := d.run(append(args, d.node.URL)...); strings.Contains(got, "terms") {
			t.Errorf("%s: got %q from a node without cards, want nothing about terms", line, got)
		}
	}
}

func TestCataloguesDoNotChangeTheAsksThatAScriptReads(t *testing.T) {
	d := newScriptedNode(t)
	item := d.me.String() + "/sword"
	ask := d.says(0, "", "intent", "ask", item, "11", "USD", "--offline", "--nonce", "1", "--yes")

	list := func(hasCatalogues bool) (stdout, stderr string) {
		mux := http.NewServeMux()
		mux.HandleFunc("/api/network", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"hash":%q}`, d.net.Hash)
		})
		mux.HandleFunc("/api/asks", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"asks":[{"id":%q,"intent":%s}]}`, intent.ID{1}, ask)
		})
		mux.HandleFunc("/api/cards", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"has_catalogues":%t,"cards":[{"item":%q}]}`, hasCatalogues, item)
		})

		node := httptest.NewServer(mux)
		defer node.Close()

		_, stdout, stderr = d.run("asks", "--network", d.founder.path, "--node", node.URL)

		return stdout, stderr
	}

	want, _ := list(false)
	if got, said := list(true); got != want || !strings.Contains(said, item+": not listed here") {
		t.Errorf("got %q and %q, want %q, and the origin on standard error", got, said, want)
	}

	d.terminal = true

	if got, said := list(true); !strings.Contains(got, "  origin  not listed here") || said != "" {
		t.Errorf("at a terminal: got %q and %q, want the origin in the table alone", got, said)
	}
}
