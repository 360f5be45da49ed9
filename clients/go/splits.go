package client

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

var (
	// ErrNoShares means that the network has not adopted version 5 of the rules. Nothing is signed.
	ErrNoShares = usererr.Input.Errorf("shares and royalties need version %d of the network's rules",
		network.SplitVersion)
	// ErrIssuerEntry means that the issuer of an item with a royalty lacks an entry in a mint of the network, so
	// that resales in that mint would pay it nothing. Nothing is signed.
	ErrIssuerEntry = usererr.Input.Errorf("a royalty needs an entry of the issuer in every mint")
	// ErrShareNotInBudget means that a session key's budget does not list the wallet of a share. Nothing is signed.
	ErrShareNotInBudget = usererr.Input.Errorf("the key's budget does not list every payee")
)

// CheckSplit returns [ErrNoShares], [ErrIssuerEntry] or [ErrShareNotInBudget] if an intent with shares or a royalty
// should not be signed. An outbox makes this check by itself. For any other intent, it asks nothing and returns nil.
func (c *Client) CheckSplit(ctx context.Context, n *intent.Network, i *intent.Intent) error {
	if !needsSplitFacts(n, i) {
		return nil
	}

	return c.readSplitFacts(ctx, n, i).check(n, i)
}

// needsSplitFacts reports whether a node must be asked before an intent is signed.
func needsSplitFacts(n *intent.Network, i *intent.Intent) bool {
	return i.IsSplit() && (!n.Splits || i.Royalty != 0 || i.Signer != nil)
}

// splitFacts is what a node says that concerns all splits of one wallet.
type splitFacts struct {
	wallet *Wallet
	// err rules out every split. wallet is nil then.
	err error
}

func (c *Client) readSplitFacts(ctx context.Context, n *intent.Network, i *intent.Intent) splitFacts {
	if err := c.checkSplitVersion(ctx, n); err != nil {
		return splitFacts{err: err}
	}

	w, err := c.Wallet(ctx, i.From)
	if err != nil {
		return splitFacts{err: fmt.Errorf("reading the wallet before signing: %w", err)}
	}

	return splitFacts{wallet: w}
}

// checkSplitVersion asks a node if the network file is below version 5, because the file can lack an amendment.
func (c *Client) checkSplitVersion(ctx context.Context, n *intent.Network) error {
	if n.Splits {
		return nil
	}

	current, err := c.Network(ctx)
	if err != nil {
		return fmt.Errorf("asking for the version of the network's rules: %w", err)
	}

	adoptsShares := func(a network.Adoption) bool { return a.Version >= network.SplitVersion }
	if slices.ContainsFunc(current.Amendments, adoptsShares) {
		return nil
	}

	return usererr.Advise(fmt.Errorf("%w, which %s has not adopted", ErrNoShares, n.Name), usererr.Command(
		"the network's operators can adopt it", "network", "amend", "--network-version", strconv.Itoa(network.SplitVersion)))
}

func (f splitFacts) check(n *intent.Network, i *intent.Intent) error {
	switch {
	case f.err != nil:
		return f.err
	case i.Royalty != 0:
		return checkIssuerEntries(n, i.From, f.wallet)
	case i.Signer != nil && i.Mint != nil:
		return checkBudgetPayees(i, f.wallet)
	}

	return nil
}

// checkIssuerEntries returns [ErrIssuerEntry], with a hint for each mint in which the issuer cannot be paid.
func checkIssuerEntries(n *intent.Network, issuer intent.Key, w *Wallet) error {
	var hints []usererr.Hint

	for _, m := range n.Mints {
		switch {
		case canBePaid(w, m.Mint):
		case slices.ContainsFunc(w.Entries, func(e Account) bool { return e.Mint == m.Mint }):
			hints = append(hints, usererr.Command("keep the entry that is being closed", "wallet", "cancel", m.Symbol))
		default:
			hints = append(hints, usererr.Command("open the entry in "+m.Symbol, "wallet", "open", issuer.String(), m.Symbol))
		}
	}

	if hints == nil {
		return nil
	}

	return usererr.Advise(fmt.Errorf("%w, since a resale in any other mint would pay it nothing", ErrIssuerEntry),
		append(hints, usererr.Repeat("then issue the item some seconds later, when the network has counted that"))...)
}

// canBePaid reports whether a wallet has an entry in a mint that is not being closed.
func canBePaid(w *Wallet, mint intent.Key) bool {
	return slices.ContainsFunc(w.Entries, func(e Account) bool {
		return e.Mint == mint && !ledger.Entry{Number: e.Number, Requested: e.Requested}.Closing()
	})
}

// checkBudgetPayees returns [ErrShareNotInBudget] if the budget of a payment's key lacks the wallet of a share. A
// budget that is about to change is left to the node.
func checkBudgetPayees(pay *intent.Intent, w *Wallet) error {
	isOfKey := func(s PendingStandingSession) bool { return s.Key == *pay.Signer }
	if slices.ContainsFunc(w.PendingStandingSessions, isOfKey) {
		return nil
	}

	for _, budget := range w.StandingSessions {
		if budget.Key != *pay.Signer || budget.Mint != *pay.Mint || len(budget.Payees) == 0 {
			continue
		}

		for _, s := range pay.Shares {
			if !slices.Contains(budget.Payees, s.To) {
				return usererr.Remedy(fmt.Errorf("%w: it lacks %s, which gets a share", ErrShareNotInBudget, s.To),
					"the wallet's owner can add that payee with paradox budget set")
			}
		}
	}

	return nil
}

// checkSplit is [Client.CheckSplit] before the first signature of a wish. It asks once per call and wallet, by
// returning an [unaskedError]. The caller holds o.mu.
func (c *call) checkSplit(draft *intent.Intent) error {
	if c.net == nil || !needsSplitFacts(c.net, draft) {
		return nil
	}

	if facts, isKnown := c.splitFacts[draft.From]; isKnown {
		return facts.check(c.net, draft)
	}

	return unaskedError{ask: func(ctx context.Context) {
		c.splitFacts[draft.From] = c.node.readSplitFacts(ctx, c.net, draft)
	}}
}
