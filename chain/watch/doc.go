// Package watch follows the vault: the Watcher turns finalised transactions into the vault's event chain, checks its hashes against
// the account that enough RPC endpoints show, and reports a gap or a contradiction as an error, in which state a member does not
// vote. An AccountSubscription wakes it early, and lets it poll rarely while the vault is idle (pace.go).
//
// One poll is an observation of the account by each endpoint (poll.go); what led to it is replayed from transactions
// (replay.go, fetch.go), set aside where a transaction cannot be read (unread.go), or backfilled from other nodes
// (backfill.go, download.go). Events are staged until they are verified (staged.go), and then enter the event log
// (eventlog.go), from which a stuck watcher recovers (rewind.go). An empty log can begin at a settled state
// (beginning.go), and gets the events before it later (earlier.go). The package imports chain and chain/vault, not
// chain/settle. What it needs of the outside it declares: History, States, chain.Client and chain.Store.
package watch
