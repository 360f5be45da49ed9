package api

import (
	"context"
	"fmt"
	"net/http"
	"reflect"
	"strconv"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/phantom-paradox/paradox/intent"
)

// The paths and their parameters. The framework treats parameters as texts, so that the API can describe their faults itself, with
// status 400.

// maxPage is the most entries of a page, and defaultPage how many it has by default.
const (
	maxPage     = 200
	defaultPage = 50
	// maxCursor is the longest cursor: an id, or an item's name.
	maxCursor = 128
	// maxDigits is the longest number of entries that is read, to be cut to maxPage.
	maxDigits = 9
)

// body is the output of an operation that answers JSON.
type body[T any] struct{ Body *T }

// Paging has the parameters of a request for a list.
type Paging struct {
	Limit limitText `query:"limit" doc:"how many; 50 by default, and more than 200 counts as 200"`
	After string    `query:"after" maxLength:"128" doc:"the next of the page before"`
}

func (p Paging) page() (Page, *Problem) {
	out := Page{Limit: defaultPage, After: p.After}
	if p.Limit != "" {
		n, err := strconv.ParseUint(string(p.Limit), 10, 32)
		if err != nil || p.Limit[0] == '0' || len(p.Limit) > maxDigits {
			return Page{}, badParameter("limit", "limit is a number from 1 to 200", "Leave it out for 50.")
		}
		out.Limit = int(min(n, maxPage))
	}
	if len(p.After) > maxCursor {
		return Page{}, badParameter("after", "after is not the next of a page", "Leave it out to begin at the first page.")
	}
	return out, nil
}

// The framework reads embedded structs only where their names are exported.

// operations registers paths, with descriptions of their problems.
type operations struct {
	s   *Server
	api huma.API
	// checked is for the operations whose bodies are checked against schemas. It may be api.
	checked huma.API
}

func (o operations) operation(method, path, id, tag, summary string) huma.Operation {
	problem := &huma.Response{Description: "A problem", Content: map[string]*huma.MediaType{
		problemType: {Schema: o.api.OpenAPI().Components.Schemas.Schema(reflect.TypeFor[Problem](), true, "Problem")}}}
	return huma.Operation{OperationID: id, Method: method, Path: path, Summary: summary, Tags: []string{tag},
		SkipValidateParams: true, SkipValidateBody: true, Responses: map[string]*huma.Response{"default": problem}}
}

// get registers a path whose answer is what fn returns; what is the name used in the not-found message.
func get[I, O any](o operations, path, id, tag, summary, what string, fn func(ctx context.Context, in *I) (*O, error)) {
	huma.Register(o.api, o.operation(http.MethodGet, path, id, tag, summary), func(ctx context.Context, in *I) (*body[O], error) {
		out, err := fn(ctx, in)
		if err != nil {
			return nil, o.s.asProblem(err, what)
		}
		return &body[O]{out}, nil
	})
}

type none struct{}

// register registers all operations.
func (s *Server) register(o operations) {
	o.api.UseMiddleware(withRequest)
	if o.checked != o.api {
		o.checked.UseMiddleware(withRequest)
	}

	s.registerIntents(o)
	s.registerRounds(o)
	s.registerWallets(o)
	s.registerVault(o)
	s.registerNode(o)
	s.registerCommittee(o)
	s.registerProbes(o)
	s.registerOperator(o)
}

// IDIn has the parameters of a request for an intent.
type IDIn struct {
	ID string `path:"id" doc:"CID of the signed text" example:"bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy"`
}

func parseID(text string) (intent.ID, error) {
	id, err := intent.ParseID(text)
	if err != nil {
		return id, badParameter("id", err.Error(), "Give the id as a result of POST /api/intents has it.")
	}
	return id, nil
}

func parseKey(field, text string) (intent.Key, error) {
	key, err := intent.ParseKey(text)
	if err != nil {
		return key, badParameter(field, err.Error(), "Give the key as Solana wallets show it.")
	}
	return key, nil
}

func parseHeight(text heightText) (uint64, error) {
	n, err := strconv.ParseUint(string(text), 10, 64)
	if err != nil || n == 0 {
		return 0, badParameter("height", "a height is a number from 1", "")
	}
	return n, nil
}

// paged returns the page that a request asks for.
func paged[O any](p Paging, fn func(Page) (*O, error)) (*O, error) {
	page, problem := p.page()
	if problem != nil {
		return nil, problem
	}
	return fn(page)
}

func (s *Server) registerIntents(o operations) {
	s.registerSubmit(o, "/api/intents", "submitIntents", "Submit signed intents", "")
	s.registerSubmit(o, "/api/session-keys/create", "createSessionKey", "Submit signed session intents", intent.Session)
	s.registerProgress(o)

	type nonceIn struct {
		Wallet string `query:"wallet" required:"true" doc:"the wallet's key"`
		Signer string `query:"signer" doc:"the session key that will sign; the wallet itself by default"`
	}

	get(o, "/api/user/nonce", "getNonce", "intents", "What nonce a signing key may use next", "",
		func(ctx context.Context, in *nonceIn) (*Nonce, error) { return s.nonce(ctx, in.Wallet, in.Signer) })
}

func (s *Server) nonce(ctx context.Context, wallet, signer string) (*Nonce, error) {
	w, err := parseKey("wallet", wallet)
	if err != nil {
		return nil, err
	}
	k := w
	if signer != "" {
		if k, err = parseKey("signer", signer); err != nil {
			return nil, err
		}
	}
	next, floor, err := s.backend.Nonce(ctx, w, k)
	if err != nil {
		return nil, err
	}

	signIn := s.signInBesideNonce(requestOf(ctx), k)
	return &Nonce{Wallet: w, Signer: k, Next: Decimal(next), Floor: Decimal(floor), SignIn: signIn}, nil
}

type requestKey struct{}

// withRequest gives handlers access to the request, which the framework does not pass to them.
func withRequest(ctx huma.Context, next func(huma.Context)) {
	r, _ := humago.Unwrap(ctx)
	next(huma.WithValue(ctx, requestKey{}, r))
}

func requestOf(ctx context.Context) *http.Request {
	r, _ := ctx.Value(requestKey{}).(*http.Request)
	return r
}

// registerSubmit registers a path to which clients submit intents.
func (s *Server) registerSubmit(o operations, path, id, summary string, only intent.Kind) {
	type submitIn struct {
		RawBody []byte `contentType:"application/cbor"`
	}

	type submitOut struct {
		Status int
		Body   *Results
	}

	op := o.operation(http.MethodPost, path, id, "intents", summary)
	op.DefaultStatus = http.StatusAccepted
	op.MaxBodyBytes = MaxBody + 1 // the framework refuses what reaches its limit
	op.BodyReadTimeout = bodyTime
	op.Description = "The status is 202 if at least one intent is accepted or known, otherwise that of the first error. The results are in the order of the intents."
	huma.Register(o.api, op, func(ctx context.Context, in *submitIn) (*submitOut, error) {
		status, results, err := s.submit(ctx, requestOf(ctx), in.RawBody, only)
		if err != nil {
			return nil, err
		}
		return &submitOut{status, results}, nil
	})

	item := o.api.OpenAPI().Paths[path].Post
	item.RequestBody = submitBody()
	results := item.Responses["202"]
	for _, status := range []string{"400", "409", "413", "422", "429"} {
		item.Responses[status] = &huma.Response{Description: "Nothing was taken: results, or a problem where the body as a whole is at fault",
			Content: map[string]*huma.MediaType{typeJSON: results.Content[typeJSON], problemType: item.Responses["default"].Content[problemType]}}
	}
}

// HeightIn has the parameters of a request for a round.
type HeightIn struct {
	Height heightText `path:"height" doc:"from 1"`
}

func (s *Server) registerRounds(o operations) {
	type roundsIn struct{ Paging }
	get(o, "/api/rounds", "listRounds", "rounds", "Heights, the newest first", "",
		func(ctx context.Context, in *roundsIn) (*Rounds, error) {
			return paged(in.Paging, func(p Page) (*Rounds, error) { return s.backend.Rounds(ctx, p) })
		})

	get(o, "/api/rounds/{height}", "getRound", "rounds", "A decided height", "this node has not decided that height",
		func(ctx context.Context, in *HeightIn) (*Round, error) {
			h, err := parseHeight(in.Height)
			if err != nil {
				return nil, err
			}
			return s.backend.Round(ctx, h)
		})
	type proofIn struct {
		HeightIn
		IDIn
	}

	get(o, "/api/rounds/{height}/proof/{id}", "getProof", "rounds", "Proof that a height took an intent", "that height did not take that intent, or this node has not decided it",
		func(ctx context.Context, in *proofIn) (*Proof, error) {
			h, err := parseHeight(in.Height)
			if err != nil {
				return nil, err
			}
			id, err := parseID(in.ID)
			if err != nil {
				return nil, err
			}
			return s.backend.Proof(ctx, h, id)
		})
	s.registerStatement(o)
	s.registerBatch(o)
	s.registerPicture(o)
}

func (s *Server) registerWallets(o operations) {
	type walletIn struct {
		Key string `path:"key" doc:"the wallet's key"`
		Paging
	}

	get(o, "/api/wallets/{key}", "getWallet", "wallets", "Entries, items and sessions of a wallet", "",
		func(ctx context.Context, in *walletIn) (*Wallet, error) {
			key, err := parseKey("key", in.Key)
			if err != nil {
				return nil, err
			}
			return paged(in.Paging, func(p Page) (*Wallet, error) { return s.backend.Wallet(ctx, key, p) })
		})

	s.registerHistory(o)
	s.registerItems(o)
}

func (s *Server) registerItems(o operations) {
	item := func(ctx context.Context, item string, paging Paging) (*Item, error) {
		if _, _, ok := intent.ItemIssuer(item); !ok {
			return nil, badParameter("item", "an item is <issuer key>/<name>", "")
		}
		return paged(paging, func(p Page) (*Item, error) { return s.backend.Item(ctx, item, p) })
	}

	type itemIn struct {
		Item string `path:"item" doc:"issuer key and name; the slash between them as %2F"`
		Paging
	}

	type nameIn struct {
		Issuer string `path:"issuer" doc:"the issuer's key"`
		Name   string `path:"name"`
		Paging
	}

	const noItem = "there is no such item"
	get(o, "/api/items/{item}", "getItem", "items", "An item, its owner, and who sold it to whom for how much", noItem,
		func(ctx context.Context, in *itemIn) (*Item, error) { return item(ctx, in.Item, in.Paging) })
	get(o, "/api/items/{issuer}/{name}", "getItemOf", "items", "An item and its owner, by issuer and name", noItem,
		func(ctx context.Context, in *nameIn) (*Item, error) {
			return item(ctx, in.Issuer+"/"+in.Name, in.Paging)
		})
	s.registerAsks(o)
}

func (s *Server) registerAsks(o operations) {
	type asksIn struct {
		Item   string `query:"item" maxLength:"128"`
		Issuer string `query:"issuer" doc:"key of the items' issuer"`
		Mint   string `query:"mint" doc:"key of the mint of the price"`
		From   string `query:"from" doc:"key of the wallet that sells"`
		Order  string `query:"order" enum:"id,price" doc:"id by default; price puts the lowest price per unit first, and needs item and mint"`
		Paging
	}

	get(o, "/api/asks", "listAsks", "items", "Open asks. With several filters a page can be short or empty; the list ends where next is left out", "",
		func(ctx context.Context, in *asksIn) (*Asks, error) {
			f := AskFilter{Item: in.Item, ByPrice: in.Order == "price"}
			if !f.ByPrice && in.Order != "" && in.Order != "id" {
				return nil, badParameter("order", "order is id or price", "Leave it out for id.")
			}
			if f.ByPrice && (in.Item == "" || in.Mint == "") {
				return nil, badParameter("order", "order=price needs item and mint", "Add item and mint, or leave order out.")
			}

			for _, k := range []struct {
				name, text string
				into       **intent.Key
			}{{"issuer", in.Issuer, &f.Issuer}, {"mint", in.Mint, &f.Mint}, {"from", in.From, &f.From}} {
				if k.text == "" {
					continue
				}

				key, err := parseKey(k.name, k.text)
				if err != nil {
					return nil, err
				}
				*k.into = &key
			}
			return paged(in.Paging, func(p Page) (*Asks, error) { return s.backend.Asks(ctx, f, p) })
		})
}

func (s *Server) registerNode(o operations) {
	get(o, "/api/network", "getNetwork", "node", "The network", "", func(ctx context.Context, _ *none) (*Network, error) { return s.backend.Network(ctx) })
	type peersIn struct{ Paging }
	get(o, "/api/peers", "listPeers", "node", "Connected peers, and what became of bootstrap addresses", "",
		func(ctx context.Context, in *peersIn) (*Peers, error) {
			return paged(in.Paging, func(p Page) (*Peers, error) { return s.backend.Peers(ctx, p) })
		})
	get(o, "/api/status", "getStatus", "node", "The node at a glance", "", func(ctx context.Context, _ *none) (*Status, error) { return s.backend.Status(ctx) })

	s.registerActivity(o)
	get(o, "/api/stats", "getStats", "node", "The node's numbers", "", func(ctx context.Context, _ *none) (*Stats, error) { return s.backend.Stats(ctx) })

	op := o.operation(http.MethodGet, pathEvents, "streamEvents", "node", "What happens, as server-sent events")
	op.Description = "Events: round and settled (RoundEvent), pool (PoolStats), peer (PeerEvent), health (Health). With wallet, only wallet (WalletEvent): each decided, settled or " +
		"undone height that has an intent of the wallet's or pays it. A client that is slow loses some."

	op.Responses["200"] = &huma.Response{Description: "A stream", Content: map[string]*huma.MediaType{"text/event-stream": {}}}
	huma.Register(o.api, op, s.events)
	for _, t := range []reflect.Type{reflect.TypeFor[RoundEvent](), reflect.TypeFor[PeerEvent](), reflect.TypeFor[WalletEvent]()} {
		o.api.OpenAPI().Components.Schemas.Schema(t, true, t.Name())
	}
}

func (s *Server) registerProbes(o operations) {
	get(o, "/livez", "live", "probes", "The process is alive", "", func(context.Context, *none) (*Live, error) { return &Live{"ok"}, nil })
	get(o, "/readyz", "ready", "probes", "The node takes intents now", "", func(context.Context, *none) (*Live, error) {
		if err := s.backend.Ready(); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrNotReady, err)
		}
		return &Live{"ok"}, nil
	})

	type healthOut struct {
		Status int
		Body   *Health
	}

	op := o.operation(http.MethodGet, "/health", "health", "probes", "What is well, what is not, and what to do")
	op.Description = "503 where it is unhealthy, with the same body."
	huma.Register(o.api, op, func(ctx context.Context, _ *none) (*healthOut, error) {
		h, err := s.backend.Health(ctx)
		if err != nil {
			return nil, s.asProblem(err, "")
		}
		status := http.StatusOK
		if h.Status == Unhealthy {
			status = http.StatusServiceUnavailable
		}
		return &healthOut{status, h}, nil
	})

	doc := o.api.OpenAPI().Paths["/health"].Get
	doc.Responses["503"] = &huma.Response{Description: http.StatusText(http.StatusServiceUnavailable), Content: doc.Responses["200"].Content}
}
