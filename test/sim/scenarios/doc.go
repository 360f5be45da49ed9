// Package scenarios runs one payment through random, ordinary mishaps, in virtual time.
//
// The network is the real ledger behind imitated nodes. Between the user's calls and within them, any node can go down,
// become slow, lose answers or lag. Nodes also prune, and the first one may lie or forge receipts. Hours pass, funds
// run out, heights are undone, members change, sessions end and their nonces are forgotten, and the wallet's devices
// pay and list. Each call is a new run of the program, possibly as the last release, and may be killed. The
// library's outbox can be lost between two calls.
//
// The settled intents decide:
//
//  1. The money moves at most once, nothing unpaid is called paid, and paid rows have different payments.
//  2. Every result has an error, a code or a state. No call fails plainly after an honest node has taken its payment,
//     and no restart pays what the user has given up after a refusal.
//  3. Once the mishaps end, a user who does only what the errors say has paid exactly once. The errors send the user to
//     an archive only after a pruning, to the payee only once a nonce is forgotten, and have an offer cancelled only
//     if another device has made one.
//  4. A paid reference stays paid when all nodes prune, and the next equal prize is a payment of its own.
//  5. A second machine signs no refund and no row again at a node that marks its histories.
//  6. When a payment leaves, its record is on disk, without the note of an earlier refusal.
//  7. A paid job that runs again with an empty outbox stops.
//  8. Every signature of a payment with a share has that share, and the last release never signs it again.
//
// docs/simulation.md has the commands.
package scenarios
