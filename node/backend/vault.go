package backend

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api"
)

// What wallets do with the vault through this node. The node builds transactions and passes signed ones on; it never holds a key of a wallet.

var _ api.VaultBackend = (*Backend)(nil)

// errNoChain is returned by a node without RPC endpoints.
var errNoChain = fmt.Errorf("%w: it has no connection to the chain for wallets", api.ErrNotReady)

// chainError keeps the endpoints' errors out of answers: their texts can name an endpoint, which is the operator's.
func (be *Backend) chainError(err error) error {
	var failed *wallet.FailedError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &failed):
		return fmt.Errorf("%w: %w", api.ErrRefused, err)
	case errors.Is(err, wallet.ErrForeign), errors.Is(err, wallet.ErrNoWallet), errors.Is(err, wallet.ErrNoMint),
		errors.Is(err, wallet.ErrNoEntry), errors.Is(err, wallet.ErrHook):
		return fmt.Errorf("%w: %w", api.ErrRefused, err)
	}
	be.Logger.Warn("the chain did not answer a wallet", "err", err)
	return fmt.Errorf("%w: the chain does not answer", api.ErrNotReady)
}

// entryOf returns the number of a wallet's entry. It also finds one that the chain has confirmed and not finalised.
func (be *Backend) entryOf(ctx context.Context, owner, mint intent.Key) (number uint32, found bool, err error) {
	v, _, err := be.view()
	if err != nil {
		return 0, false, err
	}
	e, ok, err := v.Account(owner, mint)
	if err != nil || ok {
		return e.Number, ok, err
	}
	number, found, err = be.wallets.FindNewest(ctx, owner, mint)
	return number, found, be.chainError(err)
}

// VaultWallet returns what a wallet has outside the vault, and how far its withdrawals are.
func (be *Backend) VaultWallet(ctx context.Context, owner intent.Key) (*api.VaultWallet, error) {
	if be.wallets == nil {
		return nil, errNoChain
	}
	lamports, err := be.wallets.Lamports(ctx, solana.PublicKey(owner))
	if err != nil {
		return nil, be.chainError(err)
	}

	out := &api.VaultWallet{Wallet: owner, Lamports: api.Decimal(lamports), Mints: []api.VaultFunds{}}
	for _, m := range be.net.Mints {
		tokens, err := be.wallets.TokenBalance(ctx, solana.PublicKey(owner), m.Mint)
		if err != nil {
			return nil, be.chainError(err)
		}

		f := api.VaultFunds{Mint: m.Mint, Symbol: m.Symbol, Tokens: api.Decimal(tokens)}
		if f.Entry, f.Withdrawal, err = be.entryOnChain(ctx, owner, m.Mint); err != nil {
			return nil, err
		}
		out.Mints = append(out.Mints, f)
	}

	return out, nil
}

// entryOnChain returns a wallet's entry of a mint, and how far its withdrawal is: nil without an entry, or a request.
func (be *Backend) entryOnChain(ctx context.Context, owner, mint intent.Key) (*api.VaultEntry, *api.Withdrawal, error) {
	number, found, err := be.entryOf(ctx, owner, mint)
	if err != nil || !found {
		return nil, nil, err
	}
	entry, err := be.wallets.EntryAt(ctx, mint, number)
	if errors.Is(err, wallet.ErrNoEntry) {
		return nil, nil, nil // it has just been closed, and the chain has not finalised that
	}
	if err != nil {
		return nil, nil, be.chainError(err)
	}

	out := &api.VaultEntry{Number: number, Holds: api.Decimal(entry.Available), Payer: entry.Payer, Rent: api.Decimal(entry.Rent)}
	if entry.Requested == 0 {
		return out, nil, nil
	}
	v, now, err := be.wallets.Vault(ctx)
	if err != nil {
		return nil, nil, be.chainError(err)
	}
	out.Closing = entry.Requested == vault.Everything && number != 0
	out.Ready = out.Closing && entry.Available == 0 && wallet.NextClosingStep(v, *entry, now).Step == wallet.StepTake
	return out, progressOf(v, *entry, now), nil
}

func progressOf(v *vault.Vault, e vault.Entry, now vault.Clock) *api.Withdrawal {
	r := wallet.NextStep(v, e, now)
	return &api.Withdrawal{Amount: api.Decimal(r.Amount), Ready: r.Step == wallet.StepTake, Time: r.Time, Now: now.Time}
}

// DraftMove builds the next transaction of a move.
func (be *Backend) DraftMove(ctx context.Context, m *api.VaultMove) (*api.VaultDraft, error) {
	if be.wallets == nil {
		return nil, errNoChain
	}
	if m.Item {
		return be.draftItem(ctx, m)
	}
	if _, ok := be.net.MintOf(m.Mint); !ok {
		return nil, fmt.Errorf("%w: %s is no mint of this network; /api/network lists them, and the mint of an item needs \"item\": true", api.ErrRefused, m.Mint)
	}
	if (m.Move == api.MoveDeposit || m.Move == api.MoveRequest) && m.Amount == 0 {
		return nil, fmt.Errorf("%w: %s needs an amount in base units", api.ErrRefused, m.Move)
	}

	owner := m.Wallet
	if m.Owner != nil {
		owner = *m.Owner
	}
	if m.Move != api.MoveOpen && owner != m.Wallet {
		return nil, fmt.Errorf("%w: only open takes an owner; each wallet makes the other moves with its own entry", api.ErrRefused)
	}
	number, found, err := be.entryOf(ctx, owner, m.Mint)
	if err != nil {
		return nil, err
	}

	switch {
	case m.Move == api.MoveOpen && found:
		if e, err := be.wallets.EntryAt(ctx, m.Mint, number); err == nil && e.Requested == vault.Everything {
			return nil, fmt.Errorf("%w: %s is closing its entry for this mint; it can be paid if it cancels that, or opens another one afterwards", api.ErrRefused, owner)
		}
		return nil, fmt.Errorf("%w: %s has entry %d for this mint already; it can be paid as soon as the chain has finalised that", api.ErrRefused, owner, number)

	case m.Move == api.MoveOpen:
		return be.draftOpen(ctx, m, owner)
	case m.Move == api.MoveDeposit:
		return be.draftDeposit(ctx, m, number, found)
	case !found:
		return nil, fmt.Errorf("%w: the wallet has no entry of this mint in the vault; its first deposit opens one", api.ErrRefused)
	}
	if m.Move == api.MoveClose {
		return be.draftClosing(ctx, m, number)
	}
	return be.draftWithdrawal(ctx, m, number)
}

// draftOpen builds the opening of any wallet's entry, for which the wallet of the move pays.
func (be *Backend) draftOpen(ctx context.Context, m *api.VaultMove, owner intent.Key) (*api.VaultDraft, error) {
	if err := be.wallets.CheckOwner(ctx, owner); err != nil {
		return nil, be.chainError(err)
	}
	cost, err := be.wallets.OpenCost(ctx)
	if err != nil {
		return nil, be.chainError(err)
	}
	if err := be.affords(ctx, m.Wallet, cost); err != nil {
		return nil, err
	}
	return be.draft(ctx, m, nil, cost, wallet.Move{Tag: vault.TagOpenEntry, Wallet: m.Wallet, Mint: m.Mint, Owner: owner})
}

// draftDeposit builds a deposit, or the opening of the entry that it needs.
func (be *Backend) draftDeposit(ctx context.Context, m *api.VaultMove, number uint32, open bool) (*api.VaultDraft, error) {
	tokens, err := be.wallets.TokenBalance(ctx, solana.PublicKey(m.Wallet), m.Mint)
	if err != nil {
		return nil, be.chainError(err)
	}
	if tokens < uint64(m.Amount) {
		mint, _ := be.net.MintOf(m.Mint)
		return nil, fmt.Errorf("%w: the wallet has %s outside the vault, and the deposit needs %s", api.ErrRefused, intent.FormatUnits(tokens, mint), intent.FormatUnits(uint64(m.Amount), mint))
	}
	cost, err := be.wallets.DepositCost(ctx, open)
	if err != nil {
		return nil, be.chainError(err)
	}
	if err := be.affords(ctx, m.Wallet, cost); err != nil {
		return nil, err
	}

	if !open {
		return be.draft(ctx, m, nil, cost, wallet.Move{
			Tag: vault.TagOpenEntry, Wallet: m.Wallet, Mint: m.Mint, Owner: m.Wallet,
		})
	}
	if !m.Extended {
		if number, err = be.provenEntry(ctx, m.Wallet, m.Mint); err != nil {
			return nil, err
		}
	}
	return be.draft(ctx, m, &number, cost, wallet.Move{
		Tag: vault.TagDeposit, Wallet: m.Wallet, Mint: m.Mint, Entry: number, Amount: uint64(m.Amount),
	})
}

// provenEntry waits until the state has a wallet's entry, and returns its number. A deposit whose
// owner the chain does not check must not rest on the word of a single endpoint.
func (be *Backend) provenEntry(ctx context.Context, owner, mint intent.Key) (uint32, error) {
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		v, _, err := be.view()
		if err != nil {
			return 0, err
		}
		if e, ok, err := v.Account(owner, mint); err != nil || ok {
			return e.Number, err
		}

		select {
		case <-tick.C:
		case <-ctx.Done(): // the API bounds it
			return 0, fmt.Errorf("%w: the wallet's entry is not finalised yet; ask again", api.ErrNotReady)
		}
	}
}

// draftWithdrawal builds one of the three transactions of a withdrawal.
func (be *Backend) draftWithdrawal(ctx context.Context, m *api.VaultMove, number uint32) (*api.VaultDraft, error) {
	entry, err := be.wallets.EntryAt(ctx, m.Mint, number)
	if err != nil {
		return nil, be.chainError(err)
	}

	cost := be.wallets.Fees(ctx)
	switch {
	case m.Move == api.MoveRequest && uint64(m.Amount) == vault.Everything:
	case m.Move == api.MoveRequest && uint64(m.Amount) > entry.Available:
		mint, _ := be.net.MintOf(m.Mint)
		return nil, fmt.Errorf("%w: the vault holds %s for the wallet, and %s is requested", api.ErrRefused, intent.FormatUnits(entry.Available, mint), intent.FormatUnits(uint64(m.Amount), mint))
	case m.Move != api.MoveRequest && entry.Requested == 0:
		return nil, fmt.Errorf("%w: %w", api.ErrRefused, vault.NoRequest)

	case m.Move == api.MoveWithdraw:
		if cost, err = be.wallets.WithdrawCost(ctx, solana.PublicKey(m.Wallet), m.Mint); err != nil {
			return nil, be.chainError(err)
		}
	}
	if err := be.affords(ctx, m.Wallet, cost); err != nil {
		return nil, err
	}

	tag, ok := map[string]vault.Tag{api.MoveRequest: vault.TagRequest, api.MoveCancel: vault.TagCancel, api.MoveWithdraw: vault.TagWithdraw}[m.Move]
	if !ok {
		return nil, fmt.Errorf("%w: there is no move %q; use open, deposit, request, cancel, withdraw or close", api.ErrRefused, m.Move)
	}
	return be.draft(ctx, m, &number, cost, wallet.Move{
		Tag: tag, Wallet: m.Wallet, Mint: m.Mint, Entry: number, Amount: uint64(m.Amount),
	})
}

// draftClosing builds the end of an entry, once nothing is in it and no height can move it.
func (be *Backend) draftClosing(ctx context.Context, m *api.VaultMove, number uint32) (*api.VaultDraft, error) {
	entry, err := be.wallets.EntryAt(ctx, m.Mint, number)
	if err != nil {
		return nil, be.chainError(err)
	}
	v, now, err := be.wallets.Vault(ctx)
	if err != nil {
		return nil, be.chainError(err)
	}

	switch r := wallet.NextClosingStep(v, *entry, now); {
	case number == 0:
		return nil, fmt.Errorf("%w: %w", api.ErrRefused, vault.NotEmpty)
	case r.Step == wallet.StepRequest:
		return nil, fmt.Errorf("%w: request %d base units first, which stands for everything", api.ErrRefused, uint64(vault.Everything))
	case r.Step != wallet.StepTake:
		return nil, fmt.Errorf("%w: the entry can be closed as soon as the network has settled a height that knows the request", api.ErrRefused)
	case entry.Available > 0:
		mint, _ := be.net.MintOf(m.Mint)
		return nil, fmt.Errorf("%w: the entry holds %s; withdraw it first, the request stays", api.ErrRefused, intent.FormatUnits(entry.Available, mint))
	}

	cost := be.wallets.Fees(ctx)
	if m.Extended {
		topUp, err := be.wallets.TopUp(ctx, entry)
		if err != nil {
			return nil, be.chainError(err)
		}
		cost += topUp
	}
	if err := be.affords(ctx, m.Wallet, cost); err != nil {
		return nil, err
	}
	return be.draft(ctx, m, &number, cost, wallet.Move{
		Tag: vault.TagCloseEntry, Wallet: m.Wallet, Mint: m.Mint, Entry: number, Payer: entry.Payer,
	})
}

// draft builds the transaction of a move that can succeed.
func (be *Backend) draft(
	ctx context.Context, asked *api.VaultMove, entry *uint32, cost uint64, m wallet.Move,
) (*api.VaultDraft, error) {
	move := asked.Move
	if m.Tag == vault.TagOpenEntry {
		move = api.MoveOpen // also where a deposit was asked for
	}

	m.Extended = asked.Extended
	tx, err := be.wallets.Unsigned(ctx, m)
	if err != nil {
		return nil, be.chainError(err)
	}
	return &api.VaultDraft{Move: move, Transaction: tx.Bytes, Entry: entry, Cost: api.Decimal(cost)}, nil
}

// affords checks that a wallet can pay for a transaction.
func (be *Backend) affords(ctx context.Context, owner intent.Key, cost uint64) error {
	has, err := be.wallets.Lamports(ctx, solana.PublicKey(owner))
	if err != nil {
		return be.chainError(err)
	}
	if has < cost {
		sol := intent.Mint{Symbol: "SOL", Decimals: 9}
		return fmt.Errorf("%w: the transaction costs up to %s, and the wallet has %s; send it some", api.ErrRefused, intent.FormatUnits(cost, sol), intent.FormatUnits(has, sol))
	}
	return nil
}

// RelayMove passes a signed transaction on.
func (be *Backend) RelayMove(ctx context.Context, transaction []byte) (*api.VaultSent, error) {
	if be.wallets == nil {
		return nil, errNoChain
	}
	sig, err := be.wallets.Relay(ctx, transaction)
	if err != nil {
		return nil, be.chainError(err)
	}
	return &api.VaultSent{Signature: sig.String(), State: api.MoveUnseen}, nil
}

// MoveState returns how far a transaction has come.
func (be *Backend) MoveState(ctx context.Context, signature string) (*api.VaultSent, error) {
	if be.wallets == nil {
		return nil, errNoChain
	}
	sig, err := solana.SignatureFromBase58(signature)
	if err != nil {
		return nil, fmt.Errorf("%w: that is no signature of a transaction", api.ErrRefused)
	}

	state, err := be.wallets.TransactionState(ctx, sig)
	var failed *wallet.FailedError
	switch {
	case errors.As(err, &failed):
		return &api.VaultSent{Signature: signature, State: api.MoveFailed, Detail: err.Error()}, nil
	case err != nil:
		return nil, be.chainError(err)
	case state == "":
		return &api.VaultSent{Signature: signature, State: api.MoveUnseen}, nil
	}
	return &api.VaultSent{Signature: signature, State: api.MoveState(state)}, nil
}
