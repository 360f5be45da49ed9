package api

import (
	"cmp"
	"context"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/outcome"
)

const typeCSV = "text/csv"

// History lists the settled intents that a wallet signed or that paid it, and the vault events of its entries, newest first.
type History struct {
	History   []Happening `json:"history"`
	Unsettled []Happening `json:"unsettled,omitempty" doc:"on the first page: what the wallet signed and no height has settled, at most 200, and what the decided height pays it"`
	Next      string      `json:"next,omitempty"`
	Incomplete
}

// Happening is an intent that a wallet signed or that paid it, or an event of its entries in the vault.
type Happening struct {
	Type  string        `json:"type" enum:"intent,event"`
	State outcome.State `json:"state" enum:"pending,accepted,settled" doc:"accepted: decided, and revocable until it is settled"`
	Time  int64         `json:"time,omitempty" doc:"of an intent: the header's, or when this node had it; of an event: that of the height that counted it, and before that the chain's, estimated from the slot"`

	ID     *intent.ID  `json:"id,omitempty"`
	Kind   intent.Kind `json:"kind,omitempty"`
	Height uint64      `json:"height,omitempty" doc:"that took the intent, or counted the event"`
	Due    uint64      `json:"due,omitempty" doc:"of an event that is final on chain and that no settled height has counted: the first height that can. It begins when the network has an intent to settle, and intents can spend a deposit in it"`
	Waits  *Why        `json:"waits,omitempty" doc:"of a pending intent that a height has passed over: the reason"`

	Direction    Direction   `json:"direction,omitempty" enum:"out,in,none" doc:"out: the wallet pays, or withdraws; in: it is paid or deposits, or an item is made for it; none: it moves nothing of the wallet's"`
	Counterparty *intent.Key `json:"counterparty,omitempty" doc:"of an intent: the wallet that is paid, or that pays; of delegate: the key that may act"`
	Fee          *Decimal    `json:"fee,omitempty" doc:"of an intent that the wallet pays, on top of the amount"`
	Item         string      `json:"item,omitempty" doc:"of an intent: the item, or the mint of fungible goods, that is offered, sold or made; of an event: the item that goes into the vault or out of it"`
	Quantity     *Decimal    `json:"quantity,omitempty" doc:"of fungible goods"`
	Leg          Leg         `json:"leg,omitempty" enum:"money,goods" doc:"of a sale of fungible goods, which has two entries with one id: money has the price, with the goods as item and quantity; goods has their mint and amount, in the other direction"`
	Memo         string      `json:"memo,omitempty" doc:"of an intent"`

	Event   string      `json:"event,omitempty" enum:"open,deposit,request,cancel,withdraw,close,delegate,landing" doc:"close: the entry is gone, and its rent went back to who paid it; landing: the height paid the wallet for landing the chunks of the one before"`
	Number  *Decimal    `json:"number,omitempty" doc:"of the event"`
	Mint    *intent.Key `json:"mint,omitempty" doc:"of the event, or of the payment"`
	Entry   *uint32     `json:"entry,omitempty" doc:"of the event"`
	Amount  *Decimal    `json:"amount,omitempty" doc:"of the event; of an intent, what the payee gets. A request of 18446744073709551615 is one of everything, which comes before the entry is closed"`
	Balance *Decimal    `json:"balance,omitempty" doc:"the wallet's, of that mint: of an intent after its height, all of whose intents take effect at once; of an event when the height that counted it opened"`

	Slot        uint64 `json:"slot,omitempty"`
	Transaction string `json:"transaction,omitempty"`
}

// A Leg is one of the two movements of a sale of fungible goods.
type Leg string

// The legs.
const (
	MoneyLeg Leg = "money"
	GoodsLeg Leg = "goods"
)

// A HistoryFilter selects a part of a wallet's history. Zero fields match all.
type HistoryFilter struct {
	Direction Direction
	Kind      string // of an intent or of an event
	Mint      *intent.Key
	With      *intent.Key // the counterparty
	Memo      string
	Since     int64 // unix seconds
	Until     int64 // unix seconds, excluded
}

// Matches reports whether the filter selects x.
func (f *HistoryFilter) Matches(x *Happening) bool {
	same := func(want, got *intent.Key) bool { return want == nil || got != nil && *got == *want }
	return (f.Direction == "" || f.Direction == x.Direction) && (f.Memo == "" || f.Memo == x.Memo) && (f.Kind == "" || f.Kind == string(x.Kind) || f.Kind == x.Event) &&
		same(f.Mint, x.Mint) && same(f.With, x.Counterparty) && (f.Since == 0 || x.Time >= f.Since) && (f.Until == 0 || x.Time != 0 && x.Time < f.Until)
}

// HistoryFilterIn has the parameters that select a part of a history.
type HistoryFilterIn struct {
	Direction string   `query:"direction" enum:"in,out,none" doc:"in: what the wallet got; out: what it paid"`
	Kind      string   `query:"kind" enum:"pay,ask,buy,cancel,session,revoke,issue,open,deposit,request,withdraw,close,delegate,landing" doc:"of an intent or an event, such as pay, buy, deposit, withdraw"`
	Mint      string   `query:"mint" doc:"key of the mint"`
	With      string   `query:"with" doc:"key of the wallet that pays or is paid"`
	Memo      string   `query:"memo" maxLength:"64" doc:"the whole memo, such as the reference of a payment request"`
	Since     timeText `query:"since" doc:"unix seconds"`
	Until     timeText `query:"until" doc:"unix seconds; what happened then is left out"`
}

// historyKinds returns the kinds of intents and of the vault's events that a history can have, as the API's description lists them.
func historyKinds() []string {
	f, _ := reflect.TypeFor[HistoryFilterIn]().FieldByName("Kind")
	return strings.Split(f.Tag.Get("enum"), ",")
}

func (in *HistoryFilterIn) filter() (HistoryFilter, error) {
	f := HistoryFilter{Direction: Direction(in.Direction), Kind: in.Kind, Memo: in.Memo}
	switch f.Direction {
	case "", Inward, Outward, Neither:
	default:
		return f, badParameter("direction", "direction is in, out or none", "Leave it out for all.")
	}

	if f.Kind != "" && !slices.Contains(historyKinds(), f.Kind) {
		return f, badParameter("kind", "kind is one of "+strings.Join(historyKinds(), ", "), "Leave it out for all.")
	}

	for _, k := range []struct {
		name, text string
		to         **intent.Key
	}{{"mint", in.Mint, &f.Mint}, {"with", in.With, &f.With}} {
		if k.text == "" {
			continue
		}
		key, err := parseKey(k.name, k.text)
		if err != nil {
			return f, err
		}
		*k.to = &key
	}

	for _, t := range []struct {
		name string
		text timeText
		to   *int64
	}{{"since", in.Since, &f.Since}, {"until", in.Until, &f.Until}} {
		if t.text == "" {
			continue
		}
		n, err := strconv.ParseInt(string(t.text), 10, 64)
		if err != nil || n <= 0 {
			return f, badParameter(t.name, t.name+" is a time in unix seconds", "1800000000 is 2027-01-15 08:00 UTC.")
		}
		*t.to = n
	}
	return f, nil
}

type historyIn struct {
	Key    string `path:"key" doc:"the wallet's key"`
	Format string `query:"format" enum:"json,csv" doc:"csv for a spreadsheet; the header Link has the next page"`
	All    string `query:"all" enum:"true,false" doc:"with csv: all pages in one file"`
	HistoryFilterIn
	Paging
}

// registerHistory registers the one path that answers either JSON or CSV.
func (s *Server) registerHistory(o operations) {
	op := o.operation(http.MethodGet, "/api/wallets/{key}/history", "getHistory", "wallets", "Everything that moved a wallet's money or items, and its vault events, the newest first")
	schema := o.api.OpenAPI().Components.Schemas.Schema(reflect.TypeFor[History](), true, "History")
	op.Responses["200"] = &huma.Response{Description: "A page of the history", Content: map[string]*huma.MediaType{
		typeJSON: {Schema: schema}, typeCSV: {Schema: &huma.Schema{Type: huma.TypeString}}}}

	huma.Register(o.api, op, func(ctx context.Context, in *historyIn) (*huma.StreamResponse, error) {
		key, err := parseKey("key", in.Key)
		if err != nil {
			return nil, err
		}
		filter, err := in.filter()
		if err != nil {
			return nil, err
		}

		if in.Format != "" && in.Format != "json" && in.Format != "csv" {
			return nil, badParameter("format", "format is json or csv", "Leave it out for JSON.")
		}
		all := in.All == "true"
		if all && in.Format != "csv" || !all && in.All != "" && in.All != "false" {
			return nil, badParameter("all", "all is true or false, and needs format=csv", "Follow next for all pages of JSON.")
		}

		h, err := paged(in.Paging, func(p Page) (*History, error) { return s.backend.History(ctx, key, filter, p) })
		if err != nil {
			return nil, s.asProblem(err, "")
		}
		return &huma.StreamResponse{Body: func(hc huma.Context) {
			if all {
				s.exportHistory(hc, key, filter, h)
				return
			}

			if in.Format == "csv" {
				s.writeHistoryCSV(hc, key, h)
				return
			}
			hc.SetHeader("Content-Type", typeJSON)
			hc.SetStatus(http.StatusOK)
			_ = o.api.Marshal(hc.BodyWriter(), typeJSON, h) // the client has gone if this fails
		}}, nil
	})
}

// amountOf returns the amount of a happening; nil for a request of everything, which stands for no sum.
func amountOf(x *Happening) *uint64 {
	if x.everything() {
		return nil
	}
	return (*uint64)(x.Amount)
}

// everything reports whether a happening is the request of everything, by which a wallet begins to close an entry.
func (x *Happening) everything() bool {
	return x.Event == "request" && x.Amount != nil && *x.Amount == ledger.Everything
}

func (s *Server) movement(x *Happening) spreadsheet.Movement {
	m := spreadsheet.Movement{Time: x.Time, Height: x.Height, State: string(x.State), Kind: cmp.Or(string(x.Kind), x.Event), Out: x.Direction == Outward,
		Amount: amountOf(x), Fee: (*uint64)(x.Fee), Balance: (*uint64)(x.Balance), Item: x.Item, Memo: x.Memo, Transaction: x.Transaction}
	if x.Mint != nil {
		m.Mint, _ = s.net.MintOf(*x.Mint)
	}
	if goods, err := intent.ParseKey(x.Item); err == nil && x.Quantity != nil {
		mint, _ := s.net.MintOf(goods)
		m.Item = intent.FormatUnits(uint64(*x.Quantity), mint)
	}

	if x.Counterparty != nil {
		m.Counterparty = x.Counterparty.String()
	}
	if x.ID != nil {
		m.ID = x.ID.String()
	}
	return m
}
