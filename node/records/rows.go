package records

import (
	"bytes"
	"encoding/binary"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/node/outcome"
)

// The sizes of the tables' rows and of their fields, in bytes.
const (
	idSize       = len(intent.ID{})
	keySize      = len(intent.Key{})
	cidSize      = 36
	entryKeySize = keySize + 4

	outcomeRowSize = idSize + 8 + 4 + cidSize  // id, received, place, bundle; the position is the leaf's index
	walletRowSize  = keySize + 4               // wallet, the leaf's index
	balanceRowSize = entryKeySize + 2*8 + 3*16 // mint, entry, opening, closing, deposited, withdrawn, earned
)

// fitsRow reports whether a row of a table can hold an outcome.
func (o *IntentOutcome) fitsRow() bool {
	return o.State == outcome.Settled && o.Code == "" && o.Wire == nil && len(o.Bundle) == cidSize
}

func appendOutcomeRow(rows []byte, id intent.ID, o *IntentOutcome) []byte {
	rows = binary.BigEndian.AppendUint64(append(rows, id[:]...), uint64(o.Received))
	return append(binary.BigEndian.AppendUint32(rows, o.Place), o.Bundle...)
}

func parseOutcomeRow(row []byte, height uint64, index uint32) IntentOutcome {
	return IntentOutcome{
		State: outcome.Settled, Height: height, Index: index,
		Received: int64(binary.BigEndian.Uint64(row[idSize:])),
		Place:    binary.BigEndian.Uint32(row[idSize+8:]),
		Bundle:   bytes.Clone(row[idSize+12:]),
	}
}

func appendEntryKey(key []byte, mint intent.Key, entry uint32) []byte {
	return binary.BigEndian.AppendUint32(append(key, mint[:]...), entry)
}

func appendBalanceRow(rows []byte, b *ledger.BalanceChange) []byte {
	rows = appendEntryKey(rows, b.Mint, b.Entry)
	rows = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(rows, b.Opening), b.Closing)

	for _, n := range [...]netting.Int128{b.Deposited, b.Withdrawn, b.Earned} {
		rows = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(rows, uint64(n.Hi)), n.Lo)
	}
	return rows
}

func parseBalanceRow(row []byte) *BalanceChange {
	word := func(n int) uint64 { return binary.BigEndian.Uint64(row[entryKeySize+8*n:]) }
	wide := func(n int) netting.Int128 { return netting.Int128{Hi: int64(word(n)), Lo: word(n + 1)} }
	return &BalanceChange{Opening: word(0), Closing: word(1), Deposited: wide(2), Withdrawn: wide(4), Earned: wide(6)}
}
