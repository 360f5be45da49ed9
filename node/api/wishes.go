package api

import (
	"hash/maphash"
	"mime"
	"strings"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/intent"
)

// maxWishes bounds the intents whose wish is remembered. Equal intents are signed in the same second,
// so it needs to cover only the submissions of a moment.
const maxWishes = 1 << 15

// wishes remembers for which wish each recent intent was first submitted. Two processes that share a
// key and no outbox can sign the same bytes for two payments, and only one of them has then paid.
type wishes struct {
	seed  maphash.Seed
	first *lru.Cache[intent.ID, uint64]
}

func newWishes() wishes {
	first, _ := lru.New[intent.ID, uint64](maxWishes) // it fails only for a size below 1
	return wishes{seed: maphash.MakeSeed(), first: first}
}

// markForeign marks the results whose intents were first submitted for another wish. The names are a
// parameter of the content type, which older nodes ignore and let browsers send.
func (w wishes) markForeign(contentType string, results []Result) {
	_, params, _ := mime.ParseMediaType(contentType) // without a valid type there are no names
	names := strings.Split(params["wishes"], ".")
	if len(names) != len(results) {
		return
	}

	for i, name := range names {
		if r := &results[i]; name != "" && r.Code == "" && r.ID != nil {
			own := maphash.String(w.seed, name)
			first, known, _ := w.first.PeekOrAdd(*r.ID, own)
			r.Foreign = known && first != own
		}
	}
}
