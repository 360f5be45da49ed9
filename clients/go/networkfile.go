package client

import (
	"context"
	"encoding/json"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// rememberFile keeps the file that a network was taken from. n may be nil.
func (c *Client) rememberFile(n *intent.Network) {
	if n == nil {
		return
	}

	if f, ok := n.File.(*network.File); ok {
		c.files.Store(n.Hash, f)
	}
}

// fileOf returns a network file with a hash, or nil. Any node can supply it, so its amendments may be missing or false.
func (c *Client) fileOf(ctx context.Context, hash intent.Hash) *network.File {
	return c.findFile(ctx, hash, func(f *network.File) bool { return f.Hash() == hash })
}

// fileFor returns a network file that gives an intent its true id, or nil.
func (c *Client) fileFor(ctx context.Context, s *intent.Signed) *network.File {
	return c.findFile(ctx, s.Network, func(f *network.File) bool { return givesText(f, s) })
}

// findFile returns a file that fits, or nil. It asks the nodes only if the client has none.
func (c *Client) findFile(ctx context.Context, hash intent.Hash, fits func(*network.File) bool) *network.File {
	known, _ := c.files.Load(hash)
	if f, ok := known.(*network.File); ok && fits(f) {
		return f
	}

	if peers, ok := c.http.Transport.(PeerTransport); ok && fits(peers.Network()) {
		c.files.Store(hash, peers.Network())
		return peers.Network()
	}

	return c.fetchFile(ctx, fits)
}

// fileOfStatus returns the network file that the id of a status covers, or nil.
func (c *Client) fileOfStatus(ctx context.Context, s *IntentStatus) *network.File {
	fits := func(f *network.File) bool {
		_, err := s.signedIntent(f.Intents())
		return err == nil
	}

	for _, known := range c.files.Range {
		if f, ok := known.(*network.File); ok && fits(f) {
			return f
		}
	}

	return c.fetchFile(ctx, fits)
}

// fetchFile returns the first of the nodes' network files that fits, or nil.
func (c *Client) fetchFile(ctx context.Context, fits func(*network.File) bool) *network.File {
	for _, node := range c.inTurn() {
		text, err := get[json.RawMessage](ctx, node, "/network.json")
		if err != nil {
			continue
		}

		if f, err := network.Parse(*text); err == nil && fits(f) {
			c.files.Store(f.Hash(), f)
			return f
		}
	}

	return nil
}

// networkOf returns the network for which an intent was signed, or nil if no file or node shows it.
func (c *Client) networkOf(ctx context.Context, s *intent.Signed) *intent.Network {
	n, _ := c.findNetwork(ctx, s)
	return n
}

// findNetwork is networkOf, with the error of its last request.
func (c *Client) findNetwork(ctx context.Context, s *intent.Signed) (*intent.Network, error) {
	if f := c.fileFor(ctx, s); f != nil {
		return f.Intents(), nil
	}

	n, err := get[intent.Network](ctx, c, "/api/network")
	if err != nil || s.Verify(cofactored(n)) != nil {
		return nil, err
	}

	return n, nil
}

// computedID returns the id of an intent, or nil if n is nil. Callers wait for this id, so no node must choose it.
func computedID(n *intent.Network, s *intent.Signed) *intent.ID {
	if n == nil {
		return nil
	}

	return new(idOf(n, &s.Intent))
}
