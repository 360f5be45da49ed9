package wallet

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

// A Signer signs with an Ed25519 key that can be outside the process, for example in an HSM. [solana.PrivateKey] is
// one. The methods of [Client] whose names end in By take signers, and verify each signature before they send it.
//
// An external signer may ask a person or a hardware wallet. So it gets one transaction at a time, in the legacy format
// if that fits, and few copies in a race.
type Signer interface {
	// PublicKey returns the key's address.
	PublicKey() solana.PublicKey
	// Sign signs the bytes as they are. It must limit its own time.
	Sign(message []byte) (solana.Signature, error)
}

// ErrBadSignature means that a signer has returned a signature that does not verify.
var ErrBadSignature = errors.New("the signer's signature does not verify")

// IsExternal reports whether a signer is anything but a [solana.PrivateKey].
func IsExternal(s Signer) bool {
	_, isKey := s.(solana.PrivateKey)
	return s != nil && !isKey
}

// all returns the unit's payer and its other signers.
func (u *unit) all() []Signer { return append([]Signer{u.payer}, u.signers...) }

func (u *unit) isExternal() bool { return slices.ContainsFunc(u.all(), IsExternal) }

// fitsLegacy reports whether instructions fit a legacy transaction with any budget.
func fitsLegacy(payer solana.PublicKey, ixs []solana.Instruction) bool {
	raw, err := legacyBytes(solana.Hash{}, payer, budget{units: 1, fee: 1}, ixs)
	return err == nil && len(raw) <= maxTransaction
}

// addSignatures asks each signer that a transaction needs once.
func (u *unit) addSignatures(tx *solana.Transaction) error {
	message, err := tx.Message.MarshalBinary()
	if err != nil {
		return err
	}

	signers := u.all()
	tx.Signatures = make([]solana.Signature, tx.Message.Header.NumRequiredSignatures)

	for i, key := range tx.Message.AccountKeys[:len(tx.Signatures)] {
		at := slices.IndexFunc(signers, func(s Signer) bool { return s.PublicKey() == key })
		if at < 0 {
			return fmt.Errorf("it needs the key of %s", key)
		}

		tx.Signatures[i], err = signVerified(signers[at], message)
		if err != nil {
			return err
		}
	}

	return nil
}

func signVerified(s Signer, message []byte) (solana.Signature, error) {
	sig, err := s.Sign(slices.Clone(message))
	if err != nil || !IsExternal(s) {
		return sig, err
	}

	if key := s.PublicKey(); !intent.VerifySignature(intent.Key(key), message, intent.Signature(sig)) {
		return sig, fmt.Errorf("%w: it is not that of %s over the transaction", ErrBadSignature, key)
	}

	return sig, nil
}
