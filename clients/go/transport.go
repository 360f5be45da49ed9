package client

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A PeerTransport reaches nodes that the user has not chosen, as that of package peers does. Anyone can run many of
// those, so [Client.AgreedWallet] counts only members of the committee.
type PeerTransport interface {
	http.RoundTripper

	// Network returns the file of the nodes' network.
	Network() *network.File
	// Key returns the key that the connection to a node proves.
	Key(node string) intent.Key
}

// WithTransport returns a copy of the client that sends its requests through t. An error of t counts as a lost
// answer, unless it is a *net.OpError of the operation "dial".
func (c *Client) WithTransport(t http.RoundTripper) *Client {
	other := c.withOwnLists()
	other.http = &http.Client{Transport: t}

	return other
}

// preferMemberOf turns to the peer at which the devices of a wallet meet. A list of URLs keeps its order.
func (c *Client) preferMemberOf(ctx context.Context, wallet intent.Key) {
	peers, ok := c.http.Transport.(interface {
		MemberOf(ctx context.Context, wallet intent.Key) string
	})
	if !ok || !c.HasOthers() {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, opinionWait)
	defer cancel()

	if at := slices.Index(c.nodes, peers.MemberOf(ctx, wallet)); at >= 0 {
		c.prefer(at)
	}
}

// witnesses returns the indices of the nodes that count when so many must agree.
func (c *Client) witnesses(ctx context.Context, needed int) ([]int, error) {
	counts := func(string) bool { return true }

	if peers, ok := c.http.Transport.(PeerTransport); ok && needed > 1 {
		committee, err := c.Committee(ctx, peers.Network())
		if err != nil {
			return nil, err
		}

		counts = func(node string) bool { return network.IndexOf(committee.Members, peers.Key(node)) >= 0 }
	}

	var indices []int

	seen := map[string]bool{}

	for i, node := range c.nodes {
		if name := canonicalNode(node); counts(node) && !seen[name] {
			seen[name] = true

			indices = append(indices, i)
		}
	}

	return indices, nil
}

// canonicalNode returns one text for the different spellings of a node's URL.
func canonicalNode(node string) string {
	u, _ := url.Parse(node) // New has parsed it.
	defaultPort := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]

	return u.Scheme + "://" + strings.TrimSuffix(strings.ToLower(u.Host), defaultPort) + u.Path
}
