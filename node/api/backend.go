package api

import (
	"context"
	"io"
	"iter"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/wire"
)

// A Backend provides the node's data to the API. The caller may change what the methods return. They must be safe for concurrent use.
type Backend interface {
	// Submit checks intents and pools the valid ones. It returns the verdicts in the list's order. Pending intents are on disk.
	Submit(ctx context.Context, list []*intent.Signed) ([]Verdict, error)
	Intent(ctx context.Context, id intent.ID) (*wire.IntentStatus, error)
	// Intents yields the same for several ids, in their order. It may end early, but not before the first.
	Intents(ctx context.Context, ids []intent.ID) iter.Seq2[*wire.IntentStatus, error]
	// Holders asks the members whether they have an intent. It returns nil while the node asks for too many intents already.
	Holders(ctx context.Context, id intent.ID) *wire.Holders
	Proof(ctx context.Context, height uint64, id intent.ID) (*wire.Proof, error)
	// Nonces returns the lowest free nonce of a key, and those above it that are in use.
	Nonces(ctx context.Context, wallet, signer intent.Key) (*wire.Nonce, error)

	Rounds(ctx context.Context, p wire.Page) (*wire.Rounds, error)
	Round(ctx context.Context, height uint64) (*wire.Round, error)
	// Chunks returns the certificate and the chunks of a decided height.
	Chunks(ctx context.Context, height uint64) (*wire.Chunks, error)
	// Voids returns a page of the voids that the node has seen, newest first.
	Voids(ctx context.Context, p wire.Page) (*wire.Voids, error)
	// VoidEvidence returns a void with its intents and its certified slices.
	VoidEvidence(ctx context.Context, height uint64, generation uint32) (*wire.VoidEvidence, error)
	Batch(ctx context.Context, cid string, p wire.Page) (*wire.Batch, error)
	// BatchCAR writes root and bundles as a CAR file. It writes nothing if a block is missing.
	BatchCAR(ctx context.Context, cid string, w io.Writer) error

	// HeightOf returns the height that a transaction settled, in whole or in part.
	HeightOf(ctx context.Context, signature string) (uint64, error)
	// Picture returns an SVG drawing of what netting saved in a round, for one mint.
	Picture(ctx context.Context, height uint64, mint intent.Key, style wire.PictureStyle) ([]byte, error)

	Wallet(ctx context.Context, key intent.Key, p wire.Page) (*wire.Wallet, error)
	History(ctx context.Context, key intent.Key, f wire.HistoryFilter, p wire.Page) (*wire.History, error)
	// Statement returns a wallet's account of a settled height, with a page of its intents.
	Statement(ctx context.Context, height uint64, key intent.Key, p wire.Page) (*wire.Statement, error)
	// Item returns an item with a page of its owners.
	Item(ctx context.Context, item string, p wire.Page) (*wire.Item, error)
	// Movements returns the intents of a decided height that a wallet signed, or that moved anything of its.
	Movements(ctx context.Context, height uint64, key intent.Key) ([]wire.StatementIntent, error)
	Asks(ctx context.Context, f wire.AskFilter, p wire.Page) (*wire.Asks, error)

	// Approve records an operator's signed approval of a change of the members. An ErrRefused names the fault of an invalid one.
	Approve(ctx context.Context, approval []byte) (*wire.Approved, error)
	// NameSuccessor records an operator's signed statement on the successor. An ErrRefused names the fault of an invalid one.
	NameSuccessor(ctx context.Context, statement []byte) (*wire.Stated, error)
	Evidence(ctx context.Context) (*wire.EvidenceList, error)
	Network(ctx context.Context) (*wire.Network, error)
	Peers(ctx context.Context, p wire.Page) (*wire.Peers, error)
	Status(ctx context.Context) (*wire.Status, error)
	Stats(ctx context.Context) (*wire.Stats, error)
	Activity(ctx context.Context) (*wire.Activity, error)
	Health(ctx context.Context) (*wire.Health, error)
	// Ready returns the reason why the node accepts no intents now, or nil if it does.
	Ready() error
	// Subscribe delivers events on a channel until the returned function is called, which closes the channel. A slow listener
	// loses events.
	Subscribe() (<-chan wire.Event, func())
}

// A Verdict is the answer to one intent.
type Verdict = outcome.Verdict
