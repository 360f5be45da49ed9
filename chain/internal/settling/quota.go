package settling

import (
	"time"
)

// An endpoint can reject a transaction or call it expired, keep it, and have it executed later, at the price that it
// has named itself. So each transaction that is signed may cost its fee, and their number has a bound.

const (
	// quotaPolls is how many polls add one transaction to a job's quota.
	quotaPolls = 4
	// reservedShare is how many transactions per call are reserved for each of the next reservedTurns endpoints. If the
	// first could use them up, a large height would settle too slowly for the drop time.
	reservedShare = 2
	reservedTurns = 3
)

// A quota bounds the transactions that are signed for a job since the settler has got it.
type quota struct {
	began  time.Time
	signed int
	turns  int // turns counts the endpoints' turns that have ended.
}

// left returns how many more transactions can be signed now for a height with the given number of chunks.
//
// The quota allows one full batch of transactions for the certificate, for each chunk and for a rollback, because all
// but the first transaction of a batch can arrive too early and fail. Part of it is held back for the endpoints that
// have not had their turn, and it grows slowly with time.
func (q *quota) left(now time.Time, chunks, sources int, poll time.Duration) int {
	reserved := reservedShare * max(min(sources-1, reservedTurns)-q.turns, 0)
	earned := int(now.Sub(q.began) / (quotaPolls * poll))

	return max((transactionsAtOnce-reserved)*(chunks+2)+earned-q.signed, 0)
}
