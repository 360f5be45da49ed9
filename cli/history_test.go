package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A node gives what is not settled beside the first page. Together they are no more than --limit.
func TestAHistoryHasNoMoreThanItsLimit(t *testing.T) {
	const entry = `{"type":"intent","state":"settled"}`
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"unsettled":[%s,%s],"history":[%s,%s]}`, entry, entry, entry, entry)
	}))
	defer node.Close()
	c, err := client.New(node.URL)
	must(t, err)
	defer c.Close()

	for limit, want := range map[int]int{0: 4, 3: 3, 4: 4} {
		list, more, err := historyCmd{Limit: limit}.read(t.Context(), c, intent.Key{1}, nil)
		if err != nil || len(list) != want || more != (want < 4) {
			t.Errorf("--limit %d: got %d entries, more: %v, %v, want %d", limit, len(list), more, err, want)
		}
	}
}

func TestAHistoryHasKinds(t *testing.T) {
	newShell(t).expect(2, "--kind must be one of", "history", "--kind", "gift")
}

// What a person reads of a sale of goods, and of what has not counted yet.
func TestAHistoryShowsGoodsAndWhatWaits(t *testing.T) {
	gem, usd := intent.Mint{Mint: intent.Key{2}, Symbol: "GEM"}, intent.Mint{Mint: intent.Key{3}, Symbol: "USD", Decimals: 2}
	four, price, rest := uint64(4), uint64(1250), uint64(30)
	var out strings.Builder
	historyTable(&out, intent.Key{1}, []client.Happening{
		{State: client.Pending, Kind: "pay", Direction: client.Outward, Mint: &usd.Mint, Amount: &price, Waits: &client.Reason{Code: intent.Uncovered}},
		{State: client.Settled, Event: "deposit", Direction: client.Inward, Mint: &usd.Mint, Amount: &price, Due: 8},
		{State: client.Settled, Time: 1_800_000_000, Height: 1_000_000, Kind: "pay", Direction: client.Inward, Mint: &usd.Mint, Amount: &price, Balance: &rest,
			Counterparty: &gem.Mint, Memo: strings.Repeat("m", 64)},
		{State: client.Settled, Kind: "buy", Leg: "money", Direction: client.Outward, Mint: &usd.Mint, Amount: &price, Item: gem.Mint.String(), Quantity: &four},
		{State: client.Settled, Kind: "buy", Leg: "goods", Direction: client.Inward, Mint: &gem.Mint, Amount: &four, Balance: &rest},
	}, []intent.Mint{gem, usd}, contacts{})

	for line := range strings.Lines(out.String()) {
		if len(line) > 100 {
			t.Errorf("got %d columns, want 100 at most: %s", len(line), line)
		}
	}

	text := strings.Join(strings.Fields(out.String()), " ")
	for _, want := range []string{"pay, pending (uncovered) -12.5 USD", "deposit, counts in height 8 +12.5 USD", "buy -12.5 USD - item 4 GEM", "buy +4 GEM 30 GEM"} {
		if !strings.Contains(text, want) {
			t.Errorf("got %s, want %q in it", out.String(), want)
		}
	}
}

func TestAHistoryNamesGoods(t *testing.T) {
	gem, quantity := intent.Mint{Mint: intent.Key{2}, Symbol: "GEM", Decimals: 1}, uint64(25)
	for want, x := range map[string]client.Happening{
		"2.5 GEM":      {Item: gem.Mint.String(), Quantity: &quantity},
		"issuer/sword": {Item: "issuer/sword"},
	} {
		if got := goodsText(&x, []intent.Mint{gem}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// pagedNode serves a history of heights 240 down to 11, and lacks the heights before them.
func pagedNode(t *testing.T) string {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page := client.History{Missing: []client.Gap{{First: 1, Last: 10}}, First: 11, Notice: "Ask an archive."}
		limit, _ := strconv.Atoi(r.FormValue("limit"))
		from, _ := strconv.Atoi(cmp.Or(r.FormValue("after"), "240"))
		for height := from; height > 10; height-- {
			if len(page.History) == limit {
				page.Next = strconv.Itoa(height)
				break
			}
			page.History = append(page.History, client.Happening{State: client.Settled, Kind: "pay", Height: uint64(height)})
		}
		_ = json.NewEncoder(w).Encode(page)
	}))
	t.Cleanup(node.Close)
	return node.URL
}

func TestAHistorySaysWhatItLeavesOut(t *testing.T) {
	sh, history := newShell(t), []string{"history", intent.Key{1}.String(), "--node", pagedNode(t)}
	for flags, want := range map[string]struct {
		payments         int
		incomplete, more bool
	}{
		"":                   {50, false, true},
		"--limit 0":          {230, true, false},
		"--csv -":            {230, true, false},
		"--csv - --limit 50": {50, false, true},
	} {
		_, out, errs := sh.run(append(history, strings.Fields(flags)...)...)

		payments := strings.Count(out, "pay")
		incomplete, more := strings.Contains(errs, "Ask an archive."), strings.Contains(out+errs, "--limit")
		if payments != want.payments || incomplete != want.incomplete || more != want.more {
			t.Errorf("%q: got %d payments, incomplete: %v, more: %v; want %+v\n%s",
				flags, payments, incomplete, more, want, errs)
		}
		if flags == "--csv -" && !strings.HasSuffix(out, ",incomplete,,,,,,,,Ask an archive.,,,\n") {
			t.Errorf("got the table %s, want a last line that calls it incomplete", out)
		}
	}
}

func TestAHistoryNamesTheSessionKeyThatSigned(t *testing.T) {
	agent := intent.Key{7}
	list := []client.Happening{{State: client.Settled, Kind: "pay", Signer: &agent}, {State: client.Settled, Kind: "pay"}}

	var out strings.Builder

	historyTable(&out, intent.Key{1}, list, nil, contacts{"agent": agent})

	want := "  signer  agent " + agent.String() + "\n"
	if got := out.String(); !strings.Contains(got, want) || strings.Count(got, "signer") != 1 {
		t.Errorf("got %s, want %q below the first payment alone", got, want)
	}
}
