// Package sim runs committees of real engines from a seed, in virtual time and on one goroutine.
//
// A simulated node has the product's engine, agreement, ledger, selection, admission, pool, records, vote log and
// approvals. Its watcher and settler are real too, and package chainsim has their Solana. The simulator stands in for
// what surrounds them: clocks, disks, gossip and the exchange of blocks. It holds no rule of a height, and
// sees an engine only through consensus.Config, its status, its events and its records.
//
// [Generate] draws a [Scenario], and [Run] checks these invariants:
//
//  1. No two honest nodes decide differently, and the vault debits no entry without the signature of its owner or
//     of a live session.
//  2. A confirmed intent settles in its height, or the generation has changed and every node that confirmed it reports
//     the void. No void comes while the confirmation counts.
//  3. No final answer is contradicted: what a node calls settled has settled, and what it calls dropped never does.
//  4. Once the faults have ended, every covered payment settles within [Scenario.Bound].
//
// It also fails if an honest node stops, halts or contradicts its own votes.
package sim
