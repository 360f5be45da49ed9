// Package chainsim runs real watchers and settlers against the model of the vault, in virtual time and one at a time.
//
// A [Cluster] is Solana. An [Endpoint] shows it, and can lag, prune, limit, drop transactions and lie. [Peers] serve
// events, true or not. A [Process] drives the machines of one node. The simulator of the engine is built on these.
//
// [Run] is a simulator of its own, in which a script takes the place of the committee and the faults are harsher. It
// checks these invariants:
//
//  1. A node's event log is a prefix of the chain's while it has a true endpoint and no two that collude.
//  2. With one working endpoint, every decided height settles. With two true ones, a watcher reaches the newest event.
//  3. A settler's spending per height has a bound, whatever its endpoints do ([MostSigned]).
//  4. A flood of wake-ups does not become a flood of requests.
package chainsim
