package watching

import (
	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// The signals of a machine.
const (
	// Wake reports that something has happened on chain.
	Wake routine.Signals = 1 << iota
	// Hurry reports that Facts.Expected has been set.
	Hurry
)

// Facts are what the machine's owner knows at a step.
type Facts struct {
	// Panel has the sources that can vouch. It is not empty.
	Panel Panel
	// Expected is set while the watcher's user waits for something on chain.
	Expected bool
	// Subscribed is set if there is a subscription, and Live while its endpoint has it.
	Subscribed, Live bool
	// Heard is the slot of the subscription's last notification.
	Heard uint64
}

// ReadVault asks a source for the finalised vault. The answer is an [Account].
type ReadVault struct{ Source int }

// An Account is the vault, or nil if there is none, with the moment at which it was read.
type Account struct {
	Vault *vault.Vault
	Clock vault.Clock
}

// ListTransactions asks a source for the finalised transactions that name the vault, between two of them. A zero
// id is no bound. The answer is a [Page].
type ListTransactions struct {
	Source        int
	Before, Until txid.ID
	Limit         int
}

// A Page has transactions, the newest first and each once. More is set if there may be older ones.
type Page struct {
	List []chain.ListedTransaction
	More bool
}

// FetchTransaction asks a source for a finalised transaction. The answer is a *vault.Transaction.
type FetchTransaction struct {
	Source int
	ID     txid.ID
}

// ReadPurses asks a source how many entries the purses of some mints have given out. The answer is a [Purses].
type ReadPurses struct {
	Source int
	Mints  []intent.Key
}

// Purses has one count per mint, all as of one event.
type Purses struct {
	At      ledger.Cut
	Entries []uint32
}

// PeerEvents asks other nodes for the events with After < number <= To. Each partial answer is a []ledger.Event. After
// a refusal, the pages of another peer follow.
type PeerEvents struct{ After, To uint64 }

// SettledStates asks for states at which an empty log can begin, given the vault's height and newest event. Each
// partial answer is a *ledger.State. The final one is a bool, which is false if no state is wanted.
type SettledStates struct{ Height, Events uint64 }

// Write asks for one atomic write to the store.
type Write struct{ Changes []ledger.Change }

// A Reader is the part of a store that changes nothing.
type Reader interface {
	Get(key []byte) ([]byte, error)
	Iterate(prefix []byte, fn func(key, value []byte) bool) error
}

// requestedWrites is a store whose writes are requests of a machine.
type requestedWrites struct {
	Reader

	machine *routine.Machine
}

// Write implements chain.Store.
func (s requestedWrites) Write(changes []ledger.Change) error { return s.machine.Do(Write{changes}) }
