package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// committeeVectors is docs/spec/vectors/committees.json.
type committeeVectors struct {
	Network              network.File
	Now                  int64
	ID                   intent.ID
	Epoch                uint32
	Members              []network.Member
	Intent, Epochs, Fork json.RawMessage
	Cases                []struct {
		Name, Client          string
		Reaches               bool
		Confirmation, Receipt json.RawMessage
	}
}

func readCommittees(t *testing.T) *committeeVectors {
	v := new(committeeVectors)
	readVectors(t, "committees.json", v)
	return v
}

// status returns a node's answer with the proof of a case.
func (v *committeeVectors) status(name string) *IntentStatus {
	s := &IntentStatus{ID: v.ID, State: Pending, Intent: v.Intent}
	for _, c := range v.Cases {
		if c.Name == name && c.Receipt == nil {
			s.Confirmed = c.Confirmation
		} else if c.Name == name {
			s.State, s.Accepted = Settled, &Acceptance{Proof: c.Receipt}
			_ = json.Unmarshal(c.Receipt, s.Accepted) // for the height
		}
	}
	return s
}

func (v *committeeVectors) verify(t *testing.T, c *Client, name string) (err error) {
	if s := v.status(name); s.Accepted != nil {
		_, err = c.VerifyReceipt(t.Context(), &v.Network, s)
	} else {
		_, err = c.VerifyConfirmed(t.Context(), &v.Network, s, time.Unix(v.Now, 0))
	}
	return err
}

// tells returns the answer to GET /api/network with a chain of changes.
func (v *committeeVectors) tells(epochs json.RawMessage) string {
	return fmt.Sprintf(`{"hash":%q,"epochs":%s}`, v.Network.Hash(), epochs)
}

// clientOfNodes returns a client of nodes, each of which gives one answer to every request.
func clientOfNodes(t *testing.T, answers ...string) *Client {
	var nodes []string
	for _, answer := range answers {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, answer) }))
		t.Cleanup(s.Close)
		nodes = append(nodes, s.URL)
	}

	c, err := New(nodes[0], nodes[1:]...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestNoPastCommitteeProvesWhatCameAfterIt(t *testing.T) {
	v := readCommittees(t)
	hides := v.tells([]byte("[]"))
	taught := clientOfNodes(t, hides)
	if err := v.verify(t, taught, "a current receipt"); err != nil {
		t.Fatal(err)
	}

	errs := map[string]error{"lapsed": ErrLapsed, "refused": ledger.ErrPastCommittee, "ahead": ErrUnproven}
	for source, c := range map[string]*Client{
		"an earlier proof": taught.WithTimeout(time.Minute),
		"the second node":  clientOfNodes(t, hides, v.tells(v.Epochs), "no JSON"),
	} {
		for _, x := range v.Cases {
			if got, want := v.verify(t, c, x.Name), errs[x.Client]; !errors.Is(got, want) {
				t.Errorf("with the epoch from %s, %s: got %v, want %v", source, x.Name, got, want)
			}
		}
		if got, err := c.Committee(t.Context(), &v.Network); err != nil || got.Epoch != v.Epoch {
			t.Errorf("with the epoch from %s: got epoch %d, %v, want %d", source, got.Epoch, err, v.Epoch)
		}
	}
}

func TestALeastCommitteeHoldsAgainstEveryNode(t *testing.T) {
	v := readCommittees(t)
	c := clientOfNodes(t, v.tells(v.Fork)).WithLeast(ledger.Committee{Epoch: v.Epoch, Members: v.Members})
	for _, x := range v.Cases {
		if err := v.verify(t, c, x.Name); (err == nil) != (x.Reaches && x.Client == "holds") {
			t.Errorf("%s: got %v, want only current proofs to pass", x.Name, err)
		}
	}
}

func TestWhatNodesTellOfTheCommittee(t *testing.T) {
	v := readCommittees(t)
	bare := fmt.Sprintf(`{"hash":%q}`, v.Network.Hash())
	unsigned := v.tells([]byte(strings.Replace(string(v.Fork), `"view": 0`, `"view": 1`, 1)))

	for name, c := range map[string]struct {
		nodes []string
		proof string
		want  error
	}{
		"a fork first":      {[]string{v.tells(v.Fork), v.tells(v.Epochs)}, "a confirmation on a fork", ErrDisagree},
		"a fork second":     {[]string{v.tells(v.Epochs), v.tells(v.Fork)}, "a current receipt", ErrDisagree},
		"an unsigned chain": {[]string{unsigned, v.tells(v.Epochs)}, "a current confirmation", nil},
		"no chain":          {[]string{bare, v.tells(v.Epochs)}, "a current confirmation", nil},
	} {
		if got := v.verify(t, clientOfNodes(t, c.nodes...), c.proof); !errors.Is(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestNodesAreAskedForTheCommitteeAgain(t *testing.T) {
	v := readCommittees(t)
	var asked atomic.Int32
	c := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, v.tells([]json.RawMessage{[]byte("[]"), v.Epochs}[min(asked.Add(1), 2)-1]))
	})

	const proof = "a confirmation by the founders"
	if err := errors.Join(v.verify(t, c, proof), v.verify(t, c, proof)); err != nil || asked.Load() != 1 {
		t.Fatalf("in epoch 0: got %v after %d requests, want no error after 1", err, asked.Load())
	}
	kept, _ := c.committees.Load(v.Network.Hash())
	kept.(*committees).surveyed = time.Now().Add(-surveyEvery)
	if err := v.verify(t, c, proof); !errors.Is(err, ledger.ErrPastCommittee) {
		t.Errorf("a minute later: got %v, want %v", err, ledger.ErrPastCommittee)
	}
}

// shopNode returns a client of a node that answers about the intent with a status, and lists it twice on each
// page of a history that leads in a circle.
func (v *committeeVectors) shopNode(t *testing.T, s *IntentStatus) *Client {
	return serve(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/api/network":
			fmt.Fprint(w, v.tells(v.Epochs))
		case strings.HasSuffix(r.URL.Path, "/history"):
			fmt.Fprintf(w, `{"history":[{"id":%[1]q},{"id":%[1]q}],"next":"again"}`, v.ID)
		default:
			_ = json.NewEncoder(w).Encode(s)
		}
	})
}

func TestAPaymentIsYieldedOnceAndNotFromBeforeItsOrder(t *testing.T) {
	v := readCommittees(t)
	signed, err := intent.ParseJSON(v.Intent, v.Network.Intents())
	if err != nil {
		t.Fatal(err)
	}

	c := v.shopNode(t, v.status("an old receipt"))
	for since, want := range map[int64]int{0: 1, v.Now: 0} {
		got, last := 0, error(nil)
		for p, err := range c.PaymentsSince(t.Context(), &v.Network, *signed.To, "", time.Unix(since, 0)) {
			if last = err; p != nil {
				got++
			}
		}
		if got != want || !errors.Is(last, ErrNoNode) {
			t.Errorf("since %d: got %d payments and %v, want %d and %v", since, got, last, want, ErrNoNode)
		}
	}
}

func TestAWaitEndsOnlyWithAProof(t *testing.T) {
	v := readCommittees(t)
	otherBatch, otherIntent := v.status("a current receipt"), v.status("a current receipt")
	otherBatch.Accepted.Batch = "bafy"
	otherIntent.ID[0]++

	for name, c := range map[string]struct {
		status *IntentStatus
		want   error
	}{
		"a receipt":        {v.status("an old receipt"), nil},
		"no receipt":       {&IntentStatus{ID: v.ID, State: Settled}, ErrUnproven},
		"a past committee": {v.status("a receipt of a height after its epoch"), ErrUnproven},
		"another batch":    {otherBatch, ErrUnproven},
		"another intent":   {otherIntent, ErrUnproven},
	} {
		node := v.shopNode(t, c.status)

		if _, got := node.AwaitProven(t.Context(), &v.Network, v.ID, Settled, nil); !errors.Is(got, c.want) {
			t.Errorf("AwaitProven, %s: got %v, want %v", name, got, c.want)
		}
		if _, got := node.AwaitConfirmed(t.Context(), &v.Network, v.ID, nil); !errors.Is(got, c.want) {
			t.Errorf("AwaitConfirmed, %s: got %v, want %v", name, got, c.want)
		}
	}
}
