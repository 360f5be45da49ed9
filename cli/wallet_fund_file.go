package cli

import (
	"context"
	"errors"
	"net"
	"regexp"
	"slices"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/testnet/faucet"
)

// maxFaucetNodes bounds the addresses that are tried, since each can take ownNodeWait.
const maxFaucetNodes = 8

// webSocketPeer matches the host, port and protocol of a peer's WebSocket.
var webSocketPeer = regexp.MustCompile(`^/(?:ip4|ip6|dns|dns4|dns6)/([\w.:-]+)/tcp/(\d+)/(ws|wss|tls/ws)/p2p/\w+$`)

// likelyNodes returns the addresses in a network file that may be those of a node's API. A public testnet serves its
// RPC endpoint there, and a node can serve its WebSocket there.
func likelyNodes(f *network.File) []string {
	var nodes []string

	for _, endpoint := range f.RPC {
		if root, ok := strings.CutSuffix(endpoint, "/rpc"); ok {
			nodes = append(nodes, root)
		}
	}

	for _, peer := range f.Bootstrap {
		m := webSocketPeer.FindStringSubmatch(peer)
		if m == nil {
			continue
		}

		scheme := "https://"
		if m[3] == "ws" {
			scheme = "http://"
		}

		nodes = append(nodes, scheme+net.JoinHostPort(m[1], m[2]))
	}

	nodes = slices.Compact(nodes)

	return nodes[:min(len(nodes), maxFaucetNodes)]
}

// fundByFile asks the first faucet among the nodes of a network file. It returns errNoFaucet if it finds none.
func fundByFile(ctx context.Context, f *network.File, to intent.Key) (*faucet.Gift, error) {
	for _, address := range likelyNodes(f) {
		node, err := client.New(address)
		if err != nil {
			continue
		}

		isNode := servesNetwork(ctx, node, f)
		node.Close()

		if !isNode {
			continue
		}

		if g, err := fundAtNode(ctx, address, to); !errors.Is(err, errNoFaucet) {
			return g, err
		}
	}

	return nil, errNoFaucet
}
