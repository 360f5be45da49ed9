package api

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/outcome"
)

// The errors of a Backend.
var (
	// ErrNotFound means that this node has no such thing.
	ErrNotFound = errors.New("this node does not know it")
	// ErrBeforeRecords means that the height was settled before this node started to keep such records.
	ErrBeforeRecords = errors.New("this node keeps no statements of heights before")
	// ErrNotSettled means that the height is decided, and the chain may still undo it.
	ErrNotSettled = errors.New("it is decided but not yet settled")
	// ErrRefused means that the submitted data is not acceptable, now or later.
	ErrRefused = errors.New("it is not acceptable")
	// ErrNotReady means that the node cannot check or answer now, but can later.
	ErrNotReady = errors.New("the node is not ready")
	// ErrBadCursor means that `after` is not the `next` of any page.
	ErrBadCursor = errors.New("not the next of a page")
)

// A PrunedError means that a height is settled and this node does not keep it. Archives have it.
type PrunedError struct {
	Height, First uint64
	Archives      []string // the addresses of their HTTP APIs, as far as this node knows
	Missing       []Gap    // Missing has all heights that the node lacks; First follows the last of them.
}

func (e *PrunedError) Error() string {
	return fmt.Sprintf("this node keeps heights from %d on, and no longer height %d", e.First, e.Height)
}

// A NotKeptError is the ErrNotFound of a node that lacks old heights. It cannot tell an intent of those heights from one that never existed.
type NotKeptError struct {
	First    uint64   // the first height that it keeps
	Archives []string // as in PrunedError
	Missing  []Gap    // Missing has all heights that it lacks.
}

func (e *NotKeptError) Error() string {
	return fmt.Sprintf("%v, and keeps heights from %d on", ErrNotFound, e.First)
}

// Unwrap returns ErrNotFound.
func (e *NotKeptError) Unwrap() error { return ErrNotFound }

// A Backend provides the node's data to the API. The caller may change what the methods return. They must be safe for concurrent use.
type Backend interface {
	// Submit checks intents and pools the valid ones. It returns the verdicts in the list's order. Pending intents are on disk.
	Submit(ctx context.Context, list []*intent.Signed) ([]Verdict, error)
	Intent(ctx context.Context, id intent.ID) (*IntentStatus, error)
	// Holders asks the members whether they have an intent. It returns nil while the node asks for too many intents already.
	Holders(ctx context.Context, id intent.ID) *Holders
	Proof(ctx context.Context, height uint64, id intent.ID) (*Proof, error)
	Nonce(ctx context.Context, wallet, signer intent.Key) (next, floor uint64, err error)

	Rounds(ctx context.Context, p Page) (*Rounds, error)
	Round(ctx context.Context, height uint64) (*Round, error)
	Batch(ctx context.Context, cid string, p Page) (*Batch, error)
	// BatchCAR writes root and bundles as a CAR file. It writes nothing if a block is missing.
	BatchCAR(ctx context.Context, cid string, w io.Writer) error

	// HeightOf returns the height that a transaction settled, in whole or in part.
	HeightOf(ctx context.Context, signature string) (uint64, error)
	// Picture returns an SVG drawing of what netting saved in a round, for one mint.
	Picture(ctx context.Context, height uint64, mint intent.Key, style PictureStyle) ([]byte, error)

	Wallet(ctx context.Context, key intent.Key, p Page) (*Wallet, error)
	History(ctx context.Context, key intent.Key, f HistoryFilter, p Page) (*History, error)
	// Statement returns a wallet's account of a settled height, with a page of its intents.
	Statement(ctx context.Context, height uint64, key intent.Key, p Page) (*Statement, error)
	// Item returns an item with a page of its owners.
	Item(ctx context.Context, item string, p Page) (*Item, error)
	// Movements returns the intents of a decided height that a wallet signed, or that moved anything of its.
	Movements(ctx context.Context, height uint64, key intent.Key) ([]StatementIntent, error)
	Asks(ctx context.Context, f AskFilter, p Page) (*Asks, error)

	// Approve records an operator's signed approval of a change of the members. An ErrRefused names the fault of an invalid one.
	Approve(ctx context.Context, approval []byte) (*Approved, error)
	// NameSuccessor records an operator's signed statement on the successor. An ErrRefused names the fault of an invalid one.
	NameSuccessor(ctx context.Context, statement []byte) (*Stated, error)
	Evidence(ctx context.Context) (*EvidenceList, error)
	Network(ctx context.Context) (*Network, error)
	Peers(ctx context.Context, p Page) (*Peers, error)
	Status(ctx context.Context) (*Status, error)
	Stats(ctx context.Context) (*Stats, error)
	Activity(ctx context.Context) (*Activity, error)
	Health(ctx context.Context) (*Health, error)
	// Ready returns the reason why the node accepts no intents now, or nil if it does.
	Ready() error
	// Subscribe delivers events on a channel until the returned function is called, which closes the channel. A slow listener
	// loses events.
	Subscribe() (<-chan Event, func())
}

// A Verdict is the answer to one intent.
type Verdict = outcome.Verdict

// A Page selects a part of a list: at most Limit entries after a cursor, which is the next of the previous page.
type Page struct {
	Limit int
	After string
}

// An AskFilter selects asks. Zero fields match all.
type AskFilter struct {
	Item   string
	Issuer *intent.Key
	Mint   *intent.Key
	From   *intent.Key // the wallet that sells

	ByPrice bool // the lowest price per unit first; Item and Mint are set
}

// A PictureStyle is the form of a drawing.
type PictureStyle struct {
	Narrow   bool // for a phone: the two halves below each other
	Embedded bool // in one of the node's pages, whose style sheet colours it, and with links to wallets
}

// An EventKind is the name of an event in a stream.
type EventKind string

// The kinds of events.
const (
	EventRound   EventKind = "round"   // RoundEvent: decided or undone
	EventSettled EventKind = "settled" // RoundEvent
	EventPool    EventKind = "pool"    // PoolStats
	EventPeer    EventKind = "peer"    // PeerEvent
	EventHealth  EventKind = "health"  // Health
	EventWallet  EventKind = "wallet"  // WalletEvent, in streams about one wallet
)

// An Event is something that happened; Data is of the type that its kind names.
type Event struct {
	Kind EventKind
	Data any
}
