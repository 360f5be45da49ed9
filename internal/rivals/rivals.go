// Package rivals lets a node warn a client that another process may just have made its payment.
//
// Two homes that pay one sheet at the same moment both find it unpaid. They usually choose the same nonces, so only
// one of them pays. If their nonces differ, the node is the first to see both payments. It then refuses the later
// one with a tag for the rival, until the client has read the history again and repeats that tag. A lost answer
// therefore does not use the warning up. A client asks for all this by marking the name of its wish.
package rivals

import (
	"fmt"
	"hash/maphash"
	"mime"
	"strings"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// Mark follows the name of a wish that asks for the warning. The tag of a judged rival can follow it.
	Mark = "!"
	// Field is the field of the refusal that is the warning.
	Field = "wishes"

	// maxRemembered bounds the wishes and the attempts. It needs to cover only the time between a client's
	// reading of the history and its submission.
	maxRemembered = 1 << 15
	// walletLocks is the number of locks that all wallets share.
	walletLocks = 256
	// tagBits keeps the names of a full list within the header that common proxies allow.
	tagBits = 24
)

// Names returns the names of the wishes for a list of count intents. They are a parameter of the content type, which
// older nodes ignore and let browsers send. All are empty unless it has one for each intent.
func Names(contentType string, count int) []string {
	_, params, _ := mime.ParseMediaType(contentType) // An invalid type has no parameters.
	if names := strings.Split(params[Field], "."); len(names) == count {
		return names
	}

	return make([]string, count)
}

// TagOf returns the rival's tag from the detail of a warning.
func TagOf(detail string) string {
	_, tag, _ := strings.Cut(detail, Mark)

	return tag
}

// A wish is what two rival payments have in common.
type wish struct {
	name, memo     string
	from, to, mint intent.Key
	amount         uint64
}

// An attempt identifies one of the payments for a wish.
type attempt struct {
	wishHash, nonce uint64
	created         int64
}

// A Watch remembers the latest payment for each marked wish. It is safe for concurrent use.
type Watch struct {
	seed   maphash.Seed
	locks  [walletLocks]sync.Mutex
	latest *lru.Cache[uint64, attempt]
	// seen keeps a stranger from changing the latest payment again and again by replaying older ones.
	seen *lru.Cache[attempt, struct{}]
}

// NewWatch returns a watch that has seen no payments.
func NewWatch() *Watch {
	latest, _ := lru.New[uint64, attempt](maxRemembered) // It fails only for a size below 1.
	seen, _ := lru.New[attempt, struct{}](maxRemembered)

	return &Watch{seed: maphash.MakeSeed(), latest: latest, seen: seen}
}

// A Turn is one submission. Those of a wallet follow each other, so a warned client finds its rival in the history.
type Turn struct {
	watch *Watch
	lock  *sync.Mutex
	// wishHashes has the marked payments of the list, and warnings the refusals among them.
	wishHashes map[*intent.Signed]uint64
	warnings   map[*intent.Signed]*intent.Error
}

// Begin starts the turn of a list, in which an unreadable intent is nil. Only the wallet of the first marked payment
// is watched. The caller must end the turn.
func (w *Watch) Begin(contentType string, list []*intent.Signed) *Turn {
	t := &Turn{watch: w, wishHashes: map[*intent.Signed]uint64{}, warnings: map[*intent.Signed]*intent.Error{}}

	var wallet intent.Key

	for k, name := range Names(contentType, len(list)) {
		s := list[k]
		if !strings.Contains(name, Mark) || !isPayment(s) {
			continue
		}

		if t.lock == nil {
			wallet = s.From
			t.lock = &w.locks[maphash.Comparable(w.seed, wallet)%walletLocks]
			t.lock.Lock()
		}

		if s.From == wallet {
			t.examine(name, s)
		}
	}

	return t
}

func isPayment(s *intent.Signed) bool {
	return s != nil && s.Kind == intent.Pay && s.To != nil && s.Mint != nil
}

func (t *Turn) examine(marked string, s *intent.Signed) {
	name, judged, _ := strings.Cut(marked, Mark)
	wanted := wish{name: name, memo: s.Memo, from: s.From, to: *s.To, mint: *s.Mint, amount: s.Amount}
	hash := maphash.Comparable(t.watch.seed, wanted)
	t.wishHashes[s] = hash

	rival, found := t.watch.latest.Get(hash)
	if !found || rival.nonce == s.Nonce {
		return
	}

	if tag := fmt.Sprintf("%x", maphash.Comparable(t.watch.seed, rival)%(1<<tagBits)); tag != judged {
		t.warnings[s] = &intent.Error{
			Code: intent.Equivocation, Field: Field,
			Detail: "this wish has an equal payment under another nonce; if both are meant, end its name with " + Mark + tag,
		}
	}
}

// Refusal returns the warning that an intent of the list gets instead of being submitted, or nil.
func (t *Turn) Refusal(s *intent.Signed) *intent.Error { return t.warnings[s] }

// Admitted notes that an intent of the list is valid, and has settled or may settle.
func (t *Turn) Admitted(s *intent.Signed) {
	hash, isMarked := t.wishHashes[s]
	if !isMarked {
		return
	}

	admitted := attempt{wishHash: hash, nonce: s.Nonce, created: s.Created}
	if isReplay, _ := t.watch.seen.ContainsOrAdd(admitted, struct{}{}); !isReplay {
		t.watch.latest.Add(hash, admitted)
	}
}

// End lets the wallet's next turn begin.
func (t *Turn) End() {
	if t.lock != nil {
		t.lock.Unlock()
	}
}
