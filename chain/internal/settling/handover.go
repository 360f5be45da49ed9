package settling

import (
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/chain/routine"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
)

// A transaction can outlive the turn in which it was built, and a lying endpoint can exploit that in two ways. It can
// hide the expiry of its predecessor's transaction, so that the price never rises. And it can leave its successor a
// transaction with a false blockhash, whose expiry takes longer than that endpoint's turn.

// youngBlockhash is for how long an honest endpoint may not know a blockhash, because it lags or simulates at
// finalized.
const youngBlockhash = 30 * time.Second

// isLate reports whether a transaction is in no block after half a turn.
func (t *sent) isLate(now time.Time, poll time.Duration) bool {
	return !t.landed && now.Sub(t.signed) >= turnPolls*poll/2
}

// handOver notes the transactions that are under way at the end of a turn. If the step of a late one has to be signed
// again, sendAll counts that as an expiry, whatever the next endpoint has said.
func (j *Job) handOver(now time.Time, poll time.Duration) {
	for i := range j.sent {
		t := &j.sent[i]
		t.inherited = true

		if t.isLate(now, poll) && !slices.Contains(j.stuck, t.What) {
			j.stuck = append(j.stuck, t.What)
		}
	}
}

// checkBlockhashes has the present endpoint simulate the late transactions of earlier turns. One whose blockhash is
// unknown expires at the next poll, unless its status then shows that it has landed.
func (m *Machine) checkBlockhashes(sc *routine.Scope, j *Job) {
	asking := sc.WithTimeout(spreadWait)

	for i := range j.sent {
		t := &j.sent[i]
		if !t.inherited || !t.isLate(sc.Now(), m.cfg.Poll) || sc.Since(t.signed) < youngBlockhash {
			continue
		}

		if _, err := routine.Ask[any](asking, Send{Via: m.pool(), Raw: t.Raw}); isUnknownBlockhash(err) {
			t.Valid = 0
		}
	}
}

// isUnknownBlockhash reports whether a simulation has failed for its blockhash. Solana has no code for that: the name
// is in the error's data, and the sentence in its message.
func isUnknownBlockhash(err error) bool {
	return endpoints.IsRejection(err) &&
		(strings.Contains(err.Error(), "BlockhashNotFound") || strings.Contains(err.Error(), "Blockhash not found"))
}
