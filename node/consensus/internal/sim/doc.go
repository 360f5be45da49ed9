// Package sim runs committees of real engines from a seed, in virtual time and on one goroutine.
//
// A simulated node has the product's engine, agreement, ledger, selection, admission, pool, records, vote log,
// approvals, filter of round messages, guard of the clock, pruner, watcher and settler. Package chainsim has their
// Solana. The simulator stands in for what surrounds them: clocks, disks, gossip and the exchange of blocks. It holds
// no rule of a height, and sees an engine only through consensus.Config, its status, its events, its log and its disk.
//
// [Generate] draws a [Scenario], and [Run] checks these invariants:
//
//  1. No two honest nodes decide differently, and the vault debits no entry without the signature of its owner or
//     of a live session.
//  2. A confirmed intent settles in its height, or the generation has changed and every node that confirmed it reports
//     the void. No void comes while the confirmation counts.
//  3. No final answer is contradicted: what a node calls settled has settled, and what it calls dropped never does.
//  4. Once the faults have ended, every covered payment settles within [Scenario.Bound]. Then the network confirms
//     again, and every member votes again.
//  5. What a node sends, acknowledges or announces would survive a power cut at that moment (promises.go).
//  6. No honest member contradicts its votes, and one that has lost them rejoins only as the others' testimony
//     allows (votes.go).
//
// It also fails if an honest node halts, or stops or logs an error although its disk works.
package sim
