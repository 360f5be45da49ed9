package client

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// ErrUnproven means that an answer of a node does not prove what it tells. Ask another node.
var ErrUnproven = errors.New("the node does not prove it")

// Verify checks with the network file alone that the committee accepted the intent, and returns the header of its height. Compare the ID with the
// one that you asked for. Only the vault on Solana shows that the height is final.
func (s *IntentStatus) Verify(f *network.File) (*ledger.Header, error) {
	if s.Accepted == nil || len(s.Accepted.Proof) == 0 {
		return nil, fmt.Errorf("%s is %s: %w: the answer has no receipt", s.ID, s.State, ErrUnproven)
	}

	var r ledger.Receipt
	if err := json.Unmarshal(s.Accepted.Proof, &r); err != nil {
		return nil, fmt.Errorf("%s: %w: %w", s.ID, ErrUnproven, err)
	}
	h, err := r.Verify(f)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w: %w", s.ID, ErrUnproven, err)
	case r.ID != s.ID:
		return nil, fmt.Errorf("%s: %w: the receipt is of %s", s.ID, ErrUnproven, r.ID)
	case h.Height != s.Accepted.Height:
		return nil, fmt.Errorf("%s: %w: the receipt is of height %d, the answer tells %d",
			s.ID, ErrUnproven, h.Height, s.Accepted.Height)
	}
	return h, nil
}
