// Package ledger holds the replicated state: what each kind of intent does to it, how a batch is selected and checked, the
// digest over the state, and headers, certificates, batches, settlements and receipts with their proofs.
//
// Most programs need only [Receipt.Verify], which checks that a committee accepted an intent.
//
// Read it in this order. A height begins with a State and an Opening (state.go, opening.go). A checker looks single intents
// up, and a batchEvaluation evaluates them together (checker.go, evaluate.go, moves.go): for admission (admit.go), for the
// leader (select.go) and for every node that verifies (execute.go). The results are in outcome, settlement, header,
// certificate, batch and receipt. element, writer, lattice and snapshot define how a state is stored. The formats are in
// docs/spec: state, events, batch, header, settlement, receipt. On a network with a window a height grows as a [Union]
// of slices (slice.go, union.go, confirmation.go; docs/spec/slices.md).
//
// The package is pure: a function of the network file, the vault's events and settled batches. It has no network, disk,
// clock or global state; storage is behind Store, and time comes from headers. Peers, rounds and RPC do not belong here.
package ledger
