package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
)

func TestAnAskThatIsShortOfGoodsIsListedAndMarked(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	n.must("wallet", "deposit", "1", "GEM", "-y")
	n.must("intent", "ask", "GEM", "5", "TUSD", "--quantity=1000000000", "-y")
	n.says(t, 0, []string{"cannot be bought now"}, "asks", "--seller", n.treasury.String())

	var listed []openAsk

	n.good(json.Unmarshal([]byte(n.must("asks", "--json")), &listed))

	if len(listed) != 1 || !listed[0].isUnbuyable() {
		t.Errorf("got %+v, want one ask that is not buyable", listed)
	}

	n.says(t, 0, []string{"Nothing is offered"}, "asks", "--buyable")
	n.must("intent", "ask", "GEM", "5", "TUSD", "--quantity=1", "-y")
	n.says(t, 0, []string{`"buyable":true`}, "asks", "--buyable", "--json")
}

func TestAnOlderNodesAskIsNotCalledBuyable(t *testing.T) {
	for knowsShow, want := range map[bool]*bool{false: nil, true: new(false)} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")

			switch show := r.FormValue("show"); {
			case !knowsShow || show == "all":
				json.NewEncoder(w).Encode(client.Asks{Asks: make([]client.OpenAsk, 1)})
			case show == "buyable":
				json.NewEncoder(w).Encode(client.Asks{})
			default:
				w.WriteHeader(http.StatusBadRequest)
				w.Write([]byte(`{"code":"bad_encoding"}`))
			}
		}))
		t.Cleanup(server.Close)

		node, err := client.New(server.URL)
		if err != nil {
			t.Fatal(err)
		}

		t.Cleanup(node.Close)

		got, err := asksCmd{}.markedAsks(t.Context(), &app{}, node, url.Values{"show": {"all"}})
		if err != nil || !reflect.DeepEqual(got, []openAsk{{Buyable: want}}) {
			t.Errorf("a node that knows show: %v: got %+v and %v, want one ask with %v", knowsShow, got, err, want)
		}
	}
}

func TestATestnetHasTheGivenLimitOfItems(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t, "--max-items=1")
	n.must("intent", "issue", "axe", "--wait=settled", "-y")
	n.says(t, exitFailed, []string{"all of its 1 items"}, "intent", "issue", "bow", "--wait=settled", "-y")
}
