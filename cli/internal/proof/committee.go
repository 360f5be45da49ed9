package proof

import (
	"context"
	"fmt"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// CheckLeast refuses a proof that is not signed by the committee least or its successors.
func (p *Report) CheckLeast(f *network.File, least ledger.Committee) error {
	return refusedCommittee(p.epochs.Reach(f, least))
}

// CheckAtNode compares the signers with the changes of members that a node proves. A confirmation must
// be of the newest epoch, and a receipt must lie within its own. A node that does not answer changes nothing.
func (p *Report) CheckAtNode(ctx context.Context, node *client.Client, f *network.File) error {
	if p.receipt != nil {
		s := &client.IntentStatus{ID: *p.ID, Accepted: &client.Acceptance{Height: p.Height, Proof: p.receipt}}
		_, err := node.VerifyReceipt(ctx, f, s)
		return refusedCommittee(err)
	}

	newest, err := node.Committee(ctx, f)
	if err != nil {
		return err
	}
	return p.CheckLeast(f, newest)
}

func refusedCommittee(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: the proof does not count: %w", usererr.Check, err)
}
