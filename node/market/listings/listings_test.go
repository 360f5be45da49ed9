package listings

import (
	"cmp"
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/test/cataloguetest"
	"github.com/phantom-paradox/paradox/wire"
)

// A market is a pool and a state, with their index.
type market struct {
	*Index

	set           *catalogue.Set
	issuer        string
	pool, changes map[intent.ID]*intent.Signed
	// isLost has the items that their sellers do not have.
	isLost        map[string]bool
	added, checks int
}

// setOf returns a catalogue with the names of cards by their keys.
func setOf(t testing.TB, names map[string]string) *catalogue.Set {
	t.Helper()

	studio := cataloguetest.Studio{Key: ed25519.NewKeyFromSeed(make([]byte, 32)), Network: &intent.Network{Name: "test"},
		Items: map[string]cataloguetest.Card{}}
	for key, name := range names {
		studio.Items[key] = cataloguetest.Card{Name: name}
	}

	return catalogue.NewSet([]*catalogue.Studio{studio.Open(t)}, nil)
}

func newMarket(set *catalogue.Set) *market {
	m := &market{set: set, issuer: set.Studios()[0].Signed.Issuer.String(), isLost: map[string]bool{},
		pool: map[intent.ID]*intent.Signed{}, changes: map[intent.ID]*intent.Signed{}}
	check := func(ask *intent.Intent) (bool, error) {
		m.checks++

		return !m.isLost[ask.Item], nil
	}

	m.Index = New(Config{
		Mints:      []intent.Mint{{Mint: intent.Key{1}}, {Mint: intent.Key{2}}},
		Catalogues: func() *catalogue.Set { return m.set },
		NewCheck:   func() (Check, error) { return check, nil },
		TakeChanges: func(int) map[intent.ID]*intent.Signed {
			defer clear(m.changes)

			return maps.Clone(m.changes)
		},
	})

	return m
}

func idOf(n int) intent.ID { return intent.ID{byte(n >> 8), byte(n)} }

func (m *market) offer(item string, mint byte, amount uint64) *intent.Signed {
	m.added++
	ask := &intent.Signed{Intent: intent.Intent{Item: item, Mint: &intent.Key{mint}, Amount: amount,
		Nonce: uint64(m.added)}}
	m.pool[idOf(m.added)] = ask
	m.changes[idOf(m.added)] = ask

	return ask
}

// walk reads the whole pool. It returns the offers by the keys of their kinds, and those keys by their cheapest offer.
func (m *market) walk(mint *intent.Key) (offers map[string][]*intent.Signed, keys []string) {
	offers = map[string][]*intent.Signed{}

	for _, ask := range slices.SortedFunc(maps.Values(m.pool), func(a, b *intent.Signed) int {
		return cmp.Or(cmp.Compare(a.Mint[0], b.Mint[0]), cmp.Compare(a.Amount, b.Amount), cmp.Compare(a.Nonce, b.Nonce))
	}) {
		if m.isLost[ask.Item] || ask.To != nil || (mint != nil && *ask.Mint != *mint) {
			continue
		}

		kind, ok := m.set.Find(ask.Item)
		if ok && offers[kind.Key] == nil {
			keys = append(keys, kind.Key)
		}

		offers[kind.Key] = append(offers[kind.Key], ask)
	}

	return offers, keys
}

func (m *market) allKinds(t rapid.TB, q Query) (all []Kind) {
	for q.Limit = 2; ; {
		page, next, err := m.Kinds(q)
		if err != nil {
			t.Fatal(err)
		}

		all = append(all, page...)
		if next == "" {
			return all
		}

		q.After = next
	}
}

// allOffers returns the offers of a kind, or for the empty key those of no kind.
func (m *market) allOffers(t rapid.TB, key string, q Query) (all []*intent.Signed) {
	list := m.Others
	if key != "" {
		list = func(q Query) (*Listing, error) { return m.Offers(m.issuer+"/"+key, q) }
	}

	for q.Limit = 2; ; {
		page, err := list(q)
		if err != nil {
			t.Fatal(err)
		}

		for _, o := range page.Offers {
			all = append(all, o.Signed)
		}

		if page.Next == "" {
			return all
		}

		q.After = page.Next
	}
}

func (m *market) drawChange(r *rapid.T, sets []*catalogue.Set) {
	item := rapid.SampledFrom([]string{m.issuer, m.issuer, intent.Key{9}.String()}).Draw(r, "issuer") + "/" +
		rapid.SampledFrom([]string{"cup-1", "cup-2", "cup-gold-1", "axe", "bow"}).Draw(r, "name")

	switch rapid.IntRange(0, 7).Draw(r, "step") {
	case 4:
		m.isLost[item] = !m.isLost[item]
	case 5:
		id := idOf(rapid.IntRange(0, m.added).Draw(r, "sold"))
		m.changes[id] = nil
		delete(m.pool, id)
	case 6:
		m.set = rapid.SampledFrom(sets).Draw(r, "edition")
	case 7:
		m.offer(item, 1, 1).To = &intent.Key{7}
	default:
		m.offer(item, rapid.ByteRange(1, 2).Draw(r, "mint"), rapid.Uint64Range(1, 4).Draw(r, "price"))
	}
}

func (m *market) wantAsWalked(r *rapid.T, q Query) {
	offers, want := m.walk(q.Mint)

	var got []string

	for _, kind := range m.allKinds(r, q) {
		all := offers[kind.Key]
		if kind.Offers != len(all) || (len(all) > 0 && kind.Cheapest[0].Signed != all[0]) {
			r.Fatalf("got %+v, want a summary of %v", kind, all)
		}

		if kind.Offers > 0 {
			got = append(got, kind.Key)
		}
	}

	if q.Descending {
		slices.Reverse(want)
	}

	if !slices.Equal(got, want) {
		r.Fatalf("got the kinds %v, want %v", got, want)
	}

	for _, key := range append(want, "") {
		if q.Descending {
			slices.Reverse(offers[key])
		}

		if got := m.allOffers(r, key, q); !slices.Equal(got, offers[key]) {
			r.Fatalf("%q: got the offers %v, want %v", key, got, offers[key])
		}
	}
}

func TestPagesAgreeWithAWalkOfThePool(t *testing.T) {
	sets := []*catalogue.Set{
		setOf(t, map[string]string{"cup-": "Cup", "axe": "Axe"}),
		setOf(t, map[string]string{"cup-": "Cup", "cup-1": "Cup", "cup-gold-": "Gold Cup", "bow": "Bow"}),
	}

	rapid.Check(t, func(r *rapid.T) {
		m := newMarket(sets[0])
		for range 24 {
			m.drawChange(r, sets)

			if err := m.sweep(); err != nil {
				r.Fatal(err)
			}

			m.wantAsWalked(r, Query{Descending: rapid.Bool().Draw(r, "descending"),
				Mint: rapid.SampledFrom([]*intent.Key{nil, {1}, {2}}).Draw(r, "in")})
		}
	})
}

func TestAPageChecksWhatItShowsAndNoMore(t *testing.T) {
	m := newMarket(setOf(t, map[string]string{"arrow-": "Arrow"}))
	for n := range uint64(2000) {
		m.offer(fmt.Sprint(m.issuer, "/arrow-", n+1), 1, n+1)
	}

	m.allKinds(t, Query{})
	m.isLost[m.issuer+"/arrow-1"] = true
	m.isLost[m.issuer+"/arrow-3"] = true
	m.checks = 0

	if got := m.allKinds(t, Query{})[0].Cheapest[0].Amount; got != 2 || m.checks != 2 {
		t.Errorf("got the price %d after %d checks, want 2 after 2", got, m.checks)
	}

	if got := m.allOffers(t, "arrow-", Query{})[1].Amount; got != 4 {
		t.Errorf("got %d as the second price, want 4", got)
	}
}

func TestASearchFindsCardsInAnyScript(t *testing.T) {
	m := newMarket(setOf(t, map[string]string{"ds-": "Dragon Sword", "k1": "Épée", "k2": "Меч дракона", "k3": "竜の剣"}))

	for words, want := range map[string]string{"dragon sword": "ds-", "SWORD  drag": "ds-", "ds-17": "ds-",
		"ｄｒａｇｏｎ": "ds-", "epee": "k1", "МЕЧ": "k2", "竜\u3000剣": "k3", "dragon axe": "", "studio sword": "ds-"} {
		got := ""
		for _, kind := range m.allKinds(t, Query{Words: words}) {
			got += kind.Key
		}

		if got != want {
			t.Errorf("%q: got %q, want %q", words, got, want)
		}
	}
}

func FuzzQuery(f *testing.F) {
	m := newMarket(setOf(f, map[string]string{"cup-": "Cup"}))
	m.offer(m.issuer+"/cup-1", 1, 1)

	for _, after := range []string{"", "-1", "9223372036854775807", "7-1-" + idOf(1).String()} {
		f.Add("cup \xff", after)
	}

	f.Fuzz(func(t *testing.T, words, after string) {
		q := Query{Words: words, Page: wire.Page{Limit: 2, After: after}}
		_, _, ofKinds := m.Kinds(q)
		_, ofOffers := m.Offers(m.issuer+"/cup-", q)

		for _, err := range []error{ofKinds, ofOffers} {
			if err != nil && !errors.Is(err, wire.ErrBadCursor) {
				t.Errorf("got %v, want a page or a bad cursor", err)
			}
		}
	})
}

func TestASearchFindsTraits(t *testing.T) {
	studio := cataloguetest.Studio{Key: ed25519.NewKeyFromSeed(make([]byte, 32)), Network: &intent.Network{Name: "test"},
		Items: map[string]cataloguetest.Card{
			"cup-": {Name: "Cup", Attributes: []catalogue.Attribute{{Trait: "Stone", Value: "Amethyst"}}},
			"mug-": {Name: "Mug"},
		}}
	m := newMarket(catalogue.NewSet([]*catalogue.Studio{studio.Open(t)}, nil))

	if got := m.allKinds(t, Query{Words: "amethyst"}); len(got) != 1 || got[0].Key != "cup-" {
		t.Errorf("got %+v, want the cup alone", got)
	}
}
