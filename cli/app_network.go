package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"

	"github.com/alecthomas/kong"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
)

// networkFlags name the network of a command that stores no network file. The command reads it by app.network.
type networkFlags struct {
	Network string `transient:"" help:"The network file, or a node's address; default: the home's." placeholder:"FILE|URL"`

	NetworkHash string `name:"hash" transient:"" help:"The hash that the network file must have." placeholder:"HASH"`
}

// hasNetworkFlags reports whether the flags of a command include networkFlags.
func hasNetworkFlags(flags []*kong.Flag) bool {
	return slices.ContainsFunc(flags, func(f *kong.Flag) bool { return f.Tag.Has("transient") })
}

// selectNetwork applies networkFlags before their command runs.
func (a *app) selectNetwork(ctx context.Context) error {
	given, _ := a.set["network"].(string)
	hasURL := config.IsURL(given)
	_, hasHash := a.set["hash"]

	c, err := a.load()
	if err != nil {
		if hasURL || hasHash {
			return err
		}

		return nil // A command that needs the settings reports their fault.
	}

	a.hide(c.RemoteNode)

	// A home that has joined by an address keeps its own copy of the file.
	if _, missing := os.Stat(c.NetworkFile()); config.IsURL(c.Network) && (hasURL || missing != nil) {
		a.fetch = sync.OnceValues(func() (setup.Source, error) { return a.fetchNetwork(ctx, c) })
		if hasURL || hasHash {
			_, err = a.fetch()
		}

		return err
	}

	if c.Hash == "" || c.Origin["hash"] == config.FromFile {
		return nil
	}

	f, err := readFounded(c.NetworkFile(), network.ParseAny)
	if err == nil {
		err = (&config.Config{Hash: c.Hash}).CheckNetwork(f)
	}

	if hasHash {
		return err
	}

	// The variable may be meant for a node, beside which a script uses another network.
	if f != nil && err != nil {
		a.note("warning: PARADOX_HASH is not the hash of %s, %s; --hash would refuse that file\n", f.Name, f.Hash())
	}

	return nil
}

// fetchNetwork downloads the network file. Without a hash it asks the user, even with --yes, which agrees only to
// what the command signs.
func (a *app) fetchNetwork(ctx context.Context, c *config.Loaded) (setup.Source, error) {
	source, err := setup.FetchSource(ctx, &config.Config{Network: c.Network, Hash: c.Hash})
	if err == nil && c.Hash == "" {
		err = a.acceptNetwork(ctx, source.File)
	}

	if err != nil {
		return setup.Source{}, err
	}

	return source, nil
}

// network returns the file of the command's network.
func (a *app) network(c *config.Loaded) (*network.File, error) {
	return a.networkBy(c, network.Parse)
}

// networkBy is network with another parser for a file on disk.
func (a *app) networkBy(c *config.Loaded, parse func([]byte) (*network.File, error)) (*network.File, error) {
	if a.fetch == nil {
		return readFounded(c.NetworkFile(), parse)
	}

	source, err := a.fetch()

	return source.File, err
}

// servingNode returns the address of the node from which the command has its network file, or "".
func (a *app) servingNode() string {
	if a.fetch == nil {
		return ""
	}

	source, _ := a.fetch() // A command that needs the file reports the error.

	return source.Node
}

// checkNode returns an error if the flags name a network, and a node belongs to another.
func (n networkFlags) checkNode(ctx context.Context, a *app, node *client.Client) error {
	if n == (networkFlags{}) {
		return nil
	}

	c, err := a.load()
	if err != nil {
		return err
	}

	f, err := a.network(c)
	if err != nil {
		return err
	}

	served, err := node.Network(ctx)
	if err != nil {
		return err
	}

	if served.Hash != f.Hash() {
		return fmt.Errorf("%w: the node belongs to the network %s, and not to %s (%s); name a node of that network",
			errMismatch, served.Hash, f.Hash(), f.Name)
	}

	return nil
}

// recordFlags are the flags of commands that read the records of any node of a network.
type recordFlags struct {
	nodeFlags    `embed:""`
	networkFlags `embed:""`
}

// connect is that of nodeFlags, for a node of the named network.
func (q recordFlags) connect(ctx context.Context, a *app) (*client.Client, error) {
	node, err := q.nodeFlags.connect(ctx, a)
	if err != nil {
		return nil, err
	}

	if err := q.checkNode(ctx, a, node); err != nil {
		node.Close()

		return nil, q.explainUnreachable(err)
	}

	return node, nil
}
