package api

import (
	"context"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// waits is a backend whose intent waits until it is let go.
type waits struct {
	*fake
	gone atomic.Bool
}

func (w *waits) Intent(ctx context.Context, id intent.ID) (*wire.IntentStatus, error) {
	s, err := w.fake.Intent(ctx, id)
	if err == nil && !w.gone.Load() {
		s.State, s.Accepted, s.Settled = wire.Pending, nil, nil
		s.Progress = &wire.Progress{Step: wire.StepHeld, Next: wire.NextHeight, Height: 7, Expires: testTime + 600}
	}
	return s, err
}

// An intent is followed from the pool to its end, and then the stream ends too.
func TestAnIntentIsFollowed(t *testing.T) {
	b := &waits{fake: newFake(t)}
	_, h := serve(t, b, 0)
	path := h.URL + "/api/intents/" + idOf(t, pay(t, 7)).String()
	resp := do2(t, path+"/events")
	defer resp.Body.Close()
	<-b.listening
	b.gone.Store(true)
	b.publish(wire.Event{Kind: wire.EventSettled, Data: wire.RoundEvent{State: "settled", Height: 7}})
	all, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	<-b.listening

	parts := strings.Split(strings.TrimSpace(string(all)), "\n\n")
	if len(parts) != 3 || !strings.Contains(parts[1], `"step":"held","next":"height","height":7`) || !strings.Contains(parts[1], `"members":{"held":2,"answered":3,"members":4}`) ||
		!strings.HasPrefix(parts[2], "event: status\n") || !strings.Contains(parts[2], `"step":"final"`) {
		t.Errorf("got %q, want the intent held by two members, and then final", parts)
	}
}

// The members are asked only where that is wanted.
func TestMembersAreAskedOnRequest(t *testing.T) {
	_, h := serve(t, &waits{fake: newFake(t)}, 0)
	path := h.URL + "/api/intents/" + idOf(t, pay(t, 7)).String()
	for query, want := range map[string]bool{"": false, "?members=false": false, "?members=true": true} {
		if _, b := fetch(t, path+query); strings.Contains(string(b), `"answered":3`) != want {
			t.Errorf("%q: got %s, want the members in it: %v", query, b, want)
		}
	}
	if r, b := fetch(t, path+"?members=some"); r.StatusCode != http.StatusBadRequest || problemOf(t, b).Field != "members" {
		t.Errorf("members=some: got %d %s, want the parameter refused by its name", r.StatusCode, b)
	}
}
