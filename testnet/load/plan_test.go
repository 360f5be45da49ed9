package load

import (
	"crypto/ed25519"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// TestAPlanIsValid signs a plan with sales. Each nonce counts up, each purchase takes the ask before it, and the share is what was asked for.
func TestAPlanIsValid(t *testing.T) {
	const count, share = 1000, 30
	r := &run{Config: Config{Network: testFile(), Wallets: []ed25519.PrivateKey{testKey(1), testKey(2), testKey(3)}, Sales: share, List: 7}}
	nonces := []uint64{5, 1, 1}
	plan := r.issues(nonces, count)
	items := len(plan)
	plan = append(plan, r.plan(nonces, count)...)
	for i := items; i < len(plan); i++ {
		plan[i].ask += items // the places have moved
	}

	n, issued := r.Network.Intents(), map[string]bool{}
	kinds, last := map[intent.Kind]int{}, map[intent.Key]uint64{}
	var ask intent.ID
	for i := range plan {
		s, err := r.signed(n, plan, i, 1_800_000_000)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Check(n); err != nil {
			t.Fatalf("intent %d: %v", i, err)
		}
		if life := s.Expires - s.Created; life != r.life() {
			t.Errorf("intent %d, of kind %s: got a life of %d s, want %d", i, s.Kind, life, r.life())
		}

		if before := last[s.From]; before != 0 && s.Nonce != before+1 {
			t.Errorf("intent %d: got nonce %d after %d", i, s.Nonce, before)
		}
		last[s.From] = s.Nonce

		switch kinds[s.Kind]++; s.Kind {
		case intent.Issue:
			issued[s.Item] = true
		case intent.Ask:
			if ask, err = s.ID(n); !issued[s.Item] || (i-items)%r.List == r.List-1 {
				t.Errorf("ask %d for %s: issued %t; want it issued, and the ask not the last of its list", i-items, s.Item, issued[s.Item])
			}
			delete(issued, s.Item)
		}

		if err != nil || s.Kind == intent.Buy && *s.Ask != ask {
			t.Errorf("purchase %d takes %v, want the ask before it, %s (%v)", i, s.Ask, ask, err)
		}
	}
	if sales := kinds[intent.Ask] + kinds[intent.Buy]; sales < count*share/100 || sales > count*share/100+2 || len(issued) > 0 {
		t.Errorf("got %d intents of sales, want %d", sales, count*share/100)
	}
}
