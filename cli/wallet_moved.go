package cli

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/cli/internal/holder"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/succession"
	"github.com/phantom-paradox/paradox/node/config"
)

// This file keeps the commands of a wallet that has moved from working in the old network unawares.

// A departure is a wallet's move out of the network of a command.
type departure struct {
	wallet intent.Key
	from   *network.File
	to     networks.Network
	home   *config.Config
}

// departureOf returns the move that a home has recorded for a wallet, or nil.
func departureOf(c *config.Loaded, from *network.File, wallet intent.Key) (*departure, error) {
	moves, err := networks.ReadMoves(c.Home)
	if err != nil || len(moves) == 0 {
		return nil, err
	}

	to := moves.Destination(wallet, from.Hash())
	if to == from.Hash() {
		return nil, nil
	}

	return &departure{wallet: wallet, from: from, to: networks.Open(c.Home, to), home: &c.Config}, nil
}

// takes reports whether the successor accepts a mint, which may be nil. Others stay behind.
func (d *departure) takes(mint *intent.Key) bool {
	if d.to.File == nil || mint == nil {
		return true
	}

	_, isAccepted := d.to.File.Intents().MintOf(*mint)

	return isAccepted
}

func (d *departure) String() string {
	return fmt.Sprintf("%s has moved from %s to %s", d.wallet, d.from.Name, d.to)
}

// wayThere returns how the home gets to the successor.
func (d *departure) wayThere() string {
	if d.to.File != nil && hasOtherNode(d.home, d.to.File) {
		return wayByFlags(d.to.File.Name, d.to.Hash)
	}

	return fmt.Sprintf("to work in %s, run paradox init --home %s --network URL --hash %s, "+
		"with the URL of one of its nodes", d.to, d.to.Home, d.to.Hash)
}

// wayByFlags returns how a home that keeps its own network gets to another.
func wayByFlags(name string, hash intent.Hash) string {
	return fmt.Sprintf("to work in %s, give each wallet command --network URL --hash %s, "+
		"with the URL of one of its nodes", name, hash)
}

// checkStays returns an error if an intent would use a mint with which its wallet has moved.
func (k *intentSubmitter) checkStays(i *intent.Intent) error {
	if i.Mint == nil {
		return nil
	}

	return k.a.checkStays(k.config, k.file, i.From, i.Mint)
}

// checkStays returns an error if a wallet has moved with a mint, unless the command line names the old network. A mint
// of nil stands for any.
func (a *app) checkStays(c *config.Loaded, f *network.File, wallet intent.Key, mint *intent.Key) error {
	if _, isNamed := a.set["network"]; isNamed {
		return nil
	}

	d, err := departureOf(c, f, wallet)
	if d == nil || !d.takes(mint) {
		return err
	}

	return badInput("%s; %s; to sign in %s, add %s", d, d.wayThere(), f.Name, networks.Open(c.Home, f.Hash()).Flag())
}

// mentionOfSuccessor returns the advice for a wallet without funds if a node names a successor, and otherwise "".
// The wallet may have moved from another home, or with a release that has not recorded it.
func mentionOfSuccessor(ctx context.Context, node *client.Client) string {
	ctx, cancel := context.WithTimeout(ctx, successorWait)
	defer cancel()

	is, err := node.Network(ctx)
	if err != nil || is.Successor == nil {
		return ""
	}

	return fmt.Sprintf("the node says that %s succeeds this network; if the wallet has moved there, "+
		"run paradox wallet move in this home", sanitize.Line(is.Successor.Name))
}

// askForSuccessor returns the successor that a node names and a quorum of the vault's members has signed, or nil.
func (t *vaultClient) askForSuccessor(ctx context.Context, at nodeAddress) (*succession.Successor, error) {
	node, err := at.connect(ctx, t.a)
	if err != nil {
		return nil, err
	}
	defer node.Close()

	wait, cancel := context.WithTimeout(ctx, successorWait)
	defer cancel()

	is, err := node.Network(wait)
	if err != nil || is.Successor == nil {
		return nil, err
	}

	return t.announced(ctx, node, is.Successor.Statements)
}

// recordMove notes in the home that the wallet moves. A home that cannot be written must not keep the money back.
func (t *vaultClient) recordMove(to *holder.Holder) {
	if err := networks.RecordMove(t.config.Home, t.address(), t.file, to.Network); err != nil {
		t.a.note("warning: this home has not recorded the move: %v\n", err)
	}
}
