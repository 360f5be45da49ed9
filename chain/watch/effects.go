package watch

import (
	"context"
	"fmt"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/internal/watching"
	"github.com/phantom-paradox/paradox/chain/routine"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/ledger"
)

// A sizingDriver is a simulator's driver that chooses the [watching.Sizes].
type sizingDriver interface {
	IndexSizes() (recent, mark uint16)
}

// rules returns the settings of the watcher's machine.
func (c *Config) rules() watching.Config {
	failures := func(message string) func(error) {
		log := &chain.FailureLog{Logger: c.Logger, Message: message}

		return func(err error) { log.Record(context.Background(), err) }
	}

	rules := watching.Config{
		File: c.File, Peers: c.History != nil, States: c.States != nil, SettledCut: c.SettledCut,
		Poll: c.Poll, StateWait: c.StateWait, RetryPause: c.RetryPause, ThinsEarlier: c.ThinsEarlier,
		ReplayPage: c.ReplayPage, ReadBurst: c.ReadBurst, ReadRate: c.ReadRate, Logger: c.Logger,

		Polled:      failures("watcher: polling the vault failed"),
		AskedPeers:  failures("watcher: other nodes do not have the missing events either"),
		SoughtState: failures("watcher: no settled state to begin at yet"),
	}
	for _, s := range c.Sources {
		rules.Sources = append(rules.Sources, s.Name)
	}

	if d, ok := c.Driver.(sizingDriver); ok {
		rules.Sizes.Recent, rules.Sizes.Mark = d.IndexSizes()
	}

	return rules
}

// step steps the machine, and publishes its view.
func (w *Watcher) step(in routine.Input) routine.Output {
	facts := watching.Facts{Panel: w.panel(), Expected: w.expected.Load()}
	if s := w.cfg.Subscription; s != nil {
		facts.Subscribed = true
		facts.Live = s.isLive()
		facts.Heard = s.heard.Load()
	}

	out, published := w.machine.Step(in, facts)
	w.view.Store(w.machine.View())

	if published {
		w.updates.Notify()
	}

	return out
}

// panel returns the sources that no pool has found to belong to another cluster, or all if none is left.
func (w *Watcher) panel() watching.Panel {
	var own, all watching.Panel

	for i, s := range w.cfg.Sources {
		all = append(all, i)

		if e, pooled := s.RPC.(endpoints.Endpoint); !pooled || !e.WrongCluster() {
			own = append(own, i)
		}
	}

	if len(own) == 0 {
		return all
	}

	return own
}

// perform answers a request of the machine.
func (w *Watcher) perform(ctx context.Context, what any, report func(any) error) (any, error) {
	switch r := what.(type) {
	case watching.ReadVault:
		v, at, err := chain.ReadVault(ctx, w.cfg.Sources[r.Source].RPC, w.addr.Vault, rpc.CommitmentFinalized)

		return watching.Account{Vault: v, Clock: at}, err
	case watching.ListTransactions:
		listing := chain.Listing{Limit: r.Limit, Before: r.Before, Until: r.Until}
		list, more, err := chain.ListTransactions(ctx, w.cfg.Sources[r.Source].RPC, w.addr.Vault, listing)

		return watching.Page{List: list, More: more}, err
	case watching.FetchTransaction:
		return chain.FetchListed(ctx, w.cfg.Sources[r.Source].RPC, r.ID)
	case watching.ReadPurses:
		at, entries, err := chain.ReadPurses(ctx, w.cfg.Sources[r.Source].RPC, w.addr, r.Mints)

		return watching.Purses{At: at, Entries: entries}, err
	case watching.PeerEvents:
		return nil, w.cfg.History.Events(ctx, r.After, r.To, func(page []ledger.Event) error { return report(page) })
	case watching.SettledStates:
		return w.cfg.States.Settled(ctx, r.Height, r.Events, func(s *ledger.State) error { return report(s) })
	case watching.Write:
		return nil, w.cfg.Store.Write(r.Changes)
	default:
		return nil, fmt.Errorf("watcher: unknown request %T", what)
	}
}
