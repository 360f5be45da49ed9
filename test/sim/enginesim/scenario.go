package enginesim

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// The delays of the simulated vault. They are short so that a run reaches them, and allow a window of two seconds.
const (
	withdrawDelay = 20 * time.Second
	dropTime      = 10 * time.Second
)

const (
	// recoveryTime is how long a network may take to settle its covered payments: two heights, with several views of
	// the longest timeout.
	recoveryTime = 60 * time.Second
	// rejoinTime is how much longer it may take if a vote log was lost. The member waits 15 s for the vault, and
	// rejoins each round of a height a few views later.
	rejoinTime = 120 * time.Second
	// silenceTime is that wait for the vault.
	silenceTime = 15 * time.Second
)

// A Scenario has all parameters of a run.
type Scenario struct {
	Seed  uint64
	Nodes []Role
	// Window is max_wait_ms of a network that confirms intents, and zero on one that does not.
	Window time.Duration
	// PromptSessions is set if a session signs in the height that opens it.
	PromptSessions bool
	// Standing is set if the network is founded with standing sessions.
	Standing bool
	// Splits is set if it is founded with shares and royalties too.
	Splits bool
	// Calm is set if nothing goes wrong or is slow, and wallets only pay and open sessions.
	Calm bool
	// MaxIntents bounds a batch, and CutMargin is in slots.
	MaxIntents int
	CutMargin  uint64
	// MaxPages bounds the pages of a batch, in a vault with one entry per page. It is zero for the program's vault.
	MaxPages int

	// Latency is the longest time that a message takes while the network is sound.
	Latency time.Duration
	// Mesh has the links of round messages, or is nil.
	Mesh *Mesh
	// Finality is the number of slots after which a slot is final while the cluster is sound.
	Finality int
	// ClusterLag is how far the cluster's clock is behind for the whole run. It is not a fault that ends.
	ClusterLag time.Duration

	// SubmitsOnce is set if wallets rely on the first node that acknowledges an intent.
	SubmitsOnce bool
	// Prunes is set if nodes keep as few heights as they may, and Jumps if they prefer a peer's state to its heights.
	Prunes, Jumps bool

	// Acts are what happens. The faults end with the last of them.
	Acts []Act
}

// A Role describes one node.
type Role struct {
	// Weight is zero for an observer.
	Weight uint16
	// Skew is how far its clock is ahead.
	Skew time.Duration
	// Lies is zero for an honest node. A Byzantine one is down once the faults end, unless it holds a height open.
	Lies Lie
}

// An Act is something that a wallet, an operator or a fault does.
type Act struct {
	Kind ActKind
	// At counts from the start of the run. For is how long a fault lasts.
	At, For time.Duration
	// Who is a wallet or a node. For a partition it has one bit per node of one side.
	Who int
	// Cue can delay the act until a vote is sent.
	Cue Cue
}

// An ActKind names an act.
type ActKind string

// What wallets do.
const (
	Pay        ActKind = "payment"
	Burst      ActKind = "burst of payments"
	PayBriefly ActKind = "payment that expires soon"
	PayOnward  ActKind = "payment from what another pays"
	Overdraw   ActKind = "payment that waits for a deposit"
	PayTwice   ActKind = "two payments with one nonce"
	Cancel     ActKind = "cancel"
	Open       ActKind = "session"
	PayByKey   ActKind = "payment by a session key"
	Revoke     ActKind = "revoke"
	Issue      ActKind = "new item"
	Sell       ActKind = "ask with two buyers"
	Deposit    ActKind = "deposit"
	Request    ActKind = "withdrawal request"
)

// What happens to nodes and between them.
const (
	Crash     ActKind = "crash"
	PowerCut  ActKind = "power cut"
	LoseMark  ActKind = "lost vote mark"
	LoseDisk  ActKind = "lost disk"
	Partition ActKind = "partition"
	Outage    ActKind = "outage of all links"
	Loss      ActKind = "lost and late messages"
	Blind     ActKind = "watcher that fails"
	Stale     ActKind = "watcher that stands still"
	Admit     ActKind = "approval of a new member"
	Remove    ActKind = "approval of a removal"
	Meddle    ActKind = "stranger that replays and alters messages"
)

// What happens to a node's machine and its home.
const (
	FailReads  ActKind = "reads that fail"
	FailWrites ActKind = "writes that fail"
	FillDisk   ActKind = "disk without a free byte"
	CrowdDisk  ActKind = "disk with room only for deletions"
	CopyKey    ActKind = "evidence of a second process with the key"
	Overload   ActKind = "slow workers"
	StepClock  ActKind = "step of a clock"
	LeapClock  ActKind = "clock that leaps hours ahead"
	BackUp     ActKind = "backup"
	OldDisk    ActKind = "data directory from a backup"
	OldHome    ActKind = "whole home from a backup"
	LoseSlices ActKind = "lost slices"
	Resume     ActKind = "paradox resume"
	Move       ActKind = "paradox move"
)

// What happens to the cluster.
const (
	Halt         ActKind = "halt of the cluster"
	SlowFinality ActKind = "slow finality"
	SlowClock    ActKind = "cluster clock that stands still"
	Crowd        ActKind = "crowd that keeps chunks out"
	Unpaid       ActKind = "settlers without funds"
)

// isTimed reports whether a run measures times, so that workers and the chain must not be slow by chance.
func (s *Scenario) isTimed() bool { return s.Calm || s.Mesh != nil }

// End returns when the faults end.
func (s *Scenario) End() (end time.Duration) {
	for _, a := range s.Acts {
		end = max(end, a.At+a.Cue.Within+a.For)
	}
	return end
}

// Bound returns how long after End every covered payment must have settled.
func (s *Scenario) Bound() time.Duration {
	silencing := []ActKind{LoseMark, LoseDisk, OldDisk, OldHome, Move}
	if slices.ContainsFunc(s.Acts, func(a Act) bool { return slices.Contains(silencing, a.Kind) }) {
		return recoveryTime + s.ClusterLag + rejoinTime
	}
	return recoveryTime + s.ClusterLag
}

// String describes the network. The story of a run has its acts.
func (s *Scenario) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "window %v, at most %d intents, cut margin %d, latency %v, finality %d slots, cluster clock -%v",
		s.Window, s.MaxIntents, s.CutMargin, s.Latency, s.Finality, s.ClusterLag)
	fmt.Fprintf(&b, "\nwallets submit once: %t, nodes prune: %t, nodes jump: %t", s.SubmitsOnce, s.Prunes, s.Jumps)
	fmt.Fprintf(&b, "\nprompt sessions: %t, standing sessions: %t, shares: %t, calm: %t",
		s.PromptSessions, s.Standing, s.Splits, s.Calm)

	if s.MaxPages > 0 {
		fmt.Fprintf(&b, "\na batch changes at most %d pages of one entry", s.MaxPages)
	}

	for i, n := range s.Nodes {
		fmt.Fprintf(&b, "\nn%d: weight %d, clock %v", i, n.Weight, n.Skew)
		if n.Lies != 0 {
			fmt.Fprintf(&b, ", Byzantine: %v", n.Lies)
		}
	}
	return b.String()
}
