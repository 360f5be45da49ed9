// Package consensus has the engine of a node: the goroutine that owns the settled state, drives the rounds, brings decided heights on chain and follows
// the vault. Others read its Status, subscribe to its HeightEvents, and send it Arrivals.
//
// What is agreed is decided in package agreement, what is valid in packages ledger and batch.
// The package has no sockets and no HTTP.
package consensus
