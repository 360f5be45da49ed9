package client

import (
	"errors"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// A failingNode loses some submissions behind its proxy, or refuses connections.
type failingNode struct {
	// losses is the number of submissions that it loses first.
	losses int
	// submissions is the number of submissions after which it refuses connections. With 0, it stays up.
	submissions int
}

// failingNodes is a transport to nodes of which some fail.
type failingNodes struct {
	http.RoundTripper

	nodes map[string]failingNode
	mu    sync.Mutex
	posts map[string]int
}

func (f *failingNodes) RoundTrip(r *http.Request) (*http.Response, error) {
	f.mu.Lock()
	defer f.mu.Unlock()

	node := f.nodes[r.URL.Host]
	if node.submissions > 0 && f.posts[r.URL.Host] >= node.submissions {
		return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	}

	if r.Method == http.MethodPost {
		if f.posts[r.URL.Host]++; f.posts[r.URL.Host] <= node.losses {
			return &http.Response{StatusCode: http.StatusBadGateway, Body: http.NoBody}, nil
		}
	}

	return f.RoundTripper.RoundTrip(r)
}

// renewForgotten repeats a session key's wish after 100 days, at nodes of which "liar" calls it expired. It returns the
// number of the wish's signatures, and the call's error.
func renewForgotten(t *testing.T, nodes []string, failing map[string]failingNode, othersSay intent.Code) (int, error) {
	p := newPayer(t)
	p.renewAs(asSessionKey)

	pause(t.Context(), 100*24*time.Hour)
	clear(p.states)
	clear(p.nonces)

	p.now = time.Now()
	p.refuse = othersSay
	p.box.Close()

	l := liar{payer: p, says: Result{Code: intent.Expired}, seen: map[intent.ID]*intent.Signed{}}
	node, _ := New(nodes[0], nodes[1:]...)
	routes := &failingNodes{RoundTripper: inMemory(l.serve), nodes: failing, posts: map[string]int{}}
	p.box, _ = node.WithTransport(routes).OpenOutbox(p.dir)

	sent := p.renewAs(asSessionKey)

	stored, err := p.box.read(nameOf("job"))
	if err != nil {
		t.Fatal(err)
	}

	return len(stored.attempts), sent.Err
}

func TestAForgottenNonceNeedsWitnessesWhicheverNodeIsPreferred(t *testing.T) {
	for name, c := range map[string]struct {
		nodes     []string
		failing   map[string]failingNode
		othersSay intent.Code
		want      int
	}{
		"the liar leaves": {
			[]string{"liar", "b"}, map[string]failingNode{"liar": {submissions: 1}, "b": {losses: 1}}, intent.Pruned, 1,
		},
		"the liar leaves, and no node answers": {
			[]string{"liar", "b"}, map[string]failingNode{"liar": {submissions: 1}, "b": {losses: 2}}, intent.Pruned, 1,
		},
		"the liar leaves, and has told the truth": {
			[]string{"liar", "b"}, map[string]failingNode{"liar": {submissions: 1}, "b": {losses: 1}}, intent.Expired, 2,
		},
		"the liar is its own witness": {
			[]string{"b", "liar", "c"}, map[string]failingNode{"b": {losses: 9}, "c": {losses: 1}}, intent.Pruned, 1,
		},
		"the liar has a witness": {
			[]string{"b", "liar", "c"}, map[string]failingNode{"b": {losses: 9}, "c": {losses: 1}}, intent.Expired, 2,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				got, err := renewForgotten(t, c.nodes, c.failing, c.othersSay)
				if got != c.want || (c.want == 1 && !errors.Is(err, ErrUncertain)) {
					t.Errorf("got %d signatures and %v, want %d", got, err, c.want)
				}
			})
		})
	}
}
