// Package consensus has the engine of a node: the goroutine that owns the settled state, drives the rounds,
// brings decided heights on chain and follows the vault. Others read its Status, subscribe to its
// HeightEvents, and send it Arrivals.
//
// The rules of a height are the pure machine of package height, whose effects the engine performs. What
// is agreed is decided in package agreement, what is valid in packages ledger and batch. The package has
// no sockets and no HTTP.
//
// The engine's files call one way: engine.go (the loop), follow.go (settled heights), rejoin.go,
// perform.go (effects), work.go (slow effects), publish.go. Below them are its parts, each with its own
// state, which do not know the engine: follower, catchUp, upkeep, silence, journal, voids, pins and pause.
package consensus
