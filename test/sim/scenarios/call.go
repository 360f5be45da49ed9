package scenarios

import (
	"context"
	"crypto/ed25519"
	"net/http"
	"time"
)

// A Wish is what a user wants of a program.
type Wish string

// These are the wishes.
const (
	Invoice Wish = "invoice" // a payment with a reference
	Job     Wish = "job"     // the same, by a session key
	Prize   Wish = "prize"   // a payment for which a command has no reference, and which an equal one follows
	Refund  Wish = "refund"
	Wage    Wish = "wage" // the row of a payout
	Offer   Wish = "offer"
	Wait    Wish = "wait"
	Resume  Wish = "resume"
	Recheck Wish = "recheck"
	Forget  Wish = "forget"
)

const (
	// Money is the mint of all payments, and Goods is what offers sell.
	Money = "USDC"
	Goods = "GEM"
	// Amount is what each payment moves.
	Amount = "5"
	// Share is the part of that amount which a call's Sharer gets.
	Share = "10%"
	// Timeout is how long the user lets a program wait.
	Timeout = 20 * time.Second
)

// A Call is one run of a program. It has no types of the client, so that any release can take it.
type Call struct {
	Wish Wish
	// Home has network.json, and Outbox is the wallet's directory in it.
	Home, Outbox string
	Key          ed25519.PrivateKey
	Wallet, To   [32]byte
	Reference    string
	// Sharer, unless it is nil, gets a share of the payment. Only the current program can sign that.
	Sharer *[32]byte
	// ID is the order to refund, or the intent to wait for.
	ID    [32]byte
	Renew bool
	// PayAgain makes a command pay although the history may hide an equal payment.
	PayAgain bool
	// After and IsExempt are the options of the library's outbox.
	After    string
	IsExempt bool
	// OtherRows has the references of the further rows of a payout, which equal the first.
	OtherRows []string
	// IsHasty makes a command return without a wait.
	IsHasty bool

	// Nodes can be reached through Transport, or through the network in the call's context.
	Nodes     []string
	Transport http.RoundTripper
	// Spare, unless it is empty, is a node to which the program gives a refused prize by hand.
	Spare string
}

// An End is how a call has ended.
type End string

// These are the ends.
const (
	Paid    End = "paid"
	Taken   End = "taken"   // The call has succeeded without a wait.
	Waiting End = "waiting" // A node has taken it, and the wait has had no result.
	Refused End = "refused"
	Dropped End = "dropped"
	Unsent  End = "unsent" // The error of a submission is not marked as uncertain.
	Failed  End = "failed"
	Empty   End = "empty" // The result has no error, no code and no state.
)

// An Outcome is what the user learns from a call.
type Outcome struct {
	End  End
	ID   [32]byte
	Text string
	// Payments has the payment of each row that a payout calls paid.
	Payments [][32]byte
}

// A Program makes calls with one release.
type Program func(context.Context, Call) Outcome

// A Cast has the programs of a life. Only Current and Wishes are required.
type Cast struct {
	Wishes []Wish
	// Current makes most calls, and Previous some of those among the mishaps.
	Current, Previous Program
	// Resumers send what the outbox has left.
	Resumers []Program
	// TakesOneNode is set if the programs use only the first node of a call.
	TakesOneNode bool
	// MakesReferences is set if the programs need no reference.
	MakesReferences bool
	// MarksSettled is set if the programs remember a reference as paid once their wait has seen it settled.
	MarksSettled bool
	// ChecksNewOutbox is set if the current program stops when its outbox is lost.
	ChecksNewOutbox bool
}
