// Package archive finds what a node no longer keeps, or has never had: the nodes that keep old heights, and newer states where no node keeps
// the next height any more (docs/decisions/0016-retention.md).
//
// The protocols history/1 and snapshot/1 belong here, the search for archives, and the choice between a newer state and re-execution. Nothing
// that a peer says is believed: a state proves itself by its certificate, and what the caller gets of an archive is checked like anything else.
// An archive's snapshots on IPFS are published and fetched here too. The package does not decide which heights are kept.
package archive
