//go:build compat

package compat

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A mode is what a front does with a submission.
type mode int

const (
	// forwarding gives it to the node.
	forwarding mode = iota
	// losing breaks the connection, so that the node never gets it and its caller cannot know that.
	losing
	// rewinding answers as the node did at the time of the freezing: an intent that has not settled is pending
	// (docs/api.md). The node itself would call it expired, and has no clock that a test could set.
	rewinding
)

// A front is a proxy of a node that notes the intents which a client submits.
type front struct {
	url  string
	node string
	net  *intent.Network
	mode mode
	// time is the clock that a rewinding front shows, in Unix seconds.
	time int64

	mu        sync.Mutex
	submitted map[string]*intent.Signed
}

func (f *fixture) front(t *testing.T, node string, m mode) *front {
	target, err := url.Parse(node)
	must(t, err)

	fr := &front{node: node, net: f.network(t).Intents(), mode: m, time: f.Time}
	fr.submitted = map[string]*intent.Signed{}

	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !fr.answer(t, w, r) {
			proxy.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)

	fr.url = server.URL

	return fr
}

// ids returns the ids of all intents that were submitted, in no order.
func (fr *front) ids() (list []string) {
	fr.mu.Lock()
	defer fr.mu.Unlock()

	for id := range fr.submitted {
		list = append(list, id)
	}

	return list
}

// answer serves a request that the node must not get, and reports whether it was one.
func (fr *front) answer(t *testing.T, w http.ResponseWriter, r *http.Request) bool {
	if r.Method == http.MethodPost && r.URL.Path == "/api/intents" {
		return fr.submit(t, w, r)
	}

	if fr.mode != rewinding {
		return false
	}

	if r.URL.Path == "/api/status" {
		var status map[string]json.RawMessage
		if json.Unmarshal([]byte(fetch(r.Context(), fr.node+r.URL.Path)), &status) != nil {
			return false
		}

		status["time"], _ = json.Marshal(fr.time)

		return reply(w, http.StatusOK, status)
	}

	id := strings.TrimPrefix(r.URL.Path, "/api/intents/")

	fr.mu.Lock()
	signed := fr.submitted[id]
	fr.mu.Unlock()

	if signed == nil || fr.stateOf(r, id) != wire.Pending {
		return false
	}

	text, _ := signed.JSON(fr.net) // It has an id, so it has a text.

	return reply(w, http.StatusOK, map[string]any{"id": id, "state": wire.Pending, "intent": json.RawMessage(text)})
}

func (fr *front) submit(t *testing.T, w http.ResponseWriter, r *http.Request) bool {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}

	r.Body = io.NopCloser(bytes.NewReader(body))

	list, err := fr.parse(r.Header.Get("Content-Type"), body)
	if err != nil {
		t.Errorf("got the submission %q, want intents: %v", body, err)
		return false
	}

	var results []wire.Result

	for _, signed := range list {
		id, _ := signed.ID(fr.net) // An intent without a text gets the zero id, which no test wants.
		results = append(results, wire.Result{ID: &id, State: fr.stateOf(r, id.String())})

		fr.mu.Lock()
		fr.submitted[id.String()] = signed
		fr.mu.Unlock()
	}

	if fr.mode == losing {
		panic(http.ErrAbortHandler)
	}

	return fr.mode == rewinding && reply(w, http.StatusAccepted, wire.Results{Results: results})
}

func (fr *front) parse(contentType string, body []byte) (list []*intent.Signed, err error) {
	if strings.HasPrefix(contentType, "application/cbor") {
		return intent.DecodeList(body)
	}

	var wrapped struct{ Intents []json.RawMessage }
	if err := json.Unmarshal(body, &wrapped); err != nil {
		return nil, err
	}

	if wrapped.Intents == nil {
		wrapped.Intents = []json.RawMessage{body}
	}

	for _, text := range wrapped.Intents {
		signed, err := intent.ParseJSON(text, fr.net)
		if err != nil {
			return nil, err
		}

		list = append(list, signed)
	}

	return list, nil
}

// stateOf returns the state that a submitted intent had at the time of the freezing.
func (fr *front) stateOf(r *http.Request, id string) wire.State {
	if strings.Contains(fetch(r.Context(), fr.node+"/api/intents/"+id), settled) {
		return wire.Settled
	}

	return wire.Pending
}

func reply(w http.ResponseWriter, status int, v any) bool {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)

	return json.NewEncoder(w).Encode(v) == nil
}
