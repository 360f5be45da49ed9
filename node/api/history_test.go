package api

import (
	"encoding/csv"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAHistoryIsFiltered(t *testing.T) {
	f := newFake(t)
	_, h := serve(t, f, 0)
	_, wallet := testWallet(1)
	_, other := testWallet(2)
	path := h.URL + "/api/wallets/" + wallet.String() + "/history"
	if r, b := fetch(t, path+"?direction=in&kind=pay&mint="+testMint.String()+"&with="+other.String()+"&since=5&until=9"); r.StatusCode != http.StatusOK {
		t.Fatalf("got %d %s, want 200", r.StatusCode, b)
	}
	want := wire.HistoryFilter{Direction: wire.Inward, Kind: "pay", Mint: &testMint, With: &other, Since: 5, Until: 9}
	if !reflect.DeepEqual(f.history, want) {
		t.Errorf("the backend was asked for %+v, want %+v", f.history, want)
	}

	for field, query := range map[string]string{"direction": "direction=up", "kind": "kind=gift", "mint": "mint=x", "with": "with=x", "since": "since=yesterday", "until": "until=-1", "format": "format=xls"} {
		if r, b := fetch(t, path+"?"+query); r.StatusCode != http.StatusBadRequest || problemOf(t, b).Field != field {
			t.Errorf("%s: got %d %s, want 400 about %s", query, r.StatusCode, b, field)
		}
	}
}

func TestAHistoryIsATableForSpreadsheets(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	_, wallet := testWallet(1)
	r, b := fetch(t, h.URL+"/api/wallets/"+wallet.String()+"/history?format=csv&direction=in")
	rows, err := csv.NewReader(strings.NewReader(string(b))).ReadAll()
	if err != nil || len(rows) != 4 {
		t.Fatalf("got %q, %v, want a line of titles and three movements", b, err)
	}
	if got := rows[2]; got[4] != "0.0005" || got[10] != "'=rent <b>for</b> May" {
		t.Errorf("got the row %q, want the amount 0.0005 and a memo that is no formula", got)
	}
	if link := r.Header.Get("Link"); !strings.Contains(link, "after=12") || !strings.Contains(link, "direction=in") || !strings.HasSuffix(link, `rel="next"`) {
		t.Errorf("got the link %q, want that of the next page", link)
	}
}

func TestATableNamesTheSessionKeyInItsLastColumn(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	_, agent := testWallet(2)

	var b strings.Builder
	if err := spreadsheet.Write(&b, s.rows(&wire.History{History: []wire.Happening{{Signer: &agent}, {}}})); err != nil {
		t.Fatal(err)
	}

	lines := strings.Split(b.String(), "\n")
	for i, want := range []string{",transaction,signer", "," + agent.String(), ",,"} {
		if !strings.HasSuffix(lines[i], want) {
			t.Errorf("got the line %q, want it to end with %q", lines[i], want)
		}
	}
}

func TestATableNamesGoods(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	quantity := uint64(1_500_000)
	sale := &wire.Happening{Item: testMint.String(), Quantity: &quantity}
	if got, want := s.movement(sale).Item, "1.5 USDC"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestARequestOfEverything: it begins the closing of an entry, and its amount is no sum that a page or a table could show.
func TestARequestOfEverything(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	all, some := uint64(ledger.Everything), uint64(1_500_000)
	for _, amount := range []*uint64{&all, &some} {
		x := wire.Happening{Event: "request", Mint: &testMint, Amount: amount}
		if got := s.movement(&x).Amount; (got == nil) != (amount == &all) {
			t.Errorf("%d: the table has the amount %v, want none for everything", *amount, got)
		}
	}
}
