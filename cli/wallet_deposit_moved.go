package cli

import (
	"context"
	"os"
	"slices"

	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/committee/succession"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/sheets/journal"
)

// oldVaultRemedy ends each error of a deposit into a vault that the wallet may have left.
const oldVaultRemedy = "--old-vault deposits here all the same"

// checkVault returns an error if a deposit would go into a vault that the wallet has left. mint is nil for an item.
func (d walletDepositCmd) checkVault(ctx context.Context, t *vaultClient, mint *intent.Key) error {
	if d.OldVault {
		return nil
	}

	switch left, err := departureOf(t.config, t.file, t.address()); {
	case err != nil:
		return err
	case left != nil && !left.takes(mint):
		t.a.note("%s, which does not accept this mint. The deposit goes into the vault of %s.\n", left, t.file.Name)
		return nil
	case left != nil:
		return badInput("%s; %s; %s", left, left.wayThere(), oldVaultRemedy)
	}

	// The wallet may have moved from another home, or with a release that has not recorded it.
	successor, unasked := d.announcedSuccessor(ctx, t)

	switch {
	case successor == nil:
		return t.checkReturn(ctx, unasked != nil)
	case t.mayHaveMoved(ctx, successor, mint):
		return usererr.Advise(
			badInput("%s succeeds %s, and %s may have moved there", successor.Name, t.file.Name, t.address()),
			usererr.Prose("run paradox wallet move in this home"),
			usererr.Prose("%s", oldVaultRemedy))
	}

	t.a.note("%s succeeds %s, into whose vault this deposit goes. paradox wallet move takes a wallet there.\n",
		successor.Name, t.file.Name)

	return nil
}

// announcedSuccessor returns the successor that the home's node proves, or nil. A deposit needs no node, so it asks
// none unless the home or the command has one.
func (d walletDepositCmd) announcedSuccessor(ctx context.Context, t *vaultClient) (*succession.Successor, error) {
	c := t.config

	_, noData := os.Stat(c.DataDir())
	if noData != nil && c.Origin["api.listen"] == config.FromDefault && d.Node+c.RemoteNode+t.a.servingNode() == "" {
		return nil, nil
	}

	return t.askForSuccessor(ctx, nodeAddress{Home: d.Home, Node: d.Node})
}

// checkReturn is checkVault without an announcement. It concerns a wallet that has signed in this network, and has no
// entry any more, as after a move. isNodeSilent reports whether the home's node has failed to answer.
func (t *vaultClient) checkReturn(ctx context.Context, isNodeSilent bool) error {
	hasSignedIn := func(n networks.Network) bool {
		entries, _ := journal.Read(n.OutboxDir(t.address())) // An unreadable journal shows nothing.
		return len(entries) > 0
	}

	if !hasSignedIn(networks.Network{Home: t.config.Home, Hash: t.net.Hash}) || t.hasEntry(ctx) {
		return nil
	}

	others, err := networks.Others(t.config.Home, t.file)
	if err != nil {
		return err
	}

	mayBeSuccessor := func(n networks.Network) bool { return !n.IsLinked && hasSignedIn(n) }
	if isNodeSilent || slices.ContainsFunc(others, mayBeSuccessor) {
		return usererr.Advise(
			badInput("%s has left the vault of %s, and may have moved to a successor", t.address(), t.file.Name),
			usererr.Prose("if so, run paradox wallet move --to FILE in this home"),
			usererr.Prose("%s", oldVaultRemedy))
	}

	t.a.note("This deposit returns to the vault of %s, which the wallet has left.\n", t.file.Name)

	return nil
}

// hasEntry reports whether the wallet may have an entry in the vault.
func (t *vaultClient) hasEntry(ctx context.Context) bool {
	return slices.ContainsFunc(t.file.Mints, func(m intent.Mint) bool {
		acc, err := t.wallet.Account(ctx, t.address(), m.Mint)

		return err != nil || acc.Open
	})
}

// mayHaveMoved reports whether the wallet has none of a mint in the vault, and may have an entry for it in the
// successor's. For an item, whose mint is nil, each mint counts.
func (t *vaultClient) mayHaveMoved(ctx context.Context, s *succession.Successor, mint *intent.Key) bool {
	next, unread := walletMoveCmd{To: s.URL}.readSuccessor(ctx)
	isKnown := unread == nil && next.Hash() == s.Hash

	for _, m := range t.file.Mints {
		if mint != nil && m.Mint != *mint {
			continue
		}

		if here, err := t.wallet.Account(ctx, t.address(), m.Mint); err == nil && here.Entry.Available > 0 {
			continue
		}

		if !isKnown {
			return true
		}

		if _, isAccepted := next.Intents().MintOf(m.Mint); !isAccepted {
			continue
		}

		if there, err := t.client(next).Account(ctx, t.address(), m.Mint); err != nil || there.Open {
			return true
		}
	}

	return false
}
