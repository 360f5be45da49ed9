package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/phantom-paradox/paradox/chain/clusters"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/attempt"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/setup"
)

type initCmd struct {
	Home    string `help:"Directory to create; default: ~/.paradox." placeholder:"DIR"`
	Network string `help:"The network to join: a node's address, or its file's address or path." placeholder:"FILE|URL"`
	Hash    string `help:"The hash that the network file must have, from a source that you trust." placeholder:"HASH"`
	Yes     bool   `short:"y" help:"Accept a fetched file without --hash and without asking."`

	Bootstrap []string `setting:"p2p.bootstrap" help:"Peers to dial besides the file's." placeholder:"MULTIADDR"`

	RPC []string `name:"rpc" aliases:"chain-rpc" setting:"chain.rpc" help:"Solana RPC endpoints." placeholder:"URL"`

	verboseFlag `embed:""`
}

func (initCmd) Help() string {
	return `Without --hash, a fetched file is shown with its hash and needs your confirmation. The hash does not cover
the file's RPC endpoints; --rpc replaces them. A --bootstrap address ends in /p2p/ID, or is /dnsaddr/DOMAIN.

The address can be that of any page of a node. The home remembers that node as remote_node, and payments go through
it while you run no node of your own.

After paradox wallet move, run it in the same home with the successor. The home keeps its keys and its references.`
}

// initAnswer is what init prints.
type initAnswer struct {
	*setup.Home

	// RemoteNode is the node that the home remembers. It is empty if no node has served the file.
	RemoteNode string `json:"remote_node,omitempty"`
	// NeedsRPC says why the node cannot start before chain.rpc is set. It is empty if it can.
	NeedsRPC string `json:"needs_rpc,omitempty"`
}

func (i initCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	if isMove, err := i.followMove(ctx, a, c); isMove || err != nil {
		return err
	}

	given := *c
	if err := i.create(ctx, a, c); err != nil {
		return explainPossibleSuccessor(ctx, &given, err)
	}

	return nil
}

// create makes a new home.
func (i initCmd) create(ctx context.Context, a *app, c *config.Loaded) error {
	source, moved, err := i.source(ctx, a, &c.Config)
	if err != nil {
		return err
	}
	if moved {
		return followTestnet(a, &c.Config, source)
	}
	f := source.File

	// A local file's own endpoints are not asked, so that a home can be made offline.
	fetched := config.IsURL(c.Network)
	_, needs := c.Endpoints(f)
	if fetched || len(i.RPC) > 0 {
		var leftOut []string
		leftOut, needs = setup.EndpointsLeftOut(ctx, &c.Config, f)
		a.noteLeftOut(leftOut)
	}
	if ctx.Err() != nil {
		return errInterrupted
	}
	if len(i.RPC) > 0 && errors.Is(needs, chainrpc.ErrWrongCluster) {
		return usererr.Remedy(fmt.Errorf("--rpc: %w", needs), "give an endpoint of %s", clusters.Describe(f.Cluster))
	}

	settings := source.Settings()
	settings["chain.rpc"] = i.RPC

	c.Network = "" // it named the source, and the node reads the copy
	return attempt.Run(c.KeyDir(), []any{"init", f.Hash().String(), i.Bootstrap, settings}, func(killed bool) error {
		home, err := i.makeHome(&c.Config, f, settings, killed)
		if err != nil {
			return err
		}
		answer := initAnswer{Home: home, RemoteNode: shownSource(source.Node)}
		return i.printInit(a, c, f, answer, needs, fetched)
	})
}

// followTestnet gives a home the new addresses of its testnet.
func followTestnet(a *app, c *config.Config, s setup.Source) error {
	if err := s.Store(c); err != nil {
		return err
	}

	address := shownSource(s.Address)
	return a.print(map[string]string{"home": c.Home, "moved_to": address}, func(w io.Writer) {
		fmt.Fprintf(w, "%s now reaches %s at %s. Restart its node if that runs.\n", c.Home, s.File.Name, address)
	})
}

// makeHome makes the home, or returns the one that this command had made when it was killed.
func (i initCmd) makeHome(
	c *config.Config, f *network.File, settings map[string][]string, killed bool,
) (*setup.Home, error) {
	if !killed {
		return setup.InitWith(c, f.JSON(), i.Bootstrap, settings)
	}

	setup.TightenGroup(c)
	home, err := setup.Initialised(c, f)
	if err != nil {
		return nil, err
	}
	return home, setup.Remember(c.Home, settings) // A mounted key directory is filled before the settings are written.
}

// printInit reports a new home. needs is why its node cannot reach Solana yet, or nil.
func (i initCmd) printInit(
	a *app, c *config.Loaded, f *network.File, answer initAnswer, needs error, fetched bool,
) error {
	if needs != nil {
		answer.NeedsRPC = needs.Error()
	}

	return a.print(answer, func(w io.Writer) {
		printHome(w, answer.Home, c.Hash != "")
		if i.brief(a) {
			fmt.Fprintf(w, "\nThe node's own keys matter only to operators: paradox keys show --home %s\n\n", c.Home)
		} else {
			printNodeKeys(w, answer.Home)
		}

		if fetched && needs == nil && len(c.Chain.RPC) == 0 {
			printFetchedEndpoints(w, f)
		}
		printNextSteps(w, &c.Config, f, needs)
		if answer.RemoteNode != "" {
			fmt.Fprintf(w, "\nTo pay, you need no node of your own: this home asks %s while it runs none.\n"+
				"Begin with: paradox wallet new --home %s\n", answer.RemoteNode, c.Home)
		}
	})
}

// source returns the network file that the settings name. moved is set if the home has that testnet already, with
// other addresses.
func (i initCmd) source(ctx context.Context, a *app, c *config.Config) (s setup.Source, moved bool, err error) {
	if c.Network == "" {
		return s, false, usererr.Remedy(badInput("--network is missing"), "give the address of a node, or a network file")
	}

	if !config.IsURL(c.Network) {
		b, err := bounded.ReadFile(c.Network, network.MaxFileBytes)
		if err != nil {
			return s, false, usererr.Remedy(badInput("--network: %w", err), "an address begins with http:// or https://")
		}
		s.File, err = network.Parse(b)
		return s, false, errInput.Wrap(err)
	}

	s, kept, err := setup.Resolve(ctx, c, func(f *network.File) error {
		if i.Yes {
			return nil
		}
		return a.acceptNetwork(ctx, f)
	})
	if errors.Is(err, setup.ErrReset) { // The exit code is that of any home that is taken.
		return s, false, fmt.Errorf("%w: %s", setup.ErrInitialised, err.Error())
	}
	if kept == nil {
		return s, false, err
	}
	if s.File != nil && !keys.Unfinished(c.KeyDir()) {
		return s, true, nil
	}

	// Making the home refuses it, unless a killed init for the same network has left it.
	s, err = setup.FetchSource(ctx, c)
	return s, false, err
}

// acceptNetwork shows the hash of a fetched network file and asks whether it is the right one.
func (a *app) acceptNetwork(ctx context.Context, f *network.File) error {
	if a.readSecret == nil {
		// A command with the served hash would be pasted without the comparison.
		return usererr.Remedy(
			badInput("the address serves the network %s with the hash %s, and there is %w", f.Name, f.Hash(), errTerminal),
			"compare the hash with one from a source that you trust, and pass it as --hash (PARADOX_HASH)")
	}

	return a.confirm(ctx, false, func(w io.Writer) {
		fmt.Fprintf(w, "network  %s, founded by %s\nhash     %s\n", f.Name, count(len(f.Members), "member"), f.Hash())
		fmt.Fprintln(w, "Anyone can found a network of that name. Compare the hash with one from a source that you trust.")
	})
}

func printHome(w io.Writer, home *setup.Home, hashChecked bool) {
	fmt.Fprintf(w, "%s is a home for %s (%s)\n", home.Dir, home.Network, home.Hash)
	switch {
	case hashChecked && home.Signed > 0:
		fmt.Fprintf(w, "%s signed the network file, and it has the hash that you gave.\n", signedBy(home.Members))
	case hashChecked:
		fmt.Fprintln(w, "The network file has the hash that you gave.")
	case home.Signed > 0:
		fmt.Fprintf(w, "%s signed the network file. Compare the hash with what others told you all the same: "+
			"anyone can found a network.\n", signedBy(home.Members))
	default:
		fmt.Fprintln(w, "No founder has signed the network file: the hash is all that tells it from another. "+
			"Compare it with what others told you.")
	}
}

func printNodeKeys(w io.Writer, home *setup.Home) {
	fmt.Fprintf(w, "\nmember key  %s\nVRF key     %s\npeer        %s\nfee payer   %s\n\n",
		home.Public.Member, home.VRF, home.Peer, home.FeePayer)
}

func printFetchedEndpoints(w io.Writer, f *network.File) {
	var shown []string
	for _, endpoint := range f.RPC {
		shown = append(shown, config.RedactURL(endpoint))
	}
	fmt.Fprintf(w, "The node reads Solana at %s. The hash does not cover that choice: set chain.rpc to make your own.\n",
		strings.Join(shown, ", "))
}

// printNextSteps says what the node of a new home lacks, and how to start it.
func printNextSteps(w io.Writer, c *config.Config, f *network.File, needsRPC error) {
	if len(f.Bootstrap)+len(c.P2P.Bootstrap) == 0 {
		fmt.Fprintf(w, "The node knows no peer. Ask an operator for an address (`paradox peers` prints them):\n"+
			"  paradox config set --home %s p2p.bootstrap MULTIADDR\n", c.Home)
	}

	if needsRPC != nil {
		if !is[*config.Error](needsRPC) {
			fmt.Fprintf(w, "%s.\n", errorText(needsRPC))
		}
		fmt.Fprintf(w, "Before it can start, the node needs an RPC endpoint of %s:\n"+
			"  paradox config set --home %s chain.rpc URL\n", clusters.Describe(f.Cluster), c.Home)
	}

	fmt.Fprintf(w, "Back up %s. Next: paradox run --home %s\n", c.KeyDir(), c.Home)
}

func signedBy(founders int) string {
	if founders == 1 {
		return "The only founder has"
	}
	return "All " + count(founders, "founder") + " have"
}
