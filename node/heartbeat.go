package node

import (
	"context"
	"errors"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
)

// newHeartbeat returns the part that causes a height when expired intents wait for one.
func newHeartbeat(v chainLayer) *admission.Heartbeat {
	opener, ok := v.settler.(entryOpener) // a vault in memory has no endpoints
	if !ok {
		opener = newChainOpener(v.cfg, v.rpc)
	}

	return admission.NewHeartbeat(admission.HeartbeatConfig{
		File: v.cfg.File, Key: v.cfg.Keys.Member, Admitter: v.admitter, Logger: v.log.With("part", "pool"),
		OpenEntry: opener.OpenEntry,
		Opening: func() *ledger.Opening {
			if s := v.status.Status(); s.Synced && !s.Provisional && v.clock.Unconfirmed() == nil {
				return s.Opening
			}
			return nil
		},
	})
}

// An entryOpener opens an entry in the vault, in the network's first mint, for an owner that has none.
type entryOpener interface {
	OpenEntry(ctx context.Context, owner intent.Key) error
}

// A chainOpener opens entries at the expense of the node's fee payer.
type chainOpener struct {
	cfg Config
	// client serves all attempts, because it remembers an opening that a lagging endpoint does not show yet.
	client *wallet.Client
}

func newChainOpener(cfg Config, endpoints chain.Client) chainOpener {
	return chainOpener{cfg: cfg, client: wallet.New(wallet.Config{RPC: endpoints, Addresses: chain.Addresses(cfg.File)})}
}

// OpenEntry implements entryOpener.
func (o chainOpener) OpenEntry(ctx context.Context, owner intent.Key) error {
	if !o.cfg.Settings.Chain.Submit {
		return errors.New("chain.submit is off")
	}

	payer := solana.PrivateKey(o.cfg.Keys.FeePayer)
	_, err := o.client.OpenEntriesBy(ctx, payer, o.cfg.File.Mints[0].Mint, []intent.Key{owner})
	return err
}
