package watching

import (
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

// Bounds of one poll.
const (
	signaturePage = 1000 // Solana's limit
	// maxSignaturePages bounds what an endpoint may list: five million transactions that were never replayed.
	maxSignaturePages = 5000
	// maxListBytes is the size of that many signatures, and bounds a list of longer ids.
	maxListBytes = maxSignaturePages * signaturePage * solana.SignatureLength
	// replayPage is the number of transactions after which an unfinished replay is saved: a crash loses at most as many
	// requests.
	replayPage = 64 * fetchers
)

// noSource is the source of a replay that was read from the log.
const noSource = -1

// A replay is a follower with its position. Events behind the verified ones count for nothing until they meet enough
// accounts.
type replay struct {
	staged // staged has the events after the verified one at which the replay started.

	source      int
	follower    *vault.Follower
	last        solana.Signature // last is the key of the id replayed last; if it is zero, reading resumes at slot.
	slot        uint64           // slot is that of last, or else the first that was not read.
	checkpoints map[uint64]*checkpoint
	unread      unread // what was set aside; that of base included
	borrowed    bool   // a transaction came from another source
	advanced    bool   // advanced is set once it has applied a transaction.

	lastListed txid.ID // lastListed is the id that was taken from a list last. It is not stored.
}

// lastID returns the id of last. It is not readable if that is not a signature, and the replay has just begun.
func (t *replay) lastID() txid.ID {
	if t.lastListed.Key() == t.last {
		return t.lastListed
	}

	return txid.OfKey(t.last)
}

// A checkpoint is a replay as it was when it came to an event that some account shows.
type checkpoint struct {
	follower *vault.Follower
	last     solana.Signature
	slot     uint64
	unread   unread
	points   []point // points are those of the events that are staged on disk already, if it is a start.
}

func (t *replay) number() uint64 { return t.follower.Cut().Number }

// apply replays one transaction. A replay that was rewound must pass through its base.
func (t *replay) apply(tx *vault.Transaction) error {
	generation := t.follower.Generation()
	es, err := t.follower.Apply(tx)
	if err != nil {
		return err
	}

	for i := range es {
		if es[i].Number > t.base.Number {
			t.add(&es[i])
		}
		if endsPending(&es[i], generation) {
			t.unread = unread{}
		}
	}
	if t.number() >= t.base.Number && t.follower.Cut() != t.end() {
		return fmt.Errorf("transaction %s does not lead to the verified event %d", tx.Signature, t.base.Number)
	}

	t.last = tx.Signature
	t.slot = tx.Slot
	t.advanced = true

	return nil
}

func (t *replay) saveCheckpoint() {
	if n := t.number(); t.checkpoints[n] == nil {
		t.checkpoints[n] = &checkpoint{follower: t.follower.Clone(), last: t.last, slot: t.slot, unread: t.unread}
	}
}

// replay returns a replay that goes on from the checkpoint, and stages the events after base.
func (c *checkpoint) replay(source int, base ledger.Cut) *replay {
	return &replay{
		staged: staged{area: replayArea, base: base, points: slices.Clip(c.points)}, source: source,
		follower: c.follower.Clone(), last: c.last, slot: c.slot, unread: c.unread,
		checkpoints: map[uint64]*checkpoint{},
	}
}
