package pages

import (
	"cmp"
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
		"This node has found no member, token or item of that name either. " +
			"A height is a number, an intent's id begins with bafkrei, and an item's full name is ISSUER/NAME."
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

		return &knownKey{Title: "Token " + m.Symbol, Link: "/market?mint=" + key.String(), LinkText: "Offers in " + m.Symbol,
			What: fmt.Sprintf("the mint of %s, which is that token's address on Solana", m.Symbol)}
	}

	if at := slices.IndexFunc(n.Members, func(m wire.Member) bool { return m.Key == key }); at >= 0 {
		name := n.Members[at].Name

		return &knownKey{Title: "Member " + name, What: "the voting key of the member " + name, Link: "/members",
			LinkText: "The members"}
	}

	what := map[intent.Key]string{intent.Key(n.Hash): "the hash of this network", n.Chain.ProgramID: "the vault's program",
		n.Chain.Vault: "the vault, which is the account on Solana that holds this network's deposits"}[key]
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
// Other words lead to a member or a token, to the market if it has such goods, or else to the items of that name.
func (s *Site) find(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), pageTime)
	defer cancel()

	l := s.newLeaf()
	q := strings.TrimSpace(r.URL.Query().Get("q"))
	l.Sought = q[:min(len(q), maxSought)]

	to := s.pageOf(ctx, q)
	if subject := withoutTitle(q); to == "" && subject != q {
		q, to = subject, s.pageOf(ctx, subject)
	}

	if to == "" && s.ItemsNamed != nil {
		l.Found, _ = s.ItemsNamed(q) // A node that cannot read its state finds nothing.
	}

	if len(l.Found) == 1 {
		to = "/item/" + l.Found[0]
	}

	if to != "" {
		w.Header().Set("Location", Root(r)+to[1:]) // http.Redirect would make it absolute
		w.WriteHeader(http.StatusSeeOther)
		return
	}

	if len(l.Found) > 0 {
		l.Title = "Items of one name"
		s.writePage(w, r, http.StatusOK, "found", l)
		return
	}

	status := http.StatusBadRequest
	l.Problem, l.Remedy = explainMiss(l.Sought)
	if number := withoutTitle(l.Sought); isNumber(strings.TrimPrefix(number, "#")) {
		l.Problem, l.Remedy = "this node knows no height “"+number+"”", s.rangeOfHeights(ctx)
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
	if to := cmp.Or(pathOf(q), s.pageOfName(ctx, q)); to != "" {
		return to
	}
	if !addressLike.MatchString(q) && s.marketFinds(ctx, q) {
		return "/market?name=" + url.QueryEscape(q)
	}
	return ""
}

// titled matches what pages print as the title of their subject, such as "Height 108".
var titled = regexp.MustCompile(`(?i)^(?:height|intent|wallet|item|member|token|batch)\s+(\S+)$`)

// withoutTitle returns the subject of a page's title, or else the text itself.
func withoutTitle(q string) string { return titled.ReplaceAllString(q, "$1") }

// pagePath matches the path of a page. A proxy can put a prefix before it.
var pagePath = regexp.MustCompile(`/(?:round/\d+|(?:intent|offers|catalogue)/\w+|wallet/\w+(?:/\d+)?|` +
	`item/\w+/[\w.-]+|rounds|market|members|health|receipt|wallet)$`)

// pathOf returns this node's page for the URL of a page of any node, or "". It never leads to another host.
func pathOf(text string) string {
	u, err := url.Parse(text)
	if err != nil || len(text) > maxSought {
		return ""
	}

	path := pagePath.FindString(u.Path)
	if path == "" && u.Host != "" && strings.Trim(u.Path, "/") == "" {
		return "/"
	}

	if path == "" || u.RawQuery == "" {
		return path
	}

	return path + "?" + u.Query().Encode()
}

// pageOfName returns the page of the token or the member with a name, or "".
func (s *Site) pageOfName(ctx context.Context, name string) string {
	for _, m := range s.Network.Mints {
		if strings.EqualFold(m.Symbol, name) {
			return "/wallet/" + m.Mint.String()
		}
	}

	isNamed := func(m wire.Member) bool { return strings.EqualFold(m.Name, name) }
	if n, err := s.Source.Network(ctx); err == nil && slices.ContainsFunc(n.Members, isNamed) {
		return "/members"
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
