package paymenthistory

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

const (
	// memoryFile is the memory's name in the directory of the wallet's outbox.
	memoryFile = "accounted.json"
	// maxRemembered bounds the payments of a memory to as many as one reading of a history can have.
	maxRemembered = maxHistoryRows
)

// A memory records how far a home has accounted for its wallet, so that nodes may delete those heights.
type memory struct {
	progress

	// Payments are the settled ones that a node has listed and the outbox has not seen settled.
	Payments []paid.Payment `json:"payments,omitempty"`
	// Unproven has the ids of the payments whose receipts a node was asked for in vain.
	Unproven map[string]bool `json:"unproven,omitempty"`

	// absent reports whether the home has never stored a memory.
	absent bool
}

// hasOutcomes reports whether the memory was written by a release that keeps them.
func (m *memory) hasOutcomes() bool { return m.Outcomes != nil }

func (m *memory) outcome(id intent.ID) outcome { return m.Outcomes[id.String()] }

// readMemory reads the memory in a directory. A damaged one accounts for nothing.
func readMemory(dir string) (*memory, error) {
	text, err := os.ReadFile(filepath.Join(dir, memoryFile))
	if errors.Is(err, fs.ErrNotExist) {
		return &memory{absent: true}, nil
	}

	if err != nil {
		return nil, fmt.Errorf("reading what the home knows of the wallet: %w", err)
	}

	m := new(memory)
	if damaged := json.Unmarshal(text, m) != nil; damaged {
		m = new(memory)
	}

	return m, nil
}

func (m *memory) write(dir string) error { return writeJSON(filepath.Join(dir, memoryFile), m) }

func writeJSON(path string, value any) error {
	text, err := json.Marshal(value)
	if err == nil {
		err = atomicfile.Write(path, text, 0o600)
	}

	if err != nil {
		return fmt.Errorf("storing what the home knows of payments: %w", err)
	}

	return nil
}

// exchange adds to the facts the remembered payments of heights that the node lacks, and remembers
// those that the node lists. It returns the ones that are new or in doubt.
func (m *memory) exchange(f *Facts) (doubted []*paid.Payment) {
	outboxKnows := func(id intent.ID) bool { return f.own[id] != nil && f.own[id].State == client.Settled }

	// A node's unchecked version of a payment must not hide the outbox's.
	m.Payments = slices.DeleteFunc(m.Payments, func(x paid.Payment) bool {
		return outboxKnows(x.ID) && (!x.HasTermsOf(f.own[x.ID]) || m.Unproven[x.ID.String()])
	})

	kept := map[intent.ID]bool{}

	for k, x := range m.Payments {
		kept[x.ID] = true

		listed := f.listed[x.ID]
		if listed != nil && listed.State == client.Settled && m.reconcile(&m.Payments[k], listed) {
			doubted = append(doubted, listed)
		}

		if listed != nil && f.payee != nil && !m.Unproven[x.ID.String()] { // A payee's cache can lack the shares.
			listed.AddShares(x.KnownShares()...)
		}

		if listed == nil && f.lastMissing > 0 && x.Height <= f.lastMissing {
			f.listed[x.ID] = &x
			f.remembered[x.ID] = !m.Unproven[x.ID.String()]
		}
	}

	for id, e := range f.listed {
		if e.State == client.Settled && !outboxKnows(id) && !kept[id] {
			m.Payments = append(m.Payments, *e)
			doubted = append(doubted, e)
		}
	}

	return doubted
}

// reconcile reports whether a receipt must decide between a remembered payment and a node's version of it. Only one
// without a memo changes on the node's word, since the memory has taken it unchecked.
func (m *memory) reconcile(kept, listed *paid.Payment) (needsReceipt bool) {
	switch {
	case kept.Memo != "":
		return m.Unproven[kept.ID.String()] || (listed.IsSplit() && !kept.HasTermsOf(listed))
	case listed.Memo != "":
		*kept = *listed
		return true
	default:
		kept.Height = min(kept.Height, listed.Height) // One that is too high would hide it once it is deleted.
		return false
	}
}

// trim bounds the number of payments. The newest with receipts stay, and then those that the home has known longest,
// so that invented payments displace no others.
func (m *memory) trim(limit int) {
	if len(m.Payments) <= limit {
		return
	}

	var proven, others []paid.Payment

	for _, p := range m.Payments {
		if p.Memo != "" && !m.Unproven[p.ID.String()] {
			proven = append(proven, p)
		} else {
			others = append(others, p)
		}
	}

	slices.SortFunc(proven, func(a, b paid.Payment) int { return cmp.Compare(b.Height, a.Height) })

	all := slices.Concat(proven, others)
	m.Payments = all[:limit]

	for _, p := range all[limit:] {
		delete(m.Unproven, p.ID.String())
	}
}
