package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// TestStatement: of a height that was named and of the newest, one's own and another's, over two pages.
func TestStatement(t *testing.T) {
	mint, other := intent.Key{1}, intent.Key{2}
	settled := 9

	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rest, ok := strings.CutPrefix(r.URL.Path, "/api/rounds/9/wallets/")
		switch {
		case r.URL.Path == "/api/status":
			fmt.Fprintf(w, `{"chain":{"height":%d,"events":"5"}}`, settled)
		case r.URL.Path == "/api/network":
			fmt.Fprintf(w, `{"name":"n","mints":[{"mint":%q,"symbol":"USDC","decimals":6}]}`, mint)
		case ok:
			list, next := fmt.Sprintf(`{"id":%q,"kind":"buy","direction":"out","mint":%q,"symbol":"USDC","amount":"1500000","fee":"1500","counterparty":%q,"item":"%s/sword"}`, intent.ID{1}, mint, other, other), `,"next":"1"`
			if r.URL.Query().Get("after") == "1" {
				list, next = fmt.Sprintf(`{"id":%q,"kind":"cancel","direction":"none"}`, intent.ID{2}), ""
				list += fmt.Sprintf(`,{"id":%q,"kind":"buy","direction":"out","item":%q,"quantity":"2500000"}`,
					intent.ID{3}, mint)
			}

			fmt.Fprintf(w, `{"wallet":%q,"height":9,"time":1800000000,"batch":"bafybatch","gained":["%s/sword"],"given":[],"balances":[{"mint":%q,"symbol":"USDC","before":"7000000",
				"deposited":"3000000","withdrawn":"0","opening":"10000000","in":"36893488147419103232","out":"1501500","landing":"250000","delta":"-1501500","closing":"8498500"}],"intents":[%s]%s}`, rest, other, mint, list, next)
		default:
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprint(w, `{"detail":"this node keeps no statements of heights before 3","remedy":"Ask another node."}`)
		}
	}))

	defer node.Close()
	s := newShell(t)
	s.expect(2, "paradox wallet new", "statement", "9", "--node", node.URL)
	s.expect(0, "", "wallet", "new")
	own := strings.TrimSpace(s.expect(0, "", "wallet", "address"))

	s.expect(0, "item    2.5 USDC", "statement", "--node", node.URL)
	out := s.expect(0, own, "statement", "--node", node.URL)
	for _, want := range []string{"height  9, 2027-01-15 08:00:00 UTC", "before      7 USDC", "deposited   3 USDC", "opening     10 USDC", "in          36893488147419103232\n",
		"out         1.5015 USDC", "earned      0.25 USDC", "closing     8.4985 USDC", "gained " + other.String() + "/sword", "1.5 USDC", "none       cancel  -", intent.ID{2}.String()} {
		if !strings.Contains(out, want) {
			t.Errorf("got\n%s\nwant %q in it", out, want)
		}
	}
	for line := range strings.Lines(out) {
		if len(line) > 100 {
			t.Errorf("%d columns, want 100 at most: %s", len(line), line)
		}
	}

	s.expect(0, other.String(), "statement", "9", other.String(), "--node", node.URL)
	out = s.expect(0, `"closing":"8498500"`, "statement", "9", other.String(), "--node", node.URL, "--json")
	if got := strings.Count(out, `"kind"`); got != 3 || strings.Contains(out, "next") {
		t.Errorf("got %d intents, want the 3 of both pages, and no next page: %s", got, out)
	}
	s.expect(2, "no statements of heights before 3. Ask another node", "statement", "2", other.String(), "--node", node.URL)
	s.expect(2, "the first one is 1", "statement", "0", other.String(), "--node", node.URL)
	s.expect(2, "the address", "statement", "9", "no-address", "--node", node.URL)
	s.expect(2, "height", "statement", "nine", other.String(), "--node", node.URL)
	settled = 0
	s.expect(1, "no height has settled yet", "statement", "--node", node.URL)
	node.Close()
	s.expect(3, "is a node running there", "statement", "9", other.String(), "--node", node.URL)
}

// What a node says steers no terminal, and forges no line.
func TestWhatOthersSaidIsText(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/api/network":
			fmt.Fprint(w, `{"name":"n"}`)
		case "/api/status":
			fmt.Fprint(w, "{\"version\":\"\\u001b[2Jv\",\"network\":\"\\u202en\",\"peers\":1,\"synced\":true,\"chain\":{\"events\":\"5\"}}")
		case "/api/rounds/9/wallets/" + (intent.Key{2}).String():
			fmt.Fprintf(w, `{"wallet":%q,"height":9,"batch":"b\n  closing     7","gained":["a\tb\u009b"],
				"balances":[{"symbol":"X\n","deposited":"1"}]}`, intent.Key{2})
		default:
			w.WriteHeader(http.StatusTeapot)
			fmt.Fprint(w, `{"detail":"\u001b]0;title\u0007"}`)
		}
	}))

	defer node.Close()
	s := newShell(t)
	for _, args := range [][]string{{"status"}, {"statement", "9", intent.Key{2}.String()}, {"statement", "8", intent.Key{2}.String()}, {"peers"}} {
		_, out, err := s.run(append(args, "--node", node.URL)...)
		text := out + err
		if !strings.Contains(text, "\ufffd") || strings.ContainsAny(text, "\x1b\x07\u202e\u009b") {
			t.Errorf("%q: got %q, want its control characters replaced by U+FFFD", args, text)
		}
		if never := "\n  closing     7"; strings.Contains(text, never) {
			t.Errorf("%q: got %q, want no line made by the node's text, %q", args, text, never)
		}
	}
}

func TestWhatSettlingCostsAndEarns(t *testing.T) {
	s := &client.StatusSettling{Lamports: 490_000_000, Since: 1_800_000_000, Spent: 10_000_000, Lasts: 49*3600 + 5}
	want := "0.49 SOL left, enough for 49h; since 2027-01-15 08:00:00 UTC spent 0.01 SOL"
	if got := settlingText(s); got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	s.Earned = []client.Earning{{Symbol: "USDC", Decimals: 6, Amount: "1500000"}, {Symbol: "GEM", Amount: "36893488147419103232"}}
	if got, want := settlingText(s), want+", earned 1.5 USDC and 36893488147419103232"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := landingRow("-7"); got != [2]string{"settlers", "7"} {
		t.Errorf("of the fee owner: got %q, want 7 for settlers", got)
	}
}
