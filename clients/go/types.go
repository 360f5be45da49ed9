package client

import (
	"encoding/json"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
	"github.com/phantom-paradox/paradox/netting"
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
type Nonce = wire.Nonce

// Account is a wallet's account of one mint.
type Account = wire.Entry

// Wallet is the state of a wallet at a node.
type Wallet = wire.Wallet

// PendingSession is an intent that opens a session and has not settled.
type PendingSession = wire.PendingSession

// StandingSession is a session whose limit can renew, as [Owner.SetBudget] opens it.
type StandingSession = wire.StandingSession

// PendingStandingSession is an intent that opens or changes a standing session and has not settled.
type PendingStandingSession = wire.PendingStandingSession

// Session lets a key spend for a wallet.
type Session = wire.Session

// Voting is a node's role in the committee's votes.
type Voting = wire.Voting

// The values of Voting.
const (
	Votes    = wire.VotingVotes
	Silent   = wire.VotingSilent // a member that must not vote now
	Observer = wire.VotingObserver
)

// Status is an overview of a node.
type Status = wire.Status

// Successor is the network that succeeds a node's, as the committee has announced it.
type Successor = wire.Successor

// Stated tells which operators have made the same statement on the successor.
type Stated = wire.Stated

// StatusJoin has the commands that run a node of the network, and the address of a wallet page.
type StatusJoin = wire.StatusJoin

// StatusSettling has a member's costs and earnings from landing settlements since a given time.
type StatusSettling = wire.StatusSettling

// RecentSettling is the part of a [StatusSettling] from the last 30 days.
type RecentSettling = wire.RecentSettling

// An Earning is a member's income in one mint, in base units.
type Earning = wire.Earning

// StatusHistory describes the settled heights that a node retains.
type StatusHistory = wire.StatusHistory

// MemberChange is a pending change of the members that at least one operator has approved.
type MemberChange = wire.Change

// Member is a node with a vote.
type Member = wire.Member

// Network is the network as the node knows it.
type Network = wire.Network

// PendingAmendment is an amendment that at least one operator has approved.
type PendingAmendment = wire.PendingAmendment

// Approved has everything that waits for approvals, after a node has recorded one.
type Approved = wire.Approved

// Evidence is two votes of one member that an honest member never casts together.
type Evidence = wire.Evidence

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

		Gross map[string]string `json:"gross"` // by mint, in base units: the intents' amounts, without fees
		Net   map[string]string `json:"net"`   // by mint, in base units: what moves after netting

		// Netted has for each mint what was owed and what moved, fees and sold tokens included.
		Netted []struct {
			Mint intent.Key `json:"mint"`
			netting.Netted
		} `json:"netted"`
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
