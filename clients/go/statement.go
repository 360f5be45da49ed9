package client

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// A Statement is a wallet's statement of a settled height.
type Statement = wire.Statement

// A StatementLine shows how a height changed a wallet's balance of one mint, in base units.
type StatementLine = wire.StatementLine

// A StatementIntent is an intent of a height from the wallet's point of view.
type StatementIntent = wire.StatementIntent

// statementPage is the longest page that a node serves.
const statementPage = 200

// errPages means that the node's pages contradict each other.
var errPages = errors.New("the node's pages do not form one statement")

// Statement returns a wallet's statement of a settled height with all its intents. The error is ErrUnknown if the node has not
// decided the height or no longer has its batch.
func (c *Client) Statement(ctx context.Context, height uint64, wallet intent.Key) (*Statement, error) {
	path := fmt.Sprintf("/api/rounds/%d/wallets/%s?limit=%d", height, wallet, statementPage)
	var all *Statement
	for after := ""; ; {
		page, err := get[Statement](ctx, c, path+after)
		if err != nil {
			return nil, err
		}
		if all == nil {
			all = &Statement{Wallet: wallet, Height: height, Time: page.Time, Batch: page.Batch, Balances: page.Balances, Gained: page.Gained, Given: page.Given}
		}

		if page.Wallet != wallet || page.Height != height || page.Batch != all.Batch {
			return nil, fmt.Errorf("%w: one is of %s at height %d, batch %s", errPages, page.Wallet, page.Height, page.Batch)
		}
		if all.Intents = append(all.Intents, page.Intents...); len(all.Intents) > network.MaxIntents {
			return nil, fmt.Errorf("%w: they have more intents than a batch", errPages)
		}
		if page.Next == "" {
			return all, nil
		}
		if len(page.Intents) == 0 {
			return nil, fmt.Errorf("%w: an empty one has another behind it", errPages)
		}
		after = "&after=" + url.QueryEscape(page.Next)
	}
}
