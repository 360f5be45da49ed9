// Package draft builds wallets' transactions with the vault and relays signed ones. It never holds a
// wallet's key.
package draft

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"
	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/wire"
)

// A Drafter serves wallets that have no connection to the chain of their own.
type Drafter struct {
	*view.Node
	wallets *wallet.Client // nil without RPC endpoints
	log     *slog.Logger

	indexes map[intent.Key]*wallet.EntryIndex // indexes are by mint, and grow only while the node is not synced.
	// unlisted has the indexes of the last mints that were asked for, and that the node's rules lack.
	unlisted *lru.Cache[intent.Key, *wallet.EntryIndex]
}

// maxLag is how long one request waits for an endpoint that is behind. Clients wait 10 seconds for an answer.
const maxLag = 5 * time.Second

// New returns a Drafter. With a nil pool, it refuses every request as not ready.
func New(n *view.Node, pool *rpc.Pool, log *slog.Logger) *Drafter {
	d := &Drafter{Node: n, log: log, indexes: map[intent.Key]*wallet.EntryIndex{}}
	d.unlisted, _ = lru.New[intent.Key, *wallet.EntryIndex](2 * maxUnlisted) // It fails only for a size of 0.

	if pool != nil {
		d.wallets = wallet.New(wallet.Config{RPC: pool, Addresses: chain.Addresses(n.File), MaxLag: maxLag})
		for _, m := range n.File.Mints {
			d.indexes[m.Mint] = d.wallets.EntryIndex(m.Mint)
		}
	}
	return d
}

// errNoChain is returned by a node without RPC endpoints.
var errNoChain = fmt.Errorf("%w: it has no connection to the chain for wallets", wire.ErrNotReady)

// chainError keeps the endpoints' errors out of answers: their texts can name an endpoint, which is the operator's.
func (dr *Drafter) chainError(err error) error {
	var failed *wallet.FailedError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &failed):
		return fmt.Errorf("%w: %w", wire.ErrRefused, withEnoughSOL(err))
	case errors.Is(err, wallet.ErrForeign), errors.Is(err, wallet.ErrNoWallet), errors.Is(err, wallet.ErrNoMint),
		errors.Is(err, wallet.ErrNoEntry), errors.Is(err, wallet.ErrHook):
		return fmt.Errorf("%w: %w", wire.ErrRefused, err)
	case errors.Is(err, wallet.ErrSearching):
		return fmt.Errorf("%w: %w", wire.ErrSearching, err)
	case errors.Is(err, wallet.ErrStale):
		dr.log.Warn("the chain's accounts lag behind a wallet's request", "err", err)
		return fmt.Errorf("%w: its RPC endpoint is behind the chain; ask again", wire.ErrNotReady)
	case errors.Is(err, wallet.ErrUnknownBlockhash):
		return fmt.Errorf("%w: %w; send the same bytes again", wire.ErrNotReady, err)
	}

	dr.log.Warn("the chain did not answer a wallet", "err", err)
	if errors.Is(err, wallet.ErrNotSent) {
		return fmt.Errorf("%w: the transaction was not sent, since no endpoint accepts it now; send it again",
			wire.ErrNotReady)
	}
	return fmt.Errorf("%w: the chain does not answer", wire.ErrNotReady)
}

// dearestMove is the most that a drafted move costs, in lamports: the rents of an item and of its token account, or
// those of a new page and of a token account, with two transactions at the default cap of the priority fee.
const dearestMove = 4_043_760 + 2*(2*chain.UsualFee+wallet.DefaultMaxPriorityFee)

// withEnoughSOL adds an amount that is enough to the error of a transaction whose fee payer has too little SOL.
func withEnoughSOL(err error) error {
	if !errors.Is(err, wallet.ErrNoSOL) {
		return err
	}
	return fmt.Errorf("%w: the wallet that pays the fee needs up to %s, besides any SOL that it deposits; send it some",
		err, chain.FormatSOL(advice.EnoughSOL(dearestMove)))
}

// searchTime is how long one request searches the pages of a large vault. Clients wait longer for an answer.
const searchTime = 5 * time.Second

// entryOf returns the number of a wallet's entry. It also finds one that the chain has confirmed and not finalised.
func (dr *Drafter) entryOf(ctx context.Context, owner, mint intent.Key) (number uint32, found bool, err error) {
	s := dr.Engine.Status()
	if s.Opening != nil {
		e, ok, err := s.Opening.Account(owner, mint)
		if err != nil || (ok && (s.Synced || dr.wallets.KnownEntry(ctx, owner, mint, e.Number) != nil)) {
			return e.Number, ok, err
		}
	}

	if s.Synced && s.Opening != nil {
		number, found, err = dr.wallets.FindNewest(ctx, owner, mint, func(e vault.Entry) bool {
			known, ok, _ := s.Opening.Account(e.Owner, mint) // An error only makes the search longer.

			return ok && known.Number == e.Number
		})
	} else { // Without peers the node never catches up, and its owner must still be able to withdraw.
		number, found, err = dr.indexOf(mint).Find(ctx, owner, searchTime)
	}
	return number, found, dr.chainError(err)
}

// VaultWallet returns what a wallet has outside the vault, and how far its withdrawals are. The named mint may be
// nil, and is included if the wallet has an entry in it.
func (dr *Drafter) VaultWallet(ctx context.Context, owner intent.Key, named *intent.Key) (*wire.VaultWallet, error) {
	if dr.wallets == nil {
		return nil, errNoChain
	}
	ctx = dr.wallets.After(ctx, solana.PublicKey(owner))

	lamports, err := dr.wallets.Lamports(ctx, solana.PublicKey(owner))
	if err != nil {
		return nil, dr.chainError(err)
	}

	out := &wire.VaultWallet{Wallet: owner, Lamports: lamports, Mints: []wire.VaultFunds{}}
	err = dr.wallets.CheckNotLost(ctx, owner)
	out.OfVault = errors.Is(err, wallet.ErrVaultAccount)
	if squads, ok := errors.AsType[*wallet.SquadsError](err); ok {
		out.OfMultisig, out.MultisigVault = true, squads.Vault
	} else if err != nil && !out.OfVault {
		return nil, dr.chainError(err)
	}

	for _, m := range dr.Net.Mints {
		f, err := dr.fundsOf(ctx, owner, m)
		if err != nil {
			return nil, err
		}
		out.Mints = append(out.Mints, f)
	}

	if err := dr.addUnlisted(ctx, out, named); err != nil {
		return nil, err
	}

	if out.Unfinished, err = dr.unfinishedHeight(ctx, out); err != nil {
		return nil, err
	}
	return out, nil
}

// fundsOf returns what a wallet has of a mint, inside the vault and outside.
func (dr *Drafter) fundsOf(ctx context.Context, owner intent.Key, m intent.Mint) (wire.VaultFunds, error) {
	tokens, err := dr.wallets.TokenBalance(ctx, solana.PublicKey(owner), m.Mint)
	if err != nil {
		return wire.VaultFunds{}, dr.chainError(err)
	}

	f := wire.VaultFunds{Mint: m.Mint, Symbol: m.Symbol, Decimals: m.Decimals, Tokens: tokens}
	f.Entry, f.Withdrawal, err = dr.entryOnChain(ctx, owner, m.Mint)

	return f, err
}

// unfinishedHeight returns the pending height, if it may have changed what a wallet holds. It spares the endpoint
// while the state of a synced node has the same amounts.
func (dr *Drafter) unfinishedHeight(ctx context.Context, w *wire.VaultWallet) (*wire.UnfinishedHeight, error) {
	s := dr.Engine.Status()
	differs := func(f wire.VaultFunds) bool {
		e, _, err := s.Opening.Account(w.Wallet, f.Mint)
		return f.Entry != nil && (err != nil || e.Balance != f.Entry.Holds)
	}
	if s.Synced && s.Opening != nil && !slices.ContainsFunc(w.Mints, differs) {
		return nil, nil
	}

	v, now, err := dr.wallets.Vault(ctx)
	if err != nil || v.Pending == nil {
		return nil, dr.chainError(err)
	}
	return &wire.UnfinishedHeight{Time: v.Pending.Since + v.DropTime + 1, Now: now.Time}, nil
}

// entryOnChain returns a wallet's entry of a mint, and how far its withdrawal is: nil without an entry, or a request.
func (dr *Drafter) entryOnChain(
	ctx context.Context, owner, mint intent.Key,
) (*wire.VaultEntry, *wire.Withdrawal, error) {
	number, found, err := dr.entryOf(ctx, owner, mint)
	if err != nil || !found {
		return nil, nil, err
	}
	entry, err := dr.wallets.EntryAt(ctx, mint, number)
	if errors.Is(err, wallet.ErrNoEntry) {
		return nil, nil, nil // it has just been closed, and the chain has not finalised that
	}
	if err != nil {
		return nil, nil, dr.chainError(err)
	}

	out := &wire.VaultEntry{Number: number, Holds: entry.Available, Payer: entry.Payer,
		Rent: entry.Rent}
	if entry.Requested == 0 {
		return out, nil, nil
	}
	v, now, err := dr.wallets.Vault(ctx)
	if err != nil {
		return nil, nil, dr.chainError(err)
	}
	out.ReceiveOnly = entry.Requested == vault.ReceiveOnly
	out.Closing = entry.Requested == vault.Everything && number != 0
	out.Ready = out.Closing && entry.Available == 0 && wallet.NextClosingStep(v, *entry, now).Step == wallet.StepTake
	return out, dr.progressOf(v, *entry, now), nil
}

// progressOf returns how far the withdrawal from an entry is.
func (dr *Drafter) progressOf(v *vault.Vault, e vault.Entry, now vault.Clock) *wire.Withdrawal {
	r := wallet.NextStep(v, e, now)
	w := &wire.Withdrawal{Amount: r.Amount, Ready: r.Step == wallet.StepTake, Time: r.Time, Now: now.Time}
	w.Acknowledged = r.Acknowledged
	if r.Step == wallet.StepUnlock || r.Step == wallet.StepPending {
		w.Expected = wallet.ExpectedRelease(dr.File, e)
	}
	return w
}

// DraftMove builds the next transaction of a move.
func (dr *Drafter) DraftMove(ctx context.Context, m *wire.VaultMove) (*wire.VaultDraft, error) {
	if dr.wallets == nil {
		return nil, errNoChain
	}
	if sponsored(m) {
		m.Extended = true
	}
	ctx, err := dr.beginMove(ctx, m)
	if err != nil {
		return nil, dr.chainError(err)
	}

	if m.Item {
		return dr.draftItem(ctx, m)
	}

	mint, err := dr.mintToMove(ctx, m)
	if err != nil {
		return nil, err
	}
	if (m.Move == wire.MoveDeposit || m.Move == wire.MoveRequest) && m.Amount == 0 {
		return nil, fmt.Errorf("%w: %s needs an amount in base units", wire.ErrRefused, m.Move)
	}

	owner := m.Wallet
	if m.Owner != nil {
		owner = *m.Owner
	}
	if m.Move != wire.MoveOpen && owner != m.Wallet {
		return nil, fmt.Errorf("%w: only open takes an owner; each wallet makes the other moves with its own entry",
			wire.ErrRefused)
	}
	number, found, err := dr.entryToMove(ctx, m, owner)
	if err != nil {
		return nil, err
	}

	switch {
	case m.Move == wire.MoveOpen && found:
		if err := dr.wallets.CheckNotLost(ctx, owner); err != nil {
			return nil, dr.chainError(err)
		}
		if e, err := dr.wallets.EntryAt(ctx, m.Mint, number); err == nil && e.Requested == vault.Everything {
			return nil, fmt.Errorf("%w: %s is closing its entry for this mint; it can be paid if it cancels that, or opens "+
				"another one afterwards", wire.ErrRefused, owner)
		}
		return nil, fmt.Errorf("%w: %s has entry %d for this mint already; it can be paid as soon as the chain has "+
			"finalised that", wire.ErrRefused, owner, number)

	case m.Move == wire.MoveOpen:
		return dr.draftOpen(ctx, m, owner)
	case m.Move == wire.MoveDeposit:
		return dr.draftDeposit(ctx, m, number, found)
	case !found:
		return nil, fmt.Errorf("%w: the wallet has no entry of this mint in the vault; its first deposit opens one",
			wire.ErrRefused)
	}
	if m.Move == wire.MoveClose {
		return dr.draftClosing(ctx, m, mint, number)
	}
	return dr.draftWithdrawal(ctx, m, mint, number)
}

// beginMove returns the context for the reads of one draft. It refuses a signer that cannot sign, which a later refusal
// could advise funding.
func (dr *Drafter) beginMove(ctx context.Context, m *wire.VaultMove) (context.Context, error) {
	ctx, err := dr.wallets.Current(ctx, solana.PublicKey(m.Wallet))
	if err == nil {
		err = dr.wallets.CheckNotLost(ctx, m.Wallet)
	}

	if err == nil && sponsored(m) {
		err = dr.wallets.CheckNotLost(ctx, m.FeePayer)
	}

	return ctx, err
}

// entryToMove is entryOf for a move. If the move would open an entry, it looks again at the newest slot of all
// endpoints.
func (dr *Drafter) entryToMove(ctx context.Context, m *wire.VaultMove, owner intent.Key) (uint32, bool, error) {
	number, found, err := dr.entryOf(ctx, owner, m.Mint)
	if found || err != nil || (m.Move != wire.MoveOpen && m.Move != wire.MoveDeposit) {
		return number, found, err
	}

	if ctx, err = dr.wallets.Newest(ctx, solana.PublicKey(owner)); err != nil {
		return 0, false, dr.chainError(err)
	}

	return dr.entryOf(ctx, owner, m.Mint)
}

// draftOpen builds the opening of any wallet's entry, for which the wallet of the move pays.
func (dr *Drafter) draftOpen(ctx context.Context, m *wire.VaultMove, owner intent.Key) (*wire.VaultDraft, error) {
	err := dr.wallets.CheckNewOwner(ctx, owner, dr.Net.Mints, func(mint intent.Key) (bool, error) {
		_, found, err := dr.entryOf(ctx, owner, mint)

		return found, err
	})
	if errors.Is(err, wallet.ErrOffCurve) {
		return nil, fmt.Errorf("%w: %w; if it is a new multisig, first send some SOL to its vault, and never to its "+
			"settings account", wire.ErrRefused, err)
	}

	if err != nil {
		return nil, dr.chainError(err)
	}

	cost, err := dr.wallets.OpenCost(ctx)
	if err != nil {
		return nil, dr.chainError(err)
	}
	if err := dr.affords(ctx, m, cost, 0); err != nil {
		return nil, err
	}
	return dr.draft(ctx, m, nil, cost, wallet.Move{Tag: vault.TagOpenEntry, Wallet: m.Wallet, Mint: m.Mint, Owner: owner})
}

// draftDeposit builds a deposit, or the opening of the entry that it needs.
func (dr *Drafter) draftDeposit(
	ctx context.Context, m *wire.VaultMove, number uint32, open bool,
) (*wire.VaultDraft, error) {
	if err := dr.checkDecimals(ctx, m.Mint); err != nil {
		return nil, err
	}

	tokens, err := dr.wallets.TokenBalance(ctx, solana.PublicKey(m.Wallet), m.Mint)
	if err != nil {
		return nil, dr.chainError(err)
	}

	var wrapped, rent uint64
	if m.Wrap && wallet.IsWrappedSOL(m.Mint) {
		if wrapped, rent, err = dr.wallets.WrapCost(ctx, m.Wallet, uint64(m.Amount)); err != nil {
			return nil, dr.chainError(err)
		}
	} else if tokens < uint64(m.Amount) {
		mint, _ := dr.Net.MintOf(m.Mint)
		return nil, fmt.Errorf("%w: the wallet has %s outside the vault, and the deposit needs %s", wire.ErrRefused,
			intent.FormatUnits(tokens, mint), intent.FormatUnits(uint64(m.Amount), mint))
	}

	cost, err := dr.wallets.DepositCost(ctx, open)
	if err != nil {
		return nil, dr.chainError(err)
	}
	if err := dr.affords(ctx, m, rent+cost, min(wrapped, math.MaxInt64)); err != nil {
		return nil, err
	}

	if !open {
		return dr.draft(ctx, m, nil, cost, wallet.Move{
			Tag: vault.TagOpenEntry, Wallet: m.Wallet, Mint: m.Mint, Owner: m.Wallet,
		})
	}
	if !m.Extended {
		if number, err = dr.provenEntry(ctx, m.Wallet, m.Mint); err != nil {
			return nil, err
		}
	}
	return dr.draft(ctx, m, &number, cost, wallet.Move{
		Tag: vault.TagDeposit, Wallet: m.Wallet, Mint: m.Mint, Entry: number, Amount: uint64(m.Amount),
	})
}

// provenEntry waits until the state has a wallet's entry, and returns its number. A deposit whose
// owner the chain does not check must not rest on the word of a single endpoint.
func (dr *Drafter) provenEntry(ctx context.Context, owner, mint intent.Key) (uint32, error) {
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		v, _, err := dr.State()
		if err != nil {
			return 0, err
		}
		if e, ok, err := v.Account(owner, mint); err != nil || ok {
			return e.Number, err
		}

		select {
		case <-tick.C:
		case <-ctx.Done(): // the API bounds it
			return 0, fmt.Errorf("%w: the wallet's entry is not finalised yet; ask again", wire.ErrNotReady)
		}
	}
}

// draftWithdrawal builds one of the three transactions of a withdrawal.
func (dr *Drafter) draftWithdrawal(
	ctx context.Context, m *wire.VaultMove, mint intent.Mint, number uint32,
) (*wire.VaultDraft, error) {
	entry, err := dr.wallets.EntryAt(ctx, m.Mint, number)
	if err == nil && m.Move == wire.MoveRequest { // A client sends nothing if the draft shows the same request.
		entry, err = dr.wallets.EntryToRequest(ctx, m.Mint, entry, uint64(m.Amount))
	}
	if err != nil {
		return nil, dr.chainError(err)
	}

	cost := dr.wallets.Fees(ctx)
	switch {
	case m.Move == wire.MoveRequest && (m.Amount == vault.Everything || m.Amount == vault.ReceiveOnly):
	case m.Move == wire.MoveRequest && uint64(m.Amount) > entry.Available:
		return nil, fmt.Errorf("%w: the vault holds %s for the wallet, and %s is requested", wire.ErrRefused,
			intent.FormatUnits(entry.Available, mint), intent.FormatUnits(uint64(m.Amount), mint))
	case m.Move != wire.MoveRequest && entry.Requested == 0:
		return nil, fmt.Errorf("%w: %w", wire.ErrRefused, vault.NoRequest)

	case m.Move == wire.MoveWithdraw:
		if cost, err = dr.wallets.WithdrawCost(ctx, solana.PublicKey(m.Wallet), m.Mint); err != nil {
			return nil, dr.chainError(err)
		}
	}
	if err := dr.affords(ctx, m, cost, 0); err != nil {
		return nil, err
	}

	tag, ok := map[string]vault.Tag{wire.MoveRequest: vault.TagRequest, wire.MoveCancel: vault.TagCancel,
		wire.MoveWithdraw: vault.TagWithdraw}[m.Move]
	if !ok {
		return nil, fmt.Errorf("%w: there is no move %q; use open, deposit, request, cancel, withdraw or close",
			wire.ErrRefused, m.Move)
	}
	d, err := dr.draft(ctx, m, &number, cost, wallet.Move{
		Tag: tag, Wallet: m.Wallet, Mint: m.Mint, Entry: number, Amount: uint64(m.Amount),
	})
	if err == nil {
		d.Requested = new(entry.Requested)
	}
	return d, err
}

// draftClosing builds the end of an entry, once nothing is in it and no height can move it.
func (dr *Drafter) draftClosing(
	ctx context.Context, m *wire.VaultMove, mint intent.Mint, number uint32,
) (*wire.VaultDraft, error) {
	entry, err := dr.wallets.EntryAt(ctx, m.Mint, number)
	if err != nil {
		return nil, dr.chainError(err)
	}
	v, now, err := dr.wallets.Vault(ctx)
	if err != nil {
		return nil, dr.chainError(err)
	}

	switch r := wallet.NextClosingStep(v, *entry, now); {
	case number == 0:
		return nil, fmt.Errorf("%w: %w", wire.ErrRefused, vault.NotEmpty)
	case r.Step == wallet.StepRequest:
		return nil, fmt.Errorf("%w: request %d base units first, which stands for everything", wire.ErrRefused,
			uint64(vault.Everything))
	case r.Step != wallet.StepTake:
		return nil, fmt.Errorf("%w: the entry can be closed as soon as the network has settled a height that knows "+
			"the request", wire.ErrRefused)
	case entry.Available > 0:
		return nil, fmt.Errorf("%w: the entry holds %s; withdraw it first, the request stays", wire.ErrRefused,
			intent.FormatUnits(entry.Available, mint))
	}

	cost := dr.wallets.Fees(ctx)
	if m.Extended {
		topUp, err := dr.wallets.TopUp(ctx, entry)
		if err != nil {
			return nil, dr.chainError(err)
		}
		cost += topUp
	}
	if err := dr.affords(ctx, m, cost, 0); err != nil {
		return nil, err
	}
	return dr.draft(ctx, m, &number, cost, wallet.Move{
		Tag: vault.TagCloseEntry, Wallet: m.Wallet, Mint: m.Mint, Entry: number, Payer: entry.Payer,
	})
}

// draft builds the transaction of a move that can succeed.
func (dr *Drafter) draft(
	ctx context.Context, asked *wire.VaultMove, entry *uint32, cost uint64, m wallet.Move,
) (*wire.VaultDraft, error) {
	move := asked.Move
	if m.Tag == vault.TagOpenEntry {
		move = wire.MoveOpen // also where a deposit was asked for
	}

	m.Extended, m.Wrap = asked.Extended, asked.Wrap
	m.MaxPriorityFee, m.Expired = asked.MaxPriorityFee, asked.Expired
	m.FeePayer = asked.FeePayer
	tx, err := dr.wallets.Unsigned(ctx, m)
	if err != nil {
		return nil, dr.chainError(err)
	}
	return &wire.VaultDraft{Move: move, Transaction: tx.Bytes, Entry: entry, LastValidHeight: tx.Valid,
		Cost: cost + tx.PriorityFee, PriorityFee: tx.PriorityFee}, nil
}

// sponsored reports whether another key than the wallet pays for a move.
func sponsored(m *wire.VaultMove) bool { return m.FeePayer != intent.Key{} && m.FeePayer != m.Wallet }

// affords checks that a move's payer has its cost, and that the wallet has the lamports that it wraps.
func (dr *Drafter) affords(ctx context.Context, m *wire.VaultMove, cost, wrapped uint64) error {
	var priority uint64
	if m.MaxPriorityFee != nil {
		priority = 2 * min(*m.MaxPriorityFee, solana.LAMPORTS_PER_SOL) // A first deposit takes two transactions.
	}

	if !sponsored(m) {
		return dr.holds(ctx, "wallet", m.Wallet, cost+wrapped, priority)
	}

	if err := dr.holds(ctx, "fee payer", m.FeePayer, cost, priority); err != nil || wrapped == 0 {
		return err
	}
	return dr.holds(ctx, "wallet", m.Wallet, wrapped, 0)
}

// holds checks that a key has cost lamports. The error calls it by its role, and names a balance that is enough
// even with the priority fee.
func (dr *Drafter) holds(ctx context.Context, role string, owner intent.Key, cost, priority uint64) error {
	has, err := dr.wallets.Lamports(ctx, solana.PublicKey(owner))
	if err != nil {
		return dr.chainError(err)
	}
	if has < cost {
		return fmt.Errorf("%w: the transaction costs up to %s, counting what Solana requires an account to keep, "+
			"and the %s has %s; send it some",
			wire.ErrRefused, chain.FormatSOL(advice.EnoughSOL(cost+priority)), role, chain.FormatSOL(has))
	}
	return nil
}

// RelayMove passes a signed transaction on.
func (dr *Drafter) RelayMove(ctx context.Context, transaction []byte) (*wire.VaultSent, error) {
	if dr.wallets == nil {
		return nil, errNoChain
	}
	sig, err := dr.wallets.Relay(ctx, transaction)
	if err != nil {
		return nil, dr.chainError(err)
	}
	return &wire.VaultSent{Signature: sig.String(), State: wire.MoveUnseen}, nil
}

// MoveState returns how far a transaction has come.
func (dr *Drafter) MoveState(ctx context.Context, signature string) (*wire.VaultSent, error) {
	if dr.wallets == nil {
		return nil, errNoChain
	}
	sig, err := solana.SignatureFromBase58(signature)
	if err != nil {
		return nil, fmt.Errorf("%w: that is not a valid transaction signature", wire.ErrRefused)
	}

	state, err := dr.wallets.TransactionState(ctx, sig)
	var failed *wallet.FailedError
	switch {
	case errors.As(err, &failed):
		return &wire.VaultSent{Signature: signature, State: wire.MoveFailed, Detail: withEnoughSOL(err).Error(),
			Expired: failed.Expired}, nil
	case err != nil:
		return nil, dr.chainError(err)
	case state == "":
		return &wire.VaultSent{Signature: signature, State: wire.MoveUnseen}, nil
	}
	return &wire.VaultSent{Signature: signature, State: string(state)}, nil
}
