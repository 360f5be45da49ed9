package client

import (
	"errors"
	"net/http"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/wire"
)

// A node that lacks the latest settled heights marks its histories. What such a page has is believed, and what it lacks
// proves nothing (docs/reference/history.md).

// errBehind marks the errors of [notFoundYet].
var errBehind = errors.New("the node is behind")

// notFoundYet returns the error of a search that has found nothing in a marked history. It is that of a node which is
// catching up, so callers outlast it in the same way.
func notFoundYet() error {
	return usererr.Mark(errBehind, &Problem{
		StatusCode: http.StatusServiceUnavailable, Code: "not_ready", Detail: wire.BehindNotice,
		Remedy: "wait, or ask another node",
	})
}

// forHistories returns a copy of the client for asking the other nodes about a history.
func (c *Client) forHistories() *Client {
	other := *c
	other.silentUntil = c.unlistedUntil

	return &other
}
