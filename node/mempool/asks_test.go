package mempool

import (
	"cmp"
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
)

// TestAskQueriesAgreeWithAWalk reads random queries page by page. The last ask of each page is bought before the next is read.
func TestAskQueriesAgreeWithAWalk(t *testing.T) {
	a, b := intent.Key{1}, intent.Key{2}
	keys := rapid.SampledFrom([]intent.Key{a, b})
	items := []string{"", a.String(), b.String(), a.String() + "/axe", a.String() + "/Sword", b.String() + "/axe"}
	numbers := rapid.SampledFrom([]uint64{1, 2, 3, 6, math.MaxUint64 - 1, math.MaxUint64})

	rapid.Check(t, func(r *rapid.T) {
		p := open(t, newDisk(), openGate{})
		for n := range byte(60) {
			ask := intent.Intent{Kind: intent.Ask, From: keys.Draw(r, "seller"), Mint: new(keys.Draw(r, "mint")), Nonce: uint64(n),
				Item: rapid.SampledFrom(items[1:]).Draw(r, "item"), Amount: numbers.Draw(r, "amount")}
			if !strings.Contains(ask.Item, "/") {
				ask.Quantity = numbers.Draw(r, "quantity")
			}
			p.insert(&Entry{ID: intent.ID{n * 37, 1}, Signed: &intent.Signed{Intent: ask}})
		}

		filter := rapid.Ptr(keys, true)
		q := AskQuery{Item: rapid.SampledFrom(items).Draw(r, "wanted"), Issuer: filter.Draw(r, "issuer"), Mint: filter.Draw(r, "in"),
			From: filter.Draw(r, "from"), ByPrice: rapid.Bool().Draw(r, "by price"), Limit: 2,
			Tokens: rapid.Ptr(rapid.Bool(), true).Draw(r, "tokens"), Descending: rapid.Bool().Draw(r, "descending"),
			Name: rapid.SampledFrom([]string{"", "", "X", "sw", "1"}).Draw(r, "name")}
		if rapid.Bool().Draw(r, "broad") {
			q.Item, q.Issuer, q.From = "", nil, nil
		}
		want := readable{p}.asks(q)
		if q.Descending {
			slices.Reverse(want)
		}

		var got []intent.ID
		for {
			page, next := p.Asks(q)
			if got = append(got, idsOf(page)...); next == nil {
				break
			}
			q.After = *next
			p.Forget([]intent.ID{next.ID})
		}
		if !slices.Equal(got, want) {
			r.Fatalf("got %v, want %v", got, want)
		}
	})
}

func (p readable) asks(q AskQuery) []intent.ID {
	price := func(e Entry) *big.Rat {
		return new(big.Rat).SetFrac(new(big.Int).SetUint64(e.Signed.Amount), new(big.Int).SetUint64(max(1, e.Signed.Quantity)))
	}
	passes := func(filter *intent.Key, k intent.Key) bool { return filter == nil || *filter == k }

	group := func(e Entry) string {
		if strings.Contains(e.Signed.Item, "/") {
			return string(e.Signed.Mint[:])
		}
		return string(e.Signed.Mint[:]) + e.Signed.Item
	}
	order := func(a, b Entry) int {
		if !q.ByPrice || (q.Tokens == nil && (q.Item == "" || q.Mint == nil)) {
			return 0
		}
		return cmp.Or(cmp.Compare(group(a), group(b)), price(a).Cmp(price(b)))
	}

	return p.pick(order, func(e Entry) bool {
		issuer, name, isItem := intent.ItemIssuer(e.Signed.Item)
		if (q.Tokens != nil && *q.Tokens == isItem) || !strings.Contains(strings.ToUpper(name), strings.ToUpper(q.Name)) {
			return false
		}
		return (q.Item == "" || q.Item == e.Signed.Item) && passes(q.Issuer, issuer) && passes(q.Mint, *e.Signed.Mint) && passes(q.From, e.Signed.From)
	})
}

// A query holds the pool's lock. One for a key that has no asks must not walk those of others.
func TestAFilterWalksNoOtherAsks(t *testing.T) {
	p, other := poolOfAsks(t, 200), intent.Key{1}

	visited := 0
	for i, index := range p.indexes.asks {
		p.indexes.asks[i].group = func(a, b *Entry) int { visited++; return index.group(a, b) }
	}
	for name, q := range map[string]AskQuery{"seller": {From: &other}, "issuer": {Issuer: &other}, "mint": {Mint: &other}, "item": {Item: other.String()}} {
		visited, q.Limit = 0, 50
		if got, _ := p.Asks(q); len(got) > 0 || visited > 1 {
			t.Errorf("another %s: got %d asks after visiting %d, want none after at most 1", name, len(got), visited)
		}
	}
}

// poolOfAsks returns a pool of proposable asks. Their seller, issuer and mint are the key {2}.
func poolOfAsks(t *testing.T, count int) *Pool {
	p, key := open(t, newDisk(), openGate{}), intent.Key{2}
	for n := range count {
		ask := intent.Intent{Kind: intent.Ask, From: key, Mint: &key, Item: key.String() + "/axe", Nonce: uint64(n)}
		p.insert(&Entry{ID: intent.ID{byte(n), byte(n >> 8), 1}, Signed: &intent.Signed{Intent: ask}, Bundles: []Ref{{Bundle: "a"}}})
	}
	return p
}

func TestTwoFiltersWalkOnlyAPartOfTheAsks(t *testing.T) {
	p, q := poolOfAsks(t, maxAskVisits+10), AskQuery{Issuer: &intent.Key{2}, Mint: &intent.Key{1}, Limit: 50}
	page, next := p.Asks(q)
	if len(page) > 0 || next == nil {
		t.Fatalf("the first page: got %d asks and the cursor %v, want none and a cursor", len(page), next)
	}

	q.After = *next
	if page, next = p.Asks(q); len(page) > 0 || next != nil {
		t.Errorf("the second page: got %d asks and the cursor %v, want neither", len(page), next)
	}
}

// BenchmarkSearchWithoutAMatch measures the longest time for which a search holds the pool's lock.
func BenchmarkSearchWithoutAMatch(b *testing.B) {
	p, key := open(b, newDisk(), openGate{}), intent.Key{2}
	for n := range maxAskVisits {
		ask := intent.Intent{Kind: intent.Ask, From: key, Mint: &key, Nonce: uint64(n),
			Item: key.String() + "/" + strings.Repeat("A", intent.MaxItemName)}
		p.insert(&Entry{ID: intent.ID{byte(n), byte(n >> 8), 1}, Signed: &intent.Signed{Intent: ask}})
	}

	for b.Loop() {
		p.Asks(AskQuery{Name: strings.Repeat("a", 20) + "b", Tokens: new(false), ByPrice: true, Limit: 50})
	}
}

// A selection costs the same however many asks rest. It has the ask of each buy, and the others take turns.
func TestRestingAsksTakeTurns(t *testing.T) {
	const asks = 1000
	p, bought := poolOfAsks(t, asks), intent.ID{77, 0, 1}
	for n := range byte(2) {
		buy := intent.Intent{Kind: intent.Buy, From: intent.Key{3, n}, Mint: &intent.Key{2}, Ask: &bought}
		p.insert(&Entry{ID: intent.ID{n, 0, 2}, Signed: &intent.Signed{Intent: buy}, Bundles: []Ref{{Bundle: "b"}}})
	}

	seen := map[intent.ID]int{}
	for range 4 {
		got := p.Proposable(1)
		if want := restingAsks + 3; len(got) > want {
			t.Errorf("got %d candidates, want at most %d", len(got), want)
		}
		for _, c := range got {
			seen[c.ID]++
		}
	}
	if len(seen) != asks+2 || seen[bought] != 4 {
		t.Errorf("four selections: got %d intents, and the bought ask %d times, want %d and 4", len(seen), seen[bought], asks+2)
	}
}
