package wire

import "github.com/phantom-paradox/paradox/intent"

// An EventKind is the name of an event in a stream.
type EventKind string

// The kinds of events.
const (
	EventRound   EventKind = "round"   // RoundEvent: decided or undone
	EventSettled EventKind = "settled" // RoundEvent
	EventPool    EventKind = "pool"    // PoolStats
	EventPeer    EventKind = "peer"    // PeerEvent
	EventHealth  EventKind = "health"  // Health
	EventWallet  EventKind = "wallet"  // WalletEvent, in streams about one wallet

	// EventConfirmed and EventVoided have a Window or, in streams about one wallet, a WalletEvent.
	EventConfirmed EventKind = "confirmed"
	EventVoided    EventKind = "voided"
)

// An Event is something that happened; Data is of the type that its kind names.
type Event struct {
	Kind EventKind
	Data any
}

// A RoundStep is the kind of a height's event: decided, settled or undone.
type RoundStep string

// What happens to a height.
const (
	RoundDecided RoundStep = "decided"
	RoundSettled RoundStep = "settled"
	RoundUndone  RoundStep = "undone" // by the vault, which moved to another generation

	// RoundVoided is the state of a WalletEvent about void confirmations.
	RoundVoided RoundStep = "voided"
)

// RoundEvent reports that a height was decided, settled or undone.
type RoundEvent struct {
	State      RoundStep `json:"state" enum:"decided,settled,undone"`
	Height     uint64    `json:"height"`
	Generation uint32    `json:"generation"`
	Round      *Round    `json:"round,omitempty"`
}

// WalletEvent reports that a height which concerns a wallet was decided, settled or undone, or that
// intents which concern it were confirmed or voided.
type WalletEvent struct {
	Wallet  intent.Key        `json:"wallet"`
	State   RoundStep         `json:"state" enum:"decided,settled,undone,confirmed,voided"`
	Height  uint64            `json:"height"`
	Intents []StatementIntent `json:"intents"`
}

// PeerEvent reports that a peer connected or disconnected.
type PeerEvent struct {
	ID     string `json:"id"`
	State  string `json:"state" enum:"connected,ready,incompatible,banned,disconnected"`
	Detail string `json:"detail,omitempty"`
	Peers  int    `json:"peers"`
}
