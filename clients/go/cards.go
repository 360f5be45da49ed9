package client

import (
	"context"
	"net/url"

	"github.com/phantom-paradox/paradox/wire"
)

// Cards returns what the catalogues of the node that answered last say about 1 to 50 items. The answer is a hint, so
// it asks no other node, and does not wait for a rate limit.
func (c *Client) Cards(ctx context.Context, items []string) (*wire.Cards, error) {
	node := c.only(int(c.current.Load()))
	node.slowAt = new(nodeTimes) // A late card must not change which nodes a payment waits for.

	return get[wire.Cards](ctx, node, "/api/cards?"+url.Values{"item": items}.Encode())
}
