package cli

import (
	"encoding/json"
	"testing"
)

func TestAnAskThatIsShortOfGoodsIsListedAndMarked(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	n.must("wallet", "deposit", "1", "GEM", "-y")
	n.must("intent", "ask", "GEM", "5", "TUSD", "--quantity=1000000000", "-y")
	n.says(t, 0, []string{"cannot be bought now"}, "asks", "--seller", n.treasury.String())

	var listed []openAsk

	n.good(json.Unmarshal([]byte(n.must("asks", "--json")), &listed))

	if len(listed) != 1 || listed[0].Buyable {
		t.Errorf("got %+v, want one ask that is not buyable", listed)
	}

	n.says(t, 0, []string{"Nothing is offered"}, "asks", "--buyable")
	n.must("intent", "ask", "GEM", "5", "TUSD", "--quantity=1", "-y")
	n.says(t, 0, []string{`"buyable":true`}, "asks", "--buyable", "--json")
}

func TestATestnetHasTheGivenLimitOfItems(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t, "--max-items=1")
	n.must("intent", "issue", "axe", "--wait=settled", "-y")
	n.says(t, exitFailed, []string{"all of its 1 items"}, "intent", "issue", "bow", "--wait=settled", "-y")
}
