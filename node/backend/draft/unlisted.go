package draft

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A node without peers never learns the mints that amendments have added, and its owner must still be able to withdraw
// them. Anyone can add a purse, so the search for such mints is bounded. A wallet can name a mint that it misses.
const (
	// maxUnlisted bounds the mints outside the node's rules that one request searches.
	maxUnlisted = 16
	// unlistedTime bounds that search. With searchTime, it stays below the 10 seconds that clients wait.
	unlistedTime = 3 * time.Second
)

// mintToMove returns the mint of a move. Only a move that takes money out can have one that the node's rules lack.
func (dr *Drafter) mintToMove(ctx context.Context, m *wire.VaultMove) (intent.Mint, error) {
	if mint, ok := dr.Net.MintOf(m.Mint); ok {
		return mint, nil
	}

	if m.Move != wire.MoveOpen && m.Move != wire.MoveDeposit {
		if mint, err := dr.wallets.UnlistedMint(ctx, m.Mint); !errors.Is(err, wallet.ErrNoVault) {
			return mint, dr.chainError(err)
		}
	}

	return intent.Mint{}, fmt.Errorf("%w: %s is not a mint of this network; /api/network lists them, and the mint of "+
		"an item needs \"item\": true", wire.ErrRefused, m.Mint)
}

// indexOf returns the index of a mint's entries.
func (dr *Drafter) indexOf(mint intent.Key) *wallet.EntryIndex {
	if index, ok := dr.indexes[mint]; ok {
		return index
	}

	index, ok := dr.unlisted.Get(mint)
	if !ok {
		index = dr.wallets.EntryIndex(mint)
		dr.unlisted.Add(mint, index)
	}

	return index
}

// addUnlisted adds the mints outside the node's rules in which a wallet has an entry: the named one, which may be nil,
// and those that a node which is not synced finds. A search that fails does not keep the wallet from its other mints.
func (dr *Drafter) addUnlisted(ctx context.Context, w *wire.VaultWallet, named *intent.Key) error {
	if named != nil {
		if err := dr.addIfHeld(ctx, w, *named); err != nil {
			return err
		}
	}

	if dr.Engine.Status().Synced {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, unlistedTime)
	defer cancel()

	mints, err := dr.wallets.UnlistedMints(ctx)
	for _, mint := range mints[:min(len(mints), maxUnlisted)] {
		err = errors.Join(err, dr.addIfHeld(ctx, w, mint))
	}

	if err != nil {
		dr.log.Debug("the search for a wallet's unlisted mints is incomplete", "err", err)
	}

	return nil
}

// addIfHeld adds a wallet's funds of a mint if it has an entry, unless they are listed already.
func (dr *Drafter) addIfHeld(ctx context.Context, w *wire.VaultWallet, key intent.Key) error {
	if slices.ContainsFunc(w.Mints, func(f wire.VaultFunds) bool { return f.Mint == key }) {
		return nil
	}

	mint, err := dr.wallets.UnlistedMint(ctx, key)
	if errors.Is(err, wallet.ErrNoVault) {
		return nil
	} else if err != nil {
		return dr.chainError(err)
	}

	funds, err := dr.fundsOf(ctx, w.Wallet, mint)
	if err == nil && funds.Entry != nil {
		w.Mints = append(w.Mints, funds)
	}

	return err
}
