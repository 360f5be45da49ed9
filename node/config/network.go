package config

import (
	"net/netip"
	"net/url"
	"strings"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// IsURL reports whether a value of the setting network is an address and not a path.
func IsURL(value string) bool { return strings.Contains(value, "://") }

// RedactNetwork returns a value of the setting network as it can be shown to others. The path of
// an address is kept, because it names a public file; a user or a query may be a credential.
func RedactNetwork(value string) string {
	if u, err := url.Parse(value); IsURL(value) && (err != nil || u.User != nil || u.RawQuery != "") {
		return RedactURL(value)
	}
	return value
}

// Endpoints returns the Solana endpoints that a node uses: those of chain.rpc, or else those of the
// network file. If there is none, the *Error names the cluster.
func (c *Config) Endpoints(f *network.File) ([]string, error) {
	switch {
	case len(c.Chain.RPC) > 0:
		return c.Chain.RPC, nil
	case len(f.RPC) > 0:
		return f.RPC, nil
	}

	return nil, &Error{
		Field: "chain.rpc", Problem: "is not set, and the network file names no RPC endpoint",
		Remedy: "Set it to an endpoint of " + clusters.Describe(f.Cluster) + ".",
	}
}

// EndpointRisk returns the risk, or nil, that a single party could show a member a false vault on a
// cluster with real money. The network file's endpoints do not count, since its hash does not cover
// them. Two endpoints that agree are believed, so no two may have the same host.
func (c *Config) EndpointRisk(f *network.File) *Error {
	if f.Cluster.String() != clusters.Mainnet {
		return nil
	}

	hosts := map[string]bool{}
	for _, text := range c.Chain.RPC {
		if u, err := url.Parse(text); err == nil {
			hosts[strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")] = true
		}
	}

	var problem string
	switch n := len(c.Chain.RPC); {
	case n == 0:
		problem = "is not set, so whoever supplied the network file chose the endpoints"
	case n == 1:
		problem = "names only one endpoint"
	case len(hosts) < n:
		problem = "names two endpoints of the same host"
	default:
		return nil
	}
	return &Error{
		Field: "chain.rpc", Problem: problem + ", and an RPC provider that fools a quorum of the members can steal funds",
		Remedy: "A member needs two or more endpoints of your own choice in chain.rpc, each of a different provider: " +
			"`paradox config set chain.rpc URL URL`.",
	}
}

// WithEndpoints returns a copy of the settings in which chain.rpc has other endpoints.
func (c *Config) WithEndpoints(urls []string) *Config {
	changed := *c
	changed.Chain.RPC = urls

	return &changed
}

// checkSource returns the faults of the settings network, remote_node and hash.
func (c *Config) checkSource() []error {
	var errs []error
	if IsURL(c.Network) && !isHTTP(c.Network) {
		errs = append(errs, &Error{"network", RedactURL(c.Network), "is not an http or https address",
			"Give the address of a node, or the address or path of the network file."})
	}
	if c.RemoteNode != "" && !isHTTP(c.RemoteNode) {
		errs = append(errs, &Error{"remote_node", RedactURL(c.RemoteNode), "is not an http or https address",
			"Give the address of a node, such as https://node.example.org."})
	}

	if _, err := intent.ParseHash(c.Hash); c.Hash != "" && err != nil {
		errs = append(errs, &Error{"hash", c.Hash, "is not the hash of a network",
			"Copy all of it: 32 bytes in base58, as `paradox network show` prints it."})
	}
	return errs
}

func isHTTP(address string) bool {
	u, err := url.Parse(address)
	return err == nil && u.Host != "" && oneOf(u.Scheme, "http", "https")
}

// checkHash returns an error if the setting hash names another network than f.
func (c *Config) checkHash(f *network.File) error {
	if c.Hash == "" || c.Hash == f.Hash().String() {
		return nil
	}
	return &Error{"hash", c.Hash, "the network file has another hash, " + f.Hash().String() + " (" + f.Name + ")",
		"Check the hash, and get the file from another source; a home keeps the file that it was made with."}
}

// IsLoopback reports whether a host name or an IP address stands for the machine that uses it.
func IsLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return strings.EqualFold(host, "localhost") || err == nil && ip.IsLoopback()
}
