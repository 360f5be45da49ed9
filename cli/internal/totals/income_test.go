package totals_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/phantom-paradox/paradox/cli/internal/totals"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/wire"
)

func event(name string, amount uint64, passed *uint64) client.Happening {
	return client.Happening{
		State: client.Settled, Event: name, Direction: client.Inward, Mint: key(usd), Amount: &amount, Fee: passed,
	}
}

// readOfFeeOwner returns the totals of a fee owner that has received a payment of 7. Without a page of fees, the node
// does not know that kind.
func readOfFeeOwner(t *testing.T, fees *client.History) (*totals.Totals, error) {
	t.Helper()

	pages := map[string]*client.History{
		"pay": {History: []client.Happening{payment(client.Inward, alice, 7)}}, "buy": {}, wire.FeesEvent: fees,
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if page := pages[r.FormValue("kind")]; page != nil {
			_ = json.NewEncoder(w).Encode(page)
			return
		}

		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(client.Problem{StatusCode: http.StatusBadRequest, Code: "bad_encoding", Field: "kind"})
	}))
	defer server.Close()

	node, err := client.New(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()

	return totals.Read(t.Context(), node, *key(shop), *key(shop), nil, totals.ByCounterparty)
}

func TestFeesEarnedAreNotPartOfTheNet(t *testing.T) {
	got, err := readOfFeeOwner(t, &client.History{History: []client.Happening{
		event(wire.FeesEvent, 100, new(uint64(25))), event(wire.FeesEvent, 10, nil),
	}})
	if err != nil {
		t.Fatal(err)
	}

	in, sums := got.Income()[0], got.PerMint()[0]
	if in.FeesEarned.Int64() != 110 || in.PaidToSettlers.Int64() != 25 || in.Rewards.Sign() != 0 || got.LacksFees {
		t.Errorf("got %+v, want 110 earned and 25 passed on", in)
	}

	if sums.Net().Int64() != 7 || sums.Count != 1 {
		t.Errorf("got a net of %s from %d payments, want 7 from one", sums.Net(), sums.Count)
	}
}

func TestRewardsAreNotPartOfTheNet(t *testing.T) {
	got, err := read(t, totals.BySigner, client.History{History: []client.Happening{
		event(wire.LandingEvent, 3, nil), event("deposit", 50, nil), event(wire.LandingEvent, 4, nil),
	}})
	if err != nil {
		t.Fatal(err)
	}

	if in := got.Income()[0]; in.Rewards.Int64() != 7 || in.FeesEarned.Sign() != 0 || len(got.PerMint()) != 0 {
		t.Errorf("got %+v and %+v, want rewards of 7 and nothing else", in, got.PerMint())
	}
}

func TestANodeThatCannotListFeesIsNoticed(t *testing.T) {
	got, err := readOfFeeOwner(t, nil)
	if err != nil || !got.LacksFees || got.PerMint()[0].Received.Int64() != 7 {
		t.Errorf("got %+v, %v, want the payment, and a mark that the fees are missing", got, err)
	}
}

func TestFeesOfMissingHeightsStopTheTotals(t *testing.T) {
	_, err := readOfFeeOwner(t, &client.History{First: 5, Missing: []client.Gap{{First: 1, Last: 4}}})
	if !errors.Is(err, totals.ErrNotWhole) {
		t.Errorf("got %v, want %v", err, totals.ErrNotWhole)
	}
}
