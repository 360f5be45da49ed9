package webhook

import (
	"context"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// windowPolls is the number of times per Config.Poll that the window is read. A slice takes a tenth of a second.
const windowPolls = 10

// A Window is what the committee has confirmed for the height after the last settled one.
type Window interface {
	Summary() wire.Window
	// Movements returns the intents that concern a wallet, of those after the window's first skip.
	Movements(wallet intent.Key, skip int) []wire.StatementIntent
}

// deliverWindow tells the service what is newly confirmed for a height, and before that what an earlier
// generation of the height has left void.
func (c *Caller) deliverWindow(ctx context.Context, height uint64, known answers) error {
	w := c.cfg.Window()
	if w == nil || w.Summary().Height != height {
		return nil
	}

	now := w.Summary()
	if now.Height != c.seen.Height || now.Generation != c.seen.Generation {
		c.seen, c.told = wire.Window{}, 0
	}
	left := func(p promise) bool { return p.Height == height && p.Generation < now.Generation }
	if err := c.resolve(ctx, left, nil, known); err != nil {
		return err
	}
	c.promiseNew(w)

	for _, p := range c.promises.where(func(p promise) bool { return p.Height == height })[c.told:] {
		if err := c.deliver(ctx, p.id(wire.EventConfirmed), p.event(wire.EventConfirmed), known); err != nil {
			return err
		}
		c.told++
	}
	return nil
}

// promiseNew records the intents of a window that concern the wallets and have no promise yet.
func (c *Caller) promiseNew(w Window) {
	now, skip := w.Summary(), c.seen.Intents
	c.seen = now

	for _, wallet := range c.cfg.Wallets {
		list := w.Movements(wallet, skip)
		if len(list) == 0 {
			continue
		}

		p := promise{Wallet: wallet, Height: now.Height, Generation: now.Generation, Intents: list}
		for _, old := range c.promises.where(func(o promise) bool { return o.Height == p.Height && o.Wallet == wallet }) {
			p.Before += len(old.Intents)
			if skip == 0 { // the node has started again
				p.Intents = without(p.Intents, idsOf(old.Intents))
			}
		}
		if len(p.Intents) > 0 {
			c.promises.add(p)
		}
	}
}

// resolve ends the promises that are chosen. It tells the service which of their intents are void:
// those that are not among the settled ones.
func (c *Caller) resolve(
	ctx context.Context, chosen func(promise) bool, settled []wire.StatementIntent, known answers,
) error {
	ended := c.promises.where(chosen)
	if len(ended) == 0 {
		return nil
	}

	kept := idsOf(settled)
	for _, p := range ended {
		void := p.event(wire.EventVoided)
		void.Intents = without(void.Intents, kept)
		if err := c.deliver(ctx, p.id(wire.EventVoided), void, known); err != nil {
			return fmt.Errorf("reporting void confirmations: %w", err)
		}
	}
	c.promises.remove(chosen)
	return nil
}

func idsOf(list []wire.StatementIntent) map[intent.ID]bool {
	ids := make(map[intent.ID]bool, len(list))
	for _, i := range list {
		ids[i.ID] = true
	}
	return ids
}

func without(list []wire.StatementIntent, ids map[intent.ID]bool) []wire.StatementIntent {
	return slices.DeleteFunc(slices.Clone(list), func(i wire.StatementIntent) bool { return ids[i.ID] })
}
