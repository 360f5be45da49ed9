package pages

import (
	"context"
	"crypto/ed25519"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain/explorer"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/test/cataloguetest"
	"github.com/phantom-paradox/paradox/wire"
)

// anyItem is a Source in which every item exists, and none is on offer.
type anyItem struct{ Source }

func (anyItem) Network(context.Context) (*wire.Network, error) { return &wire.Network{}, nil }

func (anyItem) Asks(context.Context, wire.AskFilter, wire.Page) (*wire.Asks, error) {
	return &wire.Asks{}, nil
}

func (anyItem) Item(_ context.Context, item string, _ wire.Page) (*wire.Item, error) {
	_, onChain := ledger.DepositedMint(item)

	return &wire.Item{Item: item, OnChain: onChain}, nil
}

func pageOfItem(t *testing.T, set *catalogue.Set, item string) string {
	t.Helper()

	site, err := New(Config{Source: anyItem{}, Files: os.DirFS(".."), Network: &intent.Network{},
		Logger: slog.Default(), Catalogues: func() *catalogue.Set { return set }, TokenExplorer: explorer.Site{}.Token})
	if err != nil {
		t.Fatal(err)
	}

	mux := http.NewServeMux()
	site.Register(mux)

	w := httptest.NewRecorder()
	mux.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/item/"+item, nil))

	return w.Body.String()
}

func TestALabelSaysWhoStandsBehindAnItem(t *testing.T) {
	card := cataloguetest.Card{Name: "<i>سيف\u202e", Terms: "A fee of <5 %.", Picture: cataloguetest.Picture(1)}
	studio := cataloguetest.Studio{Key: ed25519.NewKeyFromSeed(make([]byte, 32)), Network: &intent.Network{Name: "test"},
		Domain: "studio.example", Items: map[string]cataloguetest.Card{"sword-": card, "axe": card},
		Mints: map[intent.Key]cataloguetest.Card{testMint: card}}
	old := studio.Open(t)
	delete(studio.Items, "axe")

	next := studio.Open(t)
	listed := catalogue.NewSet([]*catalogue.Studio{next}, cataloguetest.Changes(old, next, 1_800_000_000))
	folder := catalogue.NewSet([]*catalogue.Studio{{Edition: next.Edition}}, nil)
	issuer := next.Signed.Issuer.String()

	const (
		domain   = ">studio.example</a>"
		picture  = `class="sprite" src="` + catalogue.FilesRoute
		name     = "<bdi>&lt;i&gt;سيف\ufffd</bdi>"
		terms    = "<bdi>A fee of &lt;5 %.</bdi>"
		issued   = "issued by"
		unlisted = "not listed here"
		changed  = "picture or description on 15 Jan 2027"
		similar  = "case-sensitive"
		lent     = "picture from"
		link     = `href="https://explorer.solana.com/address/`
	)

	for title, c := range map[string]struct {
		set        *catalogue.Set
		item, want string
	}{
		"the studio's":  {listed, issuer + "/sword-1", domain + picture + name + terms},
		"a copy":        {listed, testMint.String() + "/sword-1", issued + unlisted},
		"another case":  {listed, issuer + "/Sword-1", issued + unlisted + similar},
		"a lost card":   {listed, issuer + "/axe", issued + unlisted + changed},
		"an NFT":        {listed, ledger.DepositedItem(testMint), domain + picture + name + terms + lent + link},
		"another NFT":   {listed, ledger.DepositedItem(intent.Key{4}), unlisted + link},
		"from a folder": {folder, issuer + "/sword-1", issued + picture + name + terms},
		"no catalogues": {nil, issuer + "/sword-1", issued},
	} {
		page := pageOfItem(t, c.set, c.item)
		for _, text := range []string{domain, picture, name, terms, issued, unlisted, changed, similar, lent, link, "<i>"} {
			want := strings.Contains(c.want, text)
			if got := strings.Contains(page, text); got != want {
				t.Errorf("%s: got %v for whether the page has %q, want %v", title, got, text, want)
			}
		}
	}
}
