// Package liars has the seeded stories in which a node lies to a wallet. It consists of tests.
//
// In a story, a user wants to move 1 TUSD once, with one of the clients or a command. The user repeats a call that
// fails, and follows the advice in its error. The network has four real members, and the story puts a front before
// each, which speaks HTTP or libp2p. One front is the liar. It falsifies the hints of docs/spec/answers.md, and knows
// every signature that has left the wallet. It submits those at drawn times, and all of them at the end.
//
// The members' settled balances decide:
//
//  1. The money moves at most once.
//  2. If the client calls it paid, it has moved before the liar's last submission.
//  3. If the wallet can reach the other three members, it has moved by then too, and the last call succeeds.
//
// Fixed stories also let a library open a session, buy and issue at a sole liar. All repeats must keep one nonce.
// In others, the liar reports a false rate of the fee, which must neither stop a payment nor double it.
//
// A seed determines the plot, but not the timing. docs/simulation.md has the commands, and the exceptions
// to the third promise.
package liars
