package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/cometbft/cometbft/crypto/ed25519"
)

// The offsets of a payment's fields. It has 250 bytes, a little less than one of Paradox.
const (
	payeeAt      = ed25519.PubKeySize
	amountAt     = payeeAt + ed25519.PubKeySize
	nonceAt      = amountAt + 8
	memoAt       = nonceAt + 8
	signatureAt  = paymentBytes - ed25519.SignatureSize
	paymentBytes = 250
)

// A key is the public key of a wallet.
type key [ed25519.PubKeySize]byte

// A payment moves an amount between two wallets. The payer uses each nonce once.
type payment struct {
	from, to      key
	amount, nonce uint64
}

// parse reads a transaction, and reports whether it has the length of a payment. It does not verify it.
func parse(tx []byte) (payment, bool) {
	if len(tx) != paymentBytes {
		return payment{}, false
	}
	return payment{
		from: key(tx), to: key(tx[payeeAt:]),
		amount: binary.BigEndian.Uint64(tx[amountAt:]), nonce: binary.BigEndian.Uint64(tx[nonceAt:]),
	}, true
}

// sign returns the transaction of a payment. A memo fills it up.
func (p payment) sign(payer ed25519.PrivKey) ([]byte, error) {
	tx := slices.Concat(p.from[:], p.to[:])
	tx = binary.BigEndian.AppendUint64(tx, p.amount)
	tx = binary.BigEndian.AppendUint64(tx, p.nonce)
	memo := sha256.Sum256(tx)
	tx = append(tx, bytes.Repeat(memo[:], 4)[:signatureAt-memoAt]...)

	signature, err := payer.Sign(tx)
	return append(tx, signature...), err
}

// verify reports whether the payer has signed a transaction that parse accepts.
func verify(tx []byte) bool {
	return ed25519.PubKey(tx[:payeeAt]).VerifySignature(tx[:signatureAt], tx[signatureAt:])
}
