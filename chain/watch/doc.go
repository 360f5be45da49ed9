// Package watch follows the vault: the Watcher turns finalised transactions into the vault's event chain, checks its hashes against
// the account that enough RPC endpoints show, and reports a gap or a contradiction as an error, in which state a member does not
// vote. An AccountSubscription wakes it early, and lets it poll rarely while the vault is idle.
//
// The rules are a pure machine in chain/internal/watching, and the Watcher performs its requests (effects.go). The
// package imports chain and chain/vault, not chain/settle. What it needs of the outside it declares: History, States,
// chain.Client and chain.Store.
package watch
