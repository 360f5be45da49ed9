package main

import (
	"bytes"
	"encoding/binary"
)

// nonceWindow is how far nonces can be out of order. Lists overtake each other, as they do in Paradox.
const nonceWindow = 1024

// An account has used all nonces below base, and those of the window from base on whose bits are set.
type account struct {
	balance, base uint64
	used          [nonceWindow / 8]byte
}

func (a *account) has(nonce uint64) bool { return a.used[nonce%nonceWindow/8]&(1<<(nonce%8)) != 0 }

func (a *account) flip(nonce uint64) { a.used[nonce%nonceWindow/8] ^= 1 << (nonce % 8) }

// allows reports whether the account has the funds for a payment, and has not used its nonce.
func (a *account) allows(p payment) bool {
	return p.nonce >= a.base && p.nonce-a.base < nonceWindow && !a.has(p.nonce) && p.amount <= a.balance
}

// debit takes the amount and the nonce of a payment that the account allows.
func (a *account) debit(p payment) {
	a.balance -= p.amount
	a.flip(p.nonce)

	for a.has(a.base) {
		a.flip(a.base)
		a.base++
	}
}

func (a *account) encode() []byte {
	b := binary.BigEndian.AppendUint64(nil, a.balance)
	b = binary.BigEndian.AppendUint64(b, a.base)
	return append(b, bytes.TrimRight(a.used[:], "\x00")...)
}
