// Package pages renders the pages of a node from the answers of its API, and serves their assets.
//
// html/template escapes all values, and plain also removes characters that would change the
// direction of the text around them.
package pages

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"html/template"
	"io/fs"
	"log/slog"
	"net/http"
	"path"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/node/api/reference"
	"github.com/phantom-paradox/paradox/node/market/listings"
	"github.com/phantom-paradox/paradox/node/market/sales"
	"github.com/phantom-paradox/paradox/wire"
)

// OperatorPath is the page on which operators sign in and control the node.
const OperatorPath = "/operator"

// A Source has the data that the pages show. The API's backend is one.
type Source interface {
	Intent(ctx context.Context, id intent.ID) (*wire.IntentStatus, error)
	Rounds(ctx context.Context, p wire.Page) (*wire.Rounds, error)
	Round(ctx context.Context, height uint64) (*wire.Round, error)
	Batch(ctx context.Context, cid string, p wire.Page) (*wire.Batch, error)
	HeightOf(ctx context.Context, signature string) (uint64, error)
	Picture(ctx context.Context, height uint64, mint intent.Key, style wire.PictureStyle) ([]byte, error)
	Wallet(ctx context.Context, key intent.Key, p wire.Page) (*wire.Wallet, error)
	History(ctx context.Context, key intent.Key, f wire.HistoryFilter, p wire.Page) (*wire.History, error)
	Statement(ctx context.Context, height uint64, key intent.Key, p wire.Page) (*wire.Statement, error)
	Item(ctx context.Context, item string, p wire.Page) (*wire.Item, error)
	Asks(ctx context.Context, f wire.AskFilter, p wire.Page) (*wire.Asks, error)
	Evidence(ctx context.Context) (*wire.EvidenceList, error)
	Network(ctx context.Context) (*wire.Network, error)
	Peers(ctx context.Context, p wire.Page) (*wire.Peers, error)
	Status(ctx context.Context) (*wire.Status, error)
	Stats(ctx context.Context) (*wire.Stats, error)
	Activity(ctx context.Context) (*wire.Activity, error)
	Health(ctx context.Context) (*wire.Health, error)
}

// Config has the parts and settings of a Site.
type Config struct {
	Source  Source
	Files   fs.FS // Files has the templates and assets in its directory web.
	Network *intent.Network
	File    func() []byte // File returns the network file as JSON; without it the wallet page cannot be used.
	Version string
	Logger  *slog.Logger
	Faucet  bool // Faucet is set if the node has a test network's faucet.
	Window  bool // Window is set if the network confirms intents before their height.
	Clock   func() time.Time

	// Explorer returns the address of a page that shows a transaction. It may be nil.
	Explorer func(signature string) string
	// TokenExplorer does the same for a mint.
	TokenExplorer func(mint intent.Key) string
	// Shelves has the offers by the kinds of the catalogues. Without it, the market is one list.
	Shelves *listings.Index
	// Sales has the recent sales of the catalogues' studios. Without it, their pages show none.
	Sales *sales.Index
	// Royalty returns an item's royalty in hundredths of a percent, for lists of offers. It may be nil.
	Royalty func(item string) (uint16, error)
	// ItemsNamed returns the items of any issuer that have a name, for the search. It may be nil.
	ItemsNamed func(name string) ([]string, error)
	// Catalogues returns the catalogues that the node shows now.
	Catalogues func() *catalogue.Set
}

// A Site serves the pages of one node.
type Site struct {
	Config
	templates *template.Template
	assets    map[string]asset // by name

	// settlements has the times at which heights have settled, in unix seconds.
	settlements *lru.Cache[uint64, int64]

	wording wording
	intents *lru.Cache[intent.ID, *intent.Intent]
	// links has the results of [Site.earlierOf] that took a search.
	links *lru.Cache[intent.ID, *intent.Intent]
}

// New parses the templates and reads the assets.
func New(c Config) (*Site, error) {
	funcs := template.FuncMap{"when": when, "plain": plain, "seconds": seconds, "ends": short, "count": countOf,
		"abridged": abridged, "prose": prose, "sentence": sentence, "explain": explainTerms,
		"unbroken": unbroken, "percent": percentOf, "hasPrefix": strings.HasPrefix, "minute": minuteOf,
		"number": numberOf, "rate": rateOf, "per": perPeriod}
	templates, err := template.New("index.html").Funcs(funcs).ParseFS(c.Files, "web/*.html")
	if err != nil {
		return nil, err
	}

	s := &Site{Config: c, templates: templates, assets: map[string]asset{}}

	var errs [4]error

	s.settlements, errs[0] = lru.New[uint64, int64](keptSettlements)
	s.intents, errs[1] = lru.New[intent.ID, *intent.Intent](keptIntents)
	s.links, errs[2] = lru.New[intent.ID, *intent.Intent](keptIntents)
	s.wording, errs[3] = readWording(c.Files)

	if err := cmp.Or(errs[:]...); err != nil {
		return nil, err
	}

	kinds := map[string]string{".js": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8",
		".svg": "image/svg+xml"}
	return s, fs.WalkDir(c.Files, "web", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || kinds[path.Ext(name)] == "" {
			return err
		}
		data, err := fs.ReadFile(c.Files, name)
		sum := sha256.Sum256(data)
		s.assets[path.Base(name)] = asset{kinds[path.Ext(name)], data, `"` + hex.EncodeToString(sum[:8]) + `"`}
		return err
	})
}

// Register adds the pages and assets to a mux.
func (s *Site) Register(mux *http.ServeMux) {
	mux.HandleFunc("GET /{$}", s.showPage)
	mux.HandleFunc("GET /wallet", s.fixed("wallet.html"))
	mux.HandleFunc("GET "+OperatorPath, s.fixed("operator.html"))
	mux.HandleFunc("GET /round/{height}", s.leaf("round", s.roundPage))
	mux.HandleFunc("GET /wallet/{key}", s.leaf("wallet", s.walletPage))
	mux.HandleFunc("GET /wallet/{key}/{height}", s.leaf("statement", s.statementPage))
	mux.HandleFunc("GET /intent/{id}", s.leaf("intent", s.intentPage))
	mux.HandleFunc("GET /rounds", s.leaf("rounds", s.roundsPage))
	mux.HandleFunc("GET /market", s.leaf("market", s.marketPage))
	mux.HandleFunc("GET /catalogue/{issuer}", s.leaf("catalogue", s.cataloguePage))
	mux.HandleFunc("GET /offers/{key}", s.leaf("seller", s.sellerPage))
	mux.HandleFunc("GET /item/{issuer}/{name}", s.leaf("item", s.itemPage))
	mux.HandleFunc("GET /members", s.leaf("members", s.membersPage))
	mux.HandleFunc("GET /receipt", s.leaf("receipt", s.receiptPage))
	mux.HandleFunc("GET /find", s.find)

	mux.HandleFunc("GET /network.json", s.writeFile)
	mux.HandleFunc("GET /favicon.ico", s.assets["icon.svg"].serve)
	for name, a := range s.assets {
		mux.HandleFunc("GET /assets/"+name, a.serve)
	}
}

// fixed returns the handler of a page that needs nothing from the source.
func (s *Site) fixed(name string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) { s.writePage(w, r, http.StatusOK, name, s.newLeaf()) }
}

// Reference answers with the reference of the API.
func (s *Site) Reference(w http.ResponseWriter, r *http.Request, ref *reference.Reference) {
	l := s.newLeaf()
	l.Title, l.Raw, l.Reference = "HTTP API", "/openapi.json", ref
	s.writePage(w, r, http.StatusOK, "reference", l)
}

type asset struct {
	kind string
	data []byte
	tag  string
}

// Policy allows the page to load only from this node, and forbids other pages to frame it.
const Policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// pageTime bounds how long a page waits for the node's answers.
const pageTime = 3 * time.Second

// numberOf returns a number with commas between its thousands.
func numberOf(n any) string { return inUnits(fmt.Sprint(n), 0) }

// countOf returns a number with its noun, in the plural unless n is 1.
func countOf(n any, singular string) string {
	digits := fmt.Sprint(n)
	if digits == "1" {
		return "1 " + singular
	}
	return inUnits(digits, 0) + " " + singular + "s"
}

// short shows the ends of a long name.
func short(s fmt.Stringer) string { return abridged(s.String()) }

// abridged shows the ends of a long text.
func abridged(text string) string {
	t := []rune(text)
	if len(t) <= 12 {
		return text
	}
	return string(t[:6]) + "…" + string(t[len(t)-4:])
}

// writeFile serves the network file, by which the wallet page checks all that nodes say.
func (s *Site) writeFile(w http.ResponseWriter, _ *http.Request) {
	if s.File == nil {
		problem.Write(w, problem.NotFound("this node serves no network file"))
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(s.File()) // the client has gone if this fails
}

func (a asset) serve(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("ETag", a.tag)
	h.Set("Cache-Control", "no-cache") // revalidated each time, since the binary may have been replaced
	h.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; sandbox")
	if strings.Contains(r.Header.Get("If-None-Match"), a.tag) {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	h.Set("Content-Type", a.kind)
	_, _ = w.Write(a.data) // the client has gone if this fails
}

// showPage serves the status page, which shows the node before, or without, its script.
func (s *Site) showPage(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), pageTime)
	defer cancel()
	l := s.newLeaf()
	l.Hash, l.Faucet, l.Raw = s.Network.Hash.String(), s.Faucet, "/"
	l.Status = orNil(s.Source.Status(ctx))
	l.Health = orNil(s.Source.Health(ctx))
	l.Activity = orNil(s.Source.Activity(ctx))
	l.network = cmp.Or(orNil(s.Source.Network(ctx)), l.network)
	l.Attendance = s.attendanceOf(ctx, l)

	s.writePage(w, r, http.StatusOK, "index.html", l)
}
