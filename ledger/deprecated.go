package ledger

import (
	"github.com/phantom-paradox/paradox/intent"
)

// These names keep programs compiling that were written against commit f02a454 (docs/upgrade.md).

// BatchCID is another name for [CID].
//
// Deprecated: Use [CID].
type BatchCID = CID

// Passage is another name for [BalanceChange].
//
// Deprecated: Use [BalanceChange].
type Passage = BalanceChange

// Pending is another name for [Skipped].
//
// Deprecated: Use [Skipped].
type Pending = Skipped

// Proposal is another name for [HeaderFields].
//
// Deprecated: Use [HeaderFields].
type Proposal = HeaderFields

// Taken is another name for [BundleRef].
//
// Deprecated: Use [BundleRef].
type Taken = BundleRef

// View is another name for [StateReader].
//
// Deprecated: Use [StateReader].
type View = StateReader

// ChunkEntry is the change of one entry.
//
// Deprecated: Use [Pair].
type ChunkEntry struct {
	Number uint32
	Amount uint64
}

// ParseBatchCID is another name for [ParseCID].
//
// Deprecated: Use [ParseCID].
func ParseBatchCID(s string) (CID, error) { return ParseCID(s) }

// OpenRequests is another name for [Opening.HasOpenRequests].
//
// Deprecated: Use [Opening.HasOpenRequests].
func (o *Opening) OpenRequests() (bool, error) { return o.HasOpenRequests() }

// Agrees is another name for [Result.CheckHeader].
//
// Deprecated: Use [Result.CheckHeader].
func (r *Result) Agrees(h *Header) error { return r.CheckHeader(h) }

// Passages is another name for [Result.BalanceChanges].
//
// Deprecated: Use [Result.BalanceChanges].
func (r *Result) Passages() ([]BalanceChange, error) { return r.BalanceChanges() }

// May is another name for [Session.Allows].
//
// Deprecated: Use [Session.Allows].
func (s *Session) May(a intent.Action) bool { return s.Allows(a) }

// Take is another name for [BundleRef.Add].
//
// Deprecated: Use [BundleRef.Add].
func (t *BundleRef) Take(i int) { t.Add(i) }

// Entries is another name for [StateReader.Accounts].
//
// Deprecated: Use [StateReader.Accounts].
func (v *StateReader) Entries(wallet intent.Key) ([]Entry, error) { return v.Accounts(wallet) }

// EntriesOf visits the entries of a mint by number until fn returns false.
//
// Deprecated: Use [StateReader.AllEntries].
func (v *StateReader) EntriesOf(mint intent.Key, fn func(Entry) bool) error {
	return v.eachEntry(append([]byte{kindEntry}, mint[:]...), fn)
}
