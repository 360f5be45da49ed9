// Package outcome has the states of an intent, and the verdict on a submitted one. Admission, the
// records and the API share these types.
package outcome

import (
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
)

// A State is the state of an intent, as the API shows it and the records store it.
type State = lifecycle.State

// The states of an intent.
const (
	Pending  = lifecycle.Pending  // in the pool, not accepted by a height yet
	Accepted = lifecycle.Accepted // accepted by a decided height, which the chain may still undo
	Settled  = lifecycle.Settled  // accepted by a settled height
	Dropped  = lifecycle.Dropped  // no height can accept it any more
)

// A Verdict is the answer to a submitted intent. ID is nil if the intent has no text. Err is nil if the intent is pooled or already known;
// State is empty if it is refused. Waits is the reason why a pooled intent cannot be settled with the wallet's present balance, or nil, and
// BlockedBy the intent of the same wallet that is to blame, if it is another one.
type Verdict struct {
	ID        *intent.ID
	State     State
	Err       *intent.Error
	Waits     *intent.Error
	BlockedBy *intent.ID
}
