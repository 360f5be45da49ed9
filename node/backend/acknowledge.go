package backend

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/wire"
)

// This file has every call that acknowledges what it stores, whether it arrives over HTTP or on a libp2p stream.

// errMoved lets a client try again, or at another node. What it has sent may be in the move file all the same.
var errMoved = fmt.Errorf("%w: it has moved to another home", wire.ErrNotReady)

// Submit passes intents to admission.
func (be *Backend) Submit(ctx context.Context, list []*intent.Signed) ([]outcome.Verdict, error) {
	return acknowledge(be, func() ([]outcome.Verdict, error) { return be.submit(ctx, list) })
}

// Approve records an operator's approval of a change of members, or of an amendment.
func (be *Backend) Approve(ctx context.Context, data []byte) (*wire.Approved, error) {
	return acknowledge(be, func() (*wire.Approved, error) { return be.approve(ctx, data) })
}

// NameSuccessor records an operator's statement on the successor.
func (be *Backend) NameSuccessor(_ context.Context, data []byte) (*wire.Stated, error) {
	return acknowledge(be, func() (*wire.Stated, error) { return be.nameSuccessor(data) })
}

// acknowledge returns the answer of a durable write only if a move file is sure to contain that write. The file shows
// the database at a moment after the node has retired, so it has every write that ended before.
func acknowledge[T any](be *Backend, write func() (T, error)) (none T, _ error) {
	if be.IsRetired() {
		return none, errMoved
	}

	answer, err := write()

	if be.IsRetired() {
		return none, errMoved
	}

	return answer, err
}
