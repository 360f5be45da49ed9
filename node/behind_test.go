package node

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/wire"
)

// isMarked reports whether a node's answer has the header of a history that is behind.
func (c *cluster) isMarked(i int, path string) bool {
	c.t.Helper()

	request := httptest.NewRequest(http.MethodGet, "http://"+c.nodes[i].api.Addr().String()+path, http.NoBody)

	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		c.t.Fatal(err)
	}
	defer answer.Body.Close()

	if answer.StatusCode != http.StatusOK {
		c.t.Fatalf("%s: got the status %d, want 200", path, answer.StatusCode)
	}

	return answer.Header.Get(wire.HeaderBehind) == "true"
}

func (c *cluster) leftBehind(i int) {
	c.t.Helper()
	c.wait("the node is left behind", func() bool {
		err := c.nodes[i].backend.Ready()

		return errors.Is(err, wire.ErrNotReady) && strings.Contains(err.Error(), wire.LeftBehind)
	})
}

func TestANodeThatIsLeftBehindSaysSo(t *testing.T) {
	c, a, b := started(t, 1, 1)
	view := c.nodes[1].vault.(*consensustest.View)
	history := "/api/wallets/" + b.Public.String() + "/history"

	view.Freeze(true)

	for range 3 {
		id := c.take(0, c.pay(a, b, 1000))[0]
		c.wait("the payment has left the member's pool", func() bool {
			_, isPooled := c.nodes[0].pool.Get(id)

			return !isPooled
		})
	}

	c.leftBehind(1)
	c.shows(1, "/api/status", `"synced":false`, wire.LeftBehind)
	c.shows(1, "/metrics", "paradox_synced 0")
	c.shows(1, "/health", `"name":"sync","status":"degraded"`)
	c.take(1, c.pay(a, b, 1000))

	if got := []bool{c.isMarked(0, history), c.isMarked(1, history)}; !slices.Equal(got, []bool{false, true}) {
		t.Errorf("got the marks %v, want one only at the node that is behind", got)
	}

	view.Freeze(false)
	c.wait("it is ready and unmarked", func() bool { return c.nodes[1].backend.Ready() == nil && !c.isMarked(1, history) })
}

func TestANodeThatIsLeftBehindKeepsItsOpenWindow(t *testing.T) {
	c := newClusterWith(t, 1, func(f *network.File) { f.Params.SetWindow(2*time.Second, 1) })
	c.start(0)
	c.observer()

	a := c.wallet(0, 1_000_000)

	c.seen()
	c.nodes[0].vault.(*consensustest.View).SetTime(time.Now().Add(2 * time.Hour).Unix())
	c.leftBehind(1)

	if c.nodes[1].backend.OpenWindow() == nil {
		t.Error("got no open window, want the one that the engine has")
	}

	if c.isMarked(1, "/api/wallets/"+a.Public.String()+"/history") {
		t.Error("got a mark, want none while the node has every settled height")
	}
}
