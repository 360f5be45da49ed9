// Package clusters knows Solana's public clusters, and which RPC endpoints are safe to publish. It
// makes no request.
package clusters

import (
	"fmt"
	"net/netip"
	"net/url"
	"strings"
)

// The genesis hashes of the public clusters.
const (
	Mainnet = "5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d"
	Devnet  = "EtWTRABZaYq6iMfeYKouRu166VU2xqa1wcaWoxPkrZBG"
	Testnet = "4uhcVJyU9pJkvQyS88uRDiswHXSCkY3zQawwpjk2NsNY"
)

// Describe names a cluster for an operator who needs an endpoint of it, with an example if the
// cluster is public.
func Describe(genesis fmt.Stringer) string {
	switch genesis.String() {
	case Mainnet:
		return "Solana's mainnet, such as https://api.mainnet-beta.solana.com"
	case Devnet:
		return "Solana's devnet, such as https://api.devnet.solana.com"
	case Testnet:
		return "Solana's testnet, such as https://api.testnet.solana.com"
	}
	return "the cluster with the genesis hash " + genesis.String() + " (ask the network's operators)"
}

// Keyless returns the endpoints that cannot contain a key. Providers put keys into the user, the
// path, the query and the host name, so only a bare IP address, localhost and Solana's own public
// endpoints qualify.
func Keyless(endpoints []string) []string {
	var out []string
	for _, text := range endpoints {
		u, err := url.Parse(text)
		if err == nil && strings.TrimSuffix(text, "/") == u.Scheme+"://"+u.Host && keylessHost(u.Hostname()) {
			out = append(out, text)
		}
	}
	return out
}

func keylessHost(host string) bool {
	switch host {
	case "localhost", "api.mainnet-beta.solana.com", "api.devnet.solana.com", "api.testnet.solana.com":
		return true
	}

	_, err := netip.ParseAddr(host)
	return err == nil
}
