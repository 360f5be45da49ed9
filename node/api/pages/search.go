package pages

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/node/market/listings"
	"github.com/phantom-paradox/paradox/wire"
)

// maxSearch is the most characters of a search, as of an item's name and of a card's.
const maxSearch = intent.MaxItemName

// A search is the form of the market, of a studio's page or of a kind's.
type search struct {
	param.AskQuery

	// Path is the page that the form leads to.
	Path string
	// Words is the text of the field Name. Unlike the API's filter of that name, it is split at spaces.
	Words string
	Kind  string
	// IsOfOthers is set for the list of the items that have no card.
	IsOfOthers bool
	// First and Next are the addresses of other pages of the result, if there are any.
	First, Next string

	filter wire.AskFilter
	after  string
	given  url.Values
}

// readSearch checks the parameters of a request for the page at path.
func readSearch(r *http.Request, path string) (s search, err error) {
	query := r.URL.Query()
	given := url.Values{}
	get := func(name string) string {
		if value := strings.TrimSpace(query.Get(name)); value != "" {
			given.Set(name, value)
		}

		return given.Get(name)
	}

	s = search{Path: path, Words: get("name"), Kind: get("kind"), IsOfOthers: get("listed") == "no", given: given,
		after: cursor(r), AskQuery: param.AskQuery{Item: get("item"), Issuer: get("issuer"), Mint: get("mint"),
			Goods: cmp.Or(get("goods"), "items"), Order: cmp.Or(get("order"), "price")}}
	if utf8.RuneCountInString(s.Words) > maxSearch {
		return s, problem.BadParameter("name", fmt.Sprintf("a name has at most %d characters", maxSearch), "")
	}

	s.filter, err = s.Filter()
	s.filter.Words = s.Words
	s.filter.Public = true

	return s, err
}

// query returns the search as the shelves take it.
func (s *search) query(limit int) listings.Query {
	return listings.Query{Page: wire.Page{Limit: limit, After: s.after}, Words: s.Words, Issuer: s.filter.Issuer,
		Mint: s.filter.Mint, Descending: s.filter.Descending}
}

// linkPages sets First and Next. next is the cursor of the next page, or empty.
func (s *search) linkPages(next string) {
	values := url.Values{}
	maps.Copy(values, s.given)

	if s.IsOfOthers {
		values.Set("listed", "no")
	}

	if s.after != "" {
		s.First = s.Path + "?" + values.Encode()
	}

	if next != "" {
		values.Set("after", next)
		s.Next = s.Path + "?" + values.Encode()
	}
}

// IsNarrowed reports whether the search leaves anything out.
func (s *search) IsNarrowed() bool { return cmp.Or(s.Words, s.Issuer, s.Item, s.Mint) != "" }

// KeepsToOthers reports whether the visitor has chosen the items without a card, so that the next search stays there.
func (s *search) KeepsToOthers() bool { return s.given.Get("listed") == "no" }
