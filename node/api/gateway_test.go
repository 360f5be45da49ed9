package api

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

const pageBlock = "<html><script></script>"

var pageCID = ledger.BlockCID([]byte(pageBlock)).String()

func newGatewayServer(tb testing.TB) *Server {
	tb.Helper()

	read := func(_ context.Context, id cid.Cid) ([]byte, error) {
		if id.String() != pageCID {
			return nil, wire.ErrNotFound
		}

		return []byte(pageBlock), nil
	}

	s, err := New(Config{Backend: newFake(tb), Network: testNet, Clock: testClock, Blocks: read})
	if err != nil {
		tb.Fatal(err)
	}

	return s
}

// askGateway makes a browser's request with one more header. It checks that the answer cannot be shown as a page.
func askGateway(t *testing.T, s *Server, method, target, header string) *httptest.ResponseRecorder {
	t.Helper()

	r := httptest.NewRequest(method, "/ipfs/"+strings.Replace(target, "CID", pageCID, 1), nil)
	r.RemoteAddr = "127.0.0.1:9"
	r.Header.Set("Accept", "text/html,*/*")

	if name, value, ok := strings.Cut(strings.Replace(header, "CID", pageCID, 1), ": "); ok {
		r.Header.Add(name, value)
	}

	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)

	h := w.Header()
	isProblem := h.Get("Content-Type") == problemType && h.Get("Cache-Control") == "no-store" && json.Valid(w.Body.Bytes())
	isBlock := (h.Get("Content-Type") == typeBlock || w.Code == http.StatusNotModified) &&
		strings.HasPrefix(h.Get("Content-Disposition"), `attachment; filename="baf`) &&
		strings.HasSuffix(h.Get("Cache-Control"), "immutable")

	if isProblem != (w.Code >= 400) || isBlock == isProblem || h.Get("X-Content-Type-Options") != "nosniff" {
		t.Errorf("%s: got %d with %v, want an immutable attachment or an uncached problem", target, w.Code, h)
	}

	return w
}

func TestTheGatewayServesOnlyRawBlocks(t *testing.T) {
	s := newGatewayServer(t)

	for _, c := range []struct {
		target, header string
		status         int
		body           string
	}{
		{"CID?format=raw&filename=a.html&download=false", "", 200, pageBlock},
		{"CID", "Accept: " + typeCAR + ", " + typeBlock + ";q=0.5", 200, pageBlock},
		{"CID?format=raw", "Accept: " + typeCAR, 200, pageBlock},
		{"CID?format=raw", "Range: bytes=1-4", 206, "html"},
		{"CID?format=raw", "Range: bytes=0-0,2-2", 200, pageBlock},
		{"CID?format=raw", "Range: bytes=900-", 416, "range"},
		{"CID?format=raw", `If-None-Match: "CID.raw"`, 304, ""},
		{"CID?format=raw", `If-Match: "other"`, 412, "condition"},
		{probeCID + "?format=raw", "", 200, ""},
		{"bafkqaatine?format=raw", "", 404, "no such block"},
		{"CID", "", 400, "only raw blocks"},
		{"CID", "Accept: " + typeBlock + ";q=0", 400, "only raw blocks"},
		{"CID?format=car&dag-scope=block", "Accept: " + typeBlock, 400, "/api/batches/CID?format=car"},
		{"CID/previous?format=raw", "", 400, "no path"},
		{"?format=raw", "", 400, "one CID"},
		{"nonsense?format=raw", "", 400, "not a valid CID"},
	} {
		w := askGateway(t, s, http.MethodGet, c.target, c.header)
		if got := w.Body.String(); w.Code != c.status || !strings.Contains(got, c.body) || (w.Code < 400 && got != c.body) {
			t.Errorf("%s with %q: got %d %q, want %d %q", c.target, c.header, w.Code, got, c.status, c.body)
		}
	}

	if w := askGateway(t, s, http.MethodHead, "CID?format=raw", ""); w.Code != http.StatusOK || w.Body.Len() != 0 {
		t.Errorf("HEAD: got %d %q, want 200 without a body", w.Code, w.Body)
	}
}

func TestBlocksUseTheClientsLimitForFiles(t *testing.T) {
	s := newGatewayServer(t)

	for i := range clientRequestBurst + 1 {
		w := forward(s, http.MethodGet, "/ipfs/"+pageCID+"?format=raw", "192.0.2.1", "")
		if isLimited := w.Header().Get("Retry-After") != ""; isLimited != (i == clientRequestBurst) {
			t.Fatalf("request %d: got %d, want 429 after %d", i, w.Code, clientRequestBurst)
		}
	}

	if got := forward(s, http.MethodGet, "/api/status", "192.0.2.1", "").Code; got != http.StatusOK {
		t.Errorf("the API: got %d, want 200", got)
	}
}

func FuzzGatewayRequest(f *testing.F) {
	s := newGatewayServer(f)

	f.Add(pageCID[1:], "raw", "Range: bytes=-1")
	f.Add(pageCID[1:], "", "Accept: "+typeBlock+";q=")
	f.Fuzz(func(t *testing.T, id, format, header string) {
		askGateway(t, s, http.MethodGet, "b"+url.PathEscape(id)+"?format="+url.QueryEscape(format), header)
	})
}
