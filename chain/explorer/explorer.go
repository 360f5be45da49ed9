// Package explorer makes links that show a transaction or an account to a person. It makes no request.
package explorer

import (
	"net/netip"
	"net/url"
	"strings"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/intent"
)

const site = "https://explorer.solana.com/"

// Genesis hashes of the public clusters.
const (
	mainnet = clusters.Mainnet
	devnet  = clusters.Devnet
	testnet = clusters.Testnet
)

// A Site makes links for one cluster.
type Site struct{ query string }

// New knows the public clusters by their genesis hash. For any other it names the RPC endpoint, which the page asks from the
// reader's browser; only one on this machine or in a private network, since other addresses may hold a provider's key.
func New(cluster intent.Hash, endpoint string) Site {
	switch cluster.String() {
	case mainnet:
		return Site{}
	case devnet:
		return Site{"?cluster=devnet"}
	case testnet:
		return Site{"?cluster=testnet"}
	}
	if local(endpoint) {
		return Site{"?cluster=custom&customUrl=" + url.QueryEscape(endpoint)}
	}
	return Site{unknownCluster}
}

// unknownCluster is the query of a link that names no endpoint.
const unknownCluster = "?cluster=custom"

// ReachesCluster reports whether the links tell the explorer where the cluster is. Otherwise they show nothing.
func (s Site) ReachesCluster() bool { return s.query != unknownCluster }

// Public reports whether the genesis hash is that of a public cluster.
func Public(cluster intent.Hash) bool {
	h := cluster.String()
	return h == mainnet || h == devnet || h == testnet
}

// Mainnet reports whether the genesis hash is that of the cluster on which money is real.
func Mainnet(cluster intent.Hash) bool { return cluster.String() == mainnet }

func local(endpoint string) bool {
	u, err := url.Parse(endpoint)
	if err != nil || u.User != nil || u.RawQuery != "" || strings.Trim(u.Path, "/") != "" {
		return false
	}
	if u.Hostname() == "localhost" {
		return true
	}
	a, err := netip.ParseAddr(u.Hostname())
	return err == nil && (a.IsLoopback() || a.IsPrivate())
}

// Page returns the URL of the page of a transaction with an id of any form, or "" if the text cannot be an id.
func (s Site) Page(id string) string {
	if !txid.IsHint(id) {
		return ""
	}
	return site + "tx/" + url.PathEscape(id) + s.query
}

// Transaction returns the URL of a transaction's page.
func (s Site) Transaction(sig solana.Signature) string { return site + "tx/" + sig.String() + s.query }

// Token returns the URL of a mint's page.
func (s Site) Token(mint intent.Key) string { return site + "address/" + mint.String() + s.query }
