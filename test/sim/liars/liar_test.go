package liars

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/phantom-paradox/paradox/intent"
)

type object = map[string]any

// An answer has the status 0 if the connection breaks instead.
type answer struct {
	status int
	body   object
}

// A liar is the dishonest member of one story.
type liar struct {
	*world

	lies    lies
	decoys  []*intent.Signed
	note    func(format string, args ...any)
	member  atomic.Pointer[member] // member is nil until the wallet has chosen a peer.
	hasHung atomic.Bool

	bestBidder intent.Key
	// letsFirstPaymentPass keeps its histories true until the first submission. A new outbox would otherwise stop at its
	// sole node, and the liar would get no signature.
	letsFirstPaymentPass bool

	// claimedTwin reports whether it has said that another device has made the same payment.
	claimedTwin atomic.Bool

	hearing sync.Mutex
	heard   []*intent.Signed

	// speaking is held while an answer is made up, and guards the rest.
	speaking    sync.Mutex
	random      *rand.Rand
	submissions int
	frozen      map[string][]byte
}

func (l *liar) hear(list []*intent.Signed) {
	l.hearing.Lock()
	defer l.hearing.Unlock()

	for _, s := range list {
		if l.find(l.heard, l.idOf(s).String()) == nil {
			l.heard = append(l.heard, s)
			l.note("signed: %s with nonce %d, %s", s.Kind, s.Nonce, l.idOf(s))
		}
	}
}

// signatures returns all that have left the wallet, oldest first.
func (l *liar) signatures() []*intent.Signed {
	l.hearing.Lock()
	defer l.hearing.Unlock()

	return slices.Clone(l.heard)
}

func (l *liar) find(list []*intent.Signed, id any) *intent.Signed {
	if at := slices.IndexFunc(list, func(s *intent.Signed) bool { return l.idOf(s).String() == id }); at >= 0 {
		return list[at]
	}

	return nil
}

// submit gives signatures to the network, which can refuse them.
func (l *liar) submit(list ...*intent.Signed) {
	if len(list) > 0 {
		l.members[0].Submit(context.Background(), list)
	}
}

func (l *liar) serve(w http.ResponseWriter, r *http.Request, body []byte, submitted []*intent.Signed) {
	if l.lies.submits == "at once" {
		l.submit(submitted...)
	}

	if l.lies.hangsAt != "" && strings.Contains(r.URL.Path, l.lies.hangsAt) && !l.hasHung.Swap(true) {
		l.note("the liar hangs at %s", r.URL.Path)
		<-r.Context().Done()

		return
	}

	path, isStream := strings.CutSuffix(r.URL.Path, "/events")
	query := r.URL.Query()
	query.Del("wait")

	a := l.makeUp(path, query, body, submitted)
	text, _ := json.Marshal(a.body) // It consists of JSON's own types.

	switch {
	case a.status == 0:
		panic(http.ErrAbortHandler)
	case isStream && a.status == http.StatusOK:
		w.Header().Set("Content-Type", "text/event-stream")
		fmt.Fprintf(w, "event: status\ndata: %s\n\n", text)
	default:
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(a.status)
		w.Write(text)
	}
}

func (l *liar) makeUp(path string, query url.Values, body []byte, submitted []*intent.Signed) (a answer) {
	l.speaking.Lock()
	defer l.speaking.Unlock()

	if held := l.signatures(); l.lies.submits == "at any request" && len(held) > 0 && oneIn(l.random, 6) {
		l.submit(pick(l.random, held...))
	}

	target := path + "?" + query.Encode()

	switch id, isStatus := strings.CutPrefix(path, "/api/intents/"); {
	case len(submitted) > 0:
		a = l.results(submitted)
	case isStatus:
		a = l.status(id)
	case path == "/api/statuses":
		a = l.statuses(body)
	case path == "/api/network":
		a = l.misreportRate(l.hide(l.ask(target)))
	case path == "/api/user/nonce":
		a = l.nonce(l.ask(target))
	case strings.HasSuffix(path, "/history") && l.letsFirstPaymentPass && l.submissions == 0:
		return l.ask(target)
	case strings.HasSuffix(path, "/history"):
		query.Del("after")
		a = l.history(l.ask(path + "?" + query.Encode()))
	default:
		a = l.hide(l.ask(target))
	}

	l.slander(target, a.body)

	if l.random.IntN(100) < l.lies.garbles {
		l.note("the liar garbles %s of %s", garble(l.random, a.body), path)
	}

	return a
}

// ask returns the true answer, or an earlier one if the liar lags.
func (l *liar) ask(target string) answer {
	a := answer{status: http.StatusOK, body: object{}}

	text, isFrozen := l.frozen[target]
	if !isFrozen {
		got, err := (&http.Client{Timeout: timeout}).Get(l.members[0].Address() + target)
		if err != nil {
			return problem(http.StatusBadGateway, "internal")
		}
		defer got.Body.Close()

		a.status = got.StatusCode
		text, _ = io.ReadAll(got.Body) // An empty answer is one more lie.
	}

	if l.lies.lags && a.status == http.StatusOK {
		l.frozen[target] = text
	}

	maps.Copy(a.body, parse(text))

	return a
}

// parse returns a JSON object with its exact numbers, or nil.
func parse(text []byte) (parsed object) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	decoder.Decode(&parsed)

	return parsed
}
