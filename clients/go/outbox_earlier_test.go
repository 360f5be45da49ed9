package client

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// earlierCase is the part "given" of a row of docs/spec/vectors/new-outbox.json.
type earlierCase struct {
	Unused, Behind bool
	Mark, After    string
	First          uint64
	History        []struct {
		ID       string
		State    State
		Height   uint64
		Times    int
		Stored   bool
		OtherKey bool `json:"other_key"`
	}
}

// A pastNode is a payer's node with the history of a row.
type pastNode struct {
	*payer
	earlierCase

	height   uint64
	rows     []Happening
	ids      map[string]intent.ID
	searches int
}

func (p *payer) signingKey() signingKey {
	return signingKey{network: p.net.Hash, wallet: intent.Key(p.key[32:]), signer: intent.Key(p.key[32:])}
}

// reopen opens the payer's outbox with options, at some nodes.
func (p *payer) reopen(options OutboxOptions, serve inMemory, nodes ...string) error {
	p.box.Close()

	c, _ := New(nodes[0], nodes[1:]...)

	box, err := c.WithTransport(serve).OpenOutboxWith(p.dir, options)
	if err == nil {
		p.box = box
	}

	return err
}

func newPastNode(t *testing.T, given earlierCase, height uint64) *pastNode {
	n := &pastNode{payer: newPayer(t), earlierCase: given, height: height, ids: map[string]intent.ID{}}
	n.box.exemptNetworks() // The outbox is new, also if it gets records below.

	for k, row := range given.History {
		s := n.signedElsewhere(func(i *intent.Intent) { i.Nonce = uint64(k) + 1 })
		n.ids[row.ID] = idOf(n.net, &s.Intent)
		n.set(s, Settled)

		h := Happening{ID: new(n.ids[row.ID]), State: row.State, Height: row.Height, Nonce: s.Nonce}
		if row.OtherKey {
			h.Signer = &intent.Key{9}
		}

		if row.Stored {
			n.box.write(&record{name: nameOf(row.ID), suffix: keptSuffix, attempts: []*intent.Signed{s}})
		}

		n.rows = append(n.rows, slices.Repeat([]Happening{h}, max(row.Times, 1))...)
	}

	n.nonces[1] = Settled
	if given.Unused {
		clear(n.nonces)
	}

	switch given.Mark {
	case "key":
		n.box.markKey(n.signingKey())
	case "exempt":
		os.Remove(filepath.Join(n.dir, keysDir, exemptFile))
		writeUnflushed(filepath.Join(n.dir, earlierSeal), nil)
	}

	return n
}

func (n *pastNode) serve(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.URL.Path == "/api/status":
		json.NewEncoder(w).Encode(Status{Height: n.height})
	case strings.HasSuffix(r.URL.Path, "/history"):
		n.serveHistory(w, r)
	default:
		n.payer.serve(w, r)
	}
}

func (n *pastNode) serveHistory(w http.ResponseWriter, r *http.Request) {
	n.searches++

	if n.Mark == "meanwhile" {
		n.box.markKey(n.signingKey())
	}

	if n.Behind {
		w.Header().Set(wire.HeaderBehind, "true")
	}

	from, _ := strconv.Atoi(r.FormValue("after"))
	limit, _ := strconv.Atoi(r.FormValue("limit"))
	page := History{First: n.First}

	if n.First > 0 {
		page.Missing = []Gap{{First: 1, Last: n.First - 1}}
	}

	if from+limit < len(n.rows) {
		page.Next = strconv.Itoa(from + limit)
	}

	for _, row := range n.rows[from:min(from+limit, len(n.rows))] {
		if row.State == Settled {
			page.History = append(page.History, row)
		} else {
			page.Unsettled = append(page.Unsettled, row)
		}
	}

	json.NewEncoder(w).Encode(page)
}

type earlierResult struct{ Result, ID, After string }

// resultOf names the outcome of a payment as the vectors do.
func (n *pastNode) resultOf(err error) (got earlierResult) {
	e, isStop := errors.AsType[*EarlierPaymentsError](err)

	switch {
	case err == nil && n.Mark != "":
		return earlierResult{Result: "known"}
	case err == nil:
		return earlierResult{Result: "marked"}
	case errors.Is(err, errBehind):
		return earlierResult{Result: "node_error"}
	case strings.Contains(err.Error(), "the option After"):
		return earlierResult{Result: "bad_after"}
	case !isStop || !errors.Is(err, ErrEarlierPayments) || !strings.Contains(err.Error(), n.dir):
		return earlierResult{Result: err.Error()}
	case strings.Contains(err.Error(), "which the node lacks"):
		return earlierResult{Result: "deleted", After: e.After}
	case e.Payment == nil:
		return earlierResult{Result: "too_many", After: e.After}
	}

	got = earlierResult{Result: map[bool]string{true: "open", false: "paid"}[e.After == ""], After: e.After}

	for name, id := range n.ids {
		if id == *e.Payment {
			got.ID = name
		}
	}

	return got
}

func TestTheVectorsOfANewOutbox(t *testing.T) {
	var vectors struct {
		Network string
		Height  uint64
		Rows    []struct {
			Name  string
			Given earlierCase
			Want  struct {
				earlierResult

				Searches *bool
			}
		}
	}

	text, err := os.ReadFile("../../docs/spec/vectors/new-outbox.json")
	if err := cmp.Or(err, json.Unmarshal(text, &vectors)); err != nil || len(vectors.Rows) == 0 {
		t.Fatalf("got %d rows, %v, want some", len(vectors.Rows), err)
	}

	for _, row := range vectors.Rows {
		t.Run(row.Name, func(t *testing.T) {
			n := newPastNode(t, row.Given, vectors.Height)
			own := strings.NewReplacer(vectors.Network, n.net.Hash.String()[:hashPrefix])
			known := len(n.known)

			err := n.reopen(OutboxOptions{After: own.Replace(row.Given.After)}, n.serve, "node")
			if err == nil {
				err = n.pay("rent").Err
			}

			want := row.Want.earlierResult
			want.After = own.Replace(want.After)

			if got := n.resultOf(err); got != want {
				t.Errorf("got %+v, want %+v", got, want)
			}

			isKnown, _ := n.box.knowsKey(n.signingKey())
			stored, _, _ := n.box.Lookup("rent", nil)

			goesOn := err == nil
			if got := [3]bool{isKnown, stored != nil, len(n.known) > known}; got != [3]bool{goesOn, goesOn, goesOn} {
				t.Errorf("got marked, stored and sent %v, want %t", got, goesOn)
			}

			if want := row.Want.Searches; want != nil && (n.searches > 0) != *want {
				t.Errorf("got %d requests for the history, want some: %t", n.searches, *want)
			}
		})
	}
}

// payAndLoseOutbox settles a reference, and deletes the outbox's files while it is open.
func (p *payer) payAndLoseOutbox() {
	p.set(p.pay("rent").Signed, Pending)

	files, _ := os.ReadDir(p.dir)
	for _, f := range files {
		if f.Name() != "lock" {
			os.RemoveAll(filepath.Join(p.dir, f.Name()))
		}
	}
}

func TestALostOutboxStopsOnlyItsPayments(t *testing.T) {
	p := newPayer(t)
	p.payAndLoseOutbox()

	if got := p.pay("rent"); !errors.Is(got.Err, ErrEarlierPayments) {
		t.Errorf("while it runs: got %v, want %v", got.Err, ErrEarlierPayments)
	}

	if got := p.listCup("cup"); got.State != Pending {
		t.Errorf("an ask: got %+v, want it pending", got)
	}

	p.restart()
	p.box.Resume(t.Context())

	if _, err := p.submit("rent"); !errors.Is(err, ErrEarlierPayments) || len(p.known) != 2 {
		t.Errorf("after a restart: got %v and %d intents, want %v and 2", err, len(p.known), ErrEarlierPayments)
	}

	p.reopen(OutboxOptions{Exempt: true}, p.serve, "node")

	if got := p.pay("wage"); got.State != Pending {
		t.Errorf("an exempt outbox: got %+v, want it pending", got)
	}
}

func TestAMarkOutlastsItsReferences(t *testing.T) {
	p := newPayer(t)
	p.set(p.pay("rent").Signed, Settled)
	p.set(p.signedElsewhere(func(i *intent.Intent) { i.Nonce = 2 }), Pending)
	p.box.Forget("rent")
	p.restart()

	if got := p.pay("wage"); got.State != Pending {
		t.Errorf("got %+v, want it pending", got)
	}
}

func TestAnOutboxOfAnEarlierReleaseIsExemptOnItsNetwork(t *testing.T) {
	for network, wantStop := range map[string]bool{"this": false, "another": true} {
		p := newPayer(t)
		p.set(p.signedElsewhere(func(*intent.Intent) {}), Pending)

		old := p.signedElsewhere(func(i *intent.Intent) { i.Nonce = 9 })
		if network == "another" {
			old.Network[0]++
		}

		os.WriteFile(filepath.Join(p.dir, nameOf("old")+keptSuffix), old.Encode(), 0o600)
		writeUnflushed(filepath.Join(p.dir, earlierSeal), nil)

		if got := p.pay("rent"); errors.Is(got.Err, ErrEarlierPayments) != wantStop {
			t.Errorf("a record of %s network: got %v, want a stop: %t", network, got.Err, wantStop)
		}
	}
}

func TestOneOfSeveralNodesCannotHideOrInventAnEarlierPayment(t *testing.T) {
	for lie, wantStop := range map[string]bool{"hides": true, "calls the key unused": true, "invents": false} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			payment := p.signedBySession()

			if wantStop {
				payment = p.signedElsewhere(func(*intent.Intent) {})
			}

			p.set(payment, Pending)
			p.reopen(OutboxOptions{}, func(w http.ResponseWriter, r *http.Request) {
				switch {
				case r.URL.Host != "liar":
					p.serve(w, r)
				case r.URL.Path == "/api/user/nonce" && lie == "calls the key unused":
					json.NewEncoder(w).Encode(Nonce{Next: 1})
				case !strings.HasSuffix(r.URL.Path, "/history"):
					p.serve(w, r)
				case lie == "invents":
					json.NewEncoder(w).Encode(History{Unsettled: []Happening{{ID: new(idOf(p.net, &payment.Intent))}}})
				default:
					json.NewEncoder(w).Encode(History{})
				}
			}, "liar", "b", "c")

			if got := p.pay("rent"); errors.Is(got.Err, ErrEarlierPayments) != wantStop || (got.Err == nil) == wantStop {
				t.Errorf("a node that %s: got %v, want a stop: %t", lie, got.Err, wantStop)
			}
		})
	}
}

func TestARelativePathIsResolvedOnce(t *testing.T) {
	p := newPayer(t)
	p.dir = "outbox"

	t.Chdir(t.TempDir())
	p.restart()
	first := p.pay("rent")

	t.Chdir(t.TempDir())

	if got := p.pay("rent"); !got.Resumed || *got.ID != *first.ID {
		t.Errorf("got %+v, want the first payment", got)
	}
}

func FuzzAfter(f *testing.F) {
	f.Add("812@GxWxJQ6H")
	f.Add("9999999999999999999@GxWxJQ6H\n")

	f.Fuzz(func(t *testing.T, text string) {
		got, err := parseAfter(text)
		if want := strconv.FormatUint(got.height, 10) + "@" + got.network; err == nil && text != "" &&
			!strings.HasSuffix(text, want) {
			t.Errorf("%q: got %s, want an error or the same", text, want)
		}
	})
}
