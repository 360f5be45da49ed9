// Package rivals lets a node warn a client that another process may just have made its payment.
//
// Two homes that pay one sheet at the same moment both find it unpaid. They usually choose the same nonces, so only
// one of them pays. If their nonces differ, the node is the first to see both payments. It then refuses the later
// one once, and its client reads the history again. A client asks for that by marking the name of its wish.
package rivals

import (
	"hash/maphash"
	"mime"
	"strings"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// Mark ends the name of a wish that asks for the warning.
	Mark = "!"
	// Field is the field of the refusal that is the warning.
	Field = "wishes"

	// maxRemembered bounds the payments and the warnings. It needs to cover only the time between a client's
	// reading of the history and its submission.
	maxRemembered = 1 << 15
	// walletLocks is the number of locks that all wallets share.
	walletLocks = 256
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

// Refusal returns the warning.
func Refusal() *intent.Error {
	return &intent.Error{
		Code: intent.Equivocation, Field: Field,
		Detail: "an equal payment was submitted for this wish under another nonce; submit it again if both are meant",
	}
}

// A wish is what two rival payments have in common.
type wish struct {
	name, memo     string
	from, to, mint intent.Key
	amount         uint64
}

// An attempt identifies one of the payments for a wish.
type attempt struct {
	nonce   uint64
	created int64
}

// A warning tells the client that uses a nonce for a wish about one rival.
type warning struct {
	wishHash, nonce uint64
	rival           attempt
}

// A Watch remembers the latest payment for each marked wish. It is safe for concurrent use.
type Watch struct {
	seed   maphash.Seed
	locks  [walletLocks]sync.Mutex
	latest *lru.Cache[uint64, attempt]
	warned *lru.Cache[warning, struct{}]
}

// NewWatch returns a watch that has seen no payments.
func NewWatch() *Watch {
	latest, _ := lru.New[uint64, attempt](maxRemembered) // It fails only for a size below 1.
	warned, _ := lru.New[warning, struct{}](maxRemembered)

	return &Watch{seed: maphash.MakeSeed(), latest: latest, warned: warned}
}

// A Turn is one submission. Those of a wallet follow each other, so a warned client finds its rival in the history.
type Turn struct {
	watch *Watch
	lock  *sync.Mutex
	// wishHashes has the marked payments of the list, and warnings those that are to be refused.
	wishHashes map[*intent.Signed]uint64
	warnings   map[*intent.Signed]warning
}

// Begin starts the turn of a list, in which an unreadable intent is nil. Only the wallet of the first marked payment
// is watched. The caller must end the turn.
func (w *Watch) Begin(contentType string, list []*intent.Signed) *Turn {
	t := &Turn{watch: w, wishHashes: map[*intent.Signed]uint64{}, warnings: map[*intent.Signed]warning{}}

	var wallet intent.Key

	for k, name := range Names(contentType, len(list)) {
		s := list[k]
		if !strings.HasSuffix(name, Mark) || !isPayment(s) {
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

func (t *Turn) examine(name string, s *intent.Signed) {
	wanted := wish{name: name, memo: s.Memo, from: s.From, to: *s.To, mint: *s.Mint, amount: s.Amount}
	hash := maphash.Comparable(t.watch.seed, wanted)
	t.wishHashes[s] = hash

	rival, found := t.watch.latest.Get(hash)
	if !found || rival.nonce == s.Nonce {
		return
	}

	if due := (warning{wishHash: hash, nonce: s.Nonce, rival: rival}); !t.watch.warned.Contains(due) {
		t.warnings[s] = due
	}
}

// HasRival reports whether an intent of the list must get the [Refusal] instead of being submitted.
func (t *Turn) HasRival(s *intent.Signed) bool {
	_, found := t.warnings[s]

	return found
}

// Admitted notes that an intent of the list is valid, and has settled or may settle.
func (t *Turn) Admitted(s *intent.Signed) {
	if hash, isMarked := t.wishHashes[s]; isMarked {
		t.watch.latest.Add(hash, attempt{nonce: s.Nonce, created: s.Created})
	}
}

// Warned notes that the client gets the refusals, so that it can submit those intents again.
func (t *Turn) Warned() {
	for _, given := range t.warnings {
		t.watch.warned.Add(given, struct{}{})
	}
}

// End lets the wallet's next turn begin.
func (t *Turn) End() {
	if t.lock != nil {
		t.lock.Unlock()
	}
}
