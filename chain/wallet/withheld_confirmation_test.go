package wallet

import (
	"testing"

	"github.com/gagliardetto/solana-go/rpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
)

func TestAWithheldConfirmationNeverTurnsIntoAnExpiry(t *testing.T) {
	c := &Client{cfg: Config{Commitment: rpc.CommitmentConfirmed}}
	withheld := &rpc.SignatureStatusesResult{
		ConfirmationStatus: rpc.ConfirmationStatusProcessed, Confirmations: new(endpoints.WithheldConfirmations),
	}

	left, _, err := c.sift(t.Context(), []underWay{{}}, sighting{statuses: []*rpc.SignatureStatusesResult{withheld}})
	if err != nil || len(left) != 1 || !left[0].seen {
		t.Errorf("got %+v and %v, want a transaction that is under way and has been seen", left, err)
	}
}
