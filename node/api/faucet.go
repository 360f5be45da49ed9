package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"reflect"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/forwarded"
	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/node/api/problem"
)

const (
	// pathFaucet leads to the faucet of a node that has one. The wallet page may connect to nothing
	// but its node, so the node passes its requests on.
	pathFaucet = "/api/faucet"
	// maxFaucetMessage bounds a request to the faucet and its answer, which has about 500 bytes.
	maxFaucetMessage = 16 << 10
	// faucetTime is how long the node waits for the faucet. It is shorter than writeTime.
	faucetTime = 50 * time.Second
)

var errFaucetAnswer = errors.New("its answer is not JSON")

// The bodies of package testnet/faucet, for the document alone: the node passes them on unread.
type (
	faucetOffer struct {
		Network      string            `json:"network"`
		Hash         intent.Hash       `json:"network_hash"`
		Lamports     uint64            `json:"lamports,string"`
		Tokens       map[string]string `json:"tokens"`
		EverySeconds int64             `json:"every_seconds"`
		Skipped      []string          `json:"skipped,omitempty"`
	}
	faucetRequest struct {
		Wallet  intent.Key `json:"wallet"`
		Request string     `json:"request,omitempty" maxLength:"64"`
		Deposit string     `json:"deposit,omitempty"`
	}
	faucetGift struct {
		Wallet       intent.Key        `json:"wallet"`
		Lamports     uint64            `json:"lamports,string"`
		Tokens       map[string]string `json:"tokens"`
		Transactions []string          `json:"transactions"`
		Again        bool              `json:"again"`
		Deposited    string            `json:"deposited,omitempty"`
	}
)

// describeFaucet adds the operations of pathFaucet to the document.
func describeFaucet(o operations) {
	doc := o.api.OpenAPI()
	content := func(t reflect.Type) map[string]*huma.MediaType {
		return map[string]*huma.MediaType{typeJSON: {Schema: doc.Components.Schemas.Schema(t, true, t.Name())}}
	}

	offer := o.operation(http.MethodGet, pathFaucet, "getFaucet", "vault")
	offer.Responses["200"] = &huma.Response{Description: "OK", Content: content(reflect.TypeFor[faucetOffer]())}
	doc.AddOperation(&offer)

	ask := o.operation(http.MethodPost, pathFaucet, "askFaucet", "vault")
	ask.RequestBody = &huma.RequestBody{Required: true, Content: content(reflect.TypeFor[faucetRequest]())}
	ask.Responses["200"] = &huma.Response{Description: "OK", Content: content(reflect.TypeFor[faucetGift]())}
	doc.AddOperation(&ask)
}

// registerFaucet serves the faucet at an address under pathFaucet. The address is "" if there is none.
func (s *Server) registerFaucet(address string) {
	relay := func(w http.ResponseWriter, r *http.Request) { s.relayToFaucet(w, r, address) }
	s.mux.HandleFunc("GET "+pathFaucet, relay)
	s.mux.HandleFunc("POST "+pathFaucet, relay)
}

// relayToFaucet passes a request on to the faucet, and its answer back.
func (s *Server) relayToFaucet(w http.ResponseWriter, r *http.Request, address string) {
	if address == "" {
		problem.Write(w, problem.NotFound("this node has no faucet"))
		return
	}
	if r.Method == http.MethodPost {
		if wait := s.limits.chainCall(r); wait > 0 {
			problem.Write(w, limited(wait))
			return
		}
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxFaucetMessage))
	if err != nil {
		problem.Write(w, problem.New(http.StatusBadRequest, problem.CodeBadRequest, "the request is too long or incomplete"))
		return
	}

	// The request's read deadline would end its context. Where it cannot be lifted, the client asks again.
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{})
	answer, err := s.askFaucet(r, address, body)
	if err != nil {
		s.log.Debug("the faucet does not answer", "err", err)
		problem.Write(w, problem.New(http.StatusServiceUnavailable, problem.CodeNotReady, "the faucet does not answer"))
		return
	}

	w.Header().Set("Content-Type", typeJSON)
	if answer.status != http.StatusOK {
		w.Header().Set("Content-Type", "application/problem+json")
	}
	if answer.retryAfter != "" {
		w.Header().Set("Retry-After", answer.retryAfter)
	}
	w.WriteHeader(answer.status)
	_, _ = w.Write(answer.body) // the client has gone if this fails
}

// A faucetAnswer has the parts of the faucet's answer that the node passes on.
type faucetAnswer struct {
	status     int
	retryAfter string
	body       []byte
}

// askFaucet sends a client's request to the faucet. Of its headers it sends none, and names the
// client, so that a faucet that trusts the node can apply its limit per address.
func (s *Server) askFaucet(r *http.Request, address string, body []byte) (*faucetAnswer, error) {
	ctx, cancel := context.WithTimeout(r.Context(), faucetTime)
	defer cancel()
	method := http.MethodGet
	if r.Method == http.MethodPost {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}

	client, _ := s.limits.proxies.Client(r)
	request.Header.Set(forwarded.Header, client.String())
	answer, err := httpclient.Once(http.ProxyFromEnvironment).RoundTrip(request) // it follows no redirect
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()

	text, err := io.ReadAll(io.LimitReader(answer.Body, maxFaucetMessage))
	if err != nil {
		return nil, err
	}
	if !json.Valid(text) {
		return nil, errFaucetAnswer
	}
	return &faucetAnswer{answer.StatusCode, answer.Header.Get("Retry-After"), text}, nil
}
