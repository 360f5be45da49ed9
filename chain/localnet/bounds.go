package localnet

import (
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/localnet/bank"
)

// Bounds limit the memory and the disk of a ledger, in bytes. The zero value sets no limits.
type Bounds struct {
	// Accounts bounds all accounts together. A transaction that would exceed it is refused.
	Accounts int
	// History bounds the remembered transactions, with the accounts that they wrote. Older ones are
	// forgotten. Those whose blockhash may still be valid are kept, up to twice this size.
	History int
}

const (
	// maxBoundedAccount is the largest account of a bounded ledger. A full page of the vault has 110,640 bytes.
	maxBoundedAccount = 128 << 10
	// accountOverhead and recordOverhead estimate what the ledger's maps and structs add to the bytes.
	accountOverhead = 256
	recordOverhead  = 2 << 10
	// decodedFactor estimates how much larger than its bytes a decoded and executed transaction is.
	decodedFactor = 4
)

// bounded reports whether the ledger has bounds.
func (b *ledger) bounded() bool { return b.bounds != Bounds{} }

// sizeOf returns what an account counts towards Bounds.Accounts.
func sizeOf(a *bank.Account) int {
	if a == nil {
		return 0
	}
	return accountOverhead + len(a.Data)
}

// weightOf returns what an executed transaction counts towards Bounds.History.
func weightOf(raw []byte, res *bank.Result) int {
	weight := recordOverhead + decodedFactor*len(raw)
	for _, a := range res.Writes {
		weight += accountOverhead + sizeOf(a)
	}

	for _, line := range res.Logs {
		weight += len(line)
	}
	return weight
}

// refused returns the error for a call that is beyond a limit.
func refused(format string, args ...any) error {
	return &rpcError{Code: codeInvalid, Message: fmt.Sprintf(format, args...)}
}

// admit returns an error if an executed transaction does not fit the bounds. from is nil unless a
// stranger sent it. Strangers stop earlier, so that the ledger's owner can still settle and give funds.
func (b *ledger) admit(res *bank.Result, from *stranger) error {
	if !b.bounded() {
		return nil
	}

	growth := 0
	for k, a := range res.Writes {
		more := sizeOf(a) - sizeOf(b.latest(k))
		if more > 0 && len(a.Data) > maxBoundedAccount {
			return refused("an account of this chain has at most %d bytes", maxBoundedAccount)
		}

		growth += more
	}

	most := Bounds{Accounts: b.bounds.Accounts, History: 2 * b.bounds.History}
	if from != nil {
		most = Bounds{Accounts: most.Accounts / 4 * 3, History: most.History / 4 * 3}
	}

	switch {
	case growth > 0 && b.size+growth > most.Accounts:
		return refused("this chain is full: it has no room for more accounts")
	case b.weight > most.History:
		return refused("this chain is busy; try again in a minute")
	}
	return from.grow(growth)
}

// forget drops the oldest blocks until the history fits its bound. It keeps those that a commitment
// can still show, and those whose transactions could otherwise be sent a second time.
func (b *ledger) forget() {
	keep := max(b.window, maxLag+maxStale)
	for b.bounded() && b.weight > b.bounds.History && b.order[0].slot+keep < b.slot {
		b.floor = b.order[0].slot + 1
		for len(b.order) > 0 && b.order[0].slot < b.floor {
			b.retire(b.order[0])
			b.order = b.order[1:]
		}
	}
}

// retire moves what the oldest transaction wrote into the base, and frees the rest.
func (b *ledger) retire(r *record) {
	b.prune(r)
	b.weight -= weightOf(r.raw, r.res)

	for k, a := range r.res.Writes {
		b.base[k] = a
		if a == nil {
			delete(b.base, k)
		}
		b.trim(k, r.slot)
	}

	*r = record{} // The arrays behind order and byKey still point to it.
}

// trim drops the versions of an account that were replaced by a slot, and the account if it is gone.
func (b *ledger) trim(k solana.PublicKey, slot uint64) {
	vs := b.versions[k]
	for len(vs) > 0 {
		replaced := len(vs) > 1 && vs[1].slot <= slot
		gone := vs[0].acc == nil && vs[0].slot <= slot
		if !replaced && !gone {
			break
		}

		vs = vs[1:]
	}

	b.versions[k] = slices.Clone(vs)
	if len(vs) == 0 {
		delete(b.versions, k)
	}
}
