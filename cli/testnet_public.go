package cli

import (
	"slices"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/testnet"
)

// publicFlags are the flags of a testnet that other machines can join.
type publicFlags struct {
	Public string `help:"Let other machines join at this name or IP address, or at a proxy's URL." placeholder:"HOST"`
	Port   int    `default:"8900" help:"With --public: the port for HTTP, which those for peers follow."`

	Proxies []string `name:"proxy-trusted" help:"With --public: addresses or ranges of your proxies." placeholder:"IP"`

	APIListen string   `name:"api-listen" help:"With --public: where to listen for HTTP." placeholder:"HOST:PORT"`
	Listen    []string `name:"p2p-listen" help:"With --public: where each node listens." placeholder:"MULTIADDR"`
	Announce  []string `name:"p2p-announce" help:"With --public: where others reach each node." placeholder:"MULTIADDR"`
}

// public returns the options of a public testnet, and nil for a private one.
func (p publicFlags) public(k *kong.Context) (*testnet.Public, error) {
	if isGiven(k, "public") {
		return &testnet.Public{
			Host: p.Public, Port: p.Port, Proxies: p.Proxies,
			APIListen: p.APIListen, PeerListen: p.Listen, PeerAnnounce: p.Announce,
		}, nil
	}

	for _, name := range []string{"port", "proxy-trusted", "api-listen", "p2p-listen", "p2p-announce"} {
		if isGiven(k, name) {
			return nil, badInput("--%s is for a public testnet; add --public HOST", name)
		}
	}
	return nil, nil
}

// intents returns the number of generated intents. A public testnet has none unless a flag asks for traffic.
func (t testnetUpCmd) intents(k *kong.Context) int {
	if isGiven(k, "public") && !isGiven(k, "intents", "intents-file", "rate", "seed", "once") {
		return 0
	}
	return t.Intents
}

// isGiven reports whether the command line has one of some flags.
func isGiven(k *kong.Context, names ...string) bool {
	return slices.ContainsFunc(k.Path, func(p *kong.Path) bool {
		return p.Flag != nil && !p.Resolved && slices.Contains(names, p.Flag.Name)
	})
}
