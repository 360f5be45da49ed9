package wallet

import (
	"context"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// ErrPruned means that the endpoint's history of the vault does not lead to the vault as it stands.
var ErrPruned = errors.New("the RPC endpoint does not show the vault's whole history")

// The values of HistoryEvent.What.
const (
	HistoryOpen     = "open"
	HistoryDeposit  = "deposit"
	HistoryRequest  = "request"
	HistoryCancel   = "cancel"
	HistoryWithdraw = "withdraw"
	HistoryDelegate = "delegate"
	HistoryClose    = "close"
	HistorySettle   = "settled"
)

// A HistoryEvent is a change of a wallet in the vault, with the transactions that made it.
type HistoryEvent struct {
	What       string
	Number     uint64 // of the vault's event
	Slot       uint64
	Time       int64 // unix seconds; zero where the endpoint does not know
	Mint       intent.Key
	Item       bool // the mint is that of an item, which has no entry
	Entry      uint32
	Amount     uint64 // of an item: 1; of a settlement: by how much the balance changed; of a delegation: its volume
	Minus      bool   // a settlement that took
	Height     uint64 // of a settlement
	Signatures []string
}

// History returns all changes of a wallet in the vault, the oldest first. It follows the vault's transactions from
// the first on and checks them against the account, so it is complete and true, or ErrPruned.
func (c *Client) History(ctx context.Context, f *vault.Founding, owner intent.Key) ([]HistoryEvent, error) {
	return c.Remembering("").HistoryReader(f, owner, func(int, int) {}).Read(ctx)
}

// entryKey is an entry of a mint, or an item.
type entryKey struct {
	mint  intent.Key
	entry uint32
	item  bool
}

// history follows the vault and picks what concerns one wallet.
type history struct {
	client   *Client
	owner    intent.Key
	follower *vault.Follower
	entries  map[entryKey]bool  // the wallet's
	pending  map[entryKey]int64 // of the pending height: what its chunks so far change
	time     int64              // of the transaction at hand
	order    []entryKey         // of pending, so that the outcome has one order
	nextHead intent.Hash        // nextHead is the head that the next chunk of the pending height must have.
	out      []HistoryEvent
}

func (h *history) take(tx *vault.Transaction) error {
	events, err := h.follower.Apply(tx)
	if err != nil {
		return err
	}
	for i, top := range tx.Top {
		for _, ix := range append([]vault.Instruction{top}, tx.Inner[i]...) {
			if !h.link(ix) {
				return fmt.Errorf("transaction %s: %w: a chunk is missing", tx.Signature, vault.ErrFollow)
			}
			h.chunk(ix)
		}
	}
	for i := range events {
		h.event(&events[i])
	}
	return nil
}

// link follows the heads of a settlement, and returns false for a chunk that is not the next one. Most chunks make no
// event, so the vault's account would not show that one is missing. The follower has checked the instruction's form.
func (h *history) link(ix vault.Instruction) bool {
	switch tag, args, mine := h.client.own(ix); {
	case mine && tag == vault.TagCertify:
		c, err := vault.ParseCertificate(args)
		if err != nil {
			return false
		}
		h.nextHead = c.Head
	case mine && tag == vault.TagApply:
		next := intent.Hash(args)
		if ledger.SettlementHead(args[len(next):], next) != h.nextHead {
			return false
		}
		h.nextHead = next
	}

	return true
}

// chunk notes what an apply or unapply changes of the wallet's.
func (h *history) chunk(ix vault.Instruction) {
	tag, args, mine := h.client.own(ix)
	if !mine || tag != vault.TagApply && tag != vault.TagUnapply || len(args) < len(intent.Hash{}) {
		return
	}

	k, err := vault.ParseAppliedChunk(args[len(intent.Hash{}):])
	if err != nil || k.Kind == vault.ChunkMembers {
		return
	}

	sign := int64(1)
	if tag == vault.TagUnapply {
		sign = -1
	}
	for _, m := range k.Items {
		at := entryKey{mint: m.Mint, item: true}
		if m.Before == h.owner {
			h.change(at, -sign)
		}
		if m.After == h.owner {
			h.change(at, sign)
		}
	}

	if k.Kind == vault.ChunkDebits {
		sign = -sign
	}
	for _, p := range k.Pairs {
		if at := (entryKey{mint: k.Mint, entry: p.Entry}); h.entries[at] {
			h.change(at, sign*int64(p.Amount)) // a balance is below 2^63: nothing larger can be debited or credited
		}
	}
}

// change notes a change by the pending height.
func (h *history) change(at entryKey, by int64) {
	if _, ok := h.pending[at]; !ok {
		h.order = append(h.order, at)
	}
	h.pending[at] += by
}

func (h *history) event(e *ledger.Event) {
	at := entryKey{mint: e.Mint, entry: e.Entry}

	what := map[ledger.EventTag]string{
		ledger.EventOpen: HistoryOpen, ledger.EventDeposit: HistoryDeposit, ledger.EventRequest: HistoryRequest, ledger.EventCancel: HistoryCancel, ledger.EventWithdraw: HistoryWithdraw,
		ledger.EventDelegated: HistoryDelegate, ledger.EventClosed: HistoryClose,

		ledger.EventItemDeposited: HistoryDeposit, ledger.EventItemRequested: HistoryRequest, ledger.EventItemCancelled: HistoryCancel, ledger.EventItemWithdrawn: HistoryWithdraw,
	}[e.Tag]
	switch e.Tag {
	case ledger.EventSettled, ledger.EventDropped:
		if e.Tag == ledger.EventSettled {
			h.settled(e)
		}
		h.order = nil
		clear(h.pending)

		return
	case ledger.EventOpen:
		if e.Owner == h.owner {
			h.entries[at] = true
		}
	case ledger.EventItemDeposited, ledger.EventItemRequested, ledger.EventItemCancelled, ledger.EventItemWithdrawn:
		if e.Owner == h.owner {
			h.out = append(h.out, HistoryEvent{What: what, Number: e.Number, Slot: e.Slot, Time: h.time, Mint: e.Mint, Item: true, Amount: 1, Signatures: []string{e.Signature}})
		}
		return
	}

	amount := e.Amount
	if e.Tag == ledger.EventDelegated {
		if e.Delegation.Key == h.owner {
			return // it permits nothing: it checks the owner of a deposit
		}
		amount = e.Delegation.Volume
	}
	if what != "" && h.entries[at] {
		h.out = append(h.out, HistoryEvent{What: what, Number: e.Number, Slot: e.Slot, Time: h.time, Mint: e.Mint, Entry: e.Entry, Amount: amount, Signatures: []string{e.Signature}})
	}
}

func (h *history) settled(e *ledger.Event) {
	for _, at := range h.order {
		change := h.pending[at]
		if change == 0 {
			continue
		}
		x := HistoryEvent{
			What: HistorySettle, Number: e.Number, Slot: e.Slot, Time: h.time, Mint: at.mint, Item: at.item, Entry: at.entry, Amount: uint64(max(change, -change)), Minus: change < 0,
			Height: e.Height, Signatures: e.Signatures,
		}
		h.out = append(h.out, x)
	}
}
