// Package retention bounds the disk of a node: it deletes the oldest settled heights, their records and their blocks, as far as the
// operator's bounds demand and other nodes can do without them (docs/decisions/0016-retention.md).
//
// What decides that a height may go, and the order in which its parts go, belongs here. So does the pass that finds
// damaged heights. The package reads and deletes through the records, the blocks and the store.
// It never touches the state, the certificates, the vault's events or the vote log.
package retention
