package api

import (
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/wire"
)

// leafs are the pages of what the fake knows.
func leafs(t testing.TB) map[string]string {
	_, key := testWallet(1)
	return map[string]string{"/round/7": "Height 7", "/wallet/" + key.String(): "Balances",
		"/wallet/" + key.String() + "/7": "Statement of height 7", "/intent/" + idOf(t, pay(t, 7)).String(): "Receipt"}
}

// Every page is text: what the network says, markup and marks that turn the direction included, stands there as such.
func TestPagesAreText(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	for path, says := range leafs(t) {
		r, b := fetch(t, h.URL+path)
		text := regexp.MustCompile(`<script src="/assets/(page|address).js" type="module">`).ReplaceAllString(string(b), "")
		if r.StatusCode != http.StatusOK || !strings.Contains(text, says) || !strings.Contains(text, testNet.Name) {
			t.Errorf("%s: got %d %s, want status %v, %q in it and %q in it", path, r.StatusCode, text, http.StatusOK, says, testNet.Name)
		}
		if r.Header.Get("Content-Security-Policy") != pagePolicy || r.Header.Get("Access-Control-Allow-Origin") != "" {
			t.Errorf("%s: got %v, want Content-Security-Policy %q and Access-Control-Allow-Origin %q", path, r.Header, pagePolicy, "")
		}

		for _, never := range []string{"<b>for</b>", "<script", "<style", "style=", "onclick", "http://", "https://", "javascript:"} {
			if strings.Contains(text, never) {
				t.Errorf("%s contains %q, want a page without it", path, never)
			}
		}
	}
	if _, b := fetch(t, h.URL+"/intent/"+idOf(t, pay(t, 7)).String()); !strings.Contains(string(b), "rent &lt;b&gt;for&lt;/b&gt; May") {
		t.Errorf("the memo is not there: got %s, want %q in it", b, "rent &lt;b&gt;for&lt;/b&gt; May")
	}
}

func TestHealthShowsWhatPeersSayAsText(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/health", nil)
	r.Header.Set("Accept", "text/html")

	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)

	if got, want := w.Body.String(), "paradox/1 &lt;script&gt;"; !strings.Contains(got, want) {
		t.Errorf("got %s, want %q in it", got, want)
	}
}

func TestAWalletsPageTellsWhatWaits(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	_, key := testWallet(1)
	_, b := fetch(t, h.URL+"/wallet/"+key.String())
	for _, want := range []string{"uncovered: needs &lt;90&gt;, has 60", "counts in height 8"} {
		if !strings.Contains(string(b), want) {
			t.Errorf("got %s, want %q in it", b, want)
		}
	}
}

// Operators approve a weight, so the page of the members has it.
func TestTheMembersPageHasTheWeightOfACandidate(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	if _, b := fetch(t, h.URL+"/members"); !strings.Contains(string(b), "Admit m5, with 1 vote") {
		t.Errorf("got %s, want the candidate and its vote in it", b)
	}
}

// A statement's page says all that its answer says, in the mint's own units.
func TestStatementPage(t *testing.T) {
	f := newFake(t)
	_, h := serve(t, f, 0)
	_, key := testWallet(1)
	_, other := testWallet(2)
	_, b := fetch(t, h.URL+"/wallet/"+key.String()+"/7?after=50")
	if want := (wire.Page{Limit: 50, After: "50"}); len(f.pages) != 1 || f.pages[0] != want {
		t.Errorf("got questions for %+v, want %+v", f.pages, want)
	}
	text := string(b)
	for _, says := range []string{">10<", "+ 0.000005<", "− 0.000003<", ">10.000002<", "+ 0<", "− 2.002<", ">7.998002<", key.String() + "/sword",
		"Paid 2 USDC to", "plus a fee of 0.002 USDC", `href="/wallet/` + other.String(),
		`href="/api/rounds/7/wallets/` + key.String(), `href="?after=50#intents"`} {
		if !strings.Contains(text, says) {
			t.Errorf("the page does not say %q: %s", says, text)
		}
	}
}

func TestPagesOfWhatIsNotThere(t *testing.T) {
	f := newFake(t)
	_, h := serve(t, f, 0)
	for path, status := range map[string]int{"/round/x": 400, "/wallet/x": 400, "/wallet/x/7": 400, "/wallet/" + testMint.String() + "/0": 400, "/intent/x": 400, "/find?q=%3Cscript%3E": 400, "/find": 400} {
		if r, b := fetch(t, h.URL+path); r.StatusCode != status || !strings.Contains(string(b), "Not here") || strings.Contains(string(b), "<script>") {
			t.Errorf("%s: got %d %s, want status %v, %q in it and no %q in it", path, r.StatusCode, b, status, "Not here", "<script>")
		}
	}
	f.mu.Lock()
	f.fail = wire.ErrNotFound
	f.mu.Unlock()
	for path := range leafs(t) {
		if r, _ := fetch(t, h.URL+path); r.StatusCode != http.StatusNotFound {
			t.Errorf("%s: %d, want %v", path, r.StatusCode, http.StatusNotFound)
		}
	}
}

func TestFind(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	_, key := testWallet(1)
	id := idOf(t, pay(t, 1)).String()
	client := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	for q, where := range map[string]string{"7": "/round/7", "%237": "/round/7", "+" + id + "+": "/intent/" + id, key.String(): "/wallet/" + key.String()} {
		r, err := client.Get(h.URL + "/find?q=" + q)
		if err != nil {
			t.Fatal(err)
		}
		r.Body.Close()
		if r.StatusCode != http.StatusSeeOther || r.Header.Get("Location") != where {
			t.Errorf("%s: got %d %s, want status %v and Location %q", q, r.StatusCode, r.Header.Get("Location"), http.StatusSeeOther, where)
		}
	}
}

// A page of something that is not there leaves the pages of its kind as they were, also for requests at the same time.
func TestNotFoundPageLeavesOthersIntact(t *testing.T) {
	f := newFake(t)
	_, h := serve(t, f, 0)
	for path, says := range leafs(t) {
		f.mu.Lock()
		f.fail = wire.ErrNotFound
		f.mu.Unlock()
		var wg sync.WaitGroup

		for range 4 {
			wg.Go(func() {
				r, err := http.Get(h.URL + path)
				if err != nil {
					t.Errorf("%s: %v", path, err)
					return
				}
				r.Body.Close()
				if r.StatusCode != http.StatusNotFound {
					t.Errorf("%s without its subject: got %d, want 404", path, r.StatusCode)
				}
			})
		}

		wg.Wait()
		f.mu.Lock()
		f.fail = nil
		f.mu.Unlock()
		if r, b := fetch(t, h.URL+path); r.StatusCode != http.StatusOK || !strings.Contains(string(b), says) {
			t.Errorf("%s after a page that was not found: got %d without %q, want 200 with it: %s", path, r.StatusCode, says, b)
		}
	}
}

// The wallet page is the same file for all users: it contains no names, and loads nothing from elsewhere.
func TestWalletPage(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	r, b := fetch(t, h.URL+"/wallet")
	if r.StatusCode != http.StatusOK || r.Header.Get("Content-Security-Policy") != pagePolicy || r.Header.Get("Access-Control-Allow-Origin") != "" {
		t.Errorf("got %d %v, want status %v, Content-Security-Policy %q and Access-Control-Allow-Origin %q", r.StatusCode, r.Header, http.StatusOK, pagePolicy, "")
	}

	for _, never := range []string{"http://", "https://", "style=", "<style", "onclick"} {
		if strings.Contains(string(b), never) {
			t.Errorf("the page has %q", never)
		}
	}
	if r, _ := fetch(t, h.URL+"/network.json"); r.StatusCode != http.StatusNotFound {
		t.Errorf("without a network file: got %d, want 404", r.StatusCode)
	}
}

// The page that checks receipts runs only scripts of this node, and loads nothing from elsewhere.
func TestReceiptPage(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	r, b := fetch(t, h.URL+"/receipt")
	page := string(b)
	if r.StatusCode != http.StatusOK || r.Header.Get("Content-Security-Policy") != pagePolicy {
		t.Errorf("got %d %v, want status %v and Content-Security-Policy %q", r.StatusCode, r.Header, http.StatusOK, pagePolicy)
	}
	if n := strings.Count(page, "<script"); n != 2 || !strings.Contains(page, `src="/assets/receipt.js"`) {
		t.Errorf("got %d scripts in %s, want receipt.js and address.js", n, page)
	}

	for _, never := range []string{"http://", "https://", "style=", "<style", "onclick"} {
		if strings.Contains(page, never) {
			t.Errorf("the page has %q", never)
		}
	}
}

// The description of the API names every operation and every shape, links only to shapes that it has, and loads nothing from elsewhere.
func TestReference(t *testing.T) {
	s, h := serve(t, newFake(t), 0)
	r, b := fetch(t, h.URL+"/api")
	page := string(b)
	if r.StatusCode != http.StatusOK || r.Header.Get("Content-Security-Policy") != pagePolicy {
		t.Fatalf("got status %d, headers %v, want %d and Content-Security-Policy %q", r.StatusCode, r.Header, http.StatusOK, pagePolicy)
	}

	for path, item := range s.OpenAPI().Paths {
		for _, op := range []*huma.Operation{item.Get, item.Post} {
			if op != nil && !strings.Contains(page, `id="`+op.OperationID+`"`) {
				t.Errorf("%s %s: not on the page; is its tag among the topics?", op.Method, path)
			}
		}
	}

	for _, link := range regexp.MustCompile(`href="#(\w+)"`).FindAllStringSubmatch(page, -1) {
		if !strings.Contains(page, `id="`+link[1]+`"`) {
			t.Errorf("the page links to %s, which it does not have", link[1])
		}
	}
	for _, never := range []string{"<script", `src="http`, `href="http`} {
		if strings.Contains(page, never) {
			t.Errorf("the page has %q", never)
		}
	}
}

// A tool that reads llms.txt learns the network, and every page of the node that it names is there.
func TestSummaryForTools(t *testing.T) {
	s, err := New(Config{Backend: newFake(t), Network: testNet, File: []byte("{}"), Clock: testClock})
	if err != nil {
		t.Fatal(err)
	}
	h := httptest.NewServer(s)
	t.Cleanup(func() { s.CloseStreams(); h.Close() })
	r, b := fetch(t, h.URL+"/llms.txt")
	text := string(b)
	if r.StatusCode != http.StatusOK || !strings.HasPrefix(text, "# "+testNet.Name) || !strings.Contains(text, testNet.Hash.String()) {
		t.Fatalf("got status %d and %q, want the network's name and hash", r.StatusCode, text)
	}

	links := regexp.MustCompile(`\]\(([^)]+)\)`).FindAllStringSubmatch(text, -1)
	if len(links) < 8 {
		t.Fatalf("got %d links, want 8 or more", len(links))
	}
	for _, link := range links {
		if page, elsewhere := strings.CutPrefix(link[1], "https://github.com/phantom-paradox/paradox/blob/main/"); elsewhere {
			if _, err := os.Stat("../../" + page); err != nil {
				t.Errorf("the text links to a page that the repository does not have: %v", err)
			}
			continue
		}
		if r, _ := fetch(t, h.URL+link[1]); r.StatusCode != http.StatusOK {
			t.Errorf("%s: got status %d, want 200", link[1], r.StatusCode)
		}
	}
}

func TestTheStatusPageNamesTheSuccessor(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	_, b := fetch(t, h.URL+"/")
	banner := regexp.MustCompile(`(?s)<section id="successor".*?</section>`).FindString(string(b))
	for _, want := range []string{sampleSuccessor().Name, sampleSuccessor().Hash.String(), "paradox wallet move"} {
		if !strings.Contains(banner, want) {
			t.Errorf("got banner %q, want %q in it", banner, want)
		}
	}
}
