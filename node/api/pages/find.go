package pages

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// maxSought is the length of the search box.
	maxSought = 256

	copyAgain = "A character may be missing, extra or mistyped. Copy it again, in full."
)

// addressLike matches a wallet's address with a few characters more or less, and one that a page has shortened.
var addressLike = regexp.MustCompile(`^([[:alnum:]]{38,48}|[[:alnum:]]{4,8}(…|\.\.\.)[[:alnum:]]{4,8})$`)

// explainMiss returns why a search has found nothing, and what to do.
func explainMiss(q string) (problem, remedy string) {
	quoted := "“" + q + "”"

	switch {
	case strings.HasPrefix(q, "bafkre"):
		return quoted + " looks like the id of an intent, but is not a valid one", copyAgain
	case strings.HasPrefix(q, "bafyre"):
		return "this node knows no batch " + quoted, copyAgain
	case addressLike.MatchString(q):
		return quoted + " looks like a wallet's address, but is not a valid one", copyAgain
	}

	return quoted + " is not a height, intent, wallet, item, batch or transaction",
		"The market has nothing of that name. " +
			"A height is a number; an intent begins with bafkrei, a batch with bafyrei; an item is ISSUER/NAME."
}

func isNumber(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// rangeOfHeights says which heights there are.
func (s *Site) rangeOfHeights(ctx context.Context) string {
	status, err := s.Source.Status(ctx)
	if err != nil || status.Height == 0 {
		return "Heights are numbered from 1."
	}

	return "Heights are numbered from 1, and the newest is " + strconv.FormatUint(status.Height, 10) + "."
}

// A knownKey is an address that the network file gives another meaning than that of a wallet.
type knownKey struct{ Title, What, Link, LinkText string }

// knownKeyOf returns what an address is, or nil.
func (l *leaf) knownKeyOf(key intent.Key) *knownKey {
	n := l.network

	if at := slices.IndexFunc(n.Mints, func(m intent.Mint) bool { return m.Mint == key }); at >= 0 {
		m := n.Mints[at]

		return &knownKey{Title: "Mint " + m.Symbol, Link: "/market?mint=" + key.String(), LinkText: "Offers in " + m.Symbol,
			What: fmt.Sprintf("the mint of %s, a token with %d decimals", m.Symbol, m.Decimals)}
	}

	if at := slices.IndexFunc(n.Members, func(m wire.Member) bool { return m.Key == key }); at >= 0 {
		name := n.Members[at].Name

		return &knownKey{Title: "Member " + name, What: "the voting key of the member " + name, Link: "/members",
			LinkText: "The members"}
	}

	what := map[intent.Key]string{intent.Key(n.Hash): "the hash of this network",
		n.Chain.Vault: "the account of this network's vault", n.Chain.ProgramID: "the vault's program"}[key]
	if what == "" {
		return nil
	}

	return &knownKey{Title: "This network", What: what, Link: "/", LinkText: "Its status"}
}

// subjectOf returns what the page of a request is about, and the text by which the search finds it.
func subjectOf(r *http.Request) (what, sought string) {
	switch value := r.PathValue; {
	case value("id") != "":
		what, sought = "intent", value("id")
	case value("name") != "":
		what, sought = "item", value("issuer")+"/"+value("name")
	case value("key") != "" && value("height") != "": // Either can be at fault.
	case value("key") != "":
		what, sought = "address", value("key")
	default:
		what, sought = "height", value("height")
	}

	return what, sought[:min(len(sought), maxSought)]
}

// find redirects from a search text to its page: a height, an intent, a wallet, an item, a batch or a transaction.
// Other words lead to the market, if it has goods of that name.
func (s *Site) find(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), pageTime)
	defer cancel()
	q := strings.TrimSpace(r.URL.Query().Get("q"))
	if to := s.pageOf(ctx, q); to != "" {
		w.Header().Set("Location", Root(r)+to[1:]) // http.Redirect would make it absolute
		w.WriteHeader(http.StatusSeeOther)
		return
	}

	l := s.newLeaf()
	status := http.StatusBadRequest
	l.Sought = q[:min(len(q), maxSought)]
	l.Problem, l.Remedy = explainMiss(l.Sought)
	if isNumber(strings.TrimPrefix(l.Sought, "#")) {
		l.Problem, l.Remedy = "this node knows no height “"+l.Sought+"”", s.rangeOfHeights(ctx)
	} else if _, err := intent.ParseSignature(q); err == nil {
		status = http.StatusNotFound
		l.Problem = "this node knows no settlement with that transaction"
		l.Remedy = "It may not be final yet, or the node may still be indexing."
		_, err = s.Source.HeightOf(ctx, q)
		if thinned, ok := errors.AsType[*wire.NotKeptError](err); ok {
			l.Remedy += " This node has thinned its old heights, so ask an archive for those. " +
				strings.Join(thinned.Archives, " ")
		}
		l.Link = l.Explorer(q)
	}
	s.writePage(w, r, status, "problem", l)
}

// pageOf returns the path of the page about q, "" if there is none.
func (s *Site) pageOf(ctx context.Context, q string) string {
	if n, err := param.Height(strings.TrimPrefix(q, "#")); err == nil {
		return roundPath(n)
	}
	if id, err := intent.ParseID(q); err == nil {
		return "/intent/" + id.String()
	}
	if key, err := intent.ParseKey(q); err == nil {
		return "/wallet/" + key.String()
	}
	if issuer, name, ok := intent.ItemIssuer(q); ok {
		return "/item/" + issuer.String() + "/" + name
	}

	if height, err := s.heightOf(ctx, q); err == nil {
		return roundPath(height)
	}
	if !addressLike.MatchString(q) && s.marketFinds(ctx, q) {
		return "/market?name=" + url.QueryEscape(q)
	}
	return ""
}

func roundPath(height uint64) string { return "/round/" + strconv.FormatUint(height, 10) }

// heightOf returns the height of a batch, or of the settlement that a transaction belongs to.
func (s *Site) heightOf(ctx context.Context, q string) (uint64, error) {
	if !txid.IsHint(q) {
		return 0, wire.ErrNotFound
	}
	if !strings.HasPrefix(q, "bafyrei") || len(q) > param.MaxCID {
		return s.Source.HeightOf(ctx, q)
	}
	b, err := s.Source.Batch(ctx, q, wire.Page{Limit: 1})
	if err != nil {
		return 0, errors.Join(wire.ErrNotFound, err)
	}
	return b.Height, nil
}
