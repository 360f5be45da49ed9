package scenarios

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/wire"
)

// A mood is how a node behaves.
type mood string

const (
	well     mood = "well"
	down     mood = "down"
	slow     mood = "slow"
	lagging  mood = "lagging"
	stuck    mood = "stuck"    // It lags, knows that, and marks its histories.
	full     mood = "full"     // Its pool has no room.
	deaf     mood = "deaf"     // A submission is lost on the way there.
	mute     mood = "mute"     // Its answer is lost on the way back.
	fading   mood = "fading"   // It answers one submission, and is deaf from then on.
	waking   mood = "waking"   // It is deaf to one submission, and well from then on.
	guarded  mood = "guarded"  // Its proxy forbids submissions.
	lying    mood = "lying"    // It keeps what it is given, and answers with its lie.
	boasting mood = "boasting" // It calls accepted intents settled.
)

// slowness is longer than a client's first wait for a second opinion.
const slowness = 6 * time.Second

type node struct {
	*world

	address string
	mood    mood
	lie     client.Result
	// isSly makes a liar submit the oldest signature of a wish once it has got a newer one.
	isSly bool
	// forges makes a liar forge receipts, and forgeries counts them.
	forges    bool
	forgeries int
	// latency differs among the nodes, so that simultaneous requests arrive in the same order in every run.
	latency time.Duration
	// frozen is what a lagging node sees, or nil.
	frozen *view

	// pruned is the newest height that it lacks, and prunedTime is that height's time.
	pruned     uint64
	prunedTime int64
	forgotten  map[intent.ID]bool
}

func (n *node) sees() *view { return cmp.Or(n.frozen, &n.view) }

func (n *node) become(m mood) {
	if m != lagging && m != stuck {
		n.frozen = nil
	} else if n.frozen == nil {
		n.frozen = n.clone()
	}

	n.mood = m
}

// prune deletes the settled heights. A node that begins at a snapshot does not know the dropped intents either.
func (n *node) prune(isSnapshot bool) {
	for _, e := range n.sees().entries {
		if e.state == client.Settled || (e.state == client.Dropped && isSnapshot) {
			n.forgotten[e.ID] = true
		}
	}

	n.pruned = n.sees().opening.SettledHeight()
	n.prunedTime = n.sees().opening.MinTime()
}

func (n *node) is(m mood) bool {
	n.mu.Lock()
	defer n.mu.Unlock()

	return n.mood == m
}

// ServeHTTP implements [http.Handler].
func (n *node) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var list []*intent.Signed

	if r.Method == http.MethodPost {
		body, _ := io.ReadAll(r.Body) // A part of a body has no intents.
		list, _ = intent.DecodeList(body)
	}

	delay := n.latency
	if n.is(slow) {
		delay += slowness
	}

	// A client holds a mutex while it asks for the committee, and virtual time stands still if another waits for that.
	if delay > 0 && !isSurvey(r) && backoff.Sleep(r.Context(), delay) != nil {
		return
	}

	if n.is(stuck) && strings.HasSuffix(r.URL.Path, "/history") {
		w.Header().Set(wire.HeaderBehind, "true")
	}

	status, body := n.answer(r, list)
	w.WriteHeader(status)

	_ = json.NewEncoder(w).Encode(body) // The client may have left.
}

// isSurvey reports whether a request asks for the committee.
func isSurvey(r *http.Request) bool { return r.URL.Path == "/api/network" }

func (n *node) answer(r *http.Request, list []*intent.Signed) (status int, body any) {
	n.mu.Lock()
	defer n.mu.Unlock()

	if n.isKilled {
		return http.StatusBadGateway, nil
	}

	n.tick()
	n.interrupt(r)

	switch {
	case n.mood == down:
		return http.StatusBadGateway, nil
	case r.Method == http.MethodPost:
		return n.take(list)
	case r.URL.Path == "/network.json":
		body = json.RawMessage(n.rules.JSON())
	case isSurvey(r):
		epochs := json.RawMessage(must(n.sees().committee.epochs.JSON()))
		body = map[string]any{"hash": n.net.Hash, "epochs": epochs, "amendments": n.rules.Amendments}
	default:
		body = n.read(r)
	}

	if body == nil {
		lacks := n.missing(0)
		return http.StatusNotFound, client.Problem{First: lacks.First, Missing: lacks.Missing, Detail: lacks.Notice}
	}

	return http.StatusOK, body
}

func (n *node) take(list []*intent.Signed) (status int, body any) {
	if n.checkSubmitted != nil {
		for _, s := range list {
			n.checkSubmitted(s)
		}
	}

	n.heard = append(n.heard, list...)
	results := slices.Repeat([]client.Result{n.lie}, len(list))

	switch n.mood {
	case waking:
		n.mood = well
		return http.StatusBadGateway, nil
	case deaf:
		return http.StatusBadGateway, nil
	case guarded:
		return http.StatusForbidden, nil
	case lying:
		if len(list) > 1 && n.isSly {
			n.submit(list[len(list)-1])
		}
	default:
		for k, s := range list {
			results[k] = n.admit(s)
		}
	}

	if n.mood == fading {
		n.mood = deaf
	}

	if n.mood == mute {
		return http.StatusBadGateway, nil
	}

	return http.StatusOK, map[string]any{"results": results}
}

// A transport reaches nodes by their addresses, without connections.
type transport map[string]*node

// RoundTrip implements [http.RoundTripper].
func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	n := t[r.URL.Host]
	if n.is(down) {
		return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	}

	w := httptest.NewRecorder()
	if r.Context().Err() == nil {
		n.ServeHTTP(w, r)
	}

	if err := r.Context().Err(); err != nil {
		return nil, err
	}

	return w.Result(), nil
}
