// Package compat checks that the tree keeps its promises to every release in releases.txt: programs
// that were written against a release keep working, and what users stored with it opens.
//
// Nothing of a release is committed but its commit. The tests build it from the git history, ask
// it what it offers, let it store data, and then ask the same of the tree. They also run its own
// tests against the tree. They have the build tag compat, and `make compat` runs them.
//
// They compare:
//
//   - exported Go names, with apidiff, and the exports of the JavaScript and Python packages;
//   - commands, flags, settings, variables, routes, JSON fields and metrics;
//   - right lists and sheets (files_test.go), which the tree must read with the sums and references of each release
//     that takes them;
//   - stored data. The release founds a network and stores homes, sealed keys, a backup, a snapshot, a CAR, a receipt
//     and outboxes. The tree must give the same answers about them, and continue the network with the release's
//     clients, also after a stop within a window;
//   - behaviour. The release's own client tests, as far as they use only exported names, and its guides in docs/build
//     run against the tree. differences.txt lists those that may fail, each with its reason. Guides and JavaScript
//     test files that are the same in several releases run once. `make compat-x402` runs the live x402 tests each
//     night.
//
// # Stories
//
// The releases since 0.5.0 and the tree run the same drawn stories, each with its own commands, nodes and clients:
// right and wrong exports, payout sheets, workbooks, invoices that are paid in parts, rounds that another home has
// planned, a market, a reader that polls a history, and wishes with fields of the caller's own. Each step records what
// a script can see: the exit code, what was paid or planned, and the members and order of JSON lists. It also knows its
// true outcome. If the script has confirmed something untrue, what follows from that is right too.
//
// The tree must be right wherever a release was right, and must not pay wrongly where a release stopped. The only
// exception is an input that can have two true outcomes, at which the tree may stop. That stop, and any other
// difference, needs a line in differences.txt. Once two versions have paid different amounts for an invoice, the rest
// of that story is not compared.
//
// # Programs with deadlines and shared parts
//
// The slow stories run on the releases since 0.8.0. Most of their programs (testdata/programs) make equal payments in
// a row:
//
//   - spare: a JavaScript server pays, reads and refunds with a time limit for each call, beside a frozen spare node;
//   - database: a job in JavaScript and in Python shares its connection or its pool with the store, and reads payments
//     within a transaction. It runs on the PostgreSQL of .ci/postgres;
//   - shop: a React page sells several items of one price;
//   - devices, devices-js and devices-py: a payment expires or is lost on one device, a second device pays under its
//     nonce, and the user follows the error's advice. Advice with the word "both" counts only if both are owed.
//
// A step that ended within its limit under a release must do so in the tree, and differences.txt excuses none. Limits
// are not in wall time, so that a loaded machine cannot make a call late. In JavaScript, all timers stand still while a
// healthy node, the database or the disk is at work (stopwatch.mjs). In Python, a read uses up its limit only while it
// waits for a thread or a pool.
//
// # Running the stories
//
// `make compat` runs three seeds of all but the slow stories, and checks that they find the known breaks of 0.6.0 and
// 0.7.0 if those take the tree's place. `make stories` runs all stories with fresh seeds each night, and checks that
// the slow ones find the breaks of 0.9.0. A failure prints the command that replays it.
package compat
