package api

import (
	"hash/maphash"
	"strings"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/duplicates"
	"github.com/phantom-paradox/paradox/wire"
)

// maxWishes bounds the intents whose wish is remembered. Equal intents are signed in the same second,
// so it needs to cover only the submissions of a moment.
const maxWishes = 1 << 15

// wishes remembers for which wish each recent intent was first submitted. Two processes that share a
// key and no outbox can sign the same bytes for two payments, and only one of them has then paid.
type wishes struct {
	seed   maphash.Seed
	first  *lru.Cache[intent.ID, uint64]
	rivals *duplicates.Watch
}

func newWishes() wishes {
	first, _ := lru.New[intent.ID, uint64](maxWishes) // it fails only for a size below 1
	return wishes{seed: maphash.MakeSeed(), first: first, rivals: duplicates.NewWatch()}
}

// markForeign marks the results whose intents were first submitted for another wish.
func (w wishes) markForeign(contentType string, results []wire.Result) {
	for i, name := range duplicates.Names(contentType, len(results)) {
		if r := &results[i]; name != "" && r.Code == "" && r.ID != nil {
			unmarked, _, _ := strings.Cut(name, duplicates.Mark)
			own := maphash.String(w.seed, unmarked)
			first, known, _ := w.first.PeekOrAdd(*r.ID, own)
			r.Foreign = known && first != own
		}
	}
}

// paymentsOf returns the payments of a list, with nil in the place of anything else.
func paymentsOf(all []parsed) []*duplicates.Payment {
	payments := make([]*duplicates.Payment, len(all))

	for i, p := range all {
		s := p.signed
		if p.err != nil || s.Kind != intent.Pay || s.To == nil || s.Mint == nil {
			continue
		}

		terms := duplicates.Terms{From: s.From, To: *s.To, Mint: *s.Mint, Amount: s.Total(), Memo: s.Memo}
		payments[i] = &duplicates.Payment{Terms: terms, Nonce: s.Nonce, Created: s.Created}
	}

	return payments
}
