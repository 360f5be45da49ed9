package paymenthistory

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A walkingNode gives a page for every ten events, even if none of them is a payment.
type walkingNode struct {
	sync.Mutex

	// paidAt is the event of the only payment, or 0.
	events, paidAt, pages int
	isBehind              bool
}

func (n *walkingNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n.Lock()
	defer n.Unlock()

	if r.URL.Path == "/api/status" {
		fmt.Fprintf(w, `{"synced": %t}`, !n.isBehind)
		return
	}

	before, err := strconv.Atoi(r.FormValue("after"))
	if err != nil {
		before = n.events + 1
	}

	var page client.History
	if before > 11 {
		page.Next = fmt.Sprint(before - 10)
	}

	if max(1, before-10) <= n.paidAt && n.paidAt < before {
		page.History = []client.Happening{{
			ID: new(intent.ID), State: client.Settled, Height: 1,
			Counterparty: new(intent.Key), Mint: new(intent.Key), Amount: new(uint64(5)),
		}}
	}

	n.pages++

	json.NewEncoder(w).Encode(page)
}

func TestAReadingEndsWhereTheLastOneBegan(t *testing.T) {
	for name, c := range map[string]struct {
		first            *walkingNode
		paidAt, maxPages int
	}{
		"a node in step":           {&walkingNode{events: 500}, 501, 6},
		"one that was catching up": {&walkingNode{events: 500, isBehind: true}, 7, 60},
		"one that had more events": {&walkingNode{events: 900}, 7, 60},
	} {
		n := c.first

		s := sourcesAt(t, n, t.TempDir())
		if _, err := s.ReadPayee(t.Context(), intent.Key{}); err != nil {
			t.Fatal(err)
		}

		n.Lock()
		n.events = 535
		n.paidAt = c.paidAt
		n.isBehind = false
		n.pages = 0
		n.Unlock()

		f, err := s.ReadPayee(t.Context(), intent.Key{})
		if err != nil {
			t.Fatal(err)
		}

		n.Lock()
		if got := f.Listed(intent.ID{}); got == nil || n.pages > c.maxPages {
			t.Errorf("%s: got %+v after %d pages, want the payment after at most %d", name, got, n.pages, c.maxPages)
		}
		n.Unlock()
	}
}
