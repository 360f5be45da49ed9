package client

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// A failingNode describes the faults of a node. The zero value is a healthy node.
type failingNode struct {
	// losses is the number of submissions that its proxy loses first.
	losses int
	// leavesAfter is the number of submissions after which it refuses connections, unless that is 0.
	leavesAfter int
	// catchesUpAfter is the number of submissions that it answers while it is far behind.
	catchesUpAfter int
	// isLimited makes it answer 429 to submissions for 20 seconds after each.
	isLimited bool
	// limitsStatus does the same to requests for its own status.
	limitsStatus bool
	// withholdsStatus makes it answer 429 to all of those.
	withholdsStatus bool
	// losesAfter is the number of submissions after which its proxy loses all, unless that is 0.
	losesAfter int
	// hasPruned makes it refuse each submission as pruned.
	hasPruned bool
}

// failingNodes is a transport to nodes of which some fail. Those whose names begin with "down" refuse connections.
type failingNodes struct {
	inner http.RoundTripper
	nodes map[string]failingNode

	mu       sync.Mutex
	posts    map[string]int
	postedAt map[string]time.Time
}

func (f *failingNodes) RoundTrip(r *http.Request) (*http.Response, error) {
	f.mu.Lock()
	defer f.mu.Unlock()

	host := r.URL.Host
	node := f.nodes[host]
	posts := f.posts[host]
	isPost := r.Method == http.MethodPost

	if strings.HasPrefix(host, "down") || (node.leavesAfter > 0 && posts >= node.leavesAfter) {
		return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	}

	hasLimit := (isPost && node.isLimited) || (r.URL.Path == "/api/status" && node.limitsStatus)
	if hasLimit && time.Since(f.postedAt[host]) < 20*time.Second {
		return answerWith(r, http.StatusTooManyRequests, "")
	}

	if isPost {
		f.posts[host]++
		f.postedAt[host] = time.Now()
	}

	switch {
	case isPost && (posts < node.losses || (node.losesAfter > 0 && posts >= node.losesAfter)):
		return answerWith(r, http.StatusBadGateway, "")
	case r.URL.Path == "/api/status" && node.withholdsStatus:
		return answerWith(r, http.StatusTooManyRequests, "")
	case isPost && node.hasPruned:
		return answerWith(r, http.StatusOK, `{"results": [{"code": "pruned"}]}`)
	case isPost && posts < node.catchesUpAfter:
		return answerWith(r, http.StatusOK, `{"results": [{"code": "expired"}]}`)
	case r.URL.Path == "/api/status" && posts < node.catchesUpAfter:
		return answerWith(r, http.StatusOK, `{"chain": {"time": 1}}`)
	}

	return f.inner.RoundTrip(r)
}

func answerWith(r *http.Request, status int, body string) (*http.Response, error) {
	return inMemory(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "1")
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}).RoundTrip(r)
}

// A forgottenWish is a session key's wish that is repeated after 100 days, at nodes of which "liar" calls it expired.
type forgottenWish struct {
	name    string
	nodes   string
	failing map[string]failingNode
}

// renew returns the number of the wish's signatures, and the error of the repeat.
func (w forgottenWish) renew(t *testing.T, othersSay intent.Code) (int, error) {
	p := newPayer(t)
	p.renewAs(asSessionKey)

	pause(t.Context(), 100*24*time.Hour)
	clear(p.states)
	clear(p.nonces)

	p.now = time.Now()
	p.refuse = othersSay
	p.box.Close()

	l := liar{payer: p, says: Result{Code: intent.Expired}, seen: map[intent.ID]*intent.Signed{}}
	nodes := strings.Fields(w.nodes)
	node, _ := New(nodes[0], nodes[1:]...)
	p.box, _ = node.WithTransport(&failingNodes{
		inner: inMemory(l.serve), nodes: w.failing, posts: map[string]int{}, postedAt: map[string]time.Time{},
	}).OpenOutbox(p.dir)

	sent := p.renewAs(asSessionKey)

	stored, err := p.box.read(nameOf("job"))
	if err != nil {
		t.Fatal(err)
	}

	return len(stored.attempts), sent.Err
}

func TestOneLiarAmongSeveralNodesRenewsNoForgottenNonce(t *testing.T) {
	behindAndBusy := failingNode{catchesUpAfter: 9, isLimited: true, limitsStatus: true}

	for _, w := range []forgottenWish{
		{"the liar leaves", "liar b", map[string]failingNode{"liar": {leavesAfter: 1}, "b": {losses: 1}}},
		{"no node answers again", "liar b", map[string]failingNode{"liar": {leavesAfter: 1}, "b": {losses: 2}}},
		{"the liar is not the first", "b liar c", map[string]failingNode{"b": {losses: 9}, "c": {losses: 1}}},
		{"a node catches up after its answer", "liar b c", map[string]failingNode{"b": {catchesUpAfter: 2}}},
		{"an objection is not repeated", "b liar c", map[string]failingNode{"b": {losesAfter: 1}, "c": {catchesUpAfter: 9}}},
		{"a node is behind and busy", "liar b c", map[string]failingNode{"b": behindAndBusy}},
		{"that is the only one that is up", "b down", map[string]failingNode{"b": behindAndBusy}},
		{"a busy node catches up", "b liar", map[string]failingNode{"b": {catchesUpAfter: 1, isLimited: true}}},
		{"the only node catches up", "b", map[string]failingNode{"b": {catchesUpAfter: 1, limitsStatus: true}}},
		{"that, and then it fails", "b", map[string]failingNode{"b": {catchesUpAfter: 1, losesAfter: 1}}},
		{"a node catches up and fails", "liar b c", map[string]failingNode{"b": {catchesUpAfter: 1, losesAfter: 1}}},
		{"many nodes are down", "liar down1 down2 down3 down4 down5 down6 b", nil},
	} {
		t.Run(w.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if got, err := w.renew(t, intent.Pruned); got != 1 || !errors.Is(err, ErrUncertain) {
					t.Errorf("got %d signatures and %v, want 1 and ErrUncertain", got, err)
				}
			})
		})
	}
}

func TestHonestNodesThatFailRenewAForgottenNonce(t *testing.T) {
	limited := map[string]failingNode{"a": {isLimited: true}}
	busy := failingNode{isLimited: true, limitsStatus: true}

	for _, w := range []forgottenWish{
		{"the first leaves", "a b", map[string]failingNode{"a": {leavesAfter: 1}, "b": {losses: 1}}},
		{"the first loses submissions", "a b c", map[string]failingNode{"a": {losses: 9}, "c": {losses: 1}}},
		{"the other is behind", "a b", map[string]failingNode{"b": {catchesUpAfter: 2}}},
		{"the first has a rate limit", "a b", limited},
		{"that, and the other is down", "a down", limited},
		{"that, and it is named twice", "a a", limited},
		{"the first is busy", "a b", map[string]failingNode{"a": busy}},
		{"the only node is busy", "a", map[string]failingNode{"a": busy}},
		{"the other withholds its status", "a b", map[string]failingNode{"b": {withholdsStatus: true}}},
		{"both are busy", "a b", map[string]failingNode{"a": busy, "b": busy}},
	} {
		t.Run(w.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if got, err := w.renew(t, ""); got != 2 || err != nil {
					t.Errorf("got %d signatures and %v, want a renewal", got, err)
				}
			})
		})
	}
}

func TestABusyWitnessHelpsToOutweighANodeThatHasPruned(t *testing.T) {
	w := forgottenWish{nodes: "a b c", failing: map[string]failingNode{"a": {isLimited: true}, "c": {hasPruned: true}}}

	synctest.Test(t, func(t *testing.T) {
		if got, err := w.renew(t, ""); got != 2 {
			t.Errorf("got %d signatures and %v, want a renewal", got, err)
		}
	})
}

// An overtakenLiar is a transport to nodes of which "liar" holds its first answer about an intent back, until the
// client has come to prefer the next node.
type overtakenLiar struct {
	inner  http.RoundTripper
	client *Client
	once   sync.Once
}

func (o *overtakenLiar) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "liar" && strings.HasPrefix(r.URL.Path, "/api/intents/") {
		o.once.Do(o.client.PreferNext)
	}

	return o.inner.RoundTrip(r)
}

func TestALiarIsNotItsOwnWitnessForAnotherKey(t *testing.T) {
	p := newPayer(t)
	paid := p.renewAs(asSessionKey).Signed
	p.set(paid, Settled)
	p.box.Close()

	l := liar{payer: p, shows: Dropped, seen: map[intent.ID]*intent.Signed{idOf(p.net, &paid.Intent): paid}}
	node, _ := New("liar", "b")
	p.box, _ = node.WithTransport(&overtakenLiar{inner: inMemory(l.serve), client: node}).OpenOutbox(p.dir)

	draft := paid.Intent
	draft.Signer = &intent.Key{7}
	w := Wish{
		Reference: "job", Wallet: draft.From, Signer: *draft.Signer,
		Draft: func(uint64) (*intent.Intent, error) { return &draft, nil },
		Sign:  func(*intent.Intent) (*intent.Signed, error) { return nil, errors.New("the second key is to sign") },
	}

	if got := p.box.SubmitAll(t.Context(), p.net, []Wish{w})[0]; !errors.Is(got.Err, ErrReferenceConflict) {
		t.Errorf("got %v, want a conflict", got.Err)
	}
}
