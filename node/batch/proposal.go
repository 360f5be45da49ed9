package batch

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// A Proposal is a header whose batch this node has executed, or is about to propose.
type Proposal struct {
	Header  *ledger.Header
	Body    []byte
	Digest  intent.Hash
	Result  *ledger.Result
	Root    *ledger.BatchRoot
	Intents []ledger.BatchIntent // in batch order
}

// Blocks returns the CIDs of the batch: its root, then its bundles.
func (p *Proposal) Blocks() []ledger.CID {
	out := []ledger.CID{p.Header.Batch}
	for _, b := range p.Root.Bundles {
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
