package ledger

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// An indexedPool is a Pooled that can tell, without reading a wallet's intents, that they need not be examined.
type indexedPool interface {
	// RunsShort reports whether a key may have a pooled move above the volume that is left in a mint, or a pooled
	// session, for which no earlier call has returned true.
	RunsShort(wallet, key, mint intent.Key, left uint64) bool
	// MayHaveAskAfter reports whether a wallet may have a pooled ask that was created after a time, in unix seconds.
	MayHaveAskAfter(wallet intent.Key, time int64) bool
}

func mayHaveAskAfter(pool Pooled, wallet intent.Key, time int64) bool {
	index, isIndexed := pool.(indexedPool)
	return !isIndexed || index.MayHaveAskAfter(wallet, time)
}

// shortKeys returns the session keys whose spending in the height may have left pooled intents without room.
func (r *Result) shortKeys(pool Pooled) (keys []Subject) {
	index, isIndexed := pool.(indexedPool)

	for s, left := range r.volumeLeft {
		if !isIndexed || index.RunsShort(s.Wallet, s.Key, s.Mint, left) {
			keys = append(keys, Subject{Wallet: s.Wallet, Key: s.Key})
		}
	}

	return keys
}

// A keyReview examines the pooled intents of one session key after a height, in time linear in their number.
type keyReview struct {
	// before and after see the state without and with the height.
	before, after *checker
	// intents are the key's moves and its sessions, in the order of their arrival.
	intents []BatchIntent
	// revokes are those of the wallet, and isRevoked is true if one names the key.
	revokes   []BatchIntent
	isRevoked bool
	// lastOpening is when the newest session was created, or 0. A later move may be meant for it.
	lastOpening int64
	// lastSpent has, by mint, the index of the last move that has settled.
	lastSpent map[intent.Key]int
}

func newKeyReview(before, after *checker, key Subject, waiting []BatchIntent) *keyReview {
	r := &keyReview{before: before, after: after, lastSpent: map[intent.Key]int{}}

	for _, b := range waiting {
		i := &b.Signed.Intent
		if i.Kind == intent.Revoke {
			r.revokes = append(r.revokes, b)
			r.isRevoked = r.isRevoked || *i.To == key.Key
		}

		if s, _ := keySubject(i); s != key {
			continue
		}

		if i.Kind == intent.Session {
			r.lastOpening = max(r.lastOpening, i.Created)
		} else if after.isUsedNonce(i) {
			r.lastSpent[*i.Mint] = len(r.intents)
		}

		r.intents = append(r.intents, b)
	}

	return r
}

// leftOver returns the intents that only the end or the renewal of the key's session could make valid, together with
// those that are known to be left over. ends is true if the height revokes the key.
func (r *keyReview) leftOver(known []intent.ID, ends bool) (ids []intent.ID) {
	known = slices.SortedFunc(slices.Values(known), compareIDs)

	for k, b := range r.intents {
		i := &b.Signed.Intent
		if r.after.isUsedNonce(i) {
			continue
		}

		_, isKnown := slices.BinarySearchFunc(known, b.ID, compareIDs)
		outlivesSession := isMove(i) && (ends || r.isOld(i))

		if isKnown || outlivesSession || r.hasNoRoom(r.after, i) || r.cameTooEarly(k) {
			ids = append(ids, b.ID)
		}
	}

	return ids
}

// isOld reports whether a move belongs to a session that was over before the height.
func (r *keyReview) isOld(i *intent.Intent) bool {
	return r.before.hasLapsed(i) || (i.Created < r.lastOpening && r.hasNoRoom(r.before, i))
}

// hasNoRoom reports whether an intent exceeds what is left of its session, or repeats a live one.
func (r *keyReview) hasNoRoom(c *checker, i *intent.Intent) bool {
	e := c.sessionObstacle(i, func() []BatchIntent { return r.revokes })
	return e != nil && (e.Code == intent.SessionVolume || e.Code == intent.SessionExists)
}

// cameTooEarly reports whether a session arrived while its key still had volume in the mint, as a settled move that
// arrived later shows. It would refill a session that is opened and used up within one height.
func (r *keyReview) cameTooEarly(k int) bool {
	i := r.intents[k].Signed
	return i.Kind == intent.Session && r.lastSpent[*i.Mint] > k && !r.isRevoked
}
