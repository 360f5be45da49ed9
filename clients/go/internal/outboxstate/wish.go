// Package outboxstate decides the fate of a wish: an intent that a caller wants, apart from its nonce, times and fee.
//
// It has one rule: a wish keeps its nonce until a receipt shows who used it. [Step] is pure. An outbox gives it each
// call, each [Hint] of a node and each verified [Proof], stores the next record, and performs the actions.
//
// docs/spec/wishes.md explains the values, and the rows of docs/spec/vectors/wishes.json define the function.
package outboxstate

// A Record is what is known of a wish that has been signed.
type Record struct {
	// Cancel reports whether the wish withdraws a given nonce.
	Cancel bool

	Stage  Stage
	Renews Renewals
}

// Renewals are the ends of a signature after which the running call may sign again.
type Renewals struct {
	// Expired and Dropped allow one more signature under the same nonce.
	Expired, Dropped bool
	// Fee allows one more under the same nonce, after a refusal of the fee. The caller's file then has another fee.
	Fee bool
	// Lost allows one under a new nonce, after a proof.
	Lost bool
}

// A Stage is how far a wish has come.
type Stage string

// These are the stages. Only Paid and Lost rest on proofs.
const (
	New       Stage = "new"       // The running call has signed it, and nothing has left before.
	Uncertain Stage = "uncertain" // It may have left, and no node is known to have it.
	Refused   Stage = "refused"   // Its caller was told of a refusal or a drop.
	Stalled   Stage = "stalled"   // It may have left, and a node has since refused it or called it stalled.
	Barred    Stage = "barred"    // Every sending was refused because its session was over.
	Taken     Stage = "taken"     // A node says that it has it.
	Foreign   Stage = "foreign"   // A node says that another outbox has signed the same bytes.
	Paid      Stage = "paid"      // It has settled.
	Lost      Stage = "lost"      // Another intent has its nonce.
)

// An Event is a [Repeat], a [Correct], a [Restart], an [OtherKey], a [Hint] or a [Proof].
type Event interface {
	apply(Record) (Record, []Action)
}

// Repeat means that the caller makes the call again.
type Repeat struct {
	Renews Renewals
}

// Correct means that the caller gives a reference other content.
type Correct struct{}

// Restart means that the program sends what its earlier runs have left.
type Restart struct{}

// OtherKey means that another key asks for the reference of a session key's wish. Its value is what the nodes say of
// the signatures.
type OtherKey string

// These are the values of OtherKey.
const (
	AllDropped OtherKey = "dropped"
	AllUnknown OtherKey = "unknown"
	SomeLive   OtherKey = "live"
)

// A Hint is a node's answer, which may be false.
type Hint string

// These are the hints.
const (
	Unsent           Hint = "unsent"
	Silence          Hint = "silence"
	Unanswered       Hint = "unanswered"
	SaysHeld         Hint = "held"
	SaysSettled      Hint = "settled"
	SaysRefused      Hint = "refusal"
	SaysSessionOver  Hint = "session_over"
	SaysExpired      Hint = "expired"
	SaysWrongFee     Hint = "wrong_fee"
	SaysNonceUsed    Hint = "nonce_used"
	SaysEquivocation Hint = "equivocation"
	SaysDropped      Hint = "dropped"
	SaysStalled      Hint = "stalled"
	SaysLeftOver     Hint = "left_over"
	SaysForeign      Hint = "foreign"
)

// A Proof is what a client has verified about the nonce of a wish.
type Proof string

// These are the proofs.
const (
	OwnReceipt   Proof = "own"
	OtherReceipt Proof = "other"
)

// An Action is something that the outbox has to do.
type Action string

// These are the actions.
const (
	Send    Action = "send"
	Seek    Action = "seek"     // If the proof that is found has actions, they replace the remaining ones.
	Renew   Action = "renew"    // Sign under the same nonce, store, and send.
	SignNew Action = "sign_new" // Sign under a free nonce, store, and send.

	Report          Action = "report" // Pass on the node's word as its word.
	ReportPending   Action = "report_pending"
	ReportUncertain Action = "report_uncertain"
	ReportForeign   Action = "report_foreign"
	ReportConflict  Action = "report_conflict"
	ReportPaid      Action = "report_paid"
	ReportUnpaid    Action = "report_unpaid"
)
