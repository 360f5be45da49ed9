// Package served makes the network file that a node hands out. The founders' addresses die with time, so the node adds
// its own. The hash does not cover them.
package served

import (
	"slices"
	"strings"

	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/hosted"
)

const (
	// maxOwn bounds the added addresses: four transports in two versions of IP.
	maxOwn = 8
	// maxListed and maxLength are the bounds of a file's bootstrap list (docs/spec/network.md).
	maxListed = 64
	maxLength = 512
	// walletPeers is how many peers of that list a wallet is sure to try.
	walletPeers = 16
)

// A scope is from how far an address can be dialled.
type scope int

const (
	machine scope = iota
	site
	reserved // Tunnels and laboratories use ranges that are neither private nor routed.
	internet
)

// File returns f with a node's own addresses, and without the endpoints that may contain a key.
func File(f network.File, own []string) *network.File {
	if hosted.Host(&f) == "" {
		f.RPC = clusters.Keyless(f.RPC)
	}

	added := worthAdding(f.Bootstrap, own)
	kept := f.Bootstrap[:min(len(f.Bootstrap), maxListed-len(added))]

	if countPeers(kept) < walletPeers {
		f.Bootstrap = slices.Concat(kept, added)
	} else {
		f.Bootstrap = slices.Concat(added, kept)
	}

	return &f
}

// worthAdding returns the lasting addresses that a list lacks. One that is not public is only for a network whose
// list reaches exactly as far.
func worthAdding(listed, own []string) (added []string) {
	widest := machine
	for _, address := range listed {
		widest = max(widest, scopeOf(address))
	}

	for _, address := range own {
		expires := strings.Contains(address, "/certhash/") || strings.Contains(address, "/p2p-circuit")
		fits := len(added) < maxOwn && len(address) <= maxLength && !strings.ContainsFunc(address, isUnprintable)
		reach := scopeOf(address)

		if fits && !expires && (reach == internet || reach == widest) && !slices.Contains(listed, address) {
			added = append(added, address)
		}
	}

	return added
}

func isUnprintable(r rune) bool { return r <= ' ' || r > '~' }

func scopeOf(address string) scope {
	a, err := multiaddr.NewMultiaddr(address)

	switch {
	case err != nil, manet.IsIPLoopback(a), manet.IsIPUnspecified(a), strings.Contains(address, "/localhost/"):
		return machine
	case manet.IsPrivateAddr(a), strings.HasPrefix(address, "/dns") && !manet.IsPublicAddr(a):
		return site
	case !manet.IsPublicAddr(a):
		return reserved
	}

	return internet
}

func countPeers(addresses []string) int {
	peers := map[string]bool{}
	for _, address := range addresses {
		peers[address[strings.LastIndex(address, "/")+1:]] = true
	}

	return len(peers)
}
