package node

import (
	"crypto/ed25519"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/earnings"
)

// submits reports whether the node sends settlements to Solana while it is a member.
func (i intake) submits() bool { return i.rpc != nil && i.cfg.Settings.Chain.Submit && !i.cfg.replay }

func (i intake) feePayer() intent.Key {
	return intent.Key(i.cfg.Keys.FeePayer.Public().(ed25519.PublicKey))
}

// standing returns the node's position, as far as its earnings depend on it.
func (i intake) standing() (earnings.Standing, error) {
	s := i.status.Status()
	if s.Opening == nil {
		return earnings.Standing{}, nil
	}

	entries, err := s.Opening.Accounts(i.feePayer())

	return earnings.Standing{IsMember: s.Member, IsSynced: s.Synced, Height: s.Height, Entries: entries}, err
}

// keepBooks starts the books of what settling earns and costs. It returns nil if the node does not submit.
func keepBooks(i intake) (*earnings.Books, error) {
	if !i.submits() {
		return nil, nil
	}

	books, err := earnings.OpenBooks(earnings.BooksConfig{
		Payer: i.feePayer(), Store: i.store, Cluster: i.rpc, Clock: i.clock.Now,
		Standing: i.standing, Earned: i.records.Earned,
	})
	if err != nil {
		return nil, err
	}

	i.life.task(books.Run)

	return books, nil
}

// openRewardEntries starts the opener of the fee payer's entries. It returns nil if the node can earn no rewards. The
// node is assembled anew after an amendment, so the opener learns of a new mint or a new share.
func openRewardEntries(v chainLayer) *earnings.Opener {
	if !v.submits() || v.cfg.File.Params.SettlerBps == 0 {
		return nil
	}

	opener := earnings.NewOpener(earnings.OpenerConfig{
		Mints: v.cfg.File.Mints, Payer: solana.PrivateKey(v.cfg.Keys.FeePayer), Logger: v.log.With("part", "chain"),
		Wallet:   wallet.New(wallet.Config{RPC: v.rpc, Addresses: chain.Addresses(v.cfg.File)}),
		Standing: v.standing, Tenures: v.vault.Tenures,
	})
	v.life.task(opener.Run)

	return opener
}
