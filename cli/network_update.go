package cli

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/phantom-paradox/paradox/cli/internal/approval"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/rulechange"
	"github.com/phantom-paradox/paradox/node/config"
)

type networkUpdateCmd struct {
	Source string `arg:"" optional:"" name:"file" help:"A newer network file to take them from; default: ask a node."`

	Network string `help:"The network file to update, such as a program's; default: the home's." placeholder:"FILE"`
	Yes     bool   `short:"y" help:"Do not ask for confirmation."`

	nodeFlags `embed:""`
}

func (networkUpdateCmd) Help() string {
	return `Commands and programs sign by their network file, and no node changes that file. This command shows each
amendment that the file lacks, and asks before it appends them. The hash, the peers and the endpoints stay.

Nothing proves the list, so compare the address of a new mint with the one that its issuer publishes. Exit code 4: the
list belongs to another network, or does not continue the file's.`
}

// updateAnswer is the answer of network update.
type updateAnswer struct {
	File  string            `json:"file"`
	Added []rulechange.Step `json:"added"`
}

func (n networkUpdateCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	if config.IsURL(n.Network) {
		return badInput("--network names the file to update; name a node's address with --node")
	}

	path := c.NetworkFile()

	own, err := readFounded(path, network.Parse)
	if err != nil {
		return err
	}

	offered, err := n.offered(ctx, a)
	if err != nil {
		return err
	}

	updated, err := continued(own, offered)
	if err != nil {
		return fmt.Errorf("%w: %s is unchanged: %w", errMismatch, path, err)
	}

	answer := updateAnswer{File: path, Added: rulechange.History(updated)[len(own.Amendments):]}
	if len(answer.Added) == 0 {
		return a.print(answer, func(w io.Writer) { fmt.Fprintf(w, "%s is up to date\n", path) })
	}

	if err := a.confirm(ctx, n.Yes, func(w io.Writer) { showUpdate(w, own, updated, &answer) }); err != nil {
		return err
	}

	if err := storeUpdate(path, updated); err != nil {
		return fmt.Errorf("writing the network file: %w", err)
	}

	return a.print(answer, func(w io.Writer) {
		fmt.Fprintf(w, "%s now has %s\n", path, count(len(updated.Amendments), "amendment"))
	})
}

// offered returns the file that has the newer list. Its parser has checked the bounds of each amendment.
func (n networkUpdateCmd) offered(ctx context.Context, a *app) (*network.File, error) {
	switch {
	case config.IsURL(n.Source):
		return nil, badInput("the argument is a file; name a node's address with --node")
	case n.Source != "" && n.Node != "":
		return nil, badInput("give a file or --node, not both")
	case n.Source != "":
		return readNetwork(n.Source)
	case n.Node == viaPeers:
		return nil, badInput("--node peers: peers do not serve the network file; name a node's address, or a file")
	}

	node, err := n.connect(ctx, a)
	if err != nil {
		return nil, err
	}
	defer node.Close()

	ctx, cancel := context.WithTimeout(ctx, n.Timeout)
	defer cancel()

	f, err := approval.Rules(ctx, node)
	if err != nil {
		return nil, fmt.Errorf("%w; --node URL names another node", err)
	}

	return f, nil
}

// continued returns a file with the further amendments of another. It takes nothing else from that one.
func continued(own, offered *network.File) (*network.File, error) {
	if offered.Hash() != own.Hash() {
		return nil, fmt.Errorf("the list belongs to the network %s, and not to %s (%s); name a node of that network",
			offered.Hash(), own.Hash(), own.Name)
	}

	known := len(own.Amendments)
	isSame := func(a, b network.Adoption) bool {
		return a.Height == b.Height && a.Time == b.Time && rulechange.Equal(&a.Amendment, &b.Amendment)
	}

	if len(offered.Amendments) < known || !slices.EqualFunc(own.Amendments, offered.Amendments[:known], isSame) {
		return nil, fmt.Errorf("the list does not continue the file's %s. The node may be behind, so ask another. "+
			"If the file's list is the wrong one, delete its field amendments, and update it again", count(known, "amendment"))
	}

	return own.Amended(offered.Amendments[known:]...)
}

func showUpdate(w io.Writer, own, updated *network.File, answer *updateAnswer) {
	fmt.Fprintf(w, "update %s, the network file of %s\n", answer.File, own.Name)

	for i, adopted := range updated.Amendments[len(own.Amendments):] {
		printSteps(w, answer.Added[i:i+1])
		printAccepted(w, adopted.Mint)
	}

	if len(updated.Mints) > len(own.Mints) {
		fmt.Fprintln(w, "Nothing proves this list. Compare a new mint's address with the one that its issuer publishes.")
	}
}

// storeUpdate appends to a file the amendments that the user has confirmed. It reads the file again, which may have
// changed during the question.
func storeUpdate(path string, confirmed *network.File) error {
	return atomicfile.Update(path, 0o600, func(text []byte) ([]byte, error) {
		own, err := network.Parse(userfile.StoredJSON(text))
		if err != nil {
			return nil, err
		}

		updated, err := continued(own, confirmed)
		if err != nil {
			return nil, err
		}

		return updated.JSON(), nil
	})
}
