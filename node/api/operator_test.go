package api

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/signin"
	"github.com/phantom-paradox/paradox/wire"
)

// operated is a node with an operator.
type operated struct {
	*fake
	mu      sync.Mutex
	done    []string
	now     time.Time
	changed error
}

func (o *operated) note(what string) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.done = append(o.done, what)
	return o.changed
}

func (o *operated) CurrentLogLevel() string                      { return "info" }
func (o *operated) SetLogLevel(level string) error               { return o.note("level " + level) }
func (o *operated) SetHistory(l wire.HistoryLimits) error        { return o.note("history " + l.Size) }
func (o *operated) Dial(_ context.Context, address string) error { return o.note("dial " + address) }
func (o *operated) CollectGarbage(context.Context) (*wire.Collected, error) {
	return &wire.Collected{Kept: 3, Removed: 2}, o.note("collect")
}

func (o *operated) clock() time.Time {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.now
}

func (o *operated) wait(d time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.now = o.now.Add(d)
}

// An operatorClient is an operator with a wallet before a node.
type operatorClient struct {
	t    *testing.T
	node *operated
	base string
	priv ed25519.PrivateKey
	key  intent.Key
	host string // that requests name; empty: the real one
}

func newOperatorClient(t *testing.T) *operatorClient {
	t.Helper()
	d := &operatorClient{t: t, node: &operated{fake: newFake(t), now: testClock()}}
	d.priv, d.key = testWallet(9)
	s, err := New(Config{Backend: d.node, Network: testNet, Clock: d.node.clock, Operators: []intent.Key{d.key}, Domains: []string{"node.example"}})
	if err != nil {
		t.Fatal(err)
	}
	h := httptest.NewServer(s)
	t.Cleanup(func() { s.CloseStreams(); h.Close() })
	d.base = h.URL
	return d
}

func (d *operatorClient) do(method, path, token string, body any) (int, http.Header, map[string]any) {
	d.t.Helper()
	b, err := json.Marshal(body)
	if err != nil {
		d.t.Fatal(err)
	}
	r, err := http.NewRequestWithContext(d.t.Context(), method, d.base+path, bytes.NewReader(b))
	if err != nil {
		d.t.Fatal(err)
	}
	if d.host != "" {
		r.Host = d.host
	}

	r.Header.Set("Content-Type", "application/json")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		d.t.Fatal(err)
	}
	defer resp.Body.Close()
	out := map[string]any{}
	_ = json.NewDecoder(resp.Body).Decode(&out)
	return resp.StatusCode, resp.Header, out
}

func (d *operatorClient) expect(status int, method, path, token string, body any) map[string]any {
	d.t.Helper()
	got, h, out := d.do(method, path, token, body)
	if got != status || h.Get("Access-Control-Allow-Origin") != "" {
		d.t.Errorf("%s %s: %d, want %d: %v %v", method, path, got, status, out, h)
	}
	if status >= 400 && (out["code"] == nil || h.Get("Content-Type") != problemType) {
		d.t.Errorf("%s %s: got %v with %v, want a problem with a code, of type %s", method, path, out, h, problemType)
	}
	return out
}

// text asks for a text, and signs it.
func (d *operatorClient) signed() map[string]any {
	d.t.Helper()
	text := fmt.Sprint(d.expect(http.StatusOK, http.MethodGet, pathSignIn+"?key="+d.key.String(), "", nil)["text"])
	return map[string]any{"key": d.key, "text": text, "sig": signText(d.priv, text)}
}

func TestAnOperatorSignsInAndOperates(t *testing.T) {
	d := newOperatorClient(t)
	in := d.signed()
	token := fmt.Sprint(d.expect(http.StatusOK, http.MethodPost, pathSignIn, "", in)["token"])
	d.expect(http.StatusUnauthorized, http.MethodPost, pathSignIn, "", in) // a replay
	d.expect(http.StatusOK, http.MethodPost, pathOperator+"log-level", token, wire.LogLevel{Level: "debug"})
	d.expect(http.StatusOK, http.MethodPost, pathOperator+"dial", token,
		wire.PeerAddress{Address: "/ip4/1.2.3.4/tcp/1/p2p/x"})
	if got := d.expect(http.StatusOK, http.MethodPost, pathOperator+"collect", token, nil); got["removed"] != 2.0 {
		t.Errorf("got %v, want 2", got)
	}

	if got := strings.Join(d.node.done, ", "); got != "level debug, dial /ip4/1.2.3.4/tcp/1/p2p/x, collect" {
		t.Errorf("got %q, want %q", got, "level debug, dial /ip4/1.2.3.4/tcp/1/p2p/x, collect")
	}
	d.expect(http.StatusUnprocessableEntity, http.MethodPost, pathOperator+"log-level", token,
		wire.LogLevel{Level: "loud"})
	d.node.changed = fmt.Errorf("%w: no such peer", wire.ErrBadValue)
	d.expect(http.StatusBadRequest, http.MethodPost, pathOperator+"dial", token, wire.PeerAddress{Address: "x"})
	d.expect(http.StatusOK, http.MethodPost, pathOperator+"sign-out", token, nil)
	d.expect(http.StatusUnauthorized, http.MethodPost, pathOperator+"collect", token, nil)
}

func TestWhoMayNotOperate(t *testing.T) {
	d := newOperatorClient(t)
	for _, token := range []string{"", "guessed"} {
		d.expect(http.StatusUnauthorized, http.MethodPost, pathOperator+"collect", token, nil)
	}
	_, stranger := testWallet(2)
	d.expect(http.StatusForbidden, http.MethodGet, pathSignIn+"?key="+stranger.String(), "", nil)
	d.expect(http.StatusBadRequest, http.MethodGet, pathSignIn+"?key=x", "", nil)

	in := d.signed()
	forged := map[string]any{"key": d.key, "text": in["text"], "sig": signText(d.priv, "else")}
	d.expect(http.StatusUnauthorized, http.MethodPost, pathSignIn, "", forged)
	d.host = "evil.example" // passes a request on in its own name
	d.expect(http.StatusForbidden, http.MethodGet, pathSignIn+"?key="+d.key.String(), "", nil)
	d.expect(http.StatusForbidden, http.MethodPost, pathSignIn, "", in)
	d.host = "node.example" // one of the node's own, but another than the text names
	d.expect(http.StatusUnauthorized, http.MethodPost, pathSignIn, "", in)
	in = d.signed()
	d.node.wait(signin.Life)
	d.expect(http.StatusUnauthorized, http.MethodPost, pathSignIn, "", in)

	token := fmt.Sprint(d.expect(http.StatusOK, http.MethodPost, pathSignIn, "", d.signed())["token"])
	d.node.wait(time.Hour)
	d.expect(http.StatusUnauthorized, http.MethodPost, pathOperator+"collect", token, nil)
	if len(d.node.done) != 0 {
		t.Errorf("something was done: got %v, want nothing", d.node.done)
	}
	r := do(t, http.MethodOptions, d.base+pathOperator+"collect", map[string]string{"Origin": "https://evil.example", "Access-Control-Request-Method": "POST"})
	if r.Header.Get("Access-Control-Allow-Origin") != "" || r.Header.Get("Access-Control-Allow-Methods") != "" {
		t.Errorf("got %v, want Access-Control-Allow-Origin %q and Access-Control-Allow-Methods %q", r.Header, "", "")
	}
}

// made returns the text that a wallet with solana:signIn makes of an input, as the Wallet Standard describes it.
func made(input map[string]any) string {
	text := fmt.Sprintf("%s wants you to sign in with your Solana account:\n%s\n\n%s\n", input["domain"], input["address"], input["statement"])
	for _, f := range [][2]string{{"URI", "uri"}, {"Version", "version"}, {"Chain ID", "chainId"}, {"Nonce", "nonce"}, {"Issued At", "issuedAt"}, {"Expiration Time", "expirationTime"}} {
		if v, ok := input[f[1]]; ok {
			text += fmt.Sprintf("\n%s: %s", f[0], v)
		}
	}
	return text
}

// A wallet with solana:signIn makes the text itself. What it signs for another site, whose domain it puts there or insists on, opens nothing here.
func TestSignInWithSolana(t *testing.T) {
	d := newOperatorClient(t)
	ask := func() map[string]any {
		answer := d.expect(http.StatusOK, http.MethodGet, pathSignIn+"?scheme=https&key="+d.key.String(), "", nil)
		input, _ := answer["input"].(map[string]any)
		if got := made(input); got != answer["text"] {
			t.Fatalf("a wallet makes the text\n%s\nwant that of the node:\n%s", got, answer["text"])
		}
		return input
	}
	signed := func(text string) map[string]any {
		return map[string]any{"key": d.key, "text": text, "sig": signText(d.priv, text)}
	}

	for field, foreign := range map[string]any{"domain": "evil.example", "uri": "https://evil.example", "statement": "Win a prize.", "chainId": "mainnet", "nonce": strings.Repeat("ab", 24)} {
		input := ask() // the attacker's server gets one as anyone does
		input[field] = foreign
		d.expect(http.StatusUnauthorized, http.MethodPost, pathSignIn, "", signed(made(input)))
	}
	input := ask()
	input["domain"], input["uri"] = "evil.example", "https://evil.example"
	d.expect(http.StatusUnauthorized, http.MethodPost, pathSignIn, "", signed(made(input)))
	d.host = "evil.example" // it forwards the request in its own name
	d.expect(http.StatusForbidden, http.MethodPost, pathSignIn, "", signed(made(input)))

	d.host = ""
	good := signed(made(ask()))
	d.expect(http.StatusOK, http.MethodPost, pathSignIn, "", good)
	d.expect(http.StatusUnauthorized, http.MethodPost, pathSignIn, "", good)
	d.expect(http.StatusBadRequest, http.MethodGet, pathSignIn+"?scheme=ftp&key="+d.key.String(), "", nil)
}

// Host names have no case, neither the request's nor the configured one.
func TestHostNamesHaveNoCase(t *testing.T) {
	d := newOperatorClient(t)
	for _, pair := range [][2]string{{"NODE.example", "node.EXAMPLE"}, {"LocalHost:8080", "localhost:8080"}} {
		d.host = pair[0]
		in := d.signed()
		d.host = pair[1]
		d.expect(http.StatusOK, http.MethodPost, pathSignIn, "", in)
	}
}

// The nonce is open to pages of every origin, so it gives them nothing that an operator could be made to sign.
func TestNonceHasNoSignInText(t *testing.T) {
	d := newOperatorClient(t)
	for what, fromPage := range map[string]func(*http.Request){
		"another origin": func(r *http.Request) { r.Header.Set("Origin", "https://shop.example") },
		"a rebound name": func(r *http.Request) { r.Host = "shop.example" },
	} {
		url := d.base + "/api/user/nonce?wallet=" + d.key.String()
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
		if err != nil {
			t.Fatal(err)
		}
		fromPage(r)
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}

		var got map[string]any
		err = json.NewDecoder(resp.Body).Decode(&got)
		resp.Body.Close()
		if err != nil || got["next"] == nil || strings.Contains(fmt.Sprint(got), "sign in with your Solana account") {
			t.Errorf("%s: got %v and error %v, want a nonce without a sign-in text", what, got, err)
		}
	}
}

func TestAProgramSignsInWithTheTextBesideTheNonce(t *testing.T) {
	d := newOperatorClient(t)
	_, _, got := d.do(http.MethodGet, "/api/user/nonce?wallet="+d.key.String(), "", nil)
	text, _ := got["sign_in"].(string)
	in := wire.SignIn{Key: d.key, Text: text, Sig: intent.Signature(ed25519.Sign(d.priv, []byte(text)))}
	d.expect(http.StatusOK, http.MethodPost, pathSignIn, "", in)
}

// A node without operators lets no key sign in.
func TestNoOperators(t *testing.T) {
	d := newOperatorClient(t)
	_, h := serve(t, newFake(t), 0)
	d.base = h.URL
	d.expect(http.StatusForbidden, http.MethodGet, pathSignIn+"?key="+d.key.String(), "", nil)
	d.expect(http.StatusUnauthorized, http.MethodPost, pathOperator+"collect", "x", nil)
}
