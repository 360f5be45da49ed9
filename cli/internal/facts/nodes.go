package facts

import (
	"context"
	"time"
)

const (
	// firstReadingLimit is how long one of several nodes may take for a history, before the next one is asked.
	firstReadingLimit = 10 * time.Second
	// limitGrowth lets a history that is long at every node be read after few attempts.
	limitGrowth = 8
)

// Update reads what the node lists beyond the last reading, and reports whether that has a payment from elsewhere.
// Among several nodes, none can hold it up with endless pages.
func (f *Facts) Update(ctx context.Context) (isForeign bool, _ error) {
	if !f.Node.HasOthers() {
		return f.update(ctx)
	}

	for limit := firstReadingLimit; ; limit *= limitGrowth {
		limited, cancel := context.WithTimeout(ctx, limit)
		found, err := f.update(limited)
		isSlow := err != nil && limited.Err() != nil && ctx.Err() == nil

		cancel()

		isForeign = isForeign || found
		if !isSlow {
			return isForeign, err
		}

		f.Node.PreferNext()
	}
}
