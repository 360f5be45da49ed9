package node

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

// request sends a request to a node's API, and closes the answer with the test.
func (c *cluster) request(node int, method, path string, body []byte) *http.Response {
	c.t.Helper()
	address := "http://" + c.nodes[node].api.Addr().String() + path
	r, err := http.NewRequestWithContext(c.t.Context(), method, address, bytes.NewReader(body))
	if err != nil {
		c.t.Fatal(err)
	}
	r.Close = true

	resp, err := (&http.Client{Timeout: time.Minute}).Do(r)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { resp.Body.Close() })
	return resp
}

// nextEvent returns the data of a stream's next event of a kind.
func nextEvent[T any](t *testing.T, stream *bufio.Scanner, kind wire.EventKind) (data T) {
	t.Helper()
	for stream.Scan() {
		if stream.Text() == "event: "+string(kind) && stream.Scan() {
			if err := json.Unmarshal([]byte(strings.TrimPrefix(stream.Text(), "data: ")), &data); err != nil {
				t.Fatal(err)
			}
			return data
		}
	}
	t.Fatalf("got the end of the stream, %v, want an event %s", stream.Err(), kind)
	return data
}

// submitConfirmed submits an intent with wait=confirmed until the result has a confirmation.
func (c *cluster) submitConfirmed(node int, signed *intent.Signed) (result wire.Result) {
	c.t.Helper()
	body, err := signed.JSON(c.file.Intents())
	if err != nil {
		c.t.Fatal(err)
	}

	c.wait("the result has a confirmation", func() bool {
		var answer wire.Results
		resp := c.request(node, http.MethodPost, "/api/intents?wait=confirmed", body)
		if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil || len(answer.Results) != 1 {
			c.t.Fatalf("got %+v, %v, want one result", answer, err)
		}
		result = answer.Results[0]
		return result.Confirmed != nil
	})
	return result
}

func TestTheAPIShowsAWindow(t *testing.T) {
	c := newWindowCluster(t, 5*time.Minute)
	a, b, last := c.wallet(0, 1_000_000), c.wallet(1, 0), c.wallet(2, 0)
	c.seen()
	cl := c.dial(1)
	all := bufio.NewScanner(c.request(1, http.MethodGet, "/api/events", nil).Body)
	ofB := bufio.NewScanner(c.request(1, http.MethodGet, "/api/events?wallet="+b.Public.String(), nil).Body)

	first := c.pay(a, b, 900_000)
	result := c.submitConfirmed(1, first)
	if result.State != wire.Pending || result.Pending != nil {
		t.Fatalf("got %+v, want it pending without a reason to wait", result)
	}
	if again, err := cl.Submit(t.Context(), []*intent.Signed{first}); err != nil || again[0].Pending != nil {
		t.Errorf("got %+v, %v for a confirmed intent, want no warning of the funds that it has spent", again, err)
	}
	if got := nextEvent[wire.Window](t, all, wire.EventConfirmed); got.Height != 1 || got.Intents != 1 {
		t.Errorf("got the event %+v, want one intent in height 1", got)
	}
	if got := nextEvent[wire.WalletEvent](t, ofB, wire.EventConfirmed); got.Intents[0].ID != *result.ID {
		t.Errorf("got the event %+v, want %s", got, result.ID)
	}

	w, err := cl.Wallet(t.Context(), b.Public)
	if err != nil || w.Entries[0].Spendable != 0 || *w.Entries[0].Confirmed != 900_000 {
		t.Fatalf("got %+v, %v, want nothing spendable and 900000 confirmed", w, err)
	}
	h, err := cl.History(t.Context(), b.Public, nil, 10, "")
	if err != nil || len(h.Unsettled) != 1 || !h.Unsettled[0].Confirmed {
		t.Fatalf("got %+v, %v, want the confirmed payment in the payee's history", h, err)
	}

	results, err := cl.Submit(t.Context(), []*intent.Signed{c.pay(b, last, 800_000), c.pay(a, last, 800_000)})
	if err != nil || results[0].Pending != nil || results[1].Pending == nil {
		t.Fatalf("got %+v, %v, want a warning only for the wallet that has spent its funds", results, err)
	}
	second, err := c.dial(2).AwaitConfirmed(t.Context(), c.file, *results[0].ID, nil)
	if err != nil {
		t.Fatal(err)
	}
	got := nextEvent[wire.WalletEvent](t, ofB, wire.EventConfirmed)
	if len(got.Intents) != 1 || got.Intents[0].ID != second.ID {
		t.Errorf("got the event %+v, want only %s", got, second.ID)
	}
	if s, err := cl.Status(t.Context()); err != nil || s.Window.Intents != 2 || s.Window.Slices != 2 {
		t.Errorf("got %+v, %v, want a window of two intents in two slices", s.Window, err)
	}

	c.nodes[1].pool.Forget([]intent.ID{second.ID})
	if s, err := cl.AwaitConfirmed(t.Context(), c.file, second.ID, nil); err != nil || len(s.Intent) == 0 {
		t.Errorf("got %+v, %v, want a confirmed intent that the pool lacks", s, err)
	}
	c.wantOnlyItsOwnProofInTime(second)

	u := c.nodes[1].status.Status().Union
	c.nodes[1].heights.Publish(consensus.HeightEvent{Height: 1, Kind: consensus.Voided, Union: u})
	if got := nextEvent[wire.WalletEvent](t, ofB, wire.EventVoided); len(got.Intents) != 2 {
		t.Errorf("got the event %+v, want both intents of the wallet voided", got)
	}
}

// wantOnlyItsOwnProofInTime checks that a confirmation counts neither too late nor for another intent.
func (c *cluster) wantOnlyItsOwnProofInTime(s *client.IntentStatus) {
	c.t.Helper()
	slice, err := s.VerifyConfirmed(c.file, time.Now())
	if err != nil {
		c.t.Fatal(err)
	}
	if _, err := s.VerifyConfirmed(c.file, time.Unix(slice.Until(c.file), 0)); !errors.Is(err, client.ErrLapsed) {
		c.t.Errorf("got %v after its time, want %v", err, client.ErrLapsed)
	}

	other := *s
	other.ID[0]++
	if _, err := other.VerifyConfirmed(c.file, time.Now()); !errors.Is(err, client.ErrUnproven) {
		c.t.Errorf("got %v for another intent, want %v", err, client.ErrUnproven)
	}

	behind := &client.IntentStatus{ID: s.ID, State: client.Pending}
	undone := &client.IntentStatus{ID: s.ID, State: client.Pending, Pending: &client.Reason{Code: intent.Undone}}
	later := &client.IntentStatus{ID: s.ID, State: client.Settled, Accepted: &client.Acceptance{Height: 2}}
	if s.Voids(s) || behind.Voids(s) || !undone.Voids(s) || !later.Voids(s) {
		c.t.Errorf("got void %v, %v, %v and %v for the same, a lagging, an undone and a later status, want the last two",
			s.Voids(s), behind.Voids(s), undone.Voids(s), later.Voids(s))
	}
}
