// Package duplicates lets a node warn a client that another process may just have made its payment.
//
// Two homes that pay one sheet at the same moment both find it unpaid. They usually choose the same nonces, so only
// one of them pays. If their nonces differ, the node is the first to see both payments. It then refuses the later
// one with a tag for the rival, until the client has read the history again and repeats that tag. A lost answer
// therefore does not use the warning up. A client asks for all this by marking the name of its wish.
package duplicates

import (
	"fmt"
	"hash/maphash"
	"mime"
	"strings"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"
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
// browsers can send without a further permission. All are empty unless it has one for each intent.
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

// Terms are what two rival payments have in common, beside the name of their wish.
type Terms struct {
	From, To, Mint [32]byte
	// Amount includes any shares, so two payments of one price are rivals however they divide it.
	Amount uint64
	Memo   string
}

// A Payment is what the watch needs to know of an intent.
type Payment struct {
	Terms

	Nonce   uint64
	Created int64
}

type wish struct {
	name  string
	terms Terms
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
	// attempts has the marked payments, and warnings the refusals among them, by their index in the list.
	attempts map[int]attempt
	warnings map[int]string
}

// Begin starts the turn of a list, in which anything but a payment is nil. Only the wallet of the first marked payment
// is watched. The caller must end the turn.
func (w *Watch) Begin(contentType string, list []*Payment) *Turn {
	t := &Turn{watch: w, attempts: map[int]attempt{}, warnings: map[int]string{}}

	var wallet [32]byte

	for k, name := range Names(contentType, len(list)) {
		p := list[k]
		if p == nil || !strings.Contains(name, Mark) {
			continue
		}

		if t.lock == nil {
			wallet = p.From
			t.lock = &w.locks[maphash.Comparable(w.seed, wallet)%walletLocks]
			t.lock.Lock()
		}

		if p.From == wallet {
			t.examine(k, name, p)
		}
	}

	return t
}

func (t *Turn) examine(index int, marked string, p *Payment) {
	name, judged, _ := strings.Cut(marked, Mark)
	hash := maphash.Comparable(t.watch.seed, wish{name: name, terms: p.Terms})
	t.attempts[index] = attempt{wishHash: hash, nonce: p.Nonce, created: p.Created}

	rival, found := t.watch.latest.Get(hash)
	if !found || rival.nonce == p.Nonce {
		return
	}

	const warning = "this wish has an equal payment under another nonce; if both are meant, end its name with "

	if tag := fmt.Sprintf("%x", maphash.Comparable(t.watch.seed, rival)%(1<<tagBits)); tag != judged {
		t.warnings[index] = warning + Mark + tag
	}
}

// Warning returns the detail of the refusal that an intent of the list gets instead of being submitted, or "".
func (t *Turn) Warning(index int) string { return t.warnings[index] }

// Admitted notes that an intent of the list is valid, and has settled or may settle.
func (t *Turn) Admitted(index int) {
	admitted, isMarked := t.attempts[index]
	if !isMarked {
		return
	}

	if isReplay, _ := t.watch.seen.ContainsOrAdd(admitted, struct{}{}); !isReplay {
		t.watch.latest.Add(admitted.wishHash, admitted)
	}
}

// End lets the wallet's next turn begin.
func (t *Turn) End() {
	if t.lock != nil {
		t.lock.Unlock()
	}
}
