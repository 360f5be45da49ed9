package cli

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"text/tabwriter"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

type walletBalanceCmd struct {
	Address    string `arg:"" optional:"" help:"The wallet's address; default: your own."`
	Node       string `help:"A node to ask for a successor and the fee; peers also gives the balance." placeholder:"URL"`
	vaultFlags `embed:""`
	keyFlags   `embed:""`
}

// A withdrawal is how far a wallet is with taking its money out.
type withdrawal string

const (
	noWithdrawal      withdrawal = "none"    // it has asked for nothing
	emptyWithdrawal   withdrawal = "empty"   // it has asked, and there is nothing to pay
	waitingWithdrawal withdrawal = "waiting" // it can take the money later
	readyWithdrawal   withdrawal = "ready"   // it can take the money now
)

// mintBalance is a wallet's balance of one mint.
type mintBalance struct {
	Mint       intent.Key `json:"mint"`
	Symbol     string     `json:"symbol"`
	Decimals   uint8      `json:"decimals"`
	Outside    string     `json:"outside"`         // in its token account
	Entry      *uint32    `json:"entry,omitempty"` // in the vault; null: it has none
	Balance    string     `json:"balance"`
	Requested  string     `json:"requested"`
	Payable    string     `json:"payable"` // what a withdrawal would pay, now or later
	Withdrawal withdrawal `json:"withdrawal"`
	Time       uint64     `json:"time"` // unix seconds from which a waiting withdrawal goes on at the latest

	// ReceiveOnly is set if the entry can only be paid, and Protected once its request is acknowledged.
	ReceiveOnly bool `json:"receive_only,omitempty"`
	Protected   bool `json:"protected,omitempty"`

	mint    intent.Mint
	account *wallet.Account
	ready   holder.Status
}

type balances struct {
	Wallet   intent.Key    `json:"wallet"`
	Lamports string        `json:"lamports"`
	Mints    []mintBalance `json:"mints"`
	Slot     uint64        `json:"slot"`
	Time     int64         `json:"time"`   // of slot, unix seconds
	Height   uint64        `json:"height"` // of the vault

	lamports uint64
}

func (b walletBalanceCmd) Run(ctx context.Context, a *app) error {
	if b.Node == viaPeers {
		return b.askPeers(ctx, a)
	}

	return b.vaultFlags.withVault(ctx, a, func(ctx context.Context, t *vaultClient) error {
		who, err := b.address(ctx, a, t.config, b.Address)
		if err != nil {
			return err
		}
		has, err := t.balances(ctx, who)
		if err != nil {
			return err
		}
		defer a.warnOfUnlisted(t.findUnlisted(ctx, who)...)

		return a.print(has, func(w io.Writer) {
			has.text(w, t)
			b.mentionFee(ctx, w, t, has.Time)
			b.mentionSuccessor(ctx, w, t, who)
		})
	})
}

// successorWait bounds the question for a successor, which commands can do without.
const successorWait = 2 * time.Second

// mentionSuccessor prints where a wallet has moved, or else the announced successor. A balance needs no node, so a
// failure prints nothing.
func (b walletBalanceCmd) mentionSuccessor(ctx context.Context, w io.Writer, t *vaultClient, who intent.Key) {
	if left, _ := departureOf(t.config, t.file, who); left != nil {
		fmt.Fprintf(w, "\n%s; %s\n", left, left.wayThere())
		return
	}

	if s, _ := t.askForSuccessor(ctx, nodeAddress{Home: b.Home, Node: b.Node}); s != nil {
		fmt.Fprintln(w)
		printSuccessor(w, &client.Successor{Name: s.Name, Hash: s.Hash, Since: s.Since})
	}
}

func (t *vaultClient) balances(ctx context.Context, who intent.Key) (*balances, error) {
	v, now, err := t.wallet.Vault(ctx)
	if err != nil {
		return nil, err
	}

	out := &balances{Wallet: who, Slot: now.Slot, Time: now.Time, Height: v.Height}
	if out.lamports, err = t.wallet.Lamports(ctx, solana.PublicKey(who)); err != nil {
		return nil, err
	}

	out.Lamports = strconv.FormatUint(out.lamports, 10)
	for _, m := range t.net.Mints {
		h, err := t.mintBalance(ctx, who, m, v, now)
		if err != nil {
			return nil, err
		}

		out.Mints = append(out.Mints, *h)
	}

	return out, nil
}

func (t *vaultClient) mintBalance(ctx context.Context, who intent.Key, m intent.Mint, v *vault.Vault, now vault.Clock) (*mintBalance, error) {
	acc, err := t.wallet.Account(ctx, who, m.Mint)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", m.Symbol, err)
	}

	dec := func(n uint64) string { return strconv.FormatUint(n, 10) }
	h := &mintBalance{
		Mint: m.Mint, Symbol: m.Symbol, Decimals: m.Decimals, Outside: dec(acc.Tokens), Balance: dec(acc.Entry.Available), Requested: dec(acc.Entry.Requested),
		mint: m, account: acc, ready: holder.NewStatus(t.file, acc.Entry, wallet.NextStep(v, acc.Entry, now), now),
	}
	if acc.Open {
		h.Entry = &acc.Number
	}

	h.ReceiveOnly, h.Protected = acc.Entry.Requested == vault.ReceiveOnly, h.ready.Acknowledged
	h.Payable, h.Time = dec(h.ready.Amount), h.ready.Time
	switch h.ready.Step {
	case wallet.StepRequest:
		h.Withdrawal = noWithdrawal
	case wallet.StepEmpty:
		h.Withdrawal = emptyWithdrawal
	case wallet.StepTake, wallet.StepDrop:
		h.Withdrawal = readyWithdrawal
	default:
		h.Withdrawal = waitingWithdrawal
	}

	return h, nil
}

func (b *balances) text(w io.Writer, t *vaultClient) {
	fmt.Fprintf(w, "%s on %s, height %d\n\n", b.Wallet, formatMoment(b.Time), b.Height)
	tw := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	fmt.Fprintln(tw, "\tin the vault\trequested\toutside")
	for _, h := range b.Mints {
		inside := formatAmount(h.account.Entry.Available, h.mint)
		if !h.account.Open {
			inside = "no entry"
		}

		fmt.Fprintf(tw, "%s\t%s\t%s\t%s\n", h.Symbol, inside, holder.FormatRequest(h.account.Entry.Requested, h.mint),
			formatAmount(h.account.Tokens, h.mint))
	}

	fmt.Fprintf(tw, "SOL\t\t\t%s\n", formatSOL(b.lamports))
	tw.Flush()
	for _, h := range b.Mints {
		switch {
		case h.ReceiveOnly && h.Protected:
			fmt.Fprintf(w, "\n%s is receive-only and protected: no quorum can debit it.\n", h.Symbol)
		case h.ReceiveOnly:
			fmt.Fprintf(w, "\n%s is receive-only, and protected from the next settled height on.\n", h.Symbol)
		}

		switch h.Withdrawal {
		case readyWithdrawal:
			fmt.Fprintf(w, "\n%s can be taken now: paradox withdraw %s\n", formatAmount(h.ready.Amount, h.mint), h.Symbol)
		case waitingWithdrawal:
			fmt.Fprintf(w, "\n%s can be taken later: %s\n", formatAmount(h.ready.Amount, h.mint), h.ready.When())
		}

		for _, o := range h.account.Others {
			fmt.Fprintf(w, "\nentry %d holds %s that the network does not count, since it is not the wallet's first; --entry %d of request and withdraw takes it out\n",
				o.Number, formatAmount(o.Available, h.mint), o.Number)
		}
	}
}
