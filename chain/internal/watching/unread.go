package watching

import (
	"fmt"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

// Anyone can name the vault's address in a transaction, in a form that an endpoint does not show or that this release
// cannot decode. Such a transaction is set aside and the replay goes on behind it: where the events that follow meet
// the vault's account, their chain of hashes proves that it made none of them. What it may have done beside events,
// certifying a height, ends with the next height that is settled or dropped; until then the follower before it is kept,
// and it is tried again.

// Bounds of what is set aside.
const (
	// maxUnread is how many transactions are named. Each costs a stranger a fee; more of them are only counted.
	maxUnread = 256
	// unreadBatch is how many are tried again at once.
	unreadBatch = 2 * fetchers
	// unreadPause lies between two attempts while the events do not need them.
	unreadPause = 30 * time.Second
	// readPolls is the number of polls in which a transaction must fail to be read before it is set aside, where the
	// failure may be one of the endpoint's health: three such failures in a row also open a pool's circuit breaker.
	readPolls = 3
)

// An UnreadTransaction names the vault and could not be read. The replay went on behind it.
type UnreadTransaction struct {
	ID     txid.ID
	Slot   uint64
	Since  time.Time
	Reason string // by endpoint, without addresses and pointers
}

// unread holds the transactions that were set aside since the last event that ends everything pending.
type unread struct {
	list []UnreadTransaction // oldest first; never changed in place
	more uint64              // how many beyond maxUnread
	from *checkpoint         // the follower before the first of them; nil: there is none
}

func (u *unread) count() uint64 { return uint64(len(u.list)) + u.more }

// has reports whether a transaction is in the list.
func (u *unread) has(id txid.ID) bool {
	return slices.ContainsFunc(u.list, func(x UnreadTransaction) bool { return x.ID == id })
}

// drop removes a transaction that was read and has nothing to do with the vault's events.
func (u *unread) drop(id txid.ID) {
	u.list = slices.DeleteFunc(slices.Clone(u.list), func(x UnreadTransaction) bool { return x.ID == id })
	if u.count() == 0 {
		u.from = nil
	}
}

// String names the first, the newest and the number, for errors; empty if there are none.
func (u *unread) String() string {
	switch {
	case u.count() == 0:
		return ""
	case len(u.list) == 0:
		return fmt.Sprintf("; %d transactions that name the vault cannot be read", u.more)
	}

	x := u.list[0]
	text := fmt.Sprintf("; %d transactions that name the vault cannot be read, the first is %s of slot %d (%s)",
		u.count(), x.ID, x.Slot, x.Reason)

	if x = u.list[len(u.list)-1]; len(u.list) > 1 { // The first can be an old one of a stranger's.
		text += fmt.Sprintf(", and the newest is %s of slot %d (%s)", x.ID, x.Slot, x.Reason)
	}

	return text
}

// setAside passes over a transaction that could not be read.
func (t *replay) setAside(x UnreadTransaction) {
	u := &t.unread
	if u.has(x.ID) && !x.ID.IsReadable() {
		return
	}

	if u.from == nil {
		u.from = &checkpoint{follower: t.follower.Clone(), last: t.last, slot: t.slot}
	}
	if len(u.list) < maxUnread {
		u.list = append(slices.Clip(u.list), x)
	} else {
		u.more++
	}

	if x.ID.IsReadable() { // Otherwise a later entry can look the same, and would end the next list too early.
		t.last = x.ID.Key()
		t.slot = x.Slot
	}
}

// inconclusive reports whether the replay may lack, or have from another endpoint, what its source would have shown:
// then it proves nothing against the source.
func (t *replay) inconclusive() bool { return t.borrowed || t.unread.count() > 0 }

// endsPending reports whether an event ends everything that is pending in the vault without being an event.
// generation is the one before the event.
func endsPending(e *ledger.Event, generation uint32) bool {
	return e.Tag == ledger.EventSettled || (namesGeneration(e) && e.Generation != generation)
}

// namesGeneration reports whether an event has the generation after it.
func namesGeneration(e *ledger.Event) bool {
	switch e.Tag {
	case ledger.EventWithdraw, ledger.EventDropped, ledger.EventItemWithdrawn, ledger.EventClosed:
		return true
	}
	return false
}

// writeUnread writes the verified follower with what is set aside.
func (l *eventLog) writeUnread() error {
	state := ledger.Change{Key: []byte(stateKey), Value: encodeReplay(l.verified, l.began)}
	changes := append([]ledger.Change{state}, l.unreadChange(&l.verified.unread, l.began)...)
	if err := l.store.Write(changes); err != nil {
		return fmt.Errorf("writing the event log: %w", err)
	}
	return nil
}

// unreadChange is the change of the log that keeps what is set aside; none where there is nothing and was nothing.
func (l *eventLog) unreadChange(u *unread, began ledger.Cut) []ledger.Change {
	if u.count() > 0 {
		l.unreadStored = true
		return []ledger.Change{{Key: []byte(unreadKey), Value: encodeUnread(u, began)}}
	}
	if !l.unreadStored {
		return nil
	}

	l.unreadStored = false
	return []ledger.Change{{Key: []byte(unreadKey)}}
}

// keptUnread is the stored form of the transactions that were set aside. It is never sent to peers.
type keptUnread struct {
	From []byte   `cbor:"from"` // as the log keeps a replay
	List []keptTx `cbor:"list"`
	More uint64   `cbor:"more"`
}

type keptTx struct {
	Signature []byte `cbor:"signature"`
	Slot      uint64 `cbor:"slot"`
	Since     int64  `cbor:"since"` // unix seconds
	Reason    string `cbor:"reason"`
	ID        string `cbor:"id,omitempty"` // ID is set if Signature only stands in for it.
}

func encodeUnread(u *unread, began ledger.Cut) []byte {
	from := &replay{follower: u.from.follower, last: u.from.last, slot: u.from.slot}
	k := keptUnread{From: encodeReplay(from, began), More: u.more}
	for _, x := range u.list {
		key := x.ID.Key()
		kept := keptTx{Signature: key[:], Slot: x.Slot, Since: x.Since.Unix(), Reason: x.Reason}
		if !x.ID.IsSignature() {
			kept.ID = x.ID.Text()
		}

		k.List = append(k.List, kept)
	}

	b, err := cbor.Marshal(k)
	if err != nil {
		panic("watcher: encoding what was set aside: " + err.Error()) // plain structs of bytes, texts and integers
	}
	return b
}

// loadUnread reads what was set aside before the newest verified event.
func (l *eventLog) loadUnread(founding *vault.Founding) error {
	b, err := l.store.Get([]byte(unreadKey))
	if err != nil || b == nil {
		return err
	}

	var k keptUnread
	if err := cbor.Unmarshal(b, &k); err != nil {
		return fmt.Errorf("watcher: %w: what was set aside: %w", errDamaged, err)
	}

	from, err := l.decodeReplay(k.From, founding)
	if err != nil {
		return err
	}

	u := unread{more: k.More, from: &checkpoint{follower: from.follower, last: from.last, slot: from.slot}}
	for _, x := range k.List {
		if len(x.Signature) != len(solana.Signature{}) {
			return fmt.Errorf("watcher: %w: what was set aside has a signature of a wrong length", errDamaged)
		}

		id := txid.OfKey(solana.Signature(x.Signature))
		if x.ID != "" {
			id = txid.Parse(x.ID)
		}

		u.list = append(u.list, UnreadTransaction{ID: id, Slot: x.Slot, Since: time.Unix(x.Since, 0), Reason: x.Reason})
	}

	if u.count() > 0 {
		l.verified.unread = u
		l.unreadStored = true
	}

	return nil
}
