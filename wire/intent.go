package wire

import (
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
)

// A State is the state of an intent.
type State = lifecycle.State

// The states of an intent.
const (
	Pending  = lifecycle.Pending  // in the pool, not accepted by a height yet
	Accepted = lifecycle.Accepted // accepted by a decided height, which the chain may still undo
	Settled  = lifecycle.Settled  // accepted by a settled height
	Dropped  = lifecycle.Dropped  // no height can accept it any more
)

// A Result is the answer to one submitted intent.
type Result struct {
	ID     *intent.ID  `json:"id" nullable:"true"`
	State  State       `json:"state,omitempty" enum:"pending,accepted,settled,dropped"`
	Code   intent.Code `json:"code,omitempty"`
	Detail string      `json:"detail,omitempty"`
	Field  string      `json:"field,omitempty"`
	Remedy string      `json:"remedy,omitempty"`

	Closing bool `json:"closing,omitempty"`
	Foreign bool `json:"foreign,omitempty"`

	Pending *Why `json:"pending,omitempty"`

	Confirmed *Confirmation `json:"confirmed,omitempty"`
	Voided    *Void         `json:"voided,omitempty"`

	// Resumed is set by the Go client's outbox if an earlier call has signed the intent. No node sends it.
	Resumed bool `json:"-"`
}

// Results are in the order of the submitted intents.
type Results struct {
	Results []Result `json:"results"`
}

// IntentStatus is the status of an intent, with its result if it has one.
type IntentStatus struct {
	ID       intent.ID     `json:"id"`
	State    State         `json:"state" enum:"pending,accepted,settled,dropped"`
	Intent   IntentJSON    `json:"intent,omitempty"`
	Received int64         `json:"received,omitempty"`
	Pending  *Why          `json:"pending,omitempty"`
	Accepted *Acceptance   `json:"accepted,omitempty"`
	Settled  *Transactions `json:"settled,omitempty"`
	Dropped  *Why          `json:"dropped,omitempty"`
	Progress *Progress     `json:"progress,omitempty"`

	Confirmed *Confirmation `json:"confirmed,omitempty"`
	Voided    *Void         `json:"voided,omitempty"`
	Successor *intent.ID    `json:"successor,omitempty"`
}

// Why is a reason as a code, with a text for people.
type Why struct {
	Code      intent.Code `json:"code"`
	Detail    string      `json:"detail,omitempty"`
	BlockedBy *intent.ID  `json:"blocked_by,omitempty"`
	// Stalled is set if waiting does not help a pending intent. It is not dropped, and may still settle.
	Stalled bool `json:"stalled,omitempty"`
}

// Acceptance is the height that accepted an intent.
type Acceptance struct {
	Height uint64 `json:"height"`
	View   uint32 `json:"view"`
	Time   int64  `json:"time"`
	Batch  string `json:"batch"`
	Proof  *Proof `json:"proof,omitempty"`
}

// Transactions are the transactions that settled a height.
type Transactions struct {
	Transactions []string `json:"transactions"`
	Slot         uint64   `json:"slot"`
	Time         int64    `json:"time"`
	// Unverified is set if this node has not read the transactions on Solana, and only a peer has named them.
	Unverified bool `json:"unverified,omitempty"`
}

// Nonce is the next free nonce of a wallet's signing key.
type Nonce struct {
	Wallet intent.Key `json:"wallet"`
	Signer intent.Key `json:"signer"`
	Next   uint64     `json:"next,string"`
	Floor  uint64     `json:"floor,string"`
	// Taken has one digit per nonce from Next on, which is 1 if the nonce is in use. Those beyond it are free.
	Taken string `json:"taken,omitempty"`

	SignIn string `json:"sign_in,omitempty"`
}

// A Step is the latest stage that an intent has reached.
type Step string

// The steps of an intent, in order. A dropped intent can have been at any of them but the last two.
const (
	StepHeld     Step = "held"     // in the pool of this node
	StepProposed Step = "proposed" // in a batch that the committee votes on
	StepDecided  Step = "decided"  // in a decided height, which the chain may still undo
	StepOnChain  Step = "on_chain" // applied by the vault, and not finalised yet
	StepFinal    Step = "final"
	StepDropped  Step = "dropped"
)

// What an intent waits for.
const (
	NextHeight     = "height"     // the next batch
	NextFunds      = "funds"      // a payment to the wallet, or a deposit
	NextBuyer      = "buyer"      // an ask: a purchase
	NextDecision   = "decision"   // the votes of the committee
	NextSettlement = "settlement" // the transactions of its height
	NextFinality   = "finality"   // of these transactions
)

// Progress is how far an intent has come, and what it waits for.
type Progress struct {
	Step    Step       `json:"step" enum:"held,proposed,decided,on_chain,final,dropped"`
	Next    string     `json:"next,omitempty" enum:"height,funds,buyer,decision,settlement,finality"`
	Height  uint64     `json:"height,omitempty"` // that has the intent, or the next that can take it
	Expires int64      `json:"expires,omitempty"`
	Funds   *Shortfall `json:"funds,omitempty"`  // nil unless funds are the reason to wait
	Chunks  int        `json:"chunks,omitempty"` // of its height's settlement
	Applied int        `json:"applied,omitempty"`
	Members *Holders   `json:"members,omitempty"` // nil unless asked for
}

// Shortfall compares the amount that an intent needs with the amount that its wallet can spend.
type Shortfall struct {
	Mint  intent.Key `json:"mint"`
	Needs uint64     `json:"needs,string"`
	Has   uint64     `json:"has,string"`
}

// Holders counts the members that have an intent.
type Holders struct {
	Held     int `json:"held"`
	Answered int `json:"answered"`
	Members  int `json:"members"`
}
