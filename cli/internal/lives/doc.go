// Package lives draws the life of one payment among ordinary mishaps, in virtual time. Only tests import it.
//
// The network is the real ledger behind imitated nodes. Between the user's calls, any node can go down, become slow,
// lose answers, lag with or without marking its histories, or prune, and the first one may lie. Hours pass, funds run
// out, heights are undone, sessions end, and the wallet's devices pay and list. Each call is a new run of the program,
// possibly as an earlier release.
//
// The settled intents decide:
//
//  1. The money moves at most once, and nothing unpaid is called paid.
//  2. Every result has an error, a code or a state. No call fails plainly after an honest node has taken its payment,
//     and no restart pays what was refused.
//  3. Once the mishaps end, a user who does only what the errors say has paid exactly once. The errors send the user to
//     an archive only after a pruning, and have an offer cancelled only if another device has made one.
//  4. A paid reference stays paid when all nodes prune, and the next equal prize is a payment of its own.
//  5. A second machine signs no refund and no row again at a node that marks its histories.
//
// docs/simulation.md has the commands.
package lives
