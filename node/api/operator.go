package api

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
)

// The calls with which an operator controls a node over HTTP, after signing in with a Solana wallet. Pages of other origins cannot make them:
// these paths allow no other origin, and the token is sent in a header that browsers do not add by themselves.

const (
	pathSignIn   = "/api/sign-in"
	pathOperator = "/api/operator/"
	// pathOperatorPage is the page on which operators do both with a wallet.
	pathOperatorPage = "/operator"
	// tokenLife is how long a sign-in is valid: one work session.
	tokenLife = time.Hour
	// maxTokens bounds the valid sign-ins. A new one replaces the one that expires first.
	maxTokens = 64
	// operatorBody bounds the body of an operator's call.
	operatorBody = 8 << 10
	bearer       = "Bearer "
	bearerScheme = "operator"
)

// An AdminBackend is a Backend whose operator can change the running node. Without it the API has no operator calls.
type AdminBackend interface {
	// SetLogLevel changes the log level until the next start: debug, info, warn or error.
	SetLogLevel(level string) error
	// Dial connects to a peer by its whole multiaddr.
	Dial(ctx context.Context, address string) error
	// SetHistory changes the bounds of the history until the next start.
	SetHistory(HistoryLimits) error
	// CollectGarbage deletes blocks that are not pinned.
	CollectGarbage(ctx context.Context) (*Collected, error)
}

// ErrBadValue means that an operator's call names an impossible value; its text has the reason.
var ErrBadValue = errors.New("cannot be so")

// Collected is the result of a garbage collection.
type Collected struct {
	Kept    int `json:"kept" doc:"blocks"`
	Removed int `json:"removed" doc:"blocks"`
}

// SignInText is a text to sign.
type SignInText struct {
	Text    string       `json:"text" doc:"Sign-In with Solana; for one use, by this key, at this host"`
	Input   *SignInInput `json:"input" doc:"for a wallet with solana:signIn, which makes the same text of it"`
	Expires int64        `json:"expires"`
}

// SignIn is a signed text.
type SignIn struct {
	Key  intent.Key       `json:"key"`
	Text string           `json:"text" doc:"as it was handed out"`
	Sig  intent.Signature `json:"sig" doc:"base58 of the Ed25519 signature over the text"`
}

// SignedIn is the answer to a sign-in.
type SignedIn struct {
	Token   string `json:"token" doc:"for Authorization: Bearer"`
	Expires int64  `json:"expires"`
}

// LogLevel is the level from which messages are logged.
type LogLevel struct {
	Level string `json:"level" enum:"debug,info,warn,error" doc:"the least severe that is logged"`
}

// HistoryLimits are the bounds of the settled heights that the node keeps, as in the configuration.
type HistoryLimits struct {
	Size    string `json:"size,omitempty" maxLength:"32" doc:"of the data directory, such as 2GiB"`
	Heights int    `json:"heights,omitempty" minimum:"0"`
	Days    int    `json:"days,omitempty" minimum:"0"`
}

// PeerAddress is the address of a peer to connect to.
type PeerAddress struct {
	Address string `json:"address" maxLength:"512" doc:"a multiaddr that ends in /p2p/ID"`
}

// Done is the answer to a call that has succeeded.
type Done struct {
	Status string `json:"status" enum:"ok"`
}

// tokens holds the valid sign-ins. It keeps only the digests of their tokens.
type tokens struct {
	clock func() time.Time
	mu    sync.Mutex
	until map[[32]byte]time.Time
}

func (t *tokens) grant() (string, time.Time) {
	var raw [32]byte
	_, _ = rand.Read(raw[:]) // crypto/rand.Read never fails
	text := base64.RawURLEncoding.EncodeToString(raw[:])
	now := t.clock()
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.until) >= maxTokens {
		var first [32]byte
		for d, until := range t.until {
			if at, ok := t.until[first]; !ok || until.Before(at) {
				first = d
			}
		}
		delete(t.until, first)
	}

	t.until[sha256.Sum256([]byte(text))] = now.Add(tokenLife)
	return text, now.Add(tokenLife)
}

func (t *tokens) good(text string) bool {
	d := sha256.Sum256([]byte(text))
	t.mu.Lock()
	defer t.mu.Unlock()
	until, ok := t.until[d]
	if ok && !t.clock().Before(until) {
		delete(t.until, d)
		ok = false
	}
	return ok
}

func (t *tokens) end(text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.until, sha256.Sum256([]byte(text)))
}

// operators holds the keys that may sign in, and the hosts at which they may.
type operators struct {
	node    AdminBackend
	keys    []intent.Key
	domains []string
	tokens  *tokens
}

// ownDomain reports whether the host of a request is this node's. The sign-in text contains the host, so a signature for another site that
// forwards requests is not valid here.
func (o *operators) ownDomain(host string) bool {
	name := host
	if h, _, err := net.SplitHostPort(host); err == nil {
		name = h
	}

	// Host names have no case (RFC 9110, section 4.2.3).
	named := func(domain string) bool { return strings.EqualFold(domain, name) || strings.EqualFold(domain, host) }
	if strings.EqualFold(name, "localhost") || slices.ContainsFunc(o.domains, named) {
		return true
	}

	ip := net.ParseIP(strings.Trim(name, "[]"))
	return ip != nil && ip.IsLoopback()
}

func forbidden(detail, remedy string) *Problem {
	p := newProblem(http.StatusForbidden, "forbidden", detail)
	p.Remedy = remedy
	return p
}

func unauthorised(detail string) *Problem {
	p := newProblem(http.StatusUnauthorized, "unauthorized", detail)
	p.Remedy = "Sign in at " + pathOperatorPage + ", or get a text at " + pathSignIn + "?key=…, sign it with an operator's wallet, and post it there."
	return p
}

// private reports whether a path is for the operator only. Pages of other origins cannot use it.
func private(path string) bool {
	return path == pathSignIn || strings.HasPrefix(path, pathOperator)
}

func (s *Server) registerOperator(o operations) {
	type textIn struct {
		Key    string `query:"key" required:"true" doc:"the operator's wallet"`
		Scheme string `query:"scheme" enum:"http,https" doc:"of the address of the page that asks, which wallets compare; http by default"`
	}

	get(o, pathSignIn, "getSignIn", "operator", "A text to sign in with", "", func(ctx context.Context, in *textIn) (*SignInText, error) {
		return s.signInText(requestOf(ctx), in.Key, in.Scheme)
	})

	type signIn struct{ Body SignIn }
	call(o, pathSignIn, "signIn", "Sign in: a signed text, once, for a token", false, func(ctx context.Context, in *signIn) (*SignedIn, error) {
		return s.signIn(ctx, &in.Body)
	})

	call(o, pathOperator+"sign-out", "signOut", "End the token", true, func(ctx context.Context, _ *none) (*Done, error) {
		s.operators.tokens.end(strings.TrimPrefix(requestOf(ctx).Header.Get("Authorization"), bearer))
		return &Done{"ok"}, nil
	})

	type levelIn struct{ Body LogLevel }
	call(o, pathOperator+"log-level", "setLogLevel", "Change what is logged, until the next start", true, func(_ context.Context, in *levelIn) (*Done, error) {
		return &Done{"ok"}, s.operators.node.SetLogLevel(in.Body.Level)
	})

	type historyIn struct{ Body HistoryLimits }
	call(o, pathOperator+"history", "setHistory", "Change how much history is kept, until the next start. What exceeds the bounds is deleted soon", true, func(_ context.Context, in *historyIn) (*Done, error) {
		return &Done{"ok"}, s.operators.node.SetHistory(in.Body)
	})

	type dialIn struct{ Body PeerAddress }
	call(o, pathOperator+"dial", "dial", "Connect to a peer", true, func(ctx context.Context, in *dialIn) (*Done, error) {
		return &Done{"ok"}, s.operators.node.Dial(ctx, in.Body.Address)
	})

	call(o, pathOperator+"collect", "collect", "Free blocks that nothing pins", true, func(ctx context.Context, _ *none) (*Collected, error) {
		return s.operators.node.CollectGarbage(ctx)
	})

	o.api.OpenAPI().Components.SecuritySchemes = map[string]*huma.SecurityScheme{bearerScheme: {Type: "http", Scheme: "bearer",
		Description: "of POST " + pathSignIn}}
}

// call registers an operator's call.
func call[I, O any](o operations, path, id, summary string, signedIn bool, fn func(ctx context.Context, in *I) (*O, error)) {
	op := o.operation(http.MethodPost, path, id, "operator", summary)
	op.SkipValidateBody = false
	op.MaxBodyBytes = operatorBody
	op.BodyReadTimeout = bodyTime
	if signedIn {
		op.Security = []map[string][]string{{bearerScheme: {}}}
		op.Middlewares = huma.Middlewares{o.s.onlyOperators}
	}

	huma.Register(o.checked, op, func(ctx context.Context, in *I) (*body[O], error) {
		out, err := fn(ctx, in)
		if errors.Is(err, ErrBadValue) {
			return nil, badParameter("", err.Error(), "")
		}
		if err != nil {
			return nil, o.s.asProblem(err, "")
		}
		return &body[O]{out}, nil
	})
}

// onlyOperators rejects calls without a valid token before their bodies are read.
func (s *Server) onlyOperators(ctx huma.Context, next func(huma.Context)) {
	text, ok := strings.CutPrefix(ctx.Header("Authorization"), bearer)
	if !ok || !s.operators.tokens.good(text) {
		p := unauthorised("this needs an operator's token")
		ctx.SetHeader("WWW-Authenticate", "Bearer")
		ctx.SetHeader("Content-Type", problemType)
		ctx.SetStatus(p.Status)
		_ = json.NewEncoder(ctx.BodyWriter()).Encode(p) // the client has gone if this fails
		return
	}
	next(ctx)
}

// mayOperate returns the key if it may sign in at the request's host, and a problem otherwise.
func (s *Server) mayOperate(r *http.Request, text string) (intent.Key, error) {
	key, err := parseKey("key", text)
	switch {
	case err != nil:
		return key, err
	case s.operators.node == nil || !slices.Contains(s.operators.keys, key):
		return key, forbidden("this key is no operator's", "Add it to admin.operators and start the node again.")
	case !s.operators.ownDomain(r.Host):
		return key, forbidden("operators do not sign in at "+domainOf(r.Host), "Use localhost, or add the host to admin.domains and start the node again.")
	}
	return key, nil
}

// signInText returns what a key may sign at the host of the request, on a page whose address has the scheme; "" is http.
func (s *Server) signInText(r *http.Request, text, scheme string) (*SignInText, error) {
	key, err := s.mayOperate(r, text)
	switch {
	case err != nil:
		return nil, err
	case scheme == "":
		scheme = schemeHTTP
	case scheme != schemeHTTP && scheme != schemeHTTPS:
		return nil, badParameter("scheme", "scheme is http or https", "Give the one of the page's address.")
	}

	input := s.signIns.input(signInPage{scheme, r.Host}, s.net.Name, key)
	return &SignInText{input.text(), input, s.clock().Add(signInLife).Unix()}, nil
}

// signInBesideNonce returns the sign-in text for the answer of /api/user/nonce, or "". Pages of every
// origin may read that answer, and must not get a text that they could make an operator sign. A browser
// sends Origin with such a request, and a page that has rebound its name to this node has a foreign host.
func (s *Server) signInBesideNonce(r *http.Request, key intent.Key) string {
	if len(r.Header.Values("Origin")) > 0 || !s.operators.ownDomain(r.Host) {
		return ""
	}
	return s.signIns.input(signInPage{schemeHTTP, r.Host}, s.net.Name, key).text()
}

func (s *Server) signIn(ctx context.Context, in *SignIn) (*SignedIn, error) {
	r := requestOf(ctx)
	if _, err := s.mayOperate(r, in.Key.String()); err != nil {
		return nil, err
	}
	err := s.signIns.Redeem(r.Host, s.net.Name, in.Key, in.Text, in.Sig)
	switch {
	case errors.Is(err, ErrSignInBusy):
		return nil, limited(signInLife)
	case err != nil:
		return nil, unauthorised(err.Error())
	}
	token, until := s.operators.tokens.grant()
	s.log.Info("an operator signed in", "key", in.Key)
	return &SignedIn{token, until.Unix()}, nil
}
