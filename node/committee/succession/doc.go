// Package succession lets the operators of a committee announce the network that succeeds theirs, so that wallets move to it.
//
// Each operator signs a statement, and nodes pass on the newest of each member. A successor is announced once operators with a quorum of the weight name the
// same one. An announcement moves nothing: a wallet that follows it verifies the signatures, and shows the successor's hash before it signs.
// docs/spec/successor.md specifies the formats.
//
// Only syncer.go knows peers: a wallet that verifies an announcement needs none.
package succession
