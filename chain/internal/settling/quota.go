package settling

import (
	"time"
)

// An endpoint can reject a transaction or call it expired, keep it, and have it executed later, at the price that it
// has named itself. So each transaction that is signed may cost its fee, and their number has a bound.

// quotaPolls is how many polls add one transaction to a job's quota.
const quotaPolls = 4

// A quota bounds the transactions that are signed for a job since the settler has got it.
type quota struct {
	began  time.Time
	signed int
}

// left returns how many more transactions can be signed now for a height of some chunks. At the start that is a full
// batch for the certificate, for each chunk and for a drop, since all but the first of a batch can come too soon.
func (q *quota) left(now time.Time, chunks int, poll time.Duration) int {
	earned := int(now.Sub(q.began) / (quotaPolls * poll))

	return max(transactionsAtOnce*(chunks+2)+earned-q.signed, 0)
}
