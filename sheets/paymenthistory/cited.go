package paymenthistory

import (
	"context"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// Cite notes a payment on which a decision rests.
func (f *Facts) Cite(id intent.ID) { f.cited = append(f.cited, id) }

// AddCited adds the settled payments that earlier readings have cited, if receipts prove them. It does so only if a
// node is read for the second time, because that node could otherwise hide a payment by agreeing with itself.
func (f *Facts) AddCited(ctx context.Context, earlier []*Facts) {
	earlier = slices.DeleteFunc(slices.Clone(earlier), func(other *Facts) bool { return other == nil })
	if !slices.ContainsFunc(earlier, func(other *Facts) bool { return len(f.unseconded(other)) > 0 }) {
		return
	}

	for _, other := range earlier {
		hidden := slices.DeleteFunc(slices.Clone(other.cited), func(id intent.ID) bool {
			p := other.Payment(id)
			return p == nil || p.State != client.Settled || f.hasSettled(p)
		})

		for id, proven := range f.Node.Prove(ctx, f.Network, hidden) {
			if other.isAsListed(id, proven) {
				f.listed[id] = other.Payment(id)
			}
		}
	}
}
