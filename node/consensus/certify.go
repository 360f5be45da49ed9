package consensus

import (
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
)

// Certify checks the certificate of the height after base as a node that catches up checks a peer's: against shown,
// the vault's event that settled the height, and against the members. It returns the request that re-executes the
// batch, whose Previous the caller sets.
func Certify(
	v Vault, network intent.Hash, base *ledger.State, shown *ledger.Event, cert *ledger.Certificate,
) (*batch.VerificationRequest, error) {
	q, err := newCatchUp(catchUpConfig{Vault: v, Network: network}).certify(base, shown, cert)
	if err != nil {
		return nil, err
	}

	return &q.request, nil
}
