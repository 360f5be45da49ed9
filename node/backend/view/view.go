// Package view has what the jobs of the backend share: the node's state, its committee, and the
// wire forms of the core's types.
package view

import (
	"fmt"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/epochs"
	"github.com/phantom-paradox/paradox/node/committee/lag"
	"github.com/phantom-paradox/paradox/node/committee/rollcall"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

// An Engine drives rounds and reports its progress.
type Engine interface {
	// Status returns the newest status, never nil.
	Status() *consensus.Status
}

// A Vault returns the finalised events of the vault.
type Vault interface {
	// Head returns the newest event, and the slot up to which there is none after it.
	Head() (cut ledger.Cut, slot uint64)
	// Events returns the events with after < number <= to.
	Events(after, to uint64) ([]ledger.Event, error)
	// Tenures returns the entries that were opened for a wallet, those that are closed by now included, the oldest first.
	Tenures(owner intent.Key) ([]ledger.Tenure, error)
	// Err returns the reason why the view cannot be trusted, nil when it can.
	Err() error
	// Time returns when the newest finalised slot was, in unix seconds by the cluster's clock; 0 before the first look.
	Time() int64
	// TimeAt estimates when an older slot was.
	TimeAt(slot uint64) int64
}

// A Settler reports the progress of a height's settlement.
type Settler interface {
	Status(height uint64) (settle.Status, bool)
}

// A Node is what every job of the backend reads: the network file, the engine and the records.
type Node struct {
	File    *network.File
	Net     *intent.Network // Net is File.Intents().
	Self    intent.Key
	Engine  Engine
	Records *records.Store
	Changes *epochs.Keeper
	Roll    *rollcall.Board // Roll can be nil.
	Lag     *lag.Monitor    // Lag decides what the node claims about its progress. It can be nil.

	epochs epochChain
}

// State returns the state that wallets are answered from: the last settled height and the vault's events since.
func (n *Node) State() (*ledger.StateReader, *consensus.Status, error) {
	s := n.Engine.Status()
	if s.Opening == nil {
		return nil, nil, NotReady(s)
	}
	return &s.Opening.StateReader, s, nil
}

// NotReady returns a wire.ErrNotReady with the reason that a status gives.
func NotReady(s *consensus.Status) error {
	why := s.Why
	if why == "" {
		why = "the vault has not been read yet"
	}
	return fmt.Errorf("%w: %s", wire.ErrNotReady, why)
}
