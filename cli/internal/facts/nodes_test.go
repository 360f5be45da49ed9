package facts

import (
	"errors"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/paid"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// distantNodes serve histories by the names of their hosts, in a second per answer. They have no receipts.
type distantNodes map[string]*listingNode

func (nodes distantNodes) RoundTrip(r *http.Request) (*http.Response, error) {
	select {
	case <-r.Context().Done():
		return nil, r.Context().Err()
	case <-time.After(time.Second):
	}

	w := httptest.NewRecorder()
	if strings.HasSuffix(r.URL.Path, "/history") {
		nodes[r.URL.Host].ServeHTTP(w, r)
	} else {
		io.WriteString(w, `{"synced": true}`)
	}

	return w.Result(), nil
}

func (nodes distantNodes) sources(t *testing.T, first string, others ...string) Sources {
	c, _ := client.New(first, others...)

	return Sources{Node: c.WithTransport(nodes), Network: new(intent.Network), Dir: t.TempDir(), Now: time.Now}
}

func TestEndlessPagesOfOneNodeHoldUpNoReading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := distantNodes{"endless": {emptyPages: math.MaxInt}, "long": {height: 3, emptyPages: 30}}

		f, err := nodes.sources(t, "endless", "long").Read(t.Context())
		if err != nil || len(f.listed) != 3 || f.Incomplete != "" {
			t.Errorf("got %+v, %v, want the three payments of the honest node", f, err)
		}
	})
}

func TestAHomeBelievesNoPaymentThatItHasNotedWithoutAReceipt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const height = maxVouched + 1

		node := &listingNode{height: height}
		s := distantNodes{"liar": node}.sources(t, "liar")

		_, first := s.Account(t.Context(), nil, time.Minute)
		node.set(height, height)

		f, err := s.Account(t.Context(), nil, time.Minute)
		if err := errors.Join(first, err); err != nil {
			t.Fatal(err)
		}

		for _, id := range []intent.ID{{1}, {2}} {
			if err := f.Prove(t.Context(), []*paid.Payment{f.Payment(id)}); !errors.Is(err, client.ErrUnproven) {
				t.Errorf("the payment of height %d: got %v, want %v", id[0], err, client.ErrUnproven)
			}
		}
	})
}

func TestOneOfSeveralNodesHidesNoFalsePaymentBehindTrueOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := distantNodes{"liar": {height: maxVouched + 1}, "honest": {}}

		f, err := nodes.sources(t, "liar", "honest").Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		oldest := intent.ID{1}
		for id := range f.listed {
			f.remembered[id] = id != oldest // These need no receipt.
		}

		m := new(memory)
		if err := f.vouchFor(t.Context(), m, m.exchange(f)); err != nil || !m.Unproven[oldest.String()] {
			t.Errorf("got %v unproven, %v, want the oldest payment", m.Unproven, err)
		}
	})
}

func TestTwoCompleteHistoriesOutvoteAPaymentWithoutAReceipt(t *testing.T) {
	nodes := distantNodes{"first": {height: 1}, "same": {height: 1}, "pruned": {height: 1, pruned: 1}, "b": {}, "c": {}}

	for others, want := range map[string]bool{
		"b c": false, "b": true, "b same": true, "b pruned": true, "pruned b": true,
	} {
		synctest.Test(t, func(t *testing.T) {
			f, err := nodes.sources(t, "first", strings.Fields(others)...).ReadPayee(t.Context(), intent.Key{})
			if err != nil {
				t.Fatal(err)
			}

			if got := f.Listed(intent.ID{1}) != nil; got != want {
				t.Errorf("beside %s: got listed: %t, want %t", others, got, want)
			}
		})
	}
}
