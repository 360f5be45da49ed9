package api

import (
	"context"
	"encoding/csv"
	"errors"
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// longHistory has 630 payments, and fails at one of them if failAt is not 0.
type longHistory struct {
	*fake
	failAt int
}

func (b longHistory) History(
	_ context.Context, _ intent.Key, _ wire.HistoryFilter, p wire.Page,
) (*wire.History, error) {
	from, _ := strconv.Atoi(p.After)
	out := &wire.History{}
	for n := from; n < 630; n++ {
		if n == b.failAt && n > 0 {
			return nil, errors.New("the disk fails")
		}
		if len(out.History) == p.Limit {
			out.Next = strconv.Itoa(n)
			break
		}
		out.History = append(out.History, wire.Happening{State: wire.Settled, Kind: "pay", Memo: strconv.Itoa(n)})
	}
	return out, nil
}

// busyHistory is busy for every second request.
type busyHistory struct {
	longHistory

	requests int
}

func (b *busyHistory) History(
	ctx context.Context, key intent.Key, filter wire.HistoryFilter, p wire.Page,
) (*wire.History, error) {
	if b.requests++; b.requests%2 == 0 {
		return nil, wire.ErrBusy
	}

	return b.longHistory.History(ctx, key, filter, p)
}

func TestAnExportWaitsForABusyNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := behindProxy(t, "")
		s.backend = &busyHistory{longHistory: longHistory{fake: newFake(t)}}
		_, wallet := testWallet(1)

		answer := askAsPeer(s, http.MethodGet, "/api/wallets/"+wallet.String()+"/history?format=csv&all=true", "192.0.2.1")
		if rows, err := csv.NewReader(answer.Body).ReadAll(); err != nil || len(rows) != 631 {
			t.Errorf("got %d lines, %v, want the titles and 630 payments", len(rows), err)
		}
	})
}

func TestTheLinkOfAWalletsPageExportsAllOrFails(t *testing.T) {
	for _, failAt := range []int{0, 400} {
		f := newFake(t)
		s, _ := serve(t, f, 0)
		s.backend = longHistory{f, failAt}
		h := httptest.NewServer(s)
		defer h.Close()

		_, wallet := testWallet(1)
		_, page := fetch(t, h.URL+"/wallet/"+wallet.String())
		link := regexp.MustCompile(`href="([^"]*format=csv[^"]*)"`).FindSubmatch(page)
		if link == nil {
			t.Fatalf("got the page %s, want a link to its CSV", page)
		}

		r, err := h.Client().Get(h.URL + html.UnescapeString(string(link[1])))
		if err != nil || r.StatusCode != http.StatusOK {
			t.Fatalf("got %v, %v, want status 200", r, err)
		}
		rows, err := csv.NewReader(r.Body).ReadAll()
		_ = r.Body.Close()

		if failAt == 0 && (err != nil || len(rows) != 631 || rows[630][10] != "629") {
			t.Errorf("got %d lines, %v, want the titles and 630 payments", len(rows), err)
		}
		if failAt != 0 && err == nil {
			t.Errorf("got %d lines that look whole, want a failed download", len(rows))
		}
	}
}
