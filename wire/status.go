package wire

import "github.com/phantom-paradox/paradox/intent"

// A Voting is the node's role in the committee's votes.
type Voting string

// What a node does with its vote.
const (
	VotingVotes    Voting = "voting"
	VotingSilent   Voting = "silent"   // a member that does not vote
	VotingObserver Voting = "observer" // it has no vote
)

// A Phase is how far the committee is with a height, as the node sees it, by the name that package agreement gives it.
type Phase string

// Status is a summary of the node.
type Status struct {
	Version     string        `json:"version"`
	Network     string        `json:"network"`
	NetworkHash intent.Hash   `json:"network_hash"`
	Member      string        `json:"member,omitempty"` // the node's name, if it is a member
	Voting      Voting        `json:"voting" enum:"voting,silent,observer"`
	Height      uint64        `json:"height"`
	Deciding    uint64        `json:"deciding"`
	Epoch       uint32        `json:"epoch"`
	Generation  uint32        `json:"generation"`
	View        uint32        `json:"view"`
	Leader      string        `json:"leader"`
	LeaderName  string        `json:"leader_name,omitempty"`
	Phase       Phase         `json:"phase,omitempty"`
	Pool        int           `json:"pool"`
	Peers       int           `json:"peers"`
	Synced      bool          `json:"synced"`
	Quorum      *bool         `json:"quorum,omitempty" required:"true"` // with the connected members
	Why         string        `json:"why,omitempty"`                    // why it is not synced, or does not vote
	Changes     []Change      `json:"changes,omitempty"`
	Successor   *Successor    `json:"successor,omitempty"`
	Chain       StatusChain   `json:"chain"`
	History     StatusHistory `json:"history"`

	Settling *StatusSettling `json:"settling,omitempty"` // nil unless the node is a member
	Window   *Window         `json:"window,omitempty"`   // nil on a network without one
	Voided   *Void           `json:"voided,omitempty"`   // the latest void that the node has seen

	Join *StatusJoin `json:"join,omitempty"`

	StateDigest string `json:"state_digest" pattern:"^[0-9a-f]{64}$"`
	Started     int64  `json:"started"`
	Time        int64  `json:"time"`

	PendingAmendments []PendingAmendment `json:"pending_amendments,omitempty"`
}

// StatusJoin has the ways to join the network that the node's operator offers.
type StatusJoin struct {
	Node   string `json:"node"`
	Akash  string `json:"akash"`
	Wallet string `json:"wallet"`
}

// StatusHistory has the settled heights that the node keeps, and the disk that they take.
type StatusHistory struct {
	First   uint64 `json:"first"` // the oldest height that it keeps
	Archive bool   `json:"archive"`
	Used    uint64 `json:"used,string"`  // bytes of the data directory
	Bound   uint64 `json:"bound,string"` // bytes above which the oldest heights are deleted; 0: none
	Limits  string `json:"limits"`

	Snapshot       string `json:"snapshot,omitempty"` // the CID of an archive's newest snapshot
	SnapshotHeight uint64 `json:"snapshot_height,omitempty"`
}

// StatusSettling has a member's costs and earnings from landing settlements, since the node began to count
// them. They survive a restart.
type StatusSettling struct {
	Payer    intent.Key `json:"payer"`
	Lamports uint64     `json:"lamports,string"` // what the fee payer has
	Since    int64      `json:"since"`
	Heights  uint64     `json:"heights"`         // settled since then, by any member
	Spent    uint64     `json:"spent,string"`    // lamports
	Lasts    int64      `json:"lasts,omitempty"` // seconds for which the lamports are enough; 0 until it is known
	Earned   []Earning  `json:"earned"`

	// Recent is nil if the node counts only since its start.
	Recent *RecentSettling `json:"recent,omitempty"`
}

// RecentSettling is the part of a member's costs and earnings from today and the 29 days before, in UTC.
type RecentSettling struct {
	Spent  uint64    `json:"spent,string"` // Spent is in lamports.
	Earned []Earning `json:"earned"`
}

// An Earning is a member's income in one mint.
type Earning struct {
	Mint     intent.Key `json:"mint"`
	Symbol   string     `json:"symbol"`
	Decimals uint8      `json:"decimals"`
	Amount   string     `json:"amount" pattern:"^(0|-?[1-9][0-9]{0,38})$" example:"-1500000"`
}

// StatusChain is the node's view of the vault.
type StatusChain struct {
	Height uint64 `json:"height"`
	Slot   uint64 `json:"slot"`
	Time   int64  `json:"time"`
	Events uint64 `json:"events,string"`
}

// Stats has a node's counters since its start, and its sizes.
type Stats struct {
	Pool    PoolStats          `json:"pool"`
	Traffic Traffic            `json:"traffic"`
	Disk    Disk               `json:"disk"`
	Totals  map[string]float64 `json:"totals"`
}

// PoolStats has the numbers of the pool's intents.
type PoolStats struct {
	Intents int   `json:"intents"`
	Free    int   `json:"free"`
	Asks    int   `json:"asks"`
	Bytes   int64 `json:"bytes"`
	Oldest  int64 `json:"oldest,omitempty"`
}

// Traffic has the bytes that were sent and received over libp2p and bitswap.
type Traffic struct {
	BytesIn    uint64 `json:"bytes_in,string"`
	BytesOut   uint64 `json:"bytes_out,string"`
	BlocksIn   uint64 `json:"blocks_in,string"`
	BlocksOut  uint64 `json:"blocks_out,string"`
	Duplicates uint64 `json:"blocks_duplicate,string"`
}

// Disk has the space that the node uses, and the free space.
type Disk struct {
	Used uint64 `json:"used,string"`
	Free uint64 `json:"free,string"`
}

// A HealthState is the state of a node's health, or of a part of it.
type HealthState string

// The states of health, from good to bad.
const (
	Healthy   HealthState = "healthy"
	Degraded  HealthState = "degraded"
	Unhealthy HealthState = "unhealthy"
)

// Health is the result of a node's checks of itself.
type Health struct {
	Status HealthState `json:"status" enum:"healthy,degraded,unhealthy"`
	Checks []Check     `json:"checks"`
}

// Check is the result of one check.
type Check struct {
	Name   string      `json:"name"`
	Status HealthState `json:"status" enum:"healthy,degraded,unhealthy"`
	Detail string      `json:"detail,omitempty"`
	Remedy string      `json:"remedy,omitempty"`
}

// NewHealth returns the health with these checks. Its state is that of the worst one.
func NewHealth(checks ...Check) *Health {
	h := &Health{Status: Healthy, Checks: checks}
	for _, c := range checks {
		if c.Status == Unhealthy || (c.Status == Degraded && h.Status == Healthy) {
			h.Status = c.Status
		}
	}
	return h
}

// Live is the answer of a running process.
type Live struct {
	Status string `json:"status" enum:"ok"`
}

// LeftBehind begins the Why of a [Status] whose node is not synced because the network has gone on without it.
const LeftBehind = "the network has gone on without this node"
