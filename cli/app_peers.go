package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"text/tabwriter"

	"github.com/phantom-paradox/paradox/cli/internal/holder"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/peers"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// viaPeers is the value of --node that sends a command's requests to the network's peers.
	viaPeers = "peers"
	// peersFile has the members' addresses that such commands have learned, in the home.
	peersFile = "peers.json"

	peersRemedy = "--node URL asks a node over HTTP instead"
)

// connectPeers returns a client of the peers in the network file.
func (a *app) connectPeers(ctx context.Context) (*client.Client, error) {
	c, err := a.load()
	if err != nil {
		return nil, err
	}

	file, err := a.network(c)
	if err != nil {
		return nil, err
	}

	p, err := peers.Connect(ctx, file, peers.WithCache(filepath.Join(c.Home, peersFile)))
	if err != nil {
		return nil, fmt.Errorf("--node peers: %w; %s", err, peersRemedy)
	}

	return p.Client().WithTransport(ownedPeers{Peers: p}), nil
}

// ownedPeers closes with its client, which is all that a command holds.
type ownedPeers struct{ *peers.Peers }

// CloseIdleConnections is called by the client's Close.
func (p ownedPeers) CloseIdleConnections() { _ = p.Close() }

// linkedNode returns the URL of the node that links lead to, or "" if there is none. A peer has no URL, and must not
// choose a page on which others sign. So the home's remote node stands in.
func (k *intentSubmitter) linkedNode() string {
	if k.flags.Node != viaPeers {
		return publicURL(k.node.Address())
	}

	return publicURL(k.config.RemoteNode)
}

// linkTo makes a text of the answer a link to one of the node's pages.
func (k *intentSubmitter) linkTo(text, path string) {
	if node := publicURL(k.node.Address()); node != "" {
		k.a.links.Add(text, node+path)
	}
}

// askPeers prints a wallet's balances as a node reports them, without reading Solana.
func (b walletBalanceCmd) askPeers(ctx context.Context, a *app) error {
	k, err := submitFlags{nodeAddress: nodeAddress{Node: viaPeers}}.open(ctx, a, false)
	if err != nil {
		return err
	}
	defer k.close()

	who, err := b.address(ctx, a, k.config, b.Address)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, b.Timeout)
	defer cancel()

	wallet, err := k.node.Wallet(ctx, who)
	if err != nil {
		return k.explainUnreachable(err)
	}

	for _, e := range wallet.Entries {
		if _, isListed := k.net.MintOf(e.Mint); !isListed && e.Balance > 0 {
			defer a.warnOfUnlisted(unlistedMoney(e.Mint, e.Balance))
		}
	}

	answer := map[string]any{"wallet": who, "height": wallet.Height, "mints": wallet.Entries, "unverified": true}

	return a.print(answer, func(w io.Writer) {
		fmt.Fprintf(w, "%s at height %d\n\n", who, wallet.Height)
		printEntries(w, k.file, wallet.Entries)
		fmt.Fprintln(w, "\nOne node reports this, without a proof. Without --node peers, the command reads Solana.")
	})
}

func printEntries(w io.Writer, file *network.File, entries []client.Account) {
	table := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	defer table.Flush()

	fmt.Fprintln(table, "\tin the vault\trequested\tspendable")

	for _, mint := range file.Mints {
		at := slices.IndexFunc(entries, func(e client.Account) bool { return e.Mint == mint.Mint })
		if at < 0 {
			fmt.Fprintf(table, "%s\tno entry\t\t\n", mint.Symbol)

			continue
		}

		e := entries[at]
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", mint.Symbol, formatAmount(e.Balance, mint),
			holder.FormatRequest(e.Requested, mint), formatAmount(*cmp.Or(e.Confirmed, &e.Spendable), mint))
	}
}
