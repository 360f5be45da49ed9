package pages

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/internal/param"
	"github.com/phantom-paradox/paradox/wire"
)

// The pages that list things: rounds, asks, members; and that of an item.

// A listedAsk is an open ask in a list.
type listedAsk struct {
	ID      intent.ID
	Goods   string // an item's name, or an amount of a mint
	Item    string // path of the item's page; "" of fungible goods
	Price   string
	Seller  intent.Key
	Expires int64
}

func (s *Site) roundsPage(ctx context.Context, r *http.Request, l *leaf) error {
	list, err := s.Source.Rounds(ctx, wire.Page{Limit: pageIntents, After: cursor(r)})
	if err != nil {
		return err
	}
	l.Title, l.Raw, l.Rounds, l.Next = "Heights", "/api/rounds", list.Rounds, list.Next
	l.Paged, l.Notice = cursor(r) != "", list.Notice
	l.Live = !l.Paged
	return nil
}

func (s *Site) marketPage(ctx context.Context, r *http.Request, l *leaf) error {
	list, err := s.Source.Asks(ctx, wire.AskFilter{}, wire.Page{Limit: pageIntents, After: cursor(r)})
	if err != nil {
		return err
	}
	l.Title, l.Raw, l.Next = "Market", "/api/asks", list.Next
	for i := range list.Asks {
		l.Asks = append(l.Asks, l.ask(&list.Asks[i]))
	}
	return nil
}

func (l *leaf) ask(o *wire.OpenAsk) listedAsk {
	out := listedAsk{ID: o.ID}
	var f struct {
		Item, Amount, Quantity string
		Mint                   *intent.Key
		From                   intent.Key
		Expires                int64
	}
	if json.Unmarshal(o.Intent, &f) != nil || f.Mint == nil {
		return out
	}

	out.Goods, out.Seller, out.Expires = f.Item, f.From, f.Expires
	out.Price = l.Amount(f.Mint, f.Amount) + " " + l.mint(*f.Mint).Symbol
	if goods, err := intent.ParseKey(f.Item); err == nil {
		out.Goods = l.Amount(goods, f.Quantity) + " " + l.mint(goods).Symbol
	} else if _, name, ok := strings.Cut(f.Item, "/"); ok {
		out.Goods, out.Item = name, "/item/"+f.Item
	}
	return out
}

func (s *Site) itemPage(ctx context.Context, r *http.Request, l *leaf) error {
	item := r.PathValue("issuer") + "/" + r.PathValue("name")
	if err := param.Item(item); err != nil {
		return err
	}
	var err error
	if l.Item, err = s.Source.Item(ctx, item, wire.Page{Limit: pageIntents, After: cursor(r)}); err != nil {
		return err
	}
	l.Title, l.Raw, l.Next = "Item "+r.PathValue("name"), "/api/items/"+item, l.Item.Next
	l.Notice = l.Item.Notice
	return nil
}

func (s *Site) membersPage(ctx context.Context, _ *http.Request, l *leaf) error {
	list, err := s.Source.Evidence(ctx)
	if err != nil {
		return err
	}
	l.Title, l.Raw = "Members", "/api/network"
	l.Members, l.Changes, l.Evidence = l.network.Members, l.network.Changes, list.Evidence
	l.Online, err = s.online(ctx)
	return err
}

// allPeers is more than the connections that a node keeps.
const allPeers = 1 << 16

// online returns the names of the members that this node is, or is connected to.
func (s *Site) online(ctx context.Context) (map[string]bool, error) {
	status, err := s.Source.Status(ctx)
	if err != nil {
		return nil, err
	}
	peers, err := s.Source.Peers(ctx, wire.Page{Limit: allPeers})
	if err != nil {
		return nil, err
	}

	names := map[string]bool{status.Member: true}
	for _, p := range peers.Peers {
		names[p.Member] = true
	}
	return names, nil
}

// receiptPage has no content of the node's: the browser checks what it is given.
func (s *Site) receiptPage(_ context.Context, _ *http.Request, l *leaf) error {
	l.Title = "Check a receipt"
	return nil
}

// Total returns the weight of all members.
func (l *leaf) Total() (sum uint32) {
	for _, m := range l.network.Members {
		sum += uint32(m.Weight)
	}
	return sum
}

// Threshold returns the weight that a quorum exceeds.
func (l *leaf) Threshold() uint32 { return l.network.Threshold }

// Wanted reports whether a request comes from a person's browser rather than from a program.
func Wanted(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.HasPrefix(r.Header.Get("Accept"), "text/html")
}

// Health shows the node's health to a person. The status is the one that programs get.
func (s *Site) Health(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), pageTime)
	defer cancel()
	h, err := s.Source.Health(ctx)
	if err != nil {
		s.Problem(w, r, err)
		return
	}
	l := s.newLeaf()
	l.Title, l.Raw, l.Health, l.Again = "Health", "/health", h, h.Status != wire.Healthy
	l.Live = true
	if l.Status, err = s.Source.Status(ctx); err != nil {
		l.Status = nil // the checks say why
	}

	status := http.StatusOK
	if h.Status == wire.Unhealthy {
		status = http.StatusServiceUnavailable
	}
	s.writePage(w, r, status, "health", l)
}
