package client

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// ErrUnproven means that an answer of a node does not prove what it tells. Ask another node.
var ErrUnproven = errors.New("the node does not prove it")

// Verify checks with the network file alone that the committee accepted the intent, and returns the header of its height. Compare the ID with the
// one that you asked for. Only the vault on Solana shows that the height is final. Every past committee
// passes; [Client.VerifyReceipt] knows which have ended.
func (s *IntentStatus) Verify(f *network.File) (*ledger.Header, error) {
	_, h, err := s.receipt(f, new(committees), ledger.Committee{})
	return h, err
}

// receipt returns the verified receipt of a status, and its header.
func (s *IntentStatus) receipt(
	f *network.File, k *committees, least ledger.Committee,
) (*ledger.Receipt, *ledger.Header, error) {
	s = s.Latest()
	if err := s.CheckReadableBy(f.Intents()); err != nil {
		return nil, nil, err
	}
	if s.Accepted == nil || len(s.Accepted.Proof) == 0 {
		return nil, nil, fmt.Errorf("%s is %s: %w: the answer has no receipt", s.ID, s.State, ErrUnproven)
	}

	r := new(ledger.Receipt)
	if err := k.known.Load().Decode(s.Accepted.Proof, r, &r.Epochs); err != nil {
		return nil, nil, s.unproven(err)
	}

	signers, err := k.verifier.Verify(f, r.Epochs)
	if err != nil {
		return nil, nil, s.unproven(err)
	}

	h, err := k.certificates.Receipt(f, r, signers)
	err = cmp.Or(err, r.Epochs.Reach(f, least))
	switch {
	case err != nil:
	case r.ID != s.ID:
		err = fmt.Errorf("the receipt is of %s", r.ID)
	case h.Height != s.Accepted.Height:
		err = fmt.Errorf("the receipt is of height %d, the answer tells %d", h.Height, s.Accepted.Height)
	case s.Accepted.Batch != "" && s.Accepted.Batch != h.Batch.String():
		err = fmt.Errorf("the receipt is of batch %s, and the answer names another", h.Batch)
	case s.Accepted.Time != 0 && s.Accepted.Time != h.Time:
		err = fmt.Errorf("accepted.time is %d, and the receipt has %d", s.Accepted.Time, h.Time)
	case s.Accepted.View != 0 && s.Accepted.View != r.Certificate.View:
		err = fmt.Errorf("accepted.view is %d, and the receipt has %d", s.Accepted.View, r.Certificate.View)
	default:
		return r, h, nil
	}
	return nil, nil, s.unproven(err)
}

// unproven marks the fault of a status's proof as ErrUnproven, unless its intent is unreadable. It returns nil for nil.
func (s *IntentStatus) unproven(fault error) error {
	if fault == nil {
		return nil
	}
	if err := s.CheckReadable(); err != nil {
		return err
	}
	return fmt.Errorf("%s: %w: %w", s.ID, ErrUnproven, fault)
}
