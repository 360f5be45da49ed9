package cli

import (
	"encoding/json"
	"testing"
)

func TestAPriceIsChangedOnce(t *testing.T) {
	t.Parallel()

	var first struct{ ID string }

	n := newPayingNetwork(t)
	n.must("intent", "issue", "axe", "--wait=settled", "-y")
	n.good(json.Unmarshal([]byte(n.must("intent", "ask", "axe", "1", "TUSD", "-y", "--json")), &first))

	n.says(t, 2, []string{"is not an amount"}, "intent", "reprice", first.ID, "five", "-y")
	n.says(t, 2, []string{"cheaper ask " + first.ID}, "intent", "ask", "axe", "5", "TUSD", "-y")
	n.must("intent", "reprice", first.ID, "5", "-y")
	n.must("intent", "ask", "axe", "5", "TUSD", "-y")
	n.await("the cancel has settled", func() bool {
		w, err := n.node.Wallet(t.Context(), n.treasury)
		return err == nil && len(w.Pending) == 2
	})
	n.says(t, 0, []string{"is not a second ask"}, "intent", "reprice", first.ID, "5", "-y")

	var listed []openAsk

	n.good(json.Unmarshal([]byte(n.must("asks", "--json")), &listed))

	if len(listed) != 2 || listed[0].Price != "5000000" || listed[1].Price != "5000000" {
		t.Errorf("got %+v, want two asks for 5 TUSD", listed)
	}

	n.must("intent", "ask", "axe", "3", "TUSD", "--life=3d", "-y")
	n.says(t, 0, []string{"Nothing is offered"}, "asks", "--name=sword")
	n.says(t, 0, []string{"Nothing is offered"}, "asks", "--goods=tokens")

	for order, cheapest := range map[string]int{"price": 0, "price_desc": 2} {
		n.good(json.Unmarshal([]byte(n.must("asks", "--name=AX", "--order", order, "--json")), &listed))

		if len(listed) != 3 || listed[cheapest].Price != "3000000" {
			t.Errorf("by %s: got %+v, want three asks, with that for 3 TUSD at index %d", order, listed, cheapest)
		}
	}
}
