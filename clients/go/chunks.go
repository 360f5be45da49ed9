package client

import (
	"context"
	"strconv"

	"github.com/phantom-paradox/paradox/wire"
)

// Chunks returns all that anyone needs to settle a height, unverified. The error is ErrUnknown if the node has not
// decided the height.
func (c *Client) Chunks(ctx context.Context, height uint64) (*wire.Chunks, error) {
	return get[wire.Chunks](ctx, c, "/api/rounds/"+strconv.FormatUint(height, 10)+"/chunks")
}
