package batch

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// A Proposal is a header whose batch this node has executed, or is about to propose. That of a slice
// has only Body, Digest, Intents and Union.
type Proposal struct {
	Header  *ledger.Header
	Body    []byte
	Digest  intent.Hash
	Result  *ledger.Result
	Root    *ledger.BatchRoot
	Intents []ledger.BatchIntent // in batch order

	// Union ends with the proposed slice. It is nil for a header.
	Union *ledger.Union
}

// IDs returns the ids of the proposal's intents, sorted.
func (p *Proposal) IDs() []intent.ID {
	if p.Union != nil {
		return p.Union.AddedIDs()
	}
	return p.Result.Accepted
}

// Blocks returns the CIDs of the batch: its root, then its bundles. A slice has only bundles.
func (p *Proposal) Blocks() []ledger.CID {
	if p.Union != nil {
		return appendBundles(nil, p.Union.Newest().Bundles)
	}
	return appendBundles([]ledger.CID{p.Header.Batch}, p.Root.Bundles)
}

func appendBundles(out []ledger.CID, refs []ledger.BundleRef) []ledger.CID {
	for _, b := range refs {
		out = append(out, b.Bundle)
	}
	return out
}

// BundleRefs returns the places of the batch's intents in its bundles, in batch order.
func (p *Proposal) BundleRefs() []mempool.Ref {
	out := make([]mempool.Ref, 0, len(p.Intents))
	for _, b := range p.Root.Bundles {
		for _, i := range b.Indexes() {
			out = append(out, mempool.Ref{Bundle: b.Bundle, Index: i})
		}
	}
	return out
}

// LeafOrder returns the positions in Intents in the order of the outcome's leaves, which is that of Result.Accepted.
func (p *Proposal) LeafOrder() []int {
	order := make([]int, len(p.Intents))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return bytes.Compare(p.Intents[a].ID[:], p.Intents[b].ID[:]) })
	return order
}

// PinOwner returns the owner under whose name a height's blocks are pinned.
func PinOwner(height uint64) string { return fmt.Sprintf("batch/%d", height) }
