package ledger

import (
	"math"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A Cut is a position in the vault's event chain. The state counts deposits and withdrawals up to it. The zero Cut is
// the position before event 1.
type Cut struct {
	Number uint64
	Hash   intent.Hash
}

// An Instance identifies one agreement. A height that the vault dropped is decided again in a later generation.
type Instance struct {
	Epoch      uint32
	Height     uint64
	Generation uint32
	// Slice is the number of a [Slice] of the height, from 1. It is 0 for the header, which follows them.
	Slice uint32
}

// EventTag is the kind of a vault event (docs/spec/events.md).
type EventTag uint8

// The kinds of events, each with the fields that it has.
const (
	EventOpen      EventTag = 1 // mint, entry, owner
	EventDeposit   EventTag = 2 // mint, entry, amount (what arrived)
	EventRequest   EventTag = 3 // mint, entry, amount
	EventCancel    EventTag = 4 // mint, entry
	EventWithdraw  EventTag = 5 // mint, entry, amount (paid), generation (after)
	EventSettled   EventTag = 6 // height, digest, epoch (after)
	EventDropped   EventTag = 7 // height, digest, generation (after)
	EventDelegated EventTag = 8 // mint, entry, delegation
	EventLanded    EventTag = 9 // settler

	EventItemDeposited EventTag = 10 // mint, owner
	EventItemRequested EventTag = 11 // mint, owner (who asks)
	EventItemCancelled EventTag = 12 // mint, owner
	EventItemWithdrawn EventTag = 13 // mint, owner, generation (after)

	EventClosed EventTag = 14 // mint, entry, generation (after)
)

// Everything is the amount of a request from an owner who wants to close an entry. The request stays until then or until it is cancelled.
const Everything = math.MaxUint64

// ReceiveOnly is the amount of a standing request for more than an entry will hold. It is an ordinary
// request to the ledger and the vault: the entry can be paid, and nothing in it can be spent.
const ReceiveOnly = math.MaxInt64

// An Event is one link of the vault's event chain. Number counts from 1. Fields that the tag does not use are zero.
type Event struct {
	Number     uint64
	Tag        EventTag
	Slot       uint64
	Mint       intent.Key
	Entry      uint32
	Owner      intent.Key
	Amount     uint64
	Generation uint32
	Height     uint64
	Digest     intent.Hash
	Epoch      uint32
	Delegation Delegation
	Settler    intent.Key // of a chunk of the pending height: it signed the transaction

	// Signature is the signature of the transaction that made the event, in base58. It is not hashed.
	Signature string
	// Signatures are those of all transactions that brought a settled or dropped height on chain, in order; Signature is
	// the last. They are not hashed.
	Signatures []string
	// Unverified is set if the signatures are another node's word: this node has not read the transactions.
	Unverified bool
}

// A Tenure is the life of a wallet's entry, by the numbers of the events that opened and closed it.
type Tenure struct {
	Mint           intent.Key
	Entry          uint32
	Opened, Closed uint64 // Closed is 0 while the entry is open
}

// A Header is the value on which the committee votes. Its body is the canonical dag-cbor map of these fields (docs/spec/header.md).
type Header struct {
	Network        intent.Hash
	Instance                  // epoch, height, generation
	Time           int64      // unix seconds
	View           uint32     // the view in which it was first proposed
	Leader         intent.Key // the leader who first proposed it
	VRFOutput      [32]byte
	VRFProof       []byte
	Previous       intent.Hash // header digest of the height before; the network hash for height 1
	Batch          CID
	Count          uint64 // intents in the batch
	Bytes          uint64 // of the batch: root and the intents taken
	OutcomeRoot    intent.Hash
	StateDigest    intent.Hash
	Cut            Cut
	SettlementHead intent.Hash      // zero: no chunks
	Members        []network.Member // nil: they do not change
}

// A CID is the binary CIDv1 (dag-cbor, sha2-256) of a block: 36 bytes.
type CID string

// A MemberSignature is one member's COMMIT signature.
type MemberSignature struct {
	Member intent.Key
	Sig    intent.Signature
}

// A Certificate is a header body with commits of one single view by more than two thirds of the weight of its epoch.
type Certificate struct {
	Body       []byte // header body, canonical dag-cbor
	View       uint32 // the view of the commits
	Signatures []MemberSignature
}

// A Store holds a settled state. Keys and values have the formats of docs/spec/state.md. Get returns nil for an absent key.
// Iterate visits the keys with the prefix in byte order until fn returns false.
type Store interface {
	Get(key []byte) ([]byte, error)
	Iterate(prefix []byte, fn func(key, value []byte) bool) error
}

// A Change is one write of a settled height: a nil Value deletes.
type Change struct {
	Key, Value []byte
}
