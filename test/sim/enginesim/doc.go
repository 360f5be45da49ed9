// Package enginesim runs committees of real engines from a seed, in virtual time and on one goroutine.
//
// A simulated node has the product's engine, agreement, ledger, selection, admission, pool, records, vote log,
// approvals, filter of round messages, guard of the clock, pruner, watcher and settler. Package chainsim has their
// Solana. The simulator stands in for what surrounds them: clocks, disks, gossip and the exchange of blocks. It holds
// no rule of a height, and sees an engine only through consensus.Config, its status, its events, its log and its disk.
//
// # What a seed draws
//
// [Generate] draws a [Scenario]: a network, its liars ([Lie]), and acts of wallets, nodes and Solana ([ActKind]). A
// fault begins at a random time, or just before a chosen vote is sent. Two seeds in three also have a plot (plots.go).
// Wallets follow short stories, or draw each intent freely (improvisers.go). [GenerateBudgeting] adds a standing
// session with its replacements, revokes and delegations (budgets.go), and [GenerateTrading] a marketplace with shares
// and royalties (shares.go).
//
// Further traffic heals a node that has wrongly gone to sleep. So in half of the seeds wallets never submit an
// acknowledged intent again, and in half nothing is submitted after the last fault until all has settled.
//
// Liars, wrong clocks and damaged homes together stay below a third of the weight. In the plot with lost votes, those
// members and a liar stay below two thirds.
//
// # What a run checks
//
// docs/simulation.md states the main invariants. [Run] also checks each promise at the moment at which a node makes it.
// "Durable" means that a power cut at that moment would leave it.
//
//   - A vote is durable, contradicts no earlier one, and is of no earlier round or view. A standing accounts for all
//     votes, a member knows of those that it has lost, and it rejoins only as the others' testimony allows, with a
//     lock as new as every witness's (votes.go).
//   - What a node prepares, acknowledges or announces is durable, with the pins of its blocks. In a new height or
//     generation, its pool has nothing that has settled or that an earlier round holds. The pool reserves the
//     intents of each slice that the node confirms or replays (promises.go).
//   - It executes a decision within about two seconds of having the events and the blocks (recovery.go), and offers
//     each covered payment to its selections (progress.go).
//   - A key's intents keep the volume, time and actions of its session (sessions.go), and the payees and the limit of
//     each period of a standing one (standing.go). A node admits the revoke of any session that it knows, a leader
//     then takes only cancels from the key, and a void returns sessions to the pool (sessionpromises.go).
//   - It objects to confirmations while a request is old (books.go), and keeps the bundles of a slice until it knows
//     whether that is void (voids.go).
//   - A full disk only pauses its engine, which then shows that it does not vote (fulldisk.go).
//   - A header repeats the members only to adopt an approved amendment, and a node runs with exactly those that the
//     vault has settled (amendments.go).
//   - It passes on evidence only against a member that has contradicted itself.
//
// A run also fails if the vault refuses a decided height, if a filter rejects an honest message or accepts an altered
// envelope, or if an honest node halts, or stops or logs an error although its disk works.
//
// A member may contradict a lost commit on which no witness is locked. One that was resumed or runs from an old home
// may contradict any lost vote and halt; the simulator then resumes it. After the faults, Byzantine members only answer
// that they are silent, except that a leader holds its height open for as long as the others let it. A clock that was
// wrong from the start stays wrong.
package enginesim
