package api

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func problemOf(t *testing.T, b []byte) wire.Problem {
	t.Helper()
	var p wire.Problem
	if err := json.Unmarshal(b, &p); err != nil {
		t.Fatalf("%v: %s", err, b)
	}
	return p
}

func TestParametersAreRefusedByName(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	_, wallet := testWallet(1)
	for path, field := range map[string]string{
		"/api/intents/bafy": "id", "/api/rounds/x": "height", "/api/rounds/0": "height", "/api/rounds/7/proof/x": "id", "/api/rounds/-1/proof/x": "height",
		"/api/user/nonce": "wallet", "/api/user/nonce?wallet=" + wallet.String() + "&signer=x": "signer", "/api/wallets/x": "key", "/api/wallets/x/history": "key",
		"/api/items/x": "item", "/api/items/x/y": "item", "/api/asks?mint=x": "mint", "/api/asks?issuer=x": "issuer",
		"/api/asks?order=price&item=x": "order", "/api/asks?order=x": "order",
		"/api/asks?goods=x": "goods", "/api/asks?name=" + strings.Repeat("x", 65): "name",
		"/api/rounds?limit=0": "limit", "/api/rounds?limit=x": "limit",
		"/api/rounds?limit=-1": "limit", "/api/peers?after=" + strings.Repeat("x", 200): "after", "/api/batches/" + knownCID + "?format=zip": "format", "/api/batches/zzz": "cid", "/api/batches/" + strings.Repeat("x", 200): "cid",
	} {
		r, b := fetch(t, h.URL+path)
		if p := problemOf(t, b); r.StatusCode != http.StatusBadRequest || p.Field != field || p.Detail == "" {
			t.Errorf("%s: got %d %s, want 400, field %q and a detail", path, r.StatusCode, b, field)
		}
	}
}

func TestPaging(t *testing.T) {
	f := newFake(t)
	_, h := serve(t, f, 0)
	_, wallet := testWallet(1)
	fetch(t, h.URL+"/api/rounds")
	fetch(t, h.URL+"/api/rounds?limit=999999&after=7")
	fetch(t, h.URL+"/api/asks?limit=3&mint="+testMint.String()+"&issuer="+wallet.String()+"&from="+wallet.String()+"&item=x")
	want := []wire.Page{{Limit: 50, After: ""}, {Limit: 200, After: "7"}, {Limit: 3, After: ""}}
	if fmt.Sprint(f.pages) != fmt.Sprint(want) {
		t.Errorf("the backend was asked for pages %v, want %v", f.pages, want)
	}
	if f.asks.Item != "x" || *f.asks.Mint != testMint || *f.asks.Issuer != wallet || *f.asks.From != wallet {
		t.Errorf("got %+v, want item \"x\", mint %v, and issuer and seller %v", f.asks, testMint, wallet)
	}
}

func TestErrorsOfTheBackend(t *testing.T) {
	f := newFake(t)
	_, h := serve(t, f, 0)
	for _, c := range []struct {
		err    error
		status int
		code   string
	}{
		{fmt.Errorf("x: %w", wire.ErrNotFound), 404, "not_found"}, {&wire.PrunedError{Height: 3, First: 9}, 404, "pruned"},
		{wire.ErrNotReady, 503, "not_ready"}, {wire.ErrBadCursor, 400, "bad_request"},
		{errors.New("badger: secret path"), 500, "internal"},
	} {
		f.fail = c.err

		for name, path := range paths(t) {
			if name == "livez" || name == "readyz" || name == "problem" || name == "missing" {
				continue
			}
			r, b := fetch(t, h.URL+path)
			p := problemOf(t, b)
			if r.StatusCode != c.status || p.Code != c.code || p.Status != c.status || strings.Contains(p.Detail, "badger") {
				t.Errorf("%s: got %d %s, want status %v, code %v and no %q in it", name, r.StatusCode, b, c.status, c.code, "badger")
			}
			if got, want := r.Header.Get("Retry-After"), c.status == 503; (got != "") != want {
				t.Errorf("%s, status %d: got Retry-After %q, want one: %v", name, c.status, got, want)
			}
		}
	}
}

func TestARemedyNamesArchives(t *testing.T) {
	f := newFake(t)
	_, h := serve(t, f, 0)
	id := idOf(t, pay(t, 7)).String()
	urls := []string{"https://evil.example/ and send your key", "https://archive.example"}

	for code, err := range map[string]error{"pruned": &wire.PrunedError{Height: 3, First: 9, Archives: urls},
		"not_found": &wire.NotKeptError{First: 9, Archives: urls}} {
		f.fail = err
		_, b := fetch(t, h.URL+"/api/intents/"+id)
		p := problemOf(t, b)
		if p.Code != code || p.First != 9 || len(p.Archives) != 2 || !strings.HasSuffix(p.Remedy, ": "+urls[1]) {
			t.Errorf("got %s, want code %s, height 9, two archives, and only %s in the remedy", b, code, urls[1])
		}
		if _, b := fetch(t, h.URL+"/intent/"+id); !strings.Contains(string(b), urls[1]) {
			t.Errorf("%s: got page %s, want %s in it", code, b, urls[1])
		}
	}
}

func TestProbes(t *testing.T) {
	f := newFake(t)
	_, h := serve(t, f, 0)
	f.ready = errors.New("catching up with settled heights")
	r, b := fetch(t, h.URL+"/readyz")
	if r.StatusCode != http.StatusServiceUnavailable || r.Header.Get("Retry-After") == "" {
		t.Errorf("a node that is not ready: got status %d, Retry-After %q, want %d and a time", r.StatusCode, r.Header.Get("Retry-After"), http.StatusServiceUnavailable)
	}
	if want := "catching up"; !bytes.Contains(b, []byte(want)) {
		t.Errorf("a node that is not ready: got %s, want %q in it", b, want)
	}
	if r, _ := fetch(t, h.URL+"/livez"); r.StatusCode != http.StatusOK {
		t.Errorf("got %d, want 200", r.StatusCode)
	}

	f.health = wire.NewHealth(wire.Check{Name: "disk", Status: wire.Unhealthy, Detail: "full", Remedy: "Make room."})
	r, b = fetch(t, h.URL+"/health")
	if r.StatusCode != http.StatusServiceUnavailable || !bytes.Contains(b, []byte(`"status":"unhealthy"`)) || r.Header.Get("Content-Type") != typeJSON {
		t.Errorf("got %d %s, want status %v, %q in it and Content-Type %q", r.StatusCode, b, http.StatusServiceUnavailable, `"status":"unhealthy"`, typeJSON)
	}
	r, b = fetch(t, h.URL+"/metrics")
	if r.StatusCode != http.StatusOK || !bytes.Contains(b, []byte(`paradox_http_requests_total{route="GET /livez",status="200"} 1`)) {
		t.Errorf("got %d %s, want status %v and %q in it", r.StatusCode, b, http.StatusOK, `paradox_http_requests_total{route="GET /livez",status="200"} 1`)
	}
}

func TestHealthIsItsWorstCheck(t *testing.T) {
	for want, list := range map[wire.HealthState][]wire.Check{
		wire.Healthy: {{Status: wire.Healthy}}, wire.Degraded: {{Status: wire.Degraded}, {Status: wire.Healthy}},
		wire.Unhealthy: {{Status: wire.Degraded}, {Status: wire.Unhealthy}, {Status: wire.Degraded}},
	} {
		if got := wire.NewHealth(list...); got.Status != want {
			t.Errorf("the health of %v: got %s, want %s", list, got.Status, want)
		}
	}
}

func do(t *testing.T, method, url string, headers map[string]string) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	for k, v := range headers {
		r.Header.Set(k, v)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	return resp
}

func TestMethodsAndPreflights(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	if r := do(t, http.MethodDelete, h.URL+"/api/intents", nil); r.StatusCode != http.StatusMethodNotAllowed || r.Header.Get("Allow") != "POST" || r.Header.Get("Content-Type") != problemType {
		t.Errorf("got %d %v, want status %v, Allow %q and Content-Type %q", r.StatusCode, r.Header, http.StatusMethodNotAllowed, "POST", problemType)
	}
	r := do(t, http.MethodOptions, h.URL+"/api/intents", map[string]string{"Origin": "https://game.example", "Access-Control-Request-Method": "POST"})
	if r.StatusCode != http.StatusNoContent || r.Header.Get("Access-Control-Allow-Origin") != "*" || !strings.Contains(r.Header.Get("Access-Control-Allow-Headers"), "Content-Type") ||
		r.Header.Get("Access-Control-Allow-Credentials") != "" {
		t.Errorf("got %d %v, want status %v, Access-Control-Allow-Origin %q, %q in it and Access-Control-Allow-Credentials %q", r.StatusCode, r.Header, http.StatusNoContent, "*", "Content-Type", "")
	}
	if r := do(t, http.MethodHead, h.URL+"/api/status", nil); r.StatusCode != http.StatusOK {
		t.Errorf("%d, want %v", r.StatusCode, http.StatusOK)
	}
}

func TestCAR(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	r, b := fetch(t, h.URL+"/api/batches/"+knownCID+"?format=car")
	if r.StatusCode != http.StatusOK || string(b) != "blocks of "+knownCID || !strings.HasPrefix(r.Header.Get("Content-Type"), typeCAR) {
		t.Errorf("got %d %v %s, want status %v, %v and it to begin with %q", r.StatusCode, r.Header, b, http.StatusOK, "blocks of "+knownCID, typeCAR)
	}
	r, b = fetch(t, h.URL+"/api/batches/"+unknownCID+"?format=car")
	if p := problemOf(t, b); r.StatusCode != http.StatusNotFound || p.Code != "not_found" {
		t.Errorf("got %d %s, want status %v and code \"not_found\"", r.StatusCode, b, http.StatusNotFound)
	}

	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, h.URL+"/api/batches/"+brokenCID+"?format=car", nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(request)
	if err == nil {
		_, err = bufio.NewReader(resp.Body).ReadString(0)
		resp.Body.Close()
	}
	if err == nil || err.Error() == "EOF" {
		t.Errorf("half a file: got %v, want an error that is not EOF", err)
	}
}

func TestEvents(t *testing.T) {
	f := newFake(t)
	s, h := serve(t, f, 0)
	resp := do2(t, h.URL+"/api/events")
	defer resp.Body.Close()
	<-f.listening
	f.publish(wire.Event{Kind: wire.EventPool, Data: wire.PoolStats{Intents: 3}})
	f.publish(wire.Event{Kind: wire.EventRound, Data: wire.RoundEvent{State: "decided", Height: 7, Round: sampleRound()}})
	lines := bufio.NewScanner(resp.Body)
	var got []string
	for lines.Scan() && len(got) < 7 {
		got = append(got, lines.Text())
	}

	if got, want := resp.Header.Get("Content-Type"), "text/event-stream"; got != want {
		t.Errorf("got Content-Type %q, want %q", got, want)
	}
	if len(got) < 7 {
		t.Fatalf("got %d lines, want 7: %q", len(got), got)
	}
	for i, want := range map[int]string{0: "retry: 2000", 2: "event: pool", 3: `data: {"intents":3,`, 5: "event: round"} {
		if !strings.HasPrefix(got[i], want) {
			t.Errorf("line %d: got %q, want %q", i, got[i], want)
		}
	}
	if want := `"height":7`; !strings.Contains(got[6], want) {
		t.Errorf("line 6: got %q, want %s in it", got[6], want)
	}

	s.CloseStreams()
	for lines.Scan() {
	}
	if lines.Err() != nil {
		t.Errorf("the stream after the server was closed: got %v, want its end", lines.Err())
	}
	<-f.listening
}

// A stream about a wallet has only the heights that concern it.
func TestEventsOfAWallet(t *testing.T) {
	f := newFake(t)
	s, h := serve(t, f, 0)
	_, wallet := testWallet(1)
	resp := do2(t, h.URL+"/api/events?wallet="+wallet.String())
	defer resp.Body.Close()
	<-f.listening
	f.publish(wire.Event{Kind: wire.EventPool, Data: wire.PoolStats{Intents: 3}})
	f.publish(wire.Event{Kind: wire.EventRound, Data: wire.RoundEvent{State: "decided", Height: 6, Round: sampleRound()}})
	f.publish(wire.Event{Kind: wire.EventRound, Data: wire.RoundEvent{State: "decided", Height: 7, Round: sampleRound()}})

	lines := bufio.NewScanner(resp.Body)
	var got []string
	for len(got) < 4 && lines.Scan() {
		got = append(got, lines.Text())
	}
	if len(got) < 4 || got[2] != "event: wallet" || !strings.Contains(got[3], `"state":"decided","height":7,`) || !strings.Contains(got[3], `"memo":"order 12"`) {
		t.Errorf("got %q, want height 7 alone, with the payment", got)
	}

	s.CloseStreams()
	for lines.Scan() {
	}
	<-f.listening

	if r, b := fetch(t, h.URL+"/api/events?wallet=x"); r.StatusCode != http.StatusBadRequest || problemOf(t, b).Field != "wallet" {
		t.Errorf("a wallet that is none: got %d %s, want 400 about wallet", r.StatusCode, b)
	}
}

func do2(t *testing.T, url string) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	return resp
}

func TestEventStreamsAreBounded(t *testing.T) {
	f := newFake(t)
	s, h := serve(t, f, 0)
	for range maxStreams {
		if _, ok := s.streams.enterAs(client{}); !ok {
			t.Fatal("the bound is less than it says")
		}
	}
	r, b := fetch(t, h.URL+"/api/events")
	if p := problemOf(t, b); r.StatusCode != http.StatusServiceUnavailable || p.Code != "busy" || r.Header.Get("Retry-After") == "" {
		t.Errorf("a stream too many: got %d %s, Retry-After %q, want status %d, code busy and a time", r.StatusCode, b, r.Header.Get("Retry-After"), http.StatusServiceUnavailable)
	}
}

func TestCounter(t *testing.T) {
	c := newCounter(5, 2)
	var leaves []func()
	for _, addr := range []string{"192.0.2.1:1", "192.0.2.1:2", "192.0.2.2:1"} {
		leave, ok := c.enterAs(peerAt(addr, nil))
		if !ok {
			t.Fatalf("the connection from %s: got no place, want one", addr)
		}
		leaves = append(leaves, leave)
	}
	if _, ok := c.enterAs(peerAt("192.0.2.1:3", nil)); ok {
		t.Error("the third connection of an address with two places: got a place, want none")
	}

	for range 2 {
		if _, ok := c.enterAs(peerAt("127.0.0.1:3", nil)); !ok {
			t.Error("a connection of this machine: got no place, want one")
		}
	}
	if _, ok := c.enterAs(peerAt("192.0.2.3:1", nil)); ok {
		t.Error("the sixth connection of five places: got a place, want none")
	}
	for _, leave := range leaves {
		leave()
		leave()
	}
	if c.all != 2 || len(c.each) != 0 {
		t.Errorf("after all have left: %d places taken, %v per address, want the 2 of this machine and none", c.all, c.each)
	}
}

// TestServeEnds: a server that stops ends its streams and leaves no goroutine.
func TestServeEnds(t *testing.T) {
	f := newFake(t)
	s, err := New(Config{Backend: f, Network: testNet})
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- s.Serve(ctx, l) }()
	resp := do2(t, "http://"+l.Addr().String()+"/api/events")
	defer resp.Body.Close()
	<-f.listening
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
	http.DefaultClient.CloseIdleConnections()
}

func TestPanicsAreAnswered(t *testing.T) {
	_, h := serve(t, panicking{newFake(t)}, 0)
	r, b := fetch(t, h.URL+"/api/status")
	if p := problemOf(t, b); r.StatusCode != http.StatusInternalServerError || p.Code != "internal" || strings.Contains(p.Detail, "boom") {
		t.Errorf("got %d %s, want status %v, code \"internal\" and no %q in it", r.StatusCode, b, http.StatusInternalServerError, "boom")
	}
}

type panicking struct{ *fake }

func (panicking) Status(context.Context) (*wire.Status, error) { panic("boom") }

func TestLimits(t *testing.T) {
	now := time.Unix(testTime, 0)
	l := newLimits(1000, func() time.Time { return now })
	from := func(addr string) *http.Request { return &http.Request{RemoteAddr: addr} }
	stranger := from("192.0.2.1:99")
	if w := l.intents(stranger, 256); w != 0 {
		t.Errorf("a list has to wait %s, want 0", w)
	}

	if w := l.intents(stranger, 1); w <= 0 || w > 10*time.Millisecond {
		t.Errorf("its share is used up: got a wait of %s, want up to 10ms", w)
	}
	if w := l.intents(from("192.0.2.2:1"), 256); w != 0 {
		t.Errorf("another address has to wait %s for the first, want 0", w)
	}
	if w := l.intents(from("127.0.0.1:1"), 488); w != 0 {
		t.Errorf("what is left of the node's rate: this machine has to wait %s, want 0", w)
	}
	for _, addr := range []string{"[::1]:1", "10.0.0.1:1"} {
		if l.intents(from(addr), 1) == 0 {
			t.Errorf("the node's rate is used up: %s does not have to wait, want it to", addr)
		}
	}

	now = now.Add(time.Second)
	if w := l.intents(stranger, 250); w != 0 {
		t.Errorf("a second later: an address has to wait %s for its new share, want 0", w)
	}
	if l.intents(stranger, 1) == 0 {
		t.Error("an address does not have to wait for more than its new share, want it to")
	}
	for range clientRequestBurst {
		if l.request(from("[2001:db8::1]:5")) != 0 {
			t.Fatal("the burst is smaller than it says")
		}
	}

	if l.request(from("[2001:db8::2]:5")) == 0 || l.request(from("[2001:db8:0:1::2]:5")) != 0 || l.request(from("127.0.0.1:5")) != 0 {
		t.Error("a /64 is one client")
	}
	for range neighbourRequestBurst {
		if l.request(from("10.0.0.1:5")) != 0 {
			t.Fatal("a proxy in front of all clients has less than it says")
		}
	}
	if l.request(from("10.0.0.1:6")) == 0 || l.request(from("[fd00::1]:6")) != 0 {
		t.Error("an address of a private network has no limit, or another's")
	}
}

func TestBucketsAreBounded(t *testing.T) {
	l := newLimits(1, testClock)
	for i := range maxClients + 10 {
		addr := netip.AddrFrom4([4]byte{100, byte(i >> 16), byte(i >> 8), byte(i)})
		l.request(&http.Request{RemoteAddr: netip.AddrPortFrom(addr, 1).String()})
	}
	if len(l.buckets) != maxClients || l.order.Len() != maxClients {
		t.Errorf("got %d buckets, want %d", len(l.buckets), maxClients)
	}
	if _, ok := l.buckets[netip.MustParsePrefix("100.0.0.0/32")]; ok {
		t.Error("the one that was silent longest stays")
	}
}

func TestRateLimitsAreProblems(t *testing.T) {
	_, h := serve(t, newFake(t), 1)
	list := intent.EncodeList(many(t, intent.MaxListLen))
	if r, b := post(t, h.URL+"/api/intents", typeCBOR, list); r.StatusCode != http.StatusAccepted {
		t.Fatalf("got %d %s, want status %v", r.StatusCode, b, http.StatusAccepted)
	}
	r, b := post(t, h.URL+"/api/intents", typeJSON, jsonOf(t, pay(t, 1)))
	if p := problemOf(t, b); r.StatusCode != http.StatusTooManyRequests || p.Code != "rate_limited" || r.Header.Get("Retry-After") != "1" {
		t.Errorf("got %d %v %s, want status %v, code \"rate_limited\" and Retry-After %q", r.StatusCode, r.Header, b, http.StatusTooManyRequests, "1")
	}
}

func TestPageShowsTextNeverMarkup(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	r, b := fetch(t, h.URL+"/")
	if r.StatusCode != http.StatusOK || !bytes.Contains(b, []byte(testNet.Name)) || bytes.Contains(b, []byte("<img src=x")) || bytes.Contains(b, []byte("peer <script>")) {
		t.Errorf("got %d %s, want status %v, %q in it, no %q in it and no %q in it", r.StatusCode, b, http.StatusOK, testNet.Name, "<img src=x", "peer <script>")
	}
	csp := r.Header.Get("Content-Security-Policy")
	if !strings.HasPrefix(csp, "default-src 'none'") || strings.Contains(csp, "unsafe") || r.Header.Get("Access-Control-Allow-Origin") != "" {
		t.Errorf("got %v, want it to begin with %q, no %q in it and Access-Control-Allow-Origin %q", r.Header, "default-src 'none'", "unsafe", "")
	}
	for _, outside := range []string{"http://", "https://", "//cdn", "onclick=", "<style", "style="} {
		if bytes.Contains(b, []byte(outside)) {
			t.Errorf("the page has %q", outside)
		}
	}
}

func TestAssets(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	files, err := web.ReadDir("web")
	if err != nil {
		t.Fatal(err)
	}

	for _, f := range files {
		name := f.Name()
		if strings.HasSuffix(name, ".html") || strings.HasSuffix(name, ".txt") {
			continue
		}

		r, b := fetch(t, h.URL+"/assets/"+name)
		if r.StatusCode != http.StatusOK || len(b) == 0 {
			t.Errorf("%s: got status %d with %d bytes, want %d and a text", name, r.StatusCode, len(b), http.StatusOK)
		}
		if never := "innerHTML"; bytes.Contains(b, []byte(never)) {
			t.Errorf("%s contains %s, want only ways that make no elements of a text", name, never)
		}
		if r := do(t, http.MethodGet, h.URL+"/assets/"+name, map[string]string{"If-None-Match": r.Header.Get("ETag")}); r.StatusCode != http.StatusNotModified {
			t.Errorf("%s: %d, want %v", name, r.StatusCode, http.StatusNotModified)
		}
	}
}
