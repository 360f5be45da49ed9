package client

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/duplicates"
)

// unnamed returns the wish for a draft without a reference, which is created anew in each call.
func (p *payer) unnamed(i intent.Intent) Wish {
	w := p.wish("", "1")
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		i.Network = p.net.Hash
		i.From = w.Wallet
		i.Nonce = nonce
		i.Created = p.now.Unix()
		i.Expires = i.Created + 600

		return &i, nil
	}

	return w
}

func (p *payer) send(w Wish) Sent { return p.box.SubmitAll(p.t.Context(), p.net, []Wish{w})[0] }

func TestAPaymentOrAnAskWithoutAReferenceIsNotSigned(t *testing.T) {
	p := newPayer(t)
	sign := func(*intent.Intent) (*intent.Signed, error) { return nil, errors.New("it is being signed") }

	for _, w := range []Wish{p.wish("", "1"), p.askWish()} {
		for _, blank := range []string{"", " \n"} {
			w.Reference = blank
			w.Sign = sign
			draft, _ := w.Draft(1)

			for _, got := range []Sent{p.send(w), p.box.Owner(p.file, sign).SendAs(t.Context(), blank, *draft)} {
				if !errors.Is(got.Err, ErrNoReference) || !strings.Contains(got.Err.Error(), `"order 7"`) {
					t.Errorf("%s, %q: got %v, want %v with the corrected call", draft.Kind, blank, got.Err, ErrNoReference)
				}
			}
		}
	}

	if _, err := p.submit(""); !errors.Is(err, ErrNoReference) || len(p.known) > 0 {
		t.Errorf("Submit: got %v and %d intents at the node, want %v and none", err, len(p.known), ErrNoReference)
	}

	if got := p.box.SubmitAll(t.Context(), p.net, []Wish{p.wish("", "1"), p.wish("a", "1")}); got[1].State != Pending {
		t.Errorf("beside it in a list: got %+v, want it pending", got[1])
	}
}

func TestABuyAndAnIssueAreNamedByTheirContent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		wallet := p.wish("", "1").Wallet

		for _, i := range []intent.Intent{
			{Kind: intent.Buy, Ask: &intent.ID{1}, Mint: &p.net.Mints[0].Mint, Amount: 1},
			{Kind: intent.Buy, Ask: &intent.ID{2}, Mint: &p.net.Mints[0].Mint, Amount: 1},
			{Kind: intent.Issue, Item: wallet.String() + "/cup", To: &wallet},
		} {
			p.lose = true
			first := p.send(p.unnamed(i))
			p.now = p.now.Add(time.Second)
			p.restart()

			if got := p.send(p.unnamed(i)); first.Resumed || got.State != Pending || got.Signed.Sig != first.Signed.Sig {
				t.Fatalf("%s: got %+v after %+v, want the first intent", i.Kind, got, first)
			}

			p.set(first.Signed, Dropped)
			p.set(p.signedElsewhere(func(other *intent.Intent) { other.Nonce = first.Signed.Nonce }), Settled)

			if got := p.send(p.unnamed(i)); got.State != Pending || got.Signed.Nonce == first.Signed.Nonce {
				t.Errorf("%s, once its nonce is lost: got %+v, want it signed anew", i.Kind, got)
			}
		}
	})
}

func TestTheRecordsThatNoCallerHasNamedGoOnceTheyHaveExpired(t *testing.T) {
	p := newPayer(t)
	p.send(p.unnamed(intent.Intent{Kind: intent.Buy, Ask: &intent.ID{1}, Mint: &p.net.Mints[0].Mint, Amount: 1}))
	p.send(p.unnamed(p.approval(intent.Key{7})))
	p.lose = true
	p.send(p.unnamed(p.approval(intent.Key{8})))

	records, _, _ := p.box.readAll()
	for _, r := range records {
		os.Chtimes(filepath.Join(p.dir, r.name+r.suffix), time.Time{}, time.Now().Add(-time.Hour))
	}

	p.restart()
	p.pay("rent")

	if left, _, err := p.box.readAll(); len(records) != 3 || len(left) != 1 || err != nil {
		t.Errorf("got %d records, and then %d, %v; want 3, and then only the rent", len(records), len(left), err)
	}
}

func TestARestartSendsOnlyAnUncertainOpening(t *testing.T) {
	p := newPayer(t)
	p.refuse = intent.PoolFull
	p.send(p.unnamed(p.approval(intent.Key{7})))

	p.refuse = ""
	p.lose = true
	p.send(p.unnamed(p.approval(intent.Key{8})))

	for _, want := range []int{1, 0} {
		p.restart()

		if got, err := p.box.Resume(t.Context()); len(got) != want || err != nil || len(p.known) != 1 {
			t.Errorf("got %+v, %v and %d intents at the node, want %d results and 1", got, err, len(p.known), want)
		}
	}
}

// namesSent makes some calls after a restart each, and returns the names of the wishes that the node gets.
func (p *payer) namesSent(wishes ...Wish) (names []string) {
	for _, w := range wishes {
		p.restart()
		p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				names = append(names, duplicates.Names(r.Header.Get("Content-Type"), 1)...)
			}

			p.serve(w, r)
		})
		p.send(w)
	}

	return names
}

func TestOnlyAPublicOrGuardedReferenceIsSentAsItsHash(t *testing.T) {
	plain := nameOf("bonus")[:wishNameLength]

	for name, c := range map[string]struct {
		prepare func(*payer, *Wish)
		want    string
	}{
		"private": {func(*payer, *Wish) {}, ""},
		"guarded": {func(_ *payer, w *Wish) { w.WarnOfRival = true }, plain + duplicates.Mark},
		"the memo": {func(_ *payer, w *Wish) {
			draft := w.Draft
			w.Draft = func(nonce uint64) (*intent.Intent, error) {
				i, err := draft(nonce)
				i.Memo = w.Reference

				return i, err
			}
		}, plain},
		"stored by 0.10.0": {func(p *payer, w *Wish) {
			p.send(*w)
			os.RemoveAll(filepath.Join(p.dir, marksDir))
		}, plain},
	} {
		p := newPayer(t)
		w := p.wish("bonus", "1")
		c.prepare(p, &w)

		got := p.namesSent(w, w)
		isRight := got[0] == c.want || (c.want == "" && len(got[0]) == len(plain) && got[0] != plain)

		if !isRight || !slices.Equal(got, []string{got[0], got[0]}) {
			t.Errorf("%s: got the names %q, want %q twice, where none is a secret one", name, got, c.want)
		}
	}
}
