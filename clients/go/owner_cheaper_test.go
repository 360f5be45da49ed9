package client

import (
	"encoding/json"
	"errors"
	"net/http"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// seller returns the owner of a payer whose node lists every ask that it has had.
func (p *payer) seller() *Owner {
	p.reopen(OutboxOptions{}, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/api/asks" {
			p.serve(w, r)
			return
		}

		var page Asks

		for id, s := range p.known {
			if s.Kind == intent.Ask {
				page.Asks = append(page.Asks, OpenAsk{ID: id, Intent: p.status(id).Intent})
			}
		}

		json.NewEncoder(w).Encode(page)
	}, "node")

	owner := p.box.Owner(p.file, p.wish("", "").Sign)
	owner.Warn = nil

	return owner
}

func (p *payer) cupFor(price uint64, buyer *intent.Key) intent.Intent {
	ask := p.draftOf(intent.Issue)
	ask.Kind = intent.Ask
	ask.Mint = &p.net.Mints[0].Mint
	ask.Amount = price
	ask.To = buyer

	return ask
}

func TestAnAskStopsIfItsBuyerCouldTakeACheaperOne(t *testing.T) {
	friend := &intent.Key{7}

	for name, c := range map[string]struct {
		oldBuyer, buyer *intent.Key
		price           uint64
		isDropped       bool
		wantStop        bool
	}{
		"a higher price":                   {price: 6, wantStop: true},
		"a higher price for a friend":      {price: 6, buyer: friend, wantStop: true},
		"both for the same friend":         {price: 6, oldBuyer: friend, buyer: friend, wantStop: true},
		"the cheaper one is for a friend":  {price: 6, oldBuyer: friend},
		"the two are for different buyers": {price: 6, oldBuyer: friend, buyer: &intent.Key{8}},
		"the cheaper one has ended":        {price: 6, isDropped: true},
		"the same price":                   {price: 5},
	} {
		p := newPayer(t)
		owner := p.seller()

		if old := owner.SendAs(t.Context(), "old", p.cupFor(5, c.oldBuyer)); c.isDropped {
			p.set(old.Signed, Dropped)
		}

		got := owner.SendAs(t.Context(), "new", p.cupFor(c.price, c.buyer))
		if errors.Is(got.Err, ErrCheaperAsk) != c.wantStop || (len(p.known) == 1) != c.wantStop {
			t.Errorf("%s: got %v and %d asks, want a stop: %t", name, got.Err, len(p.known), c.wantStop)
		}
	}
}

func TestACheaperAskStopsANewPriceBeforeItsCancelButNoRepeat(t *testing.T) {
	p := newPayer(t)
	owner := p.seller()
	dear := owner.SendAs(t.Context(), "dear", p.cupFor(6, nil))
	owner.SendAs(t.Context(), "cheap", p.cupFor(5, nil))

	if got := owner.SendAs(t.Context(), "dear", p.cupFor(6, nil)); !got.Resumed || got.Err != nil {
		t.Errorf("the repeat: got %+v, want the first ask", got)
	}

	if got := owner.ChangePrice(t.Context(), *dear.ID, p.cupFor(7, nil)); !errors.Is(got.Err, ErrCheaperAsk) {
		t.Errorf("a new price: got %v, want %v", got.Err, ErrCheaperAsk)
	}
}
