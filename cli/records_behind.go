package cli

import (
	"context"
	"net/url"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A markReader notes whether a page has come from a node that is behind.
type markReader struct {
	node     historyReader
	isBehind bool
}

// History implements historyReader.
func (r *markReader) History(
	ctx context.Context, who intent.Key, filter url.Values, limit int, after string,
) (*client.History, error) {
	page, err := r.node.History(ctx, who, filter, limit, after)
	r.isBehind = r.isBehind || (err == nil && page.Behind)

	return page, err
}
