// Package chainsim runs real watchers and settlers against the model of the vault, in virtual time and one at a time.
//
// A [Cluster] is Solana. An [Endpoint] shows it, and can lag, prune, limit, drop transactions and lie. [Peers] serve
// events, true or not. A [Process] drives the machines and the real pool of one node. The simulator of the engine is
// built on these.
//
// [Run] is a simulator of its own, in which a script takes the place of the committee and the faults are harsher. It
// checks these invariants:
//
//  1. All that a watcher publishes is true while it has a true endpoint and no two that collude (truth.go).
//  2. With one working endpoint, every decided height settles. With two true ones, a watcher reaches the newest event.
//  3. A settler's spending per height has a bound, whatever its endpoints do ([MostSigned]).
//  4. A flood of wake-ups does not become a flood of requests.
//  5. All of that holds after Solana has changed in a drawn way, and a node names what it cannot read (future.go).
//
// One to three nodes follow and settle up to four heights, each through one to three endpoints. One endpoint of each
// never lies, and the faults of the others can last for ever (providers.go). faults.go, peers.go and scenario.go list
// what can go wrong.
package chainsim
