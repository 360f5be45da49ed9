package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

type walletHistoryCmd struct {
	Address    string `arg:"" optional:"" help:"The wallet's address; default: your own."`
	vaultFlags `embed:""`
	keyFlags   `embed:""`
}

func (walletHistoryCmd) Help() string {
	return `Everything that happened to the wallet in the vault, the oldest first. It is read from the cluster alone: the vault's transactions are
followed from the first on and checked against the vault's account, so that nothing can be missing or invented. It reads every
transaction that the vault ever had, and needs an RPC endpoint that keeps them. It shows its progress, and the next run
continues from a checkpoint in the home. The first run on an old network needs a longer --timeout.

Solana has only the net change of each height. paradox history asks a node for each payment, with its payee and memo.`
}

// historyEvent is one line of a history.
type historyEvent struct {
	What         string            `json:"what"`
	Slot         uint64            `json:"slot"`
	Time         int64             `json:"time,omitempty"` // unix seconds, where the endpoint knows it
	Height       uint64            `json:"height,omitempty"`
	Event        string            `json:"event"`
	Mint         intent.Key        `json:"mint"`
	Symbol       string            `json:"symbol"`
	Item         bool              `json:"item,omitempty"` // the mint is that of an item
	Entry        uint32            `json:"entry"`
	Amount       string            `json:"amount,omitempty"` // base units; negative of a settlement that took
	Transactions []transactionView `json:"transactions"`

	shown string
}

func (h walletHistoryCmd) Run(ctx context.Context, a *app) error {
	return h.vaultFlags.withVault(ctx, a, func(ctx context.Context, t *vaultClient) error {
		who, err := h.address(ctx, a, t.config, h.Address)
		if err != nil {
			return err
		}

		list, err := t.history(ctx, who)
		if errors.Is(err, wallet.ErrPruned) {
			return fmt.Errorf("%w; wait until what is newest is finalised, or name an endpoint that keeps history with --rpc; any node tells its own at /api/wallets/%s/history", err, who)
		}
		if err != nil {
			return err
		}

		out := []historyEvent{}
		for i := range list {
			out = append(out, t.historyEvent(&list[i]))
		}

		return a.print(map[string]any{"wallet": who, "history": out}, func(w io.Writer) { historyText(w, who, out) })
	})
}

// finality is how long what is newest may take until it is finalised, and the history with it.
const finality = 20 * time.Second

// progressEvery is the time between two lines about the progress of a history.
const progressEvery = 5 * time.Second

// history reads it from the home's checkpoint on, and from the beginning if that does not lead to the vault.
func (t *vaultClient) history(ctx context.Context, who intent.Key) ([]wallet.HistoryEvent, error) {
	shown := t.a.now()
	r := t.wallet.HistoryReader(chain.Founding(t.file), who, func(read, listed int) {
		if now := t.a.now(); now.Sub(shown) >= progressEvery {
			shown = now
			t.a.note("read %d of %s; a later run continues from there\n", read, count(listed, "transaction"))
		}
	})

	list, err := t.finalHistory(ctx, r)
	if !errors.Is(err, wallet.ErrPruned) || !r.IsResumed() || ctx.Err() != nil {
		return list, err
	}

	r.Rewind()
	return t.finalHistory(ctx, r)
}

// finalHistory reads on while the cluster finalises what is newest.
func (t *vaultClient) finalHistory(ctx context.Context, r *wallet.HistoryReader) ([]wallet.HistoryEvent, error) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	late := t.a.now().Add(finality)
	for {
		isLast := t.a.now().After(late) // A read that began earlier has listed the transactions too early.
		list, err := r.Read(ctx)
		if !errors.Is(err, wallet.ErrPruned) || isLast {
			return list, err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil, err
		}
	}
}

func (t *vaultClient) historyEvent(h *wallet.HistoryEvent) historyEvent {
	m, err := draft.Mint(t.net, h.Mint.String())
	switch {
	case h.Item:
		m = intent.Mint{Mint: h.Mint, Symbol: "item"}
	case err != nil: // a purse that the network file does not know
		m = intent.Mint{Mint: h.Mint, Symbol: "?"}
	}

	out := historyEvent{
		What: h.What, Slot: h.Slot, Time: h.Time, Height: h.Height, Event: strconv.FormatUint(h.Number, 10), Mint: h.Mint, Symbol: m.Symbol, Item: h.Item, Entry: h.Entry,
	}
	if h.Amount > 0 {
		out.Amount, out.shown = strconv.FormatUint(h.Amount, 10), formatAmount(h.Amount, m)
	}
	switch {
	case h.What == wallet.HistoryRequest && !h.Item:
		out.shown = holder.FormatRequest(h.Amount, m)
	case h.Minus:
		out.Amount, out.shown = "-"+out.Amount, "-"+out.shown
	case h.Height > 0 && h.Amount > 0:
		out.shown = "+" + out.shown
	}

	for _, s := range h.Signatures {
		if txid.IsHint(s) {
			out.Transactions = append(out.Transactions, t.a.transaction(t.site, s))
		}
	}

	return out
}

func historyText(w io.Writer, who intent.Key, list []historyEvent) {
	if len(list) == 0 {
		fmt.Fprintf(w, "Nothing ever happened to %s in the vault.\n", who)
		return
	}

	rows := make([]row, len(list))
	for i, h := range list {
		when, what, last := "", h.What, ""
		if h.Time > 0 {
			when = time.Unix(h.Time, 0).UTC().Format("2006-01-02 15:04:05")
		}
		if h.Height > 0 {
			what = fmt.Sprintf("%s in height %d", h.What, h.Height)
		}

		if n := len(h.Transactions); n > 0 {
			last = h.Transactions[n-1].place()
		}

		item := ""
		if h.Item {
			item = h.Mint.String()
		}
		rows[i] = row{[]string{when, strconv.FormatUint(h.Slot, 10), what, h.shown}, [][2]string{{"item", item}, {"tx", last}}}
	}
	printRows(w, []string{"time (UTC)", "slot", "what", "amount"}, rows)
}
