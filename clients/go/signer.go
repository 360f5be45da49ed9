package client

import (
	"cmp"
	"crypto/ed25519"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
)

// A Signer signs texts with an Ed25519 key that can be outside the process, for example in an HSM. Signer of
// chain/wallet is its counterpart for transactions.
type Signer interface {
	// Address returns the key's address.
	Address() intent.Key
	// SignText signs a text as it is, or as an off-chain message of version 1. It must limit its own time.
	SignText(text string) (intent.Signature, error)
}

// A KeySigner is the [Signer] of a private key.
type KeySigner ed25519.PrivateKey

// Address implements [Signer].
func (k KeySigner) Address() intent.Key { return intent.Key(k[ed25519.SeedSize:]) }

// SignText implements [Signer].
func (k KeySigner) SignText(text string) (intent.Signature, error) {
	return intent.Signature(ed25519.Sign(ed25519.PrivateKey(k), []byte(text))), nil
}

// SignText returns a signer's signature of a text, once it has verified it.
func SignText(s Signer, text string) (intent.Signature, error) {
	sig, err := s.SignText(text)
	if err == nil && !intent.HasSigned(s.Address(), []byte(text), sig) {
		return intent.Signature{}, fmt.Errorf("the signature of %s over the text does not verify", s.Address())
	}

	return sig, err
}

// SignIntent is [intent.Sign] for a signer. It verifies the signature, and takes the form in which it holds.
func SignIntent(s Signer, n *intent.Network, i intent.Intent) (*intent.Signed, error) {
	if key, ok := s.(KeySigner); ok {
		return intent.Sign(ed25519.PrivateKey(key), n, i)
	}

	if s.Address() != i.SigningKey() {
		return nil, intent.ErrWrongSigner
	}

	i.Network = cmp.Or(i.Network, n.Hash)

	return signBy(n, &i, func(text string) (intent.Signature, error) { return SignText(s, text) })
}
