package consensus

import (
	"context"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
)

// A Vault is the node's own view of the vault: finalised events only, checked for gaps.
type Vault interface {
	// Head is the newest finalised cut, and the finalised slot up to which it is known to be complete.
	Head() (cut ledger.Cut, slot uint64)
	// Time is when Head's slot was, in unix seconds by the cluster's clock, 0 before the first look: never later than what a
	// Head read afterwards shows.
	Time() int64
	// TimeAt estimates when a slot was, by the same clock. It is wrong across a halt of the cluster.
	TimeAt(slot uint64) int64
	// Events are those with after < number <= to.
	Events(after, to uint64) ([]ledger.Event, error)
	// LogStart returns the number after which Events has all events. It is above 0 while the view began at a state of a peer, which is then
	// the next that NewerState returns.
	LogStart() uint64
	// Updates ticks after Head has changed; ticks coalesce.
	Updates() <-chan struct{}
	// Err is why the view cannot be trusted, nil when it can: while it is set, the node proposes nothing and
	// prepares no first proposal.
	Err() error
}

// Blocks is the embedded IPFS node as the engine needs it. CIDs are binary.
type Blocks interface {
	// Get reads a block of this node's own.
	Get(ctx context.Context, c ledger.CID) ([]byte, error)
	// DeleteUnpinned deletes those of the blocks that are not pinned.
	DeleteUnpinned(ctx context.Context, list ...ledger.CID) error
	// Pin keeps blocks until every owner that pinned them has let go.
	Pin(owner string, list ...ledger.CID) error
	Unpin(owner string, list ...ledger.CID) error
}

// A Settler brings decided heights on chain. *settle.Settler implements it.
type Settler interface {
	Submit(j settle.Job) error
	PruneThrough(height uint64) error
}

// A CertificateSource gets certificates of settled heights from peers.
type CertificateSource interface {
	// Certificates asks one peer after the other for those from height on, and stops when take has what it needs. A peer all
	// of whose certificates were good is asked first the next time.
	Certificates(ctx context.Context, height uint64, take func([]*ledger.Certificate) (enough, good bool)) error
}

// A VoteLog has the votes of this node's key on disk. *records.VoteLog implements it.
type VoteLog interface {
	// Append makes a record durable.
	Append(inst ledger.Instance, record []byte) error
	// Restore returns the records of an instance.
	Restore(inst ledger.Instance) (*agreement.Restored, error)
	// Committed reports whether the log holds a commit of the view on the header.
	Committed(inst ledger.Instance, view uint32, digest intent.Hash) (bool, error)

	// Halt notes durably why the key must not vote until its operator resumes it; Halted returns that, "" if it may vote.
	// An empty reason ends a halt.
	Halt(why string) error
	Halted() string
	HaltState() records.Halt
	// Retire notes durably that the key votes from another home from now on: a halt that no operator resumes.
	Retire() error

	// MarkIncomplete notes durably that the log lacks votes of the key; Lost reports whether it does, and Loss returns the reason. Renew ends that.
	MarkIncomplete(why string) error
	Incomplete() bool
	IncompleteReason() string
	MarkComplete(key intent.Key) error

	// WritePending repeats the writes of Halt and MarkIncomplete that have failed. Both are in force meanwhile.
	WritePending() error
}
