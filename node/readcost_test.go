//go:build !race

package node

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A readHome is a running oldHome with a shop, whose short history lies below all that others have done.
type readHome struct {
	*oldHome

	shop intent.Key
	// names replaces the parameters in a path.
	names *strings.Replacer
}

// newReadHome fills and finishes a home. One collector has all items, and one of those is sold again and again.
func newReadHome(empty *oldHome, wallets, heights, items int) *readHome {
	h := &readHome{oldHome: empty}
	h.shop = h.wallet(0, 1000).Public
	collector := h.wallet(1, 1<<50)
	traders := []*testWallet{h.wallet(2, 1<<50), h.wallet(3, 1<<50)}

	order := h.payment(collector, h.shop, "order")
	traded := h.issue(traders[0], traders[0].Public, "traded")
	h.settle(order, traded)

	first, err := ledger.ParseHeader(h.last.Body)
	h.must(err)

	for i := range items / 20 {
		list := h.sale(traders[i%2], traders[1-i%2], traded.Item)
		for k := range 20 {
			list = append(list, h.issue(collector, collector.Public, fmt.Sprintf("i%06d", 20*i+k)))
		}

		h.settle(list...)
	}

	for i := range heights {
		others := h.strangers((i+1)*wallets/heights - i*wallets/heights)
		h.settle(h.payment(collector, others[0], ""))
	}

	h.finish()

	h.names = strings.NewReplacer(
		"{$}", "", "{key}", h.shop.String(), "{collector}", collector.Public.String(), "{id}", h.idOf(order).String(),
		"{height}", "1", "{generation}", "0", "{cid}", first.Batch.String(), "{signature}", settlementOf(1),
		"{issuer}/{name}", traded.Item, "{item}", url.PathEscape(traded.Item), "{mint}", h.mint.String(),
		"{last items}", fmt.Sprintf("%s/i%06d", collector.Public, items-3), "{since}", fmt.Sprint(first.Time),
	)

	return h
}

func (h *readHome) get(path string) (status int, body []byte) {
	r, err := http.Get("http://" + h.nodes[1].api.Addr().String() + h.names.Replace(path))
	h.must(err)

	body, err = io.ReadAll(r.Body)
	h.must(err, r.Body.Close())

	return r.StatusCode, body
}

// routes returns the GET routes of the OpenAPI document, and those of the pages.
func (h *readHome) routes() (list []string) {
	var document struct{ Paths map[string]map[string]any }

	_, text := h.get("/openapi.json")
	h.must(json.Unmarshal(text, &document))

	for path, methods := range document.Paths {
		if methods["get"] != nil {
			list = append(list, path)
		}
	}

	site, err := os.ReadFile("api/pages/site.go")
	h.must(err)

	for _, found := range regexp.MustCompile(`"GET (/[^"]+)",`).FindAllSubmatch(site, -1) {
		list = append(list, string(found[1]))
	}

	return list
}

// A readCost is what one request takes. The allocated bytes show work on what is kept in memory.
type readCost struct{ reads, readBytes, allocated, answer float64 }

// costOf returns the least of some tries, which leaves out what the node does in the background.
func (h *readHome) costOf(path string) readCost {
	least := readCost{reads: math.Inf(1), readBytes: math.Inf(1), allocated: math.Inf(1)}

	for range 5 {
		var before, after runtime.MemStats

		runtime.ReadMemStats(&before)

		began := h.nodes[1].store.Traffic()
		status, body := h.get(path)
		ended := h.nodes[1].store.Traffic()

		runtime.ReadMemStats(&after)

		if status != http.StatusOK && path != "/health" { // A node without peers is unhealthy.
			h.t.Errorf("GET %s: got %d, %.200s, want an answer or a reason in unmeasuredReads", path, status, body)

			break
		}

		least.reads = min(least.reads, float64(ended.Reads-began.Reads))
		least.readBytes = min(least.readBytes, float64(ended.ReadBytes-began.ReadBytes))
		least.allocated = min(least.allocated, float64(after.TotalAlloc-before.TotalAlloc))
		least.answer = float64(len(body))
	}

	return least
}

// hasOutgrown reports whether a cost has grown by half more than its answer, and by more than a trifle.
func (c readCost) hasOutgrown(small readCost) bool {
	allowed := 1.5 * max(1, c.answer/small.answer)

	return c.reads > allowed*small.reads+4 || c.readBytes > allowed*small.readBytes+1024 ||
		c.allocated > allowed*small.allocated+(64<<10)
}

// readRequests has the requests for the routes whose plain path is not enough.
func readRequests() map[string][]string {
	const history = "/api/wallets/{key}/history"

	return map[string][]string{
		history: {
			history, history + "?format=csv&all=true", history + "?kind=pay&direction=in&memo=order&since={since}",
			history + "?kind=pay&direction=out&with={collector}", "/api/wallets/{mint}/history",
			"/api/wallets/{collector}/history?limit=3", "/api/wallets/{collector}/history?memo=order",
			"/api/wallets/{collector}/history?direction=in", "/api/wallets/{collector}/history?with={key}",
			"/api/wallets/{collector}/history?kind=deposit", "/api/wallets/{collector}/history?until={since}",
		},
		"/api/wallets/{key}":    {"/api/wallets/{key}", "/api/wallets/{collector}?after={last items}"},
		"/api/items/{item}":     {"/api/items/{item}?limit=1", "/api/items/{item}?after=3"},
		"/api/cards":            {"/api/cards?item={item}"},
		"/api/user/nonce":       {"/api/user/nonce?wallet={key}"},
		"/item/{issuer}/{name}": {"/item/{issuer}/{name}?after=3"},
		"/find":                 {"/find?q={signature}", "/find?q={cid}"},
		"/ipfs/{cid}":           {"/ipfs/{cid}?format=raw"},
	}
}

// unmeasuredReads has the routes and requests that may grow or that this home cannot answer, each with the reason.
func unmeasuredReads() map[string]string {
	return map[string]string{
		"/api/events":              "a stream of what is new",
		"/api/intents/{id}/events": "a stream of the answers of /api/intents/{id}",

		"/api/catalogues/files/{cid}":         "it reads one file by its name",
		"/catalogue/{issuer}":                 "it checks one offer for each price that it shows",
		"/api/faucet":                         "it is passed on to a faucet",
		"/api/sign-in":                        "it is for operators, and reads nothing that is stored",
		"/api/voids/{height}/{generation}":    "it reads one void by its key",
		"/api/vault/transactions/{signature}": "it asks Solana for one status",
		"/api/vault/wallets/{key}":            "it asks Solana for entries by their numbers, or by a bounded search",
		"/api/vault/wallets/{key}/items":      "it asks Solana for the wallet's own tokens",
	}
}

// The test is not parallel, and not for the race detector, because it counts the allocations of the process.
// TestACommandCostsWhatItShows in package cli does the same for the wallet's commands.
func TestAReadCostsWhatItReturns(t *testing.T) {
	defer http.DefaultClient.CloseIdleConnections()

	costs := map[string][]readCost{}
	unused := unmeasuredReads()

	for _, size := range []int{1, 10} {
		h := newReadHome(newOldHome(serial{t}, intent.Hash{2}), 100*size, 20*size, 80*size)
		h.run(withoutThinner)
		h.awaitIndexed(h.vault.Cut().Number)

		for _, route := range h.routes() {
			paths, ok := readRequests()[route]
			if !ok {
				paths = []string{route}
			}

			for _, path := range paths {
				if delete(unused, path); unmeasuredReads()[path] == "" {
					costs[path] = append(costs[path], h.costOf(path))
				}
			}
		}

		h.halt(1)
	}

	for _, path := range slices.Sorted(maps.Keys(costs)) {
		t.Logf("%s: %.0f", path, costs[path])

		if c := costs[path]; c[1].hasOutgrown(c[0]) {
			t.Errorf("GET %s: got %+v at ten times the size, want about %+v", path, c[1], c[0])
		}
	}

	if len(unused) > 0 || costs["/wallet/{key}"] == nil {
		t.Errorf("got %d requests and the unused reasons %v, want the pages among them and none", len(costs), unused)
	}
}
