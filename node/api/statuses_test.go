package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"maps"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// listing is a backend with the given statuses and errors. It does not know other intents.
type listing struct {
	*fake

	statuses map[intent.ID]*wire.IntentStatus
	errors   map[intent.ID]error
}

func (l listing) Intent(_ context.Context, id intent.ID) (*wire.IntentStatus, error) {
	if l.statuses[id] == nil && l.errors[id] == nil {
		return nil, wire.ErrNotFound
	}

	return l.statuses[id], l.errors[id]
}

func (l listing) Intents(ctx context.Context, ids []intent.ID) iter.Seq2[*wire.IntentStatus, error] {
	return eachStatus(ids, func(id intent.ID) (*wire.IntentStatus, error) { return l.Intent(ctx, id) })
}

// newListing has the intents 1 and 2 settled in one height, 3 accepted by it and confirmed, 4 confirmed in the same
// slice, 5 pending, 6 deleted and 7 unreadable.
func newListing(t *testing.T) listing {
	t.Helper()

	l := listing{fake: newFake(t), statuses: map[intent.ID]*wire.IntentStatus{}}
	l.errors = map[intent.ID]error{{6}: &wire.NotKeptError{First: 9}, {7}: errors.New("the disk is damaged")}
	settled := newAged(t, 2).status

	for k := range byte(5) {
		id := intent.ID{k + 1}
		s := &wire.IntentStatus{ID: id, State: wire.Pending, Intent: settled.Intent}
		proof := *settled.Accepted.Proof
		proof.ID, proof.Index, proof.Path = id, uint64(k), []wire.Digest{{k}}

		if k < 3 {
			s.State, s.Accepted = wire.Accepted, &wire.Acceptance{Height: 3, Time: testTime, Proof: &proof}
		}

		if k < 2 {
			s.State, s.Settled = wire.Settled, settled.Settled
		} else if k < 4 {
			s.Confirmed = &wire.Confirmation{ID: id, Height: 3, Slice: 1, Time: testTime, Index: proof.Index, Size: 2,
				Path: proof.Path, SliceBody: wire.Hex{1}, Certificate: proof.Certificate, Epochs: proof.Epochs}
		}

		l.statuses[id] = s
	}

	return l
}

type jsonObject = map[string]any

type statusesAnswer struct{ Statuses, Heights, Slices []jsonObject }

// askPublicly sends a request from a public address, and decodes the answer.
func askPublicly(t *testing.T, s *Server, method, path string, body []byte, answer any) (status int) {
	t.Helper()

	w := httptest.NewRecorder()
	s.ServeHTTP(w, httptest.NewRequest(method, path, bytes.NewReader(body)))

	if err := json.Unmarshal(w.Body.Bytes(), answer); err != nil {
		t.Fatalf("got %v for %s, want JSON", err, w.Body)
	}

	return w.Code
}

func idsBody(ids ...intent.ID) []byte {
	body, _ := json.Marshal(wire.StatusIDs{IDs: ids}) // Every id has a text.

	return body
}

// expand follows the specification.
func (a statusesAnswer) expand(entry jsonObject) any {
	status, ok := entry["status"].(jsonObject)
	if !ok {
		return entry["problem"]
	}

	if at, ok := entry["height"].(float64); ok {
		shared := a.Heights[int(at)]
		maps.Copy(status["accepted"].(jsonObject)["proof"].(jsonObject), shared["proof"].(jsonObject))

		if shared["settled"] != nil {
			status["settled"] = shared["settled"]
		}
	}

	if at, ok := entry["slice"].(float64); ok {
		maps.Copy(status["confirmed"].(jsonObject), a.Slices[int(at)])
	}

	return status
}

func TestAListedStatusExpandsIntoTheSingleOne(t *testing.T) {
	s, _ := serve(t, newListing(t), 0)
	ids := []intent.ID{{1}, {2}, {3}, {4}, {5}, {6}, {99}, {1}, {7}}

	for _, query := range []string{"", "?known_epochs=1"} {
		var list statusesAnswer

		askPublicly(t, s, http.MethodPost, "/api/statuses"+query, idsBody(ids...), &list)

		if len(list.Statuses) != len(ids) || len(list.Heights) != 2 || len(list.Slices) != 1 {
			t.Fatalf("got %d entries, %d heights and %d slices, want %d, 2 and 1",
				len(list.Statuses), len(list.Heights), len(list.Slices), len(ids))
		}

		for k, id := range ids {
			if text, _ := json.Marshal(list.Statuses[k]); strings.Contains(string(text), "certificate") {
				t.Errorf("entry %d: got %s, want no certificate in it", k, text)
			}

			var want any

			askPublicly(t, s, http.MethodGet, "/api/intents/"+id.String()+query, nil, &want)

			if got := list.expand(list.Statuses[k]); !reflect.DeepEqual(got, want) {
				t.Errorf("entry %d%s: got %v, want %v", k, query, got, want)
			}
		}
	}
}

func TestAListOfStatusesEndsEarly(t *testing.T) {
	l := newListing(t)
	l.statuses[intent.ID{5}].Pending = &wire.Why{Detail: strings.Repeat("x", fullStatuses/4)}
	s, _ := serve(t, l, 0)

	for name, c := range map[string]struct {
		ids  []intent.ID
		want int
	}{
		"at its size":   {slices.Repeat([]intent.ID{{5}}, 10), 4},
		"after a fault": {[]intent.ID{{1}, {7}, {2}}, 2},
	} {
		var list statusesAnswer

		askPublicly(t, s, http.MethodPost, "/api/statuses", idsBody(c.ids...), &list)

		if len(list.Statuses) != c.want {
			t.Errorf("%s: got %d entries, want %d", name, len(list.Statuses), c.want)
		}
	}
}

func TestEveryHundredIDsCountAsOneRequest(t *testing.T) {
	for ids, cost := range map[int]int{100: 1, 101: 2, wire.MaxStatuses: 5} {
		s, _ := serve(t, newListing(t), 0)
		body := idsBody(slices.Repeat([]intent.ID{{99}}, ids)...)

		got := 0
		for got <= clientRequestBurst &&
			askPublicly(t, s, http.MethodPost, "/api/statuses", body, new(struct{})) == http.StatusOK {
			got++
		}

		if want := clientRequestBurst / cost; got != want {
			t.Errorf("lists of %d ids: got %d answers before a refusal, want %d", ids, got, want)
		}
	}
}

func TestABadListOfIDsIsRefused(t *testing.T) {
	s, _ := serve(t, newListing(t), 0)
	tooMany := string(idsBody(make([]intent.ID, wire.MaxStatuses+1)...))

	for body, want := range map[string]int{
		`[]`: 400, `{}`: 400, `{"ids":[]}`: 400, `{"ids":["x"]}`: 400, `{"ids":[1]}`: 400, tooMany: 400,
		strings.Repeat(" ", maxIDsBody+1): 413,
	} {
		var p wire.Problem

		got := askPublicly(t, s, http.MethodPost, "/api/statuses", []byte(body), &p)
		if got != want || !strings.Contains(p.Remedy, "1 to 500 ids") {
			t.Errorf("%.20s: got %d and %+v, want %d with the bound", body, got, p, want)
		}
	}
}

func FuzzParseIDs(f *testing.F) {
	f.Add(idsBody(intent.ID{1}, intent.ID{2}))
	f.Fuzz(func(t *testing.T, body []byte) {
		ids, err := parseIDs(body)
		if err != nil {
			return
		}

		if again, err := parseIDs(idsBody(ids...)); err != nil || !slices.Equal(again, ids) {
			t.Errorf("got %v and %v after encoding, want %v", again, err, ids)
		}
	})
}
