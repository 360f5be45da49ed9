package pages

import (
	"bytes"
	"context"
	"fmt"
	"math/big"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/node/api/reference"
	"github.com/phantom-paradox/paradox/wire"
)

// pageIntents is how many intents or history entries a page lists.
const pageIntents = 50

// A leaf is a page below the status page.
type leaf struct {
	Title, Name, Version string
	Subject              string // Subject comes before Title in the name of the browser's tab.
	Raw                  string // the same as JSON
	Paged                bool   // not the first page of a list
	Again                bool   // Again is set if it will change soon, so that a browser without scripts reloads it.
	Live                 bool   // Live is set if it shows a state that can change, which web/page.js then follows.
	Streams              bool   // Streams is set if web/app.js draws its changes instead.
	Sought               string // Sought stays in the search box.
	Problem, Remedy      string
	Link                 string // where else to look
	Notice               string // Notice names the heights that a list lacks.
	Behind               bool   // Behind is set if the page's history lacks the latest settled heights.

	network  *wire.Network
	file     *network.File // file is nil if the node has only the clients' part of it.
	explorer func(signature string) string

	catalogues *catalogue.Set
	Shop       shop
	OpenOffers uint64 // OpenOffers counts a wallet's offers, if they are folded into one line.

	Hash     string // of the network
	Faucet   bool   // Faucet is set if the wallet page has test money.
	Status   *wire.Status
	Health   *wire.Health
	Stats    *wire.Stats
	Peers    *wire.Peers
	Activity *wire.Activity
	Rounds   []wire.Round
	Asks     []listedAsk
	Search   search
	Item     *wire.Item
	Found    []string // Found has the items that share the name which was sought.
	Members  []wire.Member
	Changes  []wire.Change
	Evidence []wire.Evidence

	FeeBps            uint64
	EndingFees        []intent.EarlierFee // EndingFees are the lower rates whose notice runs.
	Attendance        *attendance
	Amendments        []network.Adoption
	PendingAmendments []wire.PendingAmendment

	Round     *wire.Round
	Previous  uint64 // height; 0: none
	Following uint64 // height; 0: none yet
	Flows     []flow
	Marked    *listed // Marked is the intent that the address of a height's page names.
	Intents   []listed
	Wallet    *wire.Wallet
	Known     *knownKey    // Known is set for an address without an entry that is something else than a wallet.
	SignsFor  []intent.Key // SignsFor has the wallets that have opened a session for an address without an entry.
	Unsettled []wire.Happening
	Rows      []historyRow // Rows are those of a history or a statement.
	Filter    struct{ Direction, Mint string }
	Statement *wire.Statement
	Next      string
	Intent    *wire.IntentStatus
	Headline  []phrase // Headline is the sentence of Intent.
	Fields    []field
	Purchase  *purchase
	Division  *division
	Grant     *grant
	Time      int64 // Time is that of the page's height, by [Site.timeOf].
	Mood      wire.HealthState
	Why       string
	Steps     []step
	Reference *reference.Reference
}

// plain is text from the network that is shown in one line.
func plain(v any) string { return sanitize.Line(fmt.Sprint(v)) }

func seconds(ms int64) string { return strconv.FormatFloat(float64(ms)/1000, 'f', 1, 64) + " s" }

// Named returns a member's name, or the ends of a key.
func (l *leaf) Named(key intent.Key) string {
	for _, m := range l.network.Members {
		if m.Key == key {
			return m.Name
		}
	}
	return short(key)
}

// A transaction is a signature with the address of its page for people; "" if there is none.
type transaction struct{ Signature, Link string }

// Transaction returns a signature as pages show it.
func (l *leaf) Transaction(signature string) transaction {
	return transaction{signature, l.Explorer(signature)}
}

// Explorer returns the address of a page that shows a transaction; "" if there is none.
func (l *leaf) Explorer(signature string) string {
	if l.explorer == nil {
		return ""
	}
	return l.explorer(signature)
}

func (l *leaf) mint(key intent.Key) intent.Mint {
	for _, m := range l.network.Mints {
		if m.Mint == key {
			return m
		}
	}
	return intent.Mint{Mint: key, Symbol: short(key)}
}

// Symbol returns the symbol of a mint.
func (l *leaf) Symbol(key *intent.Key) string { return l.mint(*key).Symbol }

// Amount returns base units as an amount in the mint's own unit.
func (l *leaf) Amount(key any, n any) string {
	var mint intent.Mint
	switch k := key.(type) {
	case intent.Key:
		mint = l.mint(k)
	case *intent.Key:
		mint = l.mint(*k)
	}

	if v, ok := n.(*uint64); ok {
		n = *v
	}

	return inUnits(fmt.Sprint(n), mint.Decimals)
}

// inUnits formats a number of base units as a decimal number of whole units.
func inUnits(text string, decimals uint8) string {
	n, ok := new(big.Int).SetString(text, 10)
	if !ok {
		return text
	}

	s := n.String()
	if d := int(decimals); d > 0 {
		s = strings.Repeat("0", max(0, d+1-len(s))) + s
		s = strings.TrimRight(strings.TrimRight(s[:len(s)-d]+"."+s[len(s)-d:], "0"), ".")
	}

	whole, part, found := strings.Cut(s, ".")
	for at := len(whole) - 3; at > 0; at -= 3 {
		whole = whole[:at] + "," + whole[at:]
	}

	if found {
		return whole + "." + part
	}

	return whole
}

// leaf returns the handler of one kind of page. What is not there has a page too. The handler serves many
// requests at once, so it changes nothing that it shares with them.
func (s *Site) leaf(name string, fill func(ctx context.Context, r *http.Request, l *leaf) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), pageTime)
		defer cancel()

		l := s.newLeaf()
		n, err := s.Source.Network(ctx)
		if err == nil {
			l.network = n
			err = fill(ctx, r, l)
		}
		if err != nil {
			s.Problem(w, r, err)
			return
		}

		if l.Behind {
			w.Header().Set(wire.HeaderBehind, "true")
		}
		s.writePage(w, r, http.StatusOK, name, l)
	}
}

func (s *Site) newLeaf() *leaf {
	l := &leaf{Name: s.Network.Name, Version: s.Version, Title: "Not here",
		network: &wire.Network{Mints: s.Network.Mints}, explorer: s.Explorer, catalogues: s.Catalogues(),
		FeeBps: s.Network.FeeBps}

	if f, ok := s.Network.File.(*network.File); ok {
		l.file, l.EndingFees = f, f.RunningNotices(s.Clock().Unix())
	}

	return l
}

// Problem answers with a page that names the problem and what to do.
func (s *Site) Problem(w http.ResponseWriter, r *http.Request, err error) {
	const unknown = "this node does not know it"

	p := problem.From(err, unknown, s.Logger)
	l := s.newLeaf()
	l.Problem, l.Remedy = p.Detail, p.Remedy

	// A page's own subject is what a person has sought, and it can still come into being.
	what, sought := subjectOf(r)
	l.Sought = sought

	switch {
	case sought == "":
	case what == "height" && isNumber(sought) && (p.Detail == unknown || p.Field == "height"):
		l.Problem, l.Remedy = "this node knows no height “"+sought+"”", s.rangeOfHeights(r.Context())
		l.Live = p.Status == http.StatusNotFound
	case p.Status == http.StatusNotFound && p.Detail == unknown:
		l.Problem, l.Live = "this node knows no "+what+" “"+sought+"”", true
	case p.Field == "id" || p.Field == "key":
		l.Problem, l.Remedy = "“"+sought+"” is not a valid "+what, copyAgain
	}

	s.writePage(w, r, p.Status, "problem", l)
}

// writePage renders a template completely before it sends the first byte.
func (s *Site) writePage(w http.ResponseWriter, r *http.Request, status int, name string, v any) {
	var b bytes.Buffer
	if err := s.templates.ExecuteTemplate(&b, name, v); err != nil {
		s.Logger.Error("a page could not be made", "page", name, "err", err)
		problem.Write(w, problem.New(http.StatusInternalServerError, problem.CodeInternal,
			"the page could not be made; the node's log has the reason"))
		return
	}
	h := w.Header()
	h.Del("Access-Control-Allow-Origin") // the page is for people, not for other pages
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", Policy)
	h.Set("X-Frame-Options", "DENY")
	w.WriteHeader(status)
	_, _ = w.Write(rebase(b.Bytes(), Root(r))) // the client has gone if this fails
}

// cursor is the position from which a list continues.
func cursor(r *http.Request) string {
	after := r.URL.Query().Get("after")
	return after[:min(len(after), param.MaxCursor)]
}

func (s *Site) statementPage(ctx context.Context, r *http.Request, l *leaf) error {
	key, err := param.Key("key", r.PathValue("key"))
	if err != nil {
		return err
	}
	height, err := param.Height(r.PathValue("height"))
	if err != nil {
		return err
	}
	if l.Statement, err = s.Source.Statement(ctx, height, key,
		wire.Page{Limit: pageIntents, After: cursor(r)}); err != nil {
		return err
	}
	l.Title = fmt.Sprintf("Statement of height %d", height)
	l.Raw = fmt.Sprintf("/api/rounds/%d/wallets/%s", height, key)
	l.Next = l.Statement.Next
	l.Time = s.timeOf(ctx, height, l.Statement.Time)
	l.Rows = s.rowsOf(ctx, l, key, happeningsOf(l.Statement))
	return nil
}

func (s *Site) intentPage(ctx context.Context, r *http.Request, l *leaf) error {
	id, err := param.ID(r.PathValue("id"))
	if err != nil {
		return err
	}
	l.Intent, err = s.latestStatus(ctx, id)
	if err != nil {
		return err
	}

	l.Title, l.Raw, l.Fields = "Intent "+short(id), "/api/intents/"+id.String(), l.fields(l.Intent.Intent)
	l.Again = l.Intent.State == wire.Pending || l.Intent.State == wire.Accepted
	l.Steps = progressLine(l.Intent, s.Window)
	l.Live = l.Again
	l.Mood, l.Why = l.explain(l.Intent)
	l.Headline = s.headline(ctx, l, l.Intent)
	l.Purchase = s.purchaseOf(ctx, l)
	l.Division = s.pageDivision(l)
	l.Grant = s.grantOf(l)

	if a := l.Intent.Accepted; a != nil {
		l.Time = s.timeOf(ctx, a.Height, a.Time)
	}

	return nil
}

// A step is a part of the progress line of a page; its state is done or open.
type step struct{ Text, State string }

// progressLine returns the states of an intent: pending, confirmed if the network has a window, accepted and settled.
func progressLine(i *wire.IntentStatus, window bool) []step {
	names := []string{"pending", "accepted", "settled"}
	if window {
		names = slices.Insert(names, 1, "confirmed")
	}

	reached := string(i.State)
	if i.State == wire.Pending && i.Confirmed != nil {
		reached = "confirmed"
	}
	last := slices.Index(names, reached)
	if last < 0 {
		return nil
	}

	out := make([]step, len(names))
	for k, name := range names {
		out[k] = step{Text: name, State: "open"}
		if k <= last {
			out[k].State = "done"
		}
	}
	return out
}
