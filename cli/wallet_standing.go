package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/cli/internal/budgets"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/wire"
)

// The vault knows nothing of budgets, so the commands ask a node before a transaction that would strand or widen one.
// A closing continues if no synced node answers, because the way out of the vault must not depend on a node.
// A delegation fails then, because it is of no use without the network.

// A nodeAnswer is what a node says of a wallet.
type nodeAnswer struct {
	*client.Wallet

	isSynced bool
}

// askNode returns what a node of the vault's network knows of a wallet.
func (t *vaultClient) askNode(ctx context.Context, at nodeAddress, who intent.Key) (*nodeAnswer, error) {
	node, err := nodeFlags{at, nodeTimeout}.connect(ctx, t.a)
	if err != nil {
		return nil, err
	}
	defer node.Close()

	is, err := node.Network(ctx)
	if err != nil {
		return nil, err
	}

	if is.Hash != t.file.Hash() {
		return nil, fmt.Errorf("the node at %s belongs to %s, not to %s", node.Address(), is.Name, t.net.Name)
	}

	has, err := node.Wallet(ctx, who)
	if err != nil {
		return nil, err
	}

	status, err := node.Status(ctx)

	return &nodeAnswer{Wallet: has, isSynced: err == nil && status.Synced}, nil
}

// askForBudgets is askNode for a command that can do without the answer. Without one, it returns an empty wallet.
func (t *vaultClient) askForBudgets(ctx context.Context, at nodeAddress, who intent.Key) *nodeAnswer {
	has, err := t.askNode(ctx, at, who)
	if err == nil && has.isSynced {
		return has
	}

	t.a.note("No synced node has answered, so the wallet's budgets were not checked. --node URL names a node.\n")

	return &nodeAnswer{Wallet: &client.Wallet{}}
}

// checkDelegation refuses a delegation that may replace a budget, because the key could then pay anyone.
func (t *vaultClient) checkDelegation(
	ctx context.Context, at nodeAddress, owner, key intent.Key, m intent.Mint,
) error {
	if !intent.OnCurve(owner) { // A program's address cannot sign a budget.
		return nil
	}

	has, err := t.askNode(ctx, at, owner)
	if err == nil && !has.isSynced {
		err = usererr.Remedy(errors.New("the node is not synced"), "repeat the command later, or name another with --node")
	}

	if err != nil {
		return at.explainUnreachable(fmt.Errorf("cannot check whether %s has a budget: %w", key, err))
	}

	live := budgets.Live(has.Wallet, t.a.now())
	if !slices.Contains(live, budgets.ID{Key: key, Mint: m.Mint}) {
		return nil
	}

	return usererr.Advise(
		fmt.Errorf("%s has a budget in %s, and a delegation would let it pay anyone", key, m.Symbol),
		usererr.Prose("paradox budget set changes the budget's terms"), revokeHint(key))
}

// checkClosing refuses to close a wallet's last entry while one of the live budgets remains. Without an entry the
// wallet cannot revoke it, and its key could spend the next deposit. A node that is not synced is ignored, since no
// revoke could settle through it.
func (t *vaultClient) checkClosing(
	ctx context.Context, has *nodeAnswer, live []budgets.ID, closes func(wire.Entry) bool,
) error {
	stays := func(e wire.Entry) bool {
		if closes(e) {
			return false
		}

		now := t.wallet.KnownEntry(ctx, t.address(), e.Mint, e.Number) // The node sees a closing only later.

		return now != nil && (now.Number == 0 || now.Requested != vault.Everything)
	}
	if len(live) == 0 || !has.isSynced || slices.ContainsFunc(has.Entries, stays) {
		return nil
	}

	err := fmt.Errorf("the wallet has a budget or subscription that it could not revoke without an entry in %s, "+
		"and that could spend its next deposit", t.net.Name)
	for _, key := range budgets.Keys(live) {
		err = usererr.Advise(err, revokeHint(key))
	}

	return usererr.Advise(err,
		usererr.Prose("paradox withdraw takes the money out without closing the entry"),
		usererr.Prose("if the network has stopped and no revoke settles, "+
			"stop the node, or give --node an address at which none runs"))
}

func revokeHint(key intent.Key) usererr.Hint {
	return usererr.Command("end the key's sessions first", "session", "revoke", key.String(), "--wait", "settled")
}
