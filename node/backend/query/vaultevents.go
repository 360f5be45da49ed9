package query

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

// eventKind returns the name of an event's tag in docs/spec/events.md.
func eventKind(t ledger.EventTag) string {
	return map[ledger.EventTag]string{
		ledger.EventOpen: "open", ledger.EventDeposit: "deposit", ledger.EventRequest: "request", ledger.EventCancel: "cancel",
		ledger.EventWithdraw: "withdraw", ledger.EventSettled: "settled", ledger.EventDropped: "dropped", ledger.EventDelegated: "delegated",
		ledger.EventLanded:        "landed",
		ledger.EventItemDeposited: "item_deposited", ledger.EventItemRequested: "item_requested", ledger.EventItemCancelled: "item_cancelled",
		ledger.EventItemWithdrawn: "item_withdrawn", ledger.EventClosed: "closed",
	}[t]
}

// notYet makes an error about events that this node is still getting one that wallets understand: ask again later, or another node.
func notYet(err error) error {
	if errors.Is(err, chain.ErrEarlierEvents) {
		return fmt.Errorf("%w: %w", wire.ErrNotReady, err)
	}
	return err
}

// VaultEvents returns a page of the vault's events. Every node has all of them, a new one after a while.
func (rd *Reader) VaultEvents(_ context.Context, p wire.Page) (*wire.VaultEvents, error) {
	after := uint64(0)
	if p.After != "" {
		n, err := strconv.ParseUint(p.After, 10, 64)
		if err != nil || n > math.MaxInt64 {
			return nil, wire.ErrBadCursor
		}
		after = n
	}

	out := &wire.VaultEvents{Events: []wire.VaultEvent{}}
	head, _ := rd.Vault.Head()
	if after >= head.Number {
		return out, nil
	}
	to := min(head.Number, after+uint64(p.Limit))
	list, err := rd.Vault.Events(after, to)
	if err != nil {
		return nil, fmt.Errorf("reading the vault's events after %d: %w", after, notYet(err))
	}
	if to < head.Number {
		out.Next = strconv.FormatUint(to, 10)
	}

	for i := range list {
		e := &list[i]
		made := e.Signatures
		if len(made) == 0 && e.Signature != "" {
			made = []string{e.Signature}
		}
		out.Events = append(out.Events, wire.VaultEvent{Number: e.Number, Kind: eventKind(e.Tag), Slot: e.Slot,
			Event: e.Encode(), Transactions: append([]string{}, made...), Unverified: e.Unverified})
	}
	return out, nil
}
