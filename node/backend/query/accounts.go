package query

import (
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
)

// The state forgets an entry that is closed. What moved in it still belongs to its owner's history and statements.

// A pastAccount is an entry that was a wallet's account of its mint: the lowest that it had open.
type pastAccount struct {
	ledger.Tenure
	since uint64 // the event from which on it was
}

// accountsOf returns the accounts that a wallet had in a mint, one after the other. all has the entries that were opened for it, the oldest first.
func accountsOf(all []ledger.Tenure, mint intent.Key) []pastAccount {
	var out []pastAccount
	end := uint64(0) // of the account before
	for _, t := range all {
		if t.Mint != mint || t.Closed != 0 && t.Closed < end {
			continue
		}
		out = append(out, pastAccount{t, max(t.Opened, end)})
		if t.Closed == 0 {
			break
		}
		end = t.Closed
	}
	return out
}

// balances tells what a wallet had at each settled height.
type balances struct {
	rd       *Reader
	state    *ledger.StateReader // the last settled one
	accounts map[intent.Key][]pastAccount
	headers  map[uint64]*ledger.Header
	known    map[balanceAt]balance
}

// balanceAt names a balance.
type balanceAt struct {
	mint   intent.Key
	height uint64
}

// A balance is the change of a wallet's balance by a height, and the number of the account's entry. has is false if the wallet had none.
type balance struct {
	records.BalanceChange
	entry uint32
	has   bool
}

func (rd *Reader) balances(state *ledger.StateReader, tenures []ledger.Tenure) *balances {
	b := &balances{rd: rd, state: state, accounts: map[intent.Key][]pastAccount{}, headers: map[uint64]*ledger.Header{},
		known: map[balanceAt]balance{}}
	for _, m := range rd.File.Mints {
		b.accounts[m.Mint] = accountsOf(tenures, m.Mint)
	}
	return b
}

// header returns the header of a settled height, or nil if this node does not have it.
func (b *balances) header(height uint64) *ledger.Header {
	if header, ok := b.headers[height]; ok {
		return header
	}
	var header *ledger.Header
	if cert, err := b.rd.Records.Certificate(height); err == nil && cert != nil {
		header, _ = ledger.ParseHeader(cert.Body) // nil: as if it were not there
	}
	b.headers[height] = header
	return header
}

// at returns the change of the wallet's balance of a mint by a settled height. If an account was closed in the height, the next one's counts too.
func (b *balances) at(mint intent.Key, height uint64) (balance, error) {
	at := balanceAt{mint, height}
	if sum, ok := b.known[at]; ok {
		return sum, nil
	}
	from, to := uint64(0), b.state.Cut().Number
	if h := b.header(height - 1); h != nil {
		from = h.Cut.Number
	}
	if h := b.header(height); h != nil {
		to = h.Cut.Number
	}

	var sum balance
	for _, a := range b.accounts[mint] {
		if a.since > to || a.Closed != 0 && a.Closed <= from {
			continue
		}
		e, _, err := b.state.Entry(mint, a.Entry) // without a balance, if it is closed
		if err != nil {
			return sum, fmt.Errorf("reading entry %d of %s: %w", a.Entry, mint, err)
		}
		x, err := b.rd.Records.Balance(mint, a.Entry, height, e.Balance)
		if err != nil {
			return sum, err
		}

		sum.entry, sum.has = a.Entry, true
		sum.Opening, sum.Closing = sum.Opening+x.Opening, sum.Closing+x.Closing
		sum.Deposited, sum.Withdrawn, sum.Earned = sum.Deposited.Add(x.Deposited), sum.Withdrawn.Add(x.Withdrawn), sum.Earned.Add(x.Earned)
	}
	b.known[at] = sum
	return sum, nil
}
