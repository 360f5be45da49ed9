package api

import (
	"github.com/phantom-paradox/paradox/node/api/internal/signin"
	"github.com/phantom-paradox/paradox/wire"
)

// These types are defined and documented in package wire.
type (
	Acceptance       = wire.Acceptance
	Activity         = wire.Activity
	ActivityPoint    = wire.ActivityPoint
	Approved         = wire.Approved
	AskFilter        = wire.AskFilter
	Asks             = wire.Asks
	Awaited          = wire.Awaited
	Batch            = wire.Batch
	BatchIntent      = wire.BatchIntent
	Bootstrap        = wire.Bootstrap
	Bundle           = wire.Bundle
	Certificate      = wire.Certificate
	Change           = wire.Change
	Check            = wire.Check
	Collected        = wire.Collected
	Decimal          = wire.Decimal
	Digest           = wire.Digest
	Direction        = wire.Direction
	Disk             = wire.Disk
	Done             = wire.Done
	Earning          = wire.Earning
	Entry            = wire.Entry
	Epoch            = wire.Epoch
	Event            = wire.Event
	EventKind        = wire.EventKind
	Evidence         = wire.Evidence
	EvidenceList     = wire.EvidenceList
	Gap              = wire.Gap
	Happening        = wire.Happening
	Header           = wire.Header
	Health           = wire.Health
	HealthState      = wire.HealthState
	Hex              = wire.Hex
	History          = wire.History
	HistoryFilter    = wire.HistoryFilter
	HistoryLimits    = wire.HistoryLimits
	Holders          = wire.Holders
	IncompatiblePeer = wire.IncompatiblePeer
	Incomplete       = wire.Incomplete
	IntentJSON       = wire.IntentJSON
	IntentStatus     = wire.IntentStatus
	Item             = wire.Item
	ItemOwner        = wire.ItemOwner
	Leg              = wire.Leg
	Live             = wire.Live
	LogLevel         = wire.LogLevel
	Member           = wire.Member
	MoveState        = wire.MoveState
	Network          = wire.Network
	NetworkChain     = wire.NetworkChain
	Nonce            = wire.Nonce
	NotKeptError     = wire.NotKeptError
	OpenAsk          = wire.OpenAsk
	Outcome          = wire.Outcome
	Page             = wire.Page
	Parameters       = wire.Parameters
	Peer             = wire.Peer
	PeerAddress      = wire.PeerAddress
	PeerEvent        = wire.PeerEvent
	PeerLimits       = wire.PeerLimits
	Peers            = wire.Peers
	Phase            = wire.Phase
	PictureStyle     = wire.PictureStyle
	PoolStats        = wire.PoolStats
	Problem          = wire.Problem
	Progress         = wire.Progress
	Proof            = wire.Proof
	PrunedError      = wire.PrunedError
	Reachability     = wire.Reachability
	Result           = wire.Result
	Results          = wire.Results
	Round            = wire.Round
	RoundEvent       = wire.RoundEvent
	RoundStep        = wire.RoundStep
	Rounds           = wire.Rounds
	Saving           = wire.Saving
	Session          = wire.Session
	Settlement       = wire.Settlement
	Shortfall        = wire.Shortfall
	SignIn           = wire.SignIn
	SignInInput      = wire.SignInInput
	SignInText       = wire.SignInText
	Signature        = wire.Signature
	SignedIn         = wire.SignedIn
	Stated           = wire.Stated
	Statement        = wire.Statement
	StatementIntent  = wire.StatementIntent
	StatementLine    = wire.StatementLine
	Stats            = wire.Stats
	Status           = wire.Status
	StatusChain      = wire.StatusChain
	StatusHistory    = wire.StatusHistory
	StatusSettling   = wire.StatusSettling
	Step             = wire.Step
	Successor        = wire.Successor
	Sum              = wire.Sum
	Traffic          = wire.Traffic
	Transactions     = wire.Transactions
	VaultDraft       = wire.VaultDraft
	VaultEntry       = wire.VaultEntry
	VaultEvent       = wire.VaultEvent
	VaultEvents      = wire.VaultEvents
	VaultFunds       = wire.VaultFunds
	VaultItem        = wire.VaultItem
	VaultItems       = wire.VaultItems
	VaultMove        = wire.VaultMove
	VaultSent        = wire.VaultSent
	VaultSigned      = wire.VaultSigned
	VaultWallet      = wire.VaultWallet
	Versions         = wire.Versions
	Vote             = wire.Vote
	Voting           = wire.Voting
	Wallet           = wire.Wallet
	WalletEvent      = wire.WalletEvent
	Why              = wire.Why
	Withdrawal       = wire.Withdrawal
)

// These constants are defined and documented in package wire.
const (
	Accepted       = wire.Accepted
	Degraded       = wire.Degraded
	Dropped        = wire.Dropped
	EventHealth    = wire.EventHealth
	EventPeer      = wire.EventPeer
	EventPool      = wire.EventPool
	EventRound     = wire.EventRound
	EventSettled   = wire.EventSettled
	EventWallet    = wire.EventWallet
	FeeOnly        = wire.FeeOnly
	GoodsLeg       = wire.GoodsLeg
	Healthy        = wire.Healthy
	Inward         = wire.Inward
	MoneyLeg       = wire.MoneyLeg
	MoveCancel     = wire.MoveCancel
	MoveClose      = wire.MoveClose
	MoveDeposit    = wire.MoveDeposit
	MoveFailed     = wire.MoveFailed
	MoveOpen       = wire.MoveOpen
	MoveRequest    = wire.MoveRequest
	MoveUnseen     = wire.MoveUnseen
	MoveWithdraw   = wire.MoveWithdraw
	Neither        = wire.Neither
	NextBuyer      = wire.NextBuyer
	NextDecision   = wire.NextDecision
	NextFinality   = wire.NextFinality
	NextFunds      = wire.NextFunds
	NextHeight     = wire.NextHeight
	NextSettlement = wire.NextSettlement
	Outward        = wire.Outward
	Pending        = wire.Pending
	RoundDecided   = wire.RoundDecided
	RoundSettled   = wire.RoundSettled
	RoundUndone    = wire.RoundUndone
	Settled        = wire.Settled
	StepDecided    = wire.StepDecided
	StepDropped    = wire.StepDropped
	StepFinal      = wire.StepFinal
	StepHeld       = wire.StepHeld
	StepOnChain    = wire.StepOnChain
	StepProposed   = wire.StepProposed
	Unhealthy      = wire.Unhealthy
	VotingObserver = wire.VotingObserver
	VotingSilent   = wire.VotingSilent
	VotingVotes    = wire.VotingVotes
)

// These errors are defined and documented in package wire.
var (
	ErrBadCursor     = wire.ErrBadCursor
	ErrBadValue      = wire.ErrBadValue
	ErrBeforeRecords = wire.ErrBeforeRecords
	ErrNotFound      = wire.ErrNotFound
	ErrNotReady      = wire.ErrNotReady
	ErrNotSettled    = wire.ErrNotSettled
	ErrRefused       = wire.ErrRefused
)

// SignIns makes Sign-In-With-Solana texts and accepts each signed text once.
type SignIns = signin.Texts

// The reasons for refusing a sign-in.
var (
	ErrSignInForeign = signin.ErrForeign
	ErrSignInExpired = signin.ErrExpired
	ErrSignInUsed    = signin.ErrUsed
	ErrSignInBusy    = signin.ErrBusy
	ErrSignInInvalid = signin.ErrInvalid
)

// NewHealth calls [wire.NewHealth].
func NewHealth(checks ...Check) *Health { return wire.NewHealth(checks...) }

// NewIncomplete calls [wire.NewIncomplete].
func NewIncomplete(missing []Gap, archives []string) Incomplete {
	return wire.NewIncomplete(missing, archives)
}

// MaybeSettled calls [wire.MaybeSettled].
func MaybeSettled(missing []Gap, archives []string) string {
	return wire.MaybeSettled(missing, archives)
}

// DescribeGaps calls [wire.DescribeGaps].
func DescribeGaps(gaps []Gap) string { return wire.DescribeGaps(gaps) }
