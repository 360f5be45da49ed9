// Package txform decodes what Solana's endpoints show of transactions. It reads only the fields that following the
// vault needs, so that the others can change. solana-go fails a whole answer for any field of a new form.
package txform

import (
	"encoding/json"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/txid"
)

// A List is the answer to getSignaturesForAddress.
type List []Entry

// UnmarshalJSON uses the standard decoder, which also passes an entry that is null to Entry.UnmarshalJSON.
func (l *List) UnmarshalJSON(text []byte) error { return json.Unmarshal(text, (*[]Entry)(l)) }

// An Entry is an element of a List.
type Entry struct {
	ID txid.ID
	// Slot is 0 unless HasSlot is set.
	Slot    uint64
	HasSlot bool
	// Time is that of the block in unix seconds, or 0.
	Time   int64
	Failed bool
}

// EntryOf converts an entry that solana-go has decoded.
func EntryOf(s *rpc.TransactionSignature) Entry {
	if s == nil || s.Signature.IsZero() {
		return Entry{ID: txid.Unreadable(nil)}
	}

	e := Entry{ID: txid.OfKey(s.Signature), Slot: s.Slot, HasSlot: true, Failed: s.Err != nil}
	if s.BlockTime != nil {
		e.Time = int64(*s.BlockTime)
	}

	return e
}

// IsBefore reports whether the transaction is known to be in an earlier slot.
func (e *Entry) IsBefore(slot uint64) bool { return e.HasSlot && e.Slot < slot }

// UnmarshalJSON never fails, so that one entry cannot lose its page. What it cannot read stays unknown.
func (e *Entry) UnmarshalJSON(text []byte) error {
	var shown struct {
		Signature string
		Slot      json.RawMessage
		BlockTime int64
		Err       any
	}

	_ = json.Unmarshal(text, &shown) // It skips a field of another type, and decodes the others.
	*e = Entry{ID: txid.Parse(shown.Signature), Time: shown.BlockTime, Failed: shown.Err != nil}
	e.Slot, e.HasSlot = wholeNumber(shown.Slot)

	if !e.ID.IsReadable() {
		e.ID = txid.Unreadable(text)
	}

	return nil
}

// wholeNumber returns a JSON value that is one, and false for any other.
func wholeNumber(text json.RawMessage) (uint64, bool) {
	var n *uint64
	if json.Unmarshal(text, &n) != nil || n == nil {
		return 0, false
	}

	return *n, true
}
