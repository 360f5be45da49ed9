package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/setup"
)

// This file has what init does in a home that has another network on the same cluster.

// ownNetwork returns a home's settings without those of the command, and its network file, or nil.
func ownNetwork(home string) (*config.Loaded, *network.File) {
	c, err := config.Load(config.Sources{Flags: map[string]any{"home": home}})
	if err != nil {
		return nil, nil
	}

	f, _ := readFounded(c.NetworkFile(), network.Parse) // Making the home reports a damaged file.

	return c, f
}

// otherNetwork returns the network that the command names, if it could succeed a home's own. Otherwise the source has
// no file, and making the home reports any fault.
func otherNetwork(ctx context.Context, c *config.Loaded, own *network.File) (s setup.Source) {
	given := config.Config{Network: c.Network}
	if c.Origin["hash"] != config.FromFile {
		given.Hash = c.Hash
	}

	if c.Origin["network"] == config.FromFile || given.Hash == own.Hash().String() {
		return setup.Source{}
	}

	var err error

	if config.IsURL(c.Network) {
		s, err = setup.FetchSource(ctx, &given)
	} else {
		s.File, err = readFounded(c.Network, network.Parse)
	}

	if err != nil || given.CheckNetwork(s.File) != nil || s.File.Cluster != own.Cluster || s.File.Hash() == own.Hash() {
		return setup.Source{}
	}

	return s
}

// followMove gives a home the network that the command names, if a wallet of the home has moved between that and its
// own. It reports whether that is so.
func (i initCmd) followMove(ctx context.Context, a *app, c *config.Loaded) (isMove bool, _ error) {
	moves, err := networks.ReadMoves(c.Home)
	if err != nil || len(moves) == 0 {
		return false, err
	}

	home, own := ownNetwork(c.Home)
	if own == nil {
		return false, nil
	}

	next := otherNetwork(ctx, c, own)
	if next.File == nil || !slices.Contains(moves.Linked(own.Hash()), next.File.Hash()) {
		return false, nil
	}

	if hasOtherNode(&c.Config, next.File) {
		return true, fmt.Errorf("%w, and its node belongs to %s; %s",
			setup.ErrInitialised, own.Name, wayByFlags(next.File.Name, next.File.Hash()))
	}

	if err := i.storeNetwork(c.Home, own, next); err != nil {
		return true, fmt.Errorf("changing the home's network: %w", err)
	}

	return true, a.printChange(home, own, next)
}

// hasOtherNode reports whether a home may have the data of a node that does not belong to a network.
func hasOtherNode(c *config.Config, f *network.File) bool {
	return records.CheckNetwork(c.DataDir(), f) != nil
}

// storeNetwork replaces a home's network. The file comes last, so that a repeat finishes an interrupted change.
func (i initCmd) storeNetwork(home string, own *network.File, next setup.Source) error {
	if err := networks.Keep(home, own); err != nil {
		return err
	}

	settings := next.Settings()
	settings["p2p.bootstrap"] = i.Bootstrap

	for _, key := range []string{"remote_node", "p2p.bootstrap", "hash", "network"} { // No values remove a setting.
		if _, err := config.Set(config.Sources{Flags: map[string]any{"home": home}}, key, settings[key]); err != nil {
			return err
		}
	}

	if err := setup.Remember(home, map[string][]string{"chain.rpc": i.RPC}); err != nil {
		return err
	}

	return atomicfile.Write(filepath.Join(home, "network.json"), next.File.JSON(), 0o600)
}

// printChange reports a home's new network, and how to reach the old one. home has the settings from before.
func (a *app) printChange(home *config.Loaded, old *network.File, next setup.Source) error {
	f := next.File
	oldFile := networks.FilePath(home.Home, old.Hash())

	answer := map[string]string{
		"home": home.Home, "network": f.Name, "hash": f.Hash().String(), "remote_node": shownSource(next.Node),
		"old_network": oldFile,
	}

	return a.print(answer, func(w io.Writer) {
		fmt.Fprintf(w, "%s is now a home for %s (%s), with its keys and its references.\n", home.Home, f.Name, f.Hash())

		if next.Address != "" && len(home.Chain.RPC) == 0 {
			printFetchedEndpoints(w, f)
		}

		if next.Node == "" {
			fmt.Fprintf(w, "To pay, it needs a node: paradox config set --home %s remote_node URL\n", home.Home)
		}

		fmt.Fprintf(w, "To reach %s, give a command --network %s, and a node of it with --node.\n", old.Name, oldFile)

		if home.RemoteNode != "" {
			fmt.Fprintf(w, "The home has used %s.\n", shownSource(home.RemoteNode))
		}
	})
}

// explainPossibleSuccessor returns the error of init with the way to a successor, if the given network can be one.
func explainPossibleSuccessor(ctx context.Context, c *config.Loaded, err error) error {
	_, own := ownNetwork(c.Home)
	if own == nil {
		return err
	}

	next := otherNetwork(ctx, c, own).File
	if next == nil {
		return err
	}

	if errors.Is(err, setup.ErrInitialised) {
		err = usererr.Remedy(fmt.Errorf("%w, for %s", setup.ErrInitialised, own.Name),
			"for an unrelated network, take another --home")
	}

	move := fmt.Sprintf("if %s succeeds %s, keep this home, and run this even if the wallet has moved",
		next.Name, own.Name)

	return usererr.Advise(err, usererr.Command(move, "wallet", "move"), usererr.Repeat("then repeat this command"))
}
