// Package watching has the rules of a watcher as a pure machine. Observations of the vault, pages of transactions,
// peers' events and the time go in. Requests, writes and the next wake-up come out (requests.go). It has no clock,
// goroutine, lock or connection, and only reads its store. The rules are sequential code that package routine suspends
// at each request. watch.Watcher performs the requests.
//
// One poll is an observation of the account by each endpoint (observe.go). What led to it is read from transactions
// (catchup.go), set aside where a transaction cannot be read (unread.go), or backfilled from other nodes (backfill.go).
// Events are staged until they are verified (staged.go), and then enter the event log, from which a stuck watcher
// recovers (rewind.go). An empty log can begin at a settled state (beginning.go), and gets the events before it later
// (earlier.go).
//
// The parts of a [Machine] have their own state:
//
//   - trust knows which endpoints can vouch (panel.go), and which of them are contradicted or slow (trust.go).
//   - eventLog has the verified events and the follower after them (eventlog.go).
//   - replayer has the replay that no account has met yet, and where the next one starts (catchup.go).
//   - reader has the rates of reading, and the transactions that were read or have failed (read.go, fetch.go).
//   - pace decides when to poll (pace.go).
//
// Other goroutines see a [View], which never changes.
package watching
