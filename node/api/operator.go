package api

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/pages"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/node/api/signin"
	"github.com/phantom-paradox/paradox/wire"
)

// The calls with which an operator controls a node over HTTP, after signing in with a Solana wallet. Pages of other origins cannot make them:
// these paths allow no other origin, and the token is sent in a header that browsers do not add by themselves.

const (
	pathSignIn   = "/api/sign-in"
	pathOperator = "/api/operator/"
	// operatorBody bounds the body of an operator's call.
	operatorBody = 8 << 10
	bearer       = "Bearer "
	bearerScheme = "operator"
)

// An AdminBackend is a Backend whose operator can change the running node. Without it the API has no operator calls.
type AdminBackend interface {
	// CurrentLogLevel returns the log level as SetLogLevel takes it, or "" if it is fixed.
	CurrentLogLevel() string
	// SetLogLevel changes the log level until the next start: debug, info, warn or error.
	SetLogLevel(level string) error
	// Dial connects to a peer by its whole multiaddr.
	Dial(ctx context.Context, address string) error
	// SetHistory changes the bounds of the history until the next start.
	SetHistory(wire.HistoryLimits) error
	// CollectGarbage deletes blocks that are not pinned.
	CollectGarbage(ctx context.Context) (*wire.Collected, error)
}

// operators holds the keys that may sign in, and the hosts at which they may.
type operators struct {
	node    AdminBackend
	keys    []intent.Key
	domains []string
	tokens  *signin.Tokens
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

func forbidden(detail, remedy string) *wire.Problem {
	p := problem.New(http.StatusForbidden, problem.CodeForbidden, detail)
	p.Remedy = remedy
	return p
}

func unauthorised(detail string) *wire.Problem {
	p := problem.New(http.StatusUnauthorized, problem.CodeUnauthorized, detail)
	p.Remedy = "Sign in at " + pages.OperatorPath + ", or get a text at " + pathSignIn +
		"?key=…, sign it with an operator's wallet, and post it there."
	return p
}

// private reports whether a path is for the operator only. Pages of other origins cannot use it.
func private(path string) bool {
	return path == pathSignIn || strings.HasPrefix(path, pathOperator)
}

func (s *Server) registerOperator(o operations) {
	type textIn struct {
		Key    string `query:"key" required:"true"`
		Scheme string `query:"scheme" enum:"http,https"`
	}

	get(o, pathSignIn, "getSignIn", "operator", "", func(ctx context.Context, in *textIn) (*wire.SignInText, error) {
		return s.signInText(requestOf(ctx), in.Key, in.Scheme)
	})

	type signIn struct{ Body wire.SignIn }
	call(o, pathSignIn, "signIn", false, func(ctx context.Context, in *signIn) (*wire.SignedIn, error) {
		return s.signIn(ctx, &in.Body)
	})

	call(o, pathOperator+"sign-out", "signOut", true, func(ctx context.Context, _ *none) (*wire.Done, error) {
		s.operators.tokens.End(strings.TrimPrefix(requestOf(ctx).Header.Get("Authorization"), bearer))
		return &wire.Done{Status: "ok"}, nil
	})

	type levelIn struct{ Body wire.LogLevel }
	call(o, pathOperator+"log-level", "setLogLevel", true, func(_ context.Context, in *levelIn) (*wire.Done, error) {
		return &wire.Done{Status: "ok"}, s.operators.node.SetLogLevel(in.Body.Level)
	})

	type historyIn struct{ Body wire.HistoryLimits }
	call(o, pathOperator+"history", "setHistory", true, func(_ context.Context, in *historyIn) (*wire.Done, error) {
		return &wire.Done{Status: "ok"}, s.operators.node.SetHistory(in.Body)
	})

	type dialIn struct{ Body wire.PeerAddress }
	call(o, pathOperator+"dial", "dial", true, func(ctx context.Context, in *dialIn) (*wire.Done, error) {
		return &wire.Done{Status: "ok"}, s.operators.node.Dial(ctx, in.Body.Address)
	})

	call(o, pathOperator+"collect", "collect", true, func(ctx context.Context, _ *none) (*wire.Collected, error) {
		return s.operators.node.CollectGarbage(ctx)
	})

	o.api.OpenAPI().Components.SecuritySchemes = map[string]*huma.SecurityScheme{bearerScheme: {Type: "http", Scheme: "bearer",
		Description: "The token returned by POST " + pathSignIn}}
}

// call registers an operator's call.
func call[I, O any](o operations, path, id string, signedIn bool, fn func(ctx context.Context, in *I) (*O, error)) {
	op := o.operation(http.MethodPost, path, id, "operator")
	op.SkipValidateBody = false
	op.MaxBodyBytes = operatorBody
	if signedIn {
		op.Security = []map[string][]string{{bearerScheme: {}}}
		op.Middlewares = huma.Middlewares{o.s.onlyOperators}
	}

	huma.Register(o.checked, op, func(ctx context.Context, in *I) (*body[O], error) {
		out, err := fn(ctx, in)
		if errors.Is(err, wire.ErrBadValue) {
			return nil, problem.BadParameter("", err.Error(), "")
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
	if !ok || !s.operators.tokens.Valid(text) {
		p := unauthorised("this needs an operator's token")
		ctx.SetHeader("WWW-Authenticate", "Bearer")
		ctx.SetHeader("Content-Type", wire.ProblemType)
		ctx.SetStatus(p.Status)
		_ = json.NewEncoder(ctx.BodyWriter()).Encode(p) // the client has gone if this fails
		return
	}
	next(ctx)
}

// mayOperate returns the key if it may sign in at the request's host, and a problem otherwise.
func (s *Server) mayOperate(r *http.Request, text string) (intent.Key, error) {
	key, err := param.Key("key", text)
	switch {
	case err != nil:
		return key, err
	case s.operators.node == nil || !slices.Contains(s.operators.keys, key):
		return key, forbidden("this key is not an operator's", "Add it to admin.operators and start the node again.")
	case !s.operators.ownDomain(r.Host):
		return key, forbidden("operators cannot sign in at "+signin.Domain(r.Host),
			"Use localhost, or add the host to admin.domains and start the node again.")
	}
	return key, nil
}

// signInText returns what a key may sign at the host of the request, on a page whose address has the scheme; "" is http.
func (s *Server) signInText(r *http.Request, text, scheme string) (*wire.SignInText, error) {
	key, err := s.mayOperate(r, text)
	switch {
	case err != nil:
		return nil, err
	case scheme == "":
		scheme = signin.SchemeHTTP
	case scheme != signin.SchemeHTTP && scheme != signin.SchemeHTTPS:
		return nil, problem.BadParameter("scheme", "scheme must be http or https", "Use the scheme of the page's address.")
	}

	input := s.signIns.Input(signin.Origin{Scheme: scheme, Host: r.Host}, s.net.Name, key)
	return &wire.SignInText{Text: input.Text(), Input: input, Expires: s.clock().Add(signin.Life).Unix()}, nil
}

// signInBesideNonce returns the sign-in text for the answer of /api/user/nonce, or "". Pages of every
// origin may read that answer, and must not get a text that they could make an operator sign. A browser
// sends Origin with such a request, and a page that has rebound its name to this node has a foreign host.
func (s *Server) signInBesideNonce(r *http.Request, key intent.Key) string {
	if len(r.Header.Values("Origin")) > 0 || !s.operators.ownDomain(r.Host) {
		return ""
	}
	return s.signIns.Input(signin.Origin{Scheme: signin.SchemeHTTP, Host: r.Host}, s.net.Name, key).Text()
}

func (s *Server) signIn(ctx context.Context, in *wire.SignIn) (*wire.SignedIn, error) {
	r := requestOf(ctx)
	if _, err := s.mayOperate(r, in.Key.String()); err != nil {
		return nil, err
	}
	err := s.signIns.Redeem(r.Host, s.net.Name, in.Key, in.Text, in.Sig)
	switch {
	case errors.Is(err, signin.ErrBusy):
		return nil, limited(signin.Life)
	case err != nil:
		return nil, unauthorised(err.Error())
	}
	token, until := s.operators.tokens.Grant()
	s.log.Info("an operator signed in", "key", in.Key)
	return &wire.SignedIn{Token: token, Expires: until.Unix(), LogLevel: s.operators.node.CurrentLogLevel()}, nil
}
