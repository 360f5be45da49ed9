package paymenthistory

import (
	"context"
	"slices"
	"time"
)

// A request that one node does not answer goes to the next. So a reading is the word of every node that has served a
// page of it, whichever is preferred at its end. Any of them can have hidden a payment.

// noteLister notes the node that has just served a page.
func (f *Facts) noteLister() {
	if node := f.Node.Address(); !slices.Contains(f.listers, node) {
		f.listers = append(f.listers, node)
	}
}

// PreferLister turns the client back to the node that has served the first page, if any has.
func (f *Facts) PreferLister() {
	if f != nil && len(f.listers) > 0 {
		f.prefer(f.listers[0])
	}
}

// unseconded returns the listers that another reading also rests on, or all if that is nil.
func (f *Facts) unseconded(other *Facts) []string {
	return slices.DeleteFunc(slices.Clone(f.listers), func(node string) bool {
		return other != nil && !slices.Contains(other.listers, node)
	})
}

// CheckSeconded returns an error if another reading is nil or rests on one of the same nodes, while a further node has
// been up but slow since a time.
func (f *Facts) CheckSeconded(ctx context.Context, other *Facts, since time.Time) error {
	defer f.prefer(f.Node.Address())

	for _, node := range f.unseconded(other) {
		f.prefer(node)

		if err := f.Node.CheckAlone(ctx, since); err != nil {
			return err
		}
	}

	return nil
}
