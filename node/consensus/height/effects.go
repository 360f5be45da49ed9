package height

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// An Effect is something that the host does. If one fails on the disk, the host performs no more and stops.
type Effect interface{ effect() }

// isEffect makes a type an Effect.
type isEffect struct{}

func (isEffect) effect() {}

// A Proposal is a header or a slice that this node has executed. It converts to and from batch.Proposal.
type Proposal struct {
	Header  *ledger.Header
	Body    []byte
	Digest  intent.Hash
	Result  *ledger.Result
	Root    *ledger.BatchRoot
	Intents []ledger.BatchIntent
	Union   *ledger.Union
}

// A Decision is a certificate, with the proposal once this node has executed it.
type Decision struct {
	Certificate *ledger.Certificate
	Digest      intent.Hash
	At          time.Time
	Proposal    *Proposal
}

// These effects change the disk, the pool or the network at once.
type (
	// Persist asks to append a record to the vote log, durably.
	Persist struct {
		isEffect
		Instance ledger.Instance
		Record   []byte
	}
	// Broadcast asks to send a message to all nodes.
	Broadcast struct {
		isEffect
		Message *agreement.Message
	}
	// Accuse asks to keep and gossip evidence that a member has contradicted itself.
	Accuse struct {
		isEffect
		Evidence agreement.Evidence
	}
	// Halt asks that the key vote no more, also after a restart, until a person has judged the reason.
	Halt struct {
		isEffect
		Reason string
	}
	// Keep asks to pin a proposal's blocks until its height is over. To prepare is to promise them.
	Keep struct {
		isEffect
		Proposal *Proposal
	}
	// Accept asks to store a decided header, and to reserve its intents.
	Accept struct {
		isEffect
		Decision
		// Settles is set for a member, which brings the height on chain after Delay unless another has.
		Settles bool
		Delay   time.Duration
		// Unconfirmed is set if the network has a window and the height has no confirmed intent.
		Unconfirmed bool
	}
	// Confirm asks to store a decided slice, and to reserve and announce its intents.
	Confirm struct {
		isEffect
		Decision
		// Union ends with the slice, and has its certificate.
		Union *ledger.Union
		// Replayed is set if the slice comes from this node's disk.
		Replayed bool
	}
	// Release asks to free the intents that the slices of a height have reserved.
	Release struct {
		isEffect
		Height uint64
	}
	// Unpark reports that wallets have other funds than the last selections saw.
	Unpark struct{ isEffect }
	// Mark reports that a member hangs until a time, in unix seconds, or that it takes part if Until is 0.
	Mark struct {
		isEffect
		Member intent.Key
		Until  int64
	}
	// EndRound asks to cancel all work. The host must not deliver its results.
	EndRound struct{ isEffect }
	// BeginHeight reports the height to which later effects belong.
	BeginHeight struct {
		isEffect
		Height uint64
	}
	// EndHeight asks to unpin the blocks of the height's proposals, except for one that has settled.
	EndHeight struct{ isEffect }
)

// The host answers these effects with [Machine.Restored], before any other input.
type (
	// RestoreHeader asks for this key's votes on a header, and for the decision if it is stored.
	RestoreHeader struct {
		isEffect
		Instance ledger.Instance
	}
	// RestoreSlice asks for the certificate of a slice or, if that is not stored, for this key's votes on it.
	RestoreSlice struct {
		isEffect
		Instance ledger.Instance
	}
)

// These effects are slow work, which the host does beside its loop.
type (
	// DryRun asks whether a selection on an opening takes anything. The answer is [Machine.DryRan].
	DryRun struct {
		isEffect
		Opening *ledger.Opening
		// Exact forbids judging a large pool by a sample.
		Exact bool

		attempt attempt
		// expired is the view's timer, if the result decides whether it fires.
		expired *timer
	}
	// BuildHeader asks for a header from the pool or, if Union is set, for that union. The answer is [Machine.Built].
	BuildHeader struct {
		isEffect
		View    uint32
		Opening *ledger.Opening
		Union   *ledger.Union
	}
	// BuildSlice asks for a slice that continues Union. The answer is [Machine.Built].
	BuildSlice struct {
		isEffect
		View  uint32
		Union *ledger.Union
		// Top is the opening to select on. If it is nil, the slice adds nothing and keeps the cut.
		Top *ledger.Opening
		// Closes makes the slice the last. MayClose does if a wallet waits for the next height.
		Closes, MayClose bool
	}
	// CheckHeader asks to execute a header. The answer is [Machine.Checked].
	CheckHeader struct {
		isEffect
		Basis
		Header *ledger.Header
		Body   []byte
		// Order has the places of the members in the order in which they lead.
		Order []int
		// Union has the header's batch if that is confirmed, and is nil otherwise.
		Union *ledger.Union
		// Arrived is the time, in unix milliseconds, with which that of a fresh header is compared.
		Arrived int64
	}
	// CheckSlice asks to check Union with a slice. The answer is [Machine.Checked].
	CheckSlice struct {
		isEffect
		Basis
		Slice *ledger.Slice
		Union *ledger.Union
	}
	// FetchSlices asks peers for the certificates from a slice on. The answer is [Machine.Fetched].
	FetchSlices struct {
		isEffect
		From ledger.Instance
	}
)

// A Basis is what the check of a proposal stands on. The host must have proved Cut.
type Basis struct {
	Digest intent.Hash
	Cut    ledger.Cut
	// Opening is the settled state at Cut, or nil if the host has to open it.
	Opening *ledger.Opening
	// Fresh is set for a first proposal, to which the clock, approvals and quotas apply.
	Fresh bool
	// NeedsVault is set if the answer is verdict.ErrBehind while the view of the vault cannot be trusted.
	NeedsVault bool
}

// A Note is news for logs and metrics.
type Note struct {
	isEffect
	What     News
	Instance ledger.Instance
	View     uint32
	// Member is the leader of the view, or the sender of the message.
	Member intent.Key
	Err    error
}

// News is the kind of a Note.
type News uint8

// The kinds of notes.
const (
	RoundBegan News = iota
	ViewChanged
	LogIsAhead
	InvalidMessage
	StrayMessage
	BadProposal
	BadSlice
	OwnProposalRefused
	UnionNotNetted
)
