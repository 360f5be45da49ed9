package client

import (
	"encoding/json"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// A Result is a node's answer to one submitted intent: a state, or a code with its reason.
type Result = wire.Result

// State is the state of an intent.
type State = wire.State

// The states of an intent.
const (
	Pending  = wire.Pending
	Accepted = wire.Accepted // revocable until settled
	Settled  = wire.Settled
	Dropped  = wire.Dropped
)

// A Reason is a stable code and a readable detail.
type Reason = wire.Why

// Acceptance is the height that took an intent.
type Acceptance struct {
	Height uint64          `json:"height"`
	View   uint32          `json:"view"`
	Time   int64           `json:"time"`
	Batch  string          `json:"batch"`
	Proof  json.RawMessage `json:"proof,omitempty"`
}

// Settlement lists the transactions that brought a height on chain.
type Settlement = wire.Transactions

// IntentStatus is the state of an intent at a node.
type IntentStatus struct {
	ID       intent.ID       `json:"id"`
	State    State           `json:"state"`
	Intent   json.RawMessage `json:"intent,omitempty"`
	Pending  *Reason         `json:"pending,omitempty"`
	Accepted *Acceptance     `json:"accepted,omitempty"`
	Settled  *Settlement     `json:"settled,omitempty"`
	Dropped  *Reason         `json:"dropped,omitempty"`
	Progress *Progress       `json:"progress,omitempty"`

	// Confirmed is the node's claim that a quorum has confirmed the intent. VerifyConfirmed checks it.
	Confirmed json.RawMessage `json:"confirmed,omitempty"`
	// Voided is the node's claim that a confirmation of the intent has become void. It stays when the
	// intent is confirmed again, settles or is dropped.
	Voided *Void `json:"voided,omitempty"`

	// Successor is set if [Upkeep] has moved an ask, and is the id that a buy must name. The client has computed it.
	// All fields but ID then describe the offer's latest ask. In the middle of a move, the offer is pending.
	Successor *intent.ID `json:"successor,omitempty"`

	latest *IntentStatus `json:"-"`
}

// Nonce has the next nonce that a wallet's signing key may use.
type Nonce struct {
	Wallet intent.Key `json:"wallet"`
	Signer intent.Key `json:"signer"`
	Next   uint64     `json:"next,string"`
	Floor  uint64     `json:"floor,string"`
	// Taken has one digit per nonce from Next on, which is 1 if the nonce is in use. Those beyond it are free.
	Taken string `json:"taken,omitempty"`
}

// Account is a wallet's account of one mint.
type Account struct {
	Mint      intent.Key `json:"mint"`
	Symbol    string     `json:"symbol"`
	Number    uint32     `json:"number"`
	Balance   uint64     `json:"balance,string"`
	Requested uint64     `json:"requested,string"`
	Spendable uint64     `json:"spendable,string"`
	// Confirmed is what is spendable after all confirmed intents. It is nil without a window.
	Confirmed *uint64 `json:"confirmed,omitempty,string"`
}

// Wallet is the state of a wallet at a node.
type Wallet struct {
	Wallet  intent.Key `json:"wallet"`
	Entries []Account  `json:"entries"`
	Items   []string   `json:"items"`
	// Sessions are the live ordinary ones.
	Sessions []Session `json:"sessions"`
	// Pending are the intents of the wallet that are not decided, at most 200.
	Pending []intent.ID `json:"pending"`
	Height  uint64      `json:"height"`

	// PendingSessions are the unsettled intents that open sessions.
	PendingSessions []PendingSession `json:"pending_sessions,omitzero"`
	// StandingSessions are the live budgets, and PendingStandingSessions the unsettled intents that open or change one.
	StandingSessions        []StandingSession        `json:"standing_sessions,omitempty"`
	PendingStandingSessions []PendingStandingSession `json:"pending_standing_sessions,omitempty"`
	// PendingRevokes are the unsettled revokes.
	PendingRevokes []intent.ID `json:"pending_revokes,omitempty"`
	// ConfirmedItems is Items after all confirmed sales and purchases. It is nil in a network without a window.
	ConfirmedItems []string `json:"confirmed_items,omitzero"`
	// Issued is the number of items that the wallet has issued.
	Issued uint64 `json:"issued,omitempty"`
}

// PendingSession is an intent that opens a session and has not settled.
type PendingSession = wire.PendingSession

// StandingSession is a session whose limit can renew, as [Owner.SetBudget] opens it.
type StandingSession = wire.StandingSession

// PendingStandingSession is an intent that opens or changes a standing session and has not settled.
type PendingStandingSession = wire.PendingStandingSession

// Session lets a key spend for a wallet.
type Session struct {
	Key       intent.Key      `json:"key"`
	Mint      intent.Key      `json:"mint"`
	Symbol    string          `json:"symbol"`
	MaxVolume uint64          `json:"max_volume,string"`
	Used      uint64          `json:"used,string"`
	Expires   int64           `json:"expires"`
	Actions   []intent.Action `json:"actions"`

	// ConfirmedUsed is Used with the confirmed payments of the open window. It is nil without a window.
	ConfirmedUsed *uint64 `json:"confirmed_used,string,omitempty"`
	// Confirmed is true if the session signs although it is not settled yet, as it can with prompt_sessions.
	Confirmed bool `json:"confirmed,omitempty"`
	// Revoke is set while the wallet's revoke of the key is not settled.
	Revoke wire.RevokeState `json:"revoke,omitempty"`
	// BidsAfter is the time after which the key's bids must be signed, since its earlier session ended then.
	BidsAfter int64 `json:"bids_after,omitempty"`
}

// Voting is a node's role in the committee's votes.
type Voting = wire.Voting

// The values of Voting.
const (
	Votes    = wire.VotingVotes
	Silent   = wire.VotingSilent // a member that must not vote now
	Observer = wire.VotingObserver
)

// Status is an overview of a node.
type Status struct {
	Version string `json:"version"`
	Network string `json:"network"`
	Member  string `json:"member,omitempty"` // name of the member that the node is
	Voting  Voting `json:"voting"`
	Why     string `json:"why,omitempty"` // reason why it is not synced or does not vote
	Height  uint64 `json:"height"`
	View    uint32 `json:"view"`
	Leader  string `json:"leader"`
	// LeaderName is the leader's in the network file.
	LeaderName string `json:"leader_name,omitempty"`
	Pool       int    `json:"pool"`
	Peers      int    `json:"peers"`
	Synced     bool   `json:"synced"`
	Quorum     *bool  `json:"quorum,omitempty"` // it and the members that it is connected to are a quorum
	Chain      struct {
		Height uint64 `json:"height"`
		Slot   uint64 `json:"slot"`
		Time   int64  `json:"time"` // of the slot, unix seconds
		Events uint64 `json:"events,string"`
	} `json:"chain"`
	History     StatusHistory `json:"history"`
	StateDigest string        `json:"state_digest"`
	// Settling has a member's costs and earnings from landing settlements; nil at other nodes.
	Settling *StatusSettling `json:"settling,omitempty"`
	// Join has the ways to join the network, if the node's operator offers some.
	Join *StatusJoin `json:"join,omitempty"`
	// Changes are changes of the members that operators have approved and the committee has not decided.
	Changes []MemberChange `json:"changes,omitempty"`
	// PendingAmendments are the amendments that operators have approved and the committee has not adopted.
	PendingAmendments []PendingAmendment `json:"pending_amendments,omitempty"`
	// Successor is the network to which wallets should move; nil if none is announced.
	Successor *Successor `json:"successor,omitempty"`
	// Window is nil on a network without one.
	Window *Window `json:"window,omitempty"`
	// Voided is the latest void that the node has seen, or nil.
	Voided *Void `json:"voided,omitempty"`
}

// Successor is the network that succeeds a node's, as the committee has announced it.
type Successor struct {
	Name   string      `json:"name"`
	Hash   intent.Hash `json:"hash"`
	URL    string      `json:"url"`   // of its network file, whose hash is to be checked
	Since  int64       `json:"since"` // unix seconds from which wallets should move
	Weight uint32      `json:"weight"`
	// Statements are the operators' signed statements, in hex: package succession verifies them.
	Statements []string `json:"statements"`
}

// Stated tells which operators have made the same statement on the successor.
type Stated = wire.Stated

// StatusJoin has the commands that run a node of the network, and the address of a wallet page.
type StatusJoin = wire.StatusJoin

// StatusSettling has a member's costs and earnings from landing settlements since a given time.
type StatusSettling struct {
	Payer    intent.Key `json:"payer"`
	Lamports uint64     `json:"lamports,string"` // what the fee payer has
	Since    int64      `json:"since"`           // unix seconds
	Heights  uint64     `json:"heights"`         // settled since then, by any member
	Spent    uint64     `json:"spent,string"`    // lamports
	Lasts    int64      `json:"lasts,omitempty"` // seconds for which the lamports are enough; 0 until it is known
	Earned   []Earning  `json:"earned"`
}

// An Earning is a member's income in one mint, in base units.
type Earning struct {
	Mint     intent.Key `json:"mint"`
	Symbol   string     `json:"symbol"`
	Decimals uint8      `json:"decimals"`
	Amount   string     `json:"amount"`
}

// StatusHistory describes the settled heights that a node retains.
type StatusHistory struct {
	First   uint64 `json:"first"`        // the oldest height that it keeps
	Archive bool   `json:"archive"`      // it keeps all heights, for others too
	Used    uint64 `json:"used,string"`  // bytes of the data directory
	Bound   uint64 `json:"bound,string"` // bytes above which the oldest heights are deleted; 0: none
	Limits  string `json:"limits"`       // the operator's bounds, for people

	Snapshot       string `json:"snapshot,omitempty"`        // the CID of an archive's newest snapshot on IPFS
	SnapshotHeight uint64 `json:"snapshot_height,omitempty"` // the height of that snapshot
}

// MemberChange is a pending change of the members that at least one operator has approved.
type MemberChange struct {
	ID        string   `json:"id"`
	Action    string   `json:"action"` // admit, remove
	Member    Member   `json:"member"`
	Epoch     uint32   `json:"epoch"`
	Approved  []string `json:"approved"` // names
	Weight    uint32   `json:"weight"`
	Threshold uint32   `json:"threshold"` // a quorum weighs more
	Own       bool     `json:"own"`
	Expires   int64    `json:"expires"`
	// WaitsFor has the names of the missing nodes without which the change cannot be made.
	WaitsFor []string `json:"waits_for,omitempty"`
}

// Member is a node with a vote.
type Member struct {
	Name   string         `json:"name"`
	Key    intent.Key     `json:"key"`
	VRF    network.VRFKey `json:"vrf"`
	Weight uint16         `json:"weight"`
}

// Network is the network as the node knows it.
type Network struct {
	Name      string         `json:"name"`
	Hash      intent.Hash    `json:"hash"`
	Mints     []intent.Mint  `json:"mints"`
	Members   []Member       `json:"members"`
	Threshold uint32         `json:"threshold"`
	Epoch     uint32         `json:"epoch"`
	Changes   []MemberChange `json:"changes,omitempty"`
	Successor *Successor     `json:"successor,omitempty"`
	// Roll says who is absent. It is nil unless the node is a member.
	Roll *wire.Roll `json:"roll,omitempty"`
	// Amendments are the adopted amendments, oldest first. Nothing proves them.
	Amendments []network.Adoption `json:"amendments,omitempty"`
	// PendingAmendments wait for approvals.
	PendingAmendments []PendingAmendment `json:"pending_amendments,omitempty"`
}

// PendingAmendment is an amendment that at least one operator has approved.
type PendingAmendment = wire.PendingAmendment

// Approved has everything that waits for approvals, after a node has recorded one.
type Approved struct {
	Changes           []MemberChange     `json:"changes"`
	PendingAmendments []PendingAmendment `json:"pending_amendments,omitempty"`
}

// Evidence is two votes of one member that an honest member never casts together.
type Evidence struct {
	Member     intent.Key `json:"member"`
	Name       string     `json:"name,omitempty"`
	Height     uint64     `json:"height"`
	Epoch      uint32     `json:"epoch"`
	Generation uint32     `json:"generation"`
	Slice      uint32     `json:"slice,omitempty"`
	Votes      []struct {
		Kind   string `json:"kind"`
		View   uint32 `json:"view"`
		Digest string `json:"digest"`
		Sig    string `json:"sig"`
	} `json:"votes"`
	Proof string `json:"proof"` // hex of both votes as they travel
}

// Stage is how far the settlement of a height is.
type Stage = lifecycle.Stage

// The stages of a settlement.
const (
	StageWaiting    = lifecycle.StageWaiting    // for its turn
	StageCertifying = lifecycle.StageCertifying // the certificate is being sent
	StageApplying   = lifecycle.StageApplying   // the vault has the certificate and takes the balance changes
	StageUndoing    = lifecycle.StageUndoing    // it took too long, and the vault takes the balance changes back
	StageSettled    = lifecycle.StageSettled
	StageDropped    = lifecycle.StageDropped // by the vault; the committee decides the height anew
	StagePassed     = lifecycle.StagePassed  // the vault is past the height, and the node has not read yet by which header
)

// Round is a height: what was decided, and the progress of its settlement.
type Round struct {
	Header struct {
		Height      uint64 `json:"height"`
		Epoch       uint32 `json:"epoch"`
		Generation  uint32 `json:"generation"`
		View        uint32 `json:"view"`
		Leader      string `json:"leader"`
		Time        int64  `json:"time"`
		Batch       string `json:"batch"`
		Count       int    `json:"count"`
		Bytes       int    `json:"bytes"`
		StateDigest string `json:"state_digest"`
	} `json:"header"`
	Certificate struct {
		View uint32 `json:"view"`
	} `json:"certificate"`
	Outcome struct {
		Accepted int `json:"accepted"`
		Legs     int `json:"legs"`    // transfers that the accepted intents make
		Changes  int `json:"changes"` // balance changes that settle them

		Gross map[string]string `json:"gross"` // by mint, in base units: what the accepted intents owe
		Net   map[string]string `json:"net"`   // by mint, in base units: what moves after netting
	} `json:"outcome"`
	Settlement struct {
		State        Stage    `json:"state"`
		Transactions []string `json:"transactions"`
		Slot         uint64   `json:"slot"`
		Chunks       int      `json:"chunks"`
	} `json:"settlement"`
}

// HealthState is the state of a node's health, or of a part of it.
type HealthState = wire.HealthState

// The states of health, from good to bad.
const (
	Healthy   = wire.Healthy
	Degraded  = wire.Degraded
	Unhealthy = wire.Unhealthy
)

// Health is a node's report on itself.
type Health = wire.Health

// Check is one check of a node's health.
type Check = wire.Check

// A Problem is an error answer of a node (application/problem+json).
type Problem struct {
	Type       string      `json:"type,omitempty"`
	Title      string      `json:"title,omitempty"`
	StatusCode int         `json:"status"`
	Code       intent.Code `json:"code,omitempty"`
	Reason     string      `json:"reason,omitempty"`
	Detail     string      `json:"detail,omitempty"`
	Field      string      `json:"field,omitempty"`
	Remedy     string      `json:"remedy,omitempty"`
	First      uint64      `json:"first,omitempty"`    // the first height that the node keeps, if an older one may have the answer
	Archives   []string    `json:"archives,omitempty"` // with First: HTTP APIs of nodes that claim to keep all heights
	Missing    []Gap       `json:"missing,omitempty"`  // with First: the heights that the node lacks
	RetryAfter int         `json:"-"`                  // seconds, of 429 and 503
}

// Peers are a node's connections.
type Peers = wire.Peers

// Versions is a range of versions of the node protocol.
type Versions = wire.Versions

// IncompatiblePeer is a node that another one refuses, because they share no version of the node protocol.
type IncompatiblePeer = wire.IncompatiblePeer

// Reachability is how others can connect to a node, as they found out.
type Reachability = wire.Reachability

// PeerLimits are the limits on inbound connections, and how many were refused because of them.
type PeerLimits = wire.PeerLimits

// Peer is a connected peer.
type Peer = wire.Peer

// Bootstrap is the state of one bootstrap address.
type Bootstrap = wire.Bootstrap
