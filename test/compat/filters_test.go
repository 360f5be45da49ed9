//go:build compat

package compat

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/wire"
)

func TestAFilterGivesTheFilteredWholeOfStoredHeights(t *testing.T) {
	t.Parallel()

	records, err := filepath.Glob(filepath.Join("testdata", "*", recordName))
	must(t, err)

	for _, record := range records {
		folder := filepath.Dir(record)

		t.Run(filepath.Base(folder), func(t *testing.T) {
			t.Parallel()

			f := thaw(t, folder)
			if f.Online == nil { // The homes of a network of version 1 do not run.
				return
			}

			current := checkout(t)
			f.paradox(t, current, "move in member2.move --home "+movedMember+passphrase)

			net := startNetwork(t, current, f.dir, "--intents 0")
			f.paradox(t, current, "intent pay 5 TUSD shop --memo today --yes --wait settled"+wallet)
			net.checkFilters(t, f.address(t, current, "net/you/wallet"), "today")
			net.checkFilters(t, f.address(t, current, "payee"), "today")
			net.stop(t)
		})
	}
}

// Each of the two releases reads, extends and indexes the heights of the other.
func TestUpgradeAndTheWayBackKeepFiltersRight(t *testing.T) {
	t.Parallel()

	release := lastRelease(t)
	current := checkout(t)
	f := &fixture{dir: t.TempDir()}

	net := startNetwork(t, release, f.dir, "--members 1 --observers 0 --intents 0")
	payee := f.newWallet(t, release, "payee")
	payer := f.newWallet(t, release, "net/you/wallet")
	net.await(t, "/api/wallets/"+payer, funded)
	net.stop(t)

	var memos []string

	for turn, tr := range []tree{release, current, release, current} {
		sheet := "address,amount,reference,memo\n"
		for row := range 100 { // The tables of so many rows have pages.
			sheet += fmt.Sprintf("%s,0.01%d%02d,row-%[2]d-%[3]d,row-%[2]d-%[3]d\n", payee, turn, row)
		}

		memos = append(memos, fmt.Sprintf("row-%d-7", turn), fmt.Sprint("back-", turn))
		f.write(t, "rows.csv", sheet)

		net = startNetwork(t, tr, f.dir, "--intents 0")
		f.paradox(t, release, "payout rows.csv --mint TUSD --allow-similar --yes"+wallet)
		f.paradox(t, release, fmt.Sprintf("intent pay %d TUSD %s --memo back-%d --key payee.json --yes --wait settled%s",
			turn+1, payer, turn, wallet))

		net.checkFilters(t, payer, memos...)
		net.checkFilters(t, payee, memos...)
		net.stop(t)
	}
}

// checkFilters compares filtered histories of a wallet with its whole history, which must have some memos.
func (p *process) checkFilters(t *testing.T, address string, memos ...string) {
	t.Helper()

	p.await(t, "/api/wallets/"+address+"/history?limit=200", memos[len(memos)-1])
	whole := p.history(t, address, url.Values{})

	for _, memo := range memos {
		if !slices.ContainsFunc(whole, func(x wire.Happening) bool { return x.Memo == memo }) {
			t.Fatalf("got a history of %d entries without the memo %q, want it there", len(whole), memo)
		}
	}

	asked := map[string]bool{}

	for k, x := range whole {
		filters := []wire.HistoryFilter{
			{Direction: x.Direction}, {Kind: cmp.Or(x.Event, x.Kind)}, {Mint: x.Mint}, {With: x.Counterparty},
			{Direction: x.Direction, Kind: x.Kind, With: x.Counterparty},
		}
		if k%16 == 0 || slices.Contains(memos, x.Memo) {
			filters = append(filters, wire.HistoryFilter{Memo: x.Memo}, wire.HistoryFilter{Kind: "pay", Until: x.Time},
				wire.HistoryFilter{Kind: "pay", Since: x.Time})
		}

		for _, filter := range filters {
			query := queryOf(filter)
			if asked[query.Encode()] {
				continue
			}

			asked[query.Encode()] = true
			want := slices.DeleteFunc(slices.Clone(whole), func(x wire.Happening) bool { return !filter.Matches(&x) })

			if got := p.history(t, address, query); !slices.EqualFunc(got, want, isSameEntry) {
				t.Errorf("%s of %s: got %d entries, want these %d of the whole: %+v",
					query.Encode(), address, len(got), len(want), want)
			}
		}
	}
}

// isSameEntry compares two entries. What a node says of an event of the vault changes once a height has counted that.
func isSameEntry(a, b wire.Happening) bool {
	if a.Event != "" {
		return a.Event == b.Event && *a.Number == *b.Number
	}

	return reflect.DeepEqual(a, b)
}

func queryOf(f wire.HistoryFilter) url.Values {
	query := url.Values{}
	add := func(name string, value any, isSet bool) {
		if isSet {
			query.Set(name, fmt.Sprint(value))
		}
	}

	add("direction", f.Direction, f.Direction != "")
	add("kind", f.Kind, f.Kind != "")
	add("mint", f.Mint, f.Mint != nil)
	add("with", f.With, f.With != nil)
	add("memo", f.Memo, f.Memo != "")
	add("since", f.Since, f.Since != 0)
	add("until", f.Until, f.Until != 0)

	return query
}

// history returns the settled entries of all pages of a history.
func (p *process) history(t *testing.T, address string, filter url.Values) (list []wire.Happening) {
	t.Helper()

	for route := p.api + "/api/wallets/" + address + "/history?limit=70&" + filter.Encode(); ; {
		var page wire.History

		text := fetch(t.Context(), route)
		if err := json.Unmarshal([]byte(text), &page); err != nil || page.History == nil {
			t.Fatalf("GET %s: got %q and %v, want a page", route, text, err)
		}

		if list = append(list, page.History...); page.Next == "" {
			return list
		}

		route = p.api + "/api/wallets/" + address + "/history?limit=70&after=" + page.Next + "&" + filter.Encode()
	}
}
