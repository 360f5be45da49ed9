package payout

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// A Vault is what a payout needs of a [wallet.Client].
type Vault interface {
	EntriesFor(
		ctx context.Context, mint intent.Key, owners []intent.Key, hint func(intent.Key) (uint32, bool),
	) ([]vault.Entry, error)
	CheckOwners(ctx context.Context, owners []intent.Key) (map[intent.Key]error, error)
	CheckPayees(ctx context.Context, owners []intent.Key, mints []intent.Mint) (map[intent.Key]error, error)
	Lamports(ctx context.Context, owner solana.PublicKey) (uint64, error)
	OpenEntriesCost(ctx context.Context, n int) (rent, fees uint64, err error)
	OpenEntriesBy(
		ctx context.Context, payer wallet.Signer, mint intent.Key, owners []intent.Key,
	) (map[intent.Key]uint32, error)
}

// A Payout pays the rows of a sheet from one wallet. The fields from RetryFailed to Wait are optional.
type Payout struct {
	Sheet   *Sheet
	Network *intent.Network
	Node    *client.Client
	Outbox  *client.Outbox
	Chain   Vault
	// Dir is the outbox's directory, in which the home also keeps what else it knows of the wallet.
	Dir    string
	Rounds *paymenthistory.Rounds
	// Others are the home's other networks.
	Others []networks.Network
	// Key is the wallet's. RentPayer pays for the entries that are opened.
	Key, RentPayer wallet.Signer

	// RetryFailed signs each row again that an earlier run left [Failed]: under its nonce, or under a new one if a
	// receipt shows that another intent has used that.
	RetryFailed bool
	Allow       Allow
	// Answers has the user's word on single rows. Ask gets it for a doubt that has none, if there is a terminal.
	Answers paid.Answers
	Ask     func(doubt string) (paid.Answer, error)
	// Wait is nil if the wallet's balance must cover the rows.
	Wait *Wait
	// MaxPriorityFee is the most that Chain adds to the fee of a transaction, in lamports.
	MaxPriorityFee uint64
	// Timeout is how long a run goes on while no row makes progress.
	Timeout time.Duration
	Now     func() time.Time
	// Progress is called whenever something is done, with a text such as "paid" and a count.
	Progress func(what string, done, of int)
	// Save stores the states of the sheet's rows. A run calls it before it signs, so that no row is
	// on record as unsent once it may be paid.
	Save func() error

	past *paymenthistory.Facts // past is set by Plan.

	// wallet is the address of Key, once derived is done.
	wallet  intent.Key
	derived sync.Once
}

// Allow has the doubts that the user has ruled out.
type Allow struct {
	// Similar pays rows that resemble an earlier payment, or each other.
	Similar bool
	// Incomplete pays rows although the wallet has made payments that neither node nor outbox shows.
	Incomplete bool
	// OffCurve pays addresses for which no key can sign, and which have neither account nor entry.
	OffCurve bool
}

// A Plan is what a run has left to do, and what that costs.
type Plan struct {
	Totals []*Total `json:"totals"`
	// Taken counts the pending rows that a height has taken, for which nothing is left to pay.
	Taken int `json:"taken"`
	// Entries counts the payees' entries to open. Rent and TransactionFees are the most that they cost,
	// and Lamports is what the payer has, all in lamports.
	Entries         int    `json:"entries"`
	Rent            uint64 `json:"rent,string"`
	TransactionFees uint64 `json:"transaction_fees,string"`
	Lamports        uint64 `json:"lamports,string"`
	// Incomplete is the reason why the node's history may lack payments of the wallet, or empty.
	Incomplete string `json:"incomplete,omitempty"`

	// Due are the rows that the totals count, in the order of the file.
	Due []*Row `json:"-"`
	// blind reports whether a row could be paid twice because of what the history lacks.
	blind bool
	// waits reports whether the rows may wait for funds.
	waits bool
	// enough is a balance with which the payer can open the entries, in lamports.
	enough uint64
}

// A Total is what is left to pay in one mint, in base units.
type Total struct {
	Mint      intent.Mint `json:"mint"`
	Rows      int         `json:"rows"`
	Amount    uint64      `json:"amount,string"`
	Fees      uint64      `json:"fees,string"`
	Spendable uint64      `json:"spendable,string"`

	// missing are the payees that have no entry.
	missing []intent.Key
	// requested is the part of the balance that is requested for withdrawal.
	requested uint64
	// isBarred reports whether a row would be a new payment from a receive-only entry.
	isBarred bool
}

// Wallet returns the address of the wallet that pays.
func (p *Payout) Wallet() intent.Key {
	p.derived.Do(func() { p.wallet = intent.Key(p.Key.PublicKey()) }) // That costs as much as a signature.

	return p.wallet
}

// OnlyMint returns the symbol of the one mint in which the wallet has an entry, or else "".
func (p *Payout) OnlyMint(ctx context.Context) (string, error) {
	w, err := p.Node.Wallet(ctx, p.Wallet())
	if err != nil || len(w.Entries) != 1 {
		return "", err
	}
	m, _ := p.Network.MintOf(w.Entries[0].Mint) // an unknown one has no symbol
	return m.Symbol, nil
}

// plan is [Payout.Plan] by the word of the preferred node, and by what earlier readings prove.
func (p *Payout) plan(ctx context.Context, earlier ...*paymenthistory.Facts) (*Plan, error) {
	// The funds are read first: a row that settles meanwhile must not count as both paid for and due.
	funds, err := p.Node.Wallet(ctx, p.Wallet())
	if err != nil {
		return nil, err
	}

	sources := paymenthistory.Sources{
		Node: p.Node, Network: p.Network, Wallet: p.Wallet(), Dir: p.Dir, Rounds: p.Rounds, Others: p.Others, Now: p.Now,
	}
	p.past, err = sources.Account(ctx, debtsOf(p.Sheet.Rows), p.Timeout)
	if err != nil {
		return nil, err
	}

	p.past.AddCited(ctx, earlier)

	if err := p.recall(ctx); err != nil {
		return nil, err
	}

	if err := p.recallOthers(); err != nil {
		return nil, err
	}

	covered, err := p.lookUp(ctx, p.Sheet.In(Pending))
	if err != nil {
		return nil, err
	}
	if err := p.judge(ctx, p.Sheet.Rows); err != nil {
		return nil, err
	}

	covered = p.taken(covered)
	for _, r := range p.Sheet.Rows {
		r.taken = covered[r]
	}

	p.checkRows()
	p.notePaid(covered)

	plan := &Plan{Totals: []*Total{}, Taken: len(covered), Incomplete: p.past.Incomplete, waits: p.Wait != nil}
	for _, m := range p.Network.Mints {
		rows := slices.DeleteFunc(slices.Clone(p.Sheet.Rows), func(r *Row) bool {
			return r.Mint.Mint != m.Mint || !p.isDue(r) || covered[r]
		})
		if err := p.planMint(ctx, plan, m, rows, funds); err != nil {
			return nil, err
		}
	}

	slices.SortFunc(plan.Due, func(a, b *Row) int { return a.Line - b.Line })
	plan.blind = p.past.Blind && !p.Allow.Incomplete &&
		slices.ContainsFunc(plan.Due, func(r *Row) bool { return r.State != Pending || p.past.MayRepeatHidden(*r.ID) })

	if plan.Entries > 0 { // Each transaction opens at least one.
		plan.enough = advice.EnoughSOL(plan.Rent + plan.TransactionFees + uint64(plan.Entries)*p.MaxPriorityFee)
		plan.Lamports, err = p.Chain.Lamports(ctx, p.RentPayer.PublicKey())
	}
	return plan, err
}

// taken returns the pending rows that a height has taken: those of the outbox that lookUp has found,
// and the adopted ones.
func (p *Payout) taken(own map[*Row]bool) map[*Row]bool {
	taken := map[*Row]bool{}
	for _, r := range p.Sheet.In(Pending) {
		if r.adopted && p.past.Payment(*r.ID).State == client.Accepted || !r.adopted && own[r] {
			taken[r] = true
		}
	}
	return taken
}

// isDue reports whether a run would try to pay a row.
func (p *Payout) isDue(r *Row) bool {
	return !r.held && (r.State == Unpaid || r.State == Pending || r.State == Failed && p.RetryFailed)
}

// lookUp asks the node about pending rows, and returns those that a height has taken. A row of the
// outbox stays pending until the outbox has seen it settled.
func (p *Payout) lookUp(ctx context.Context, rows []*Row) (map[*Row]bool, error) {
	ids := make([]intent.ID, len(rows))
	for k, r := range rows {
		ids[k] = *r.ID
	}

	var states []client.IntentStatus

	for s, err := range p.Node.Statuses(ctx, ids) {
		r := rows[len(states)]

		switch {
		case errors.Is(err, client.ErrUnknown):
			states = append(states, client.IntentStatus{})
		case err != nil:
			return nil, err
		default:
			states = append(states, client.IntentStatus{State: s.State, Dropped: s.Dropped})
			r.uncovered = s.Pending != nil && s.Pending.Code == intent.Uncovered
			p.learnNonce(r, s)
		}
	}

	taken := map[*Row]bool{}
	for k, s := range states {
		switch r := rows[k]; {
		case s.State == client.Settled && r.adopted:
			r.State, r.Detail = Paid, ""
		case s.State == client.Accepted, s.State == client.Settled:
			taken[r] = true
		case s.Dropped != nil && s.Dropped.Code == intent.Expired && !r.adopted && p.isWaiting(): // a run renews it
		case s.Dropped != nil && (r.adopted || s.Dropped.Code != intent.NonceUsed): // else its own earlier attempt may count
			r.State, r.Detail = Failed, "it was dropped as "+string(s.Dropped.Code)
		}
	}
	return taken, p.proveAdopted(ctx, rows)
}

// planMint adds the due rows of one mint to a plan.
func (p *Payout) planMint(ctx context.Context, plan *Plan, m intent.Mint, rows []*Row, funds *client.Wallet) error {
	if len(rows) == 0 {
		return nil
	}
	missing, err := p.checkPayees(ctx, m, rows)
	if err != nil {
		return err
	}

	t := &Total{Mint: m, missing: missing}

	for _, e := range funds.Entries {
		if e.Mint == m.Mint {
			t.Spendable = e.Spendable
			t.requested = min(e.Requested, e.Balance)
		}
	}
	for _, r := range slices.DeleteFunc(rows, func(r *Row) bool { return r.State == Invalid }) {
		plan.Due = append(plan.Due, r)
		t.isBarred = t.isBarred || (isReceiveOnly(funds, m.Mint) && r.State != Pending)
		t.Rows, t.Amount, t.Fees = t.Rows+1, t.Amount+r.Amount, t.Fees+r.fee(p.Network)
		if t.Amount > math.MaxInt64 {
			return usererr.Input.Errorf("the amounts up to line %d are more %s than a wallet can hold", r.Line, m.Symbol)
		}
	}

	rent, fees, err := p.Chain.OpenEntriesCost(ctx, len(missing))
	plan.Totals, plan.Entries = append(plan.Totals, t), plan.Entries+len(missing)
	plan.Rent, plan.TransactionFees = plan.Rent+rent, plan.TransactionFees+fees
	return err
}

// isReceiveOnly reports whether a wallet's entry of a mint forbids every debit.
func isReceiveOnly(w *client.Wallet, mint intent.Key) bool {
	return slices.ContainsFunc(w.Entries, func(e client.Account) bool {
		return e.Mint == mint && e.Requested == vault.ReceiveOnly
	})
}

func receiveOnlyError(m intent.Mint) error {
	return usererr.Remedy(errors.New(advice.ReceiveOnly(m.Symbol)), "pay from another wallet")
}

// checkPayees returns the payees that need an entry, and marks the unsigned rows that cannot be paid.
func (p *Payout) checkPayees(ctx context.Context, m intent.Mint, rows []*Row) ([]intent.Key, error) {
	entries, err := p.entries(ctx, m.Mint, rows)
	if err != nil {
		return nil, err
	}
	seen, closing := map[intent.Key]bool{}, map[intent.Key]bool{}
	for _, e := range slices.Backward(entries) { // an owner's first entry counts
		seen[e.Owner], closing[e.Owner] = true, e.Number != 0 && e.Requested == vault.Everything
	}

	var missing []intent.Key
	for _, r := range rows {
		if !seen[r.To] {
			seen[r.To], missing = true, append(missing, r.To)
		}
	}
	if p.Wait != nil && !seen[p.Wallet()] { // it may have nothing to deposit
		missing = append(missing, p.Wallet())
	}

	unfit, err := p.Chain.CheckOwners(ctx, missing)
	if err != nil {
		return nil, err
	}

	if err := p.addKeyless(ctx, rows, unfit); err != nil {
		return nil, err
	}

	for _, r := range rows {
		switch {
		case r.State == Pending:
		case unfit[r.To] != nil:
			r.invalid(unfit[r.To])
		case closing[r.To]:
			r.invalid(fmt.Errorf("the payee is closing its entry for %s", m.Symbol))
		}
	}
	return slices.DeleteFunc(missing, func(k intent.Key) bool { return unfit[k] != nil }), nil
}

// ExplainOffCurve adds the remedy to a [wallet.ErrOffCurve].
func ExplainOffCurve(why error) error {
	return fmt.Errorf("%w; the settings account of a new multisig can look like this, and what it gets is lost; "+
		"pass --allow-off-curve only if it belongs to a program that is not a multisig", why)
}

// addKeyless adds to unfit the payees that may have no signer, and have no entry.
func (p *Payout) addKeyless(ctx context.Context, rows []*Row, unfit map[intent.Key]error) error {
	payees := map[intent.Key]bool{}
	for _, r := range rows {
		payees[r.To] = true
	}

	keyless, err := p.Chain.CheckPayees(ctx, slices.Collect(maps.Keys(payees)), p.Network.Mints)
	for payee, why := range keyless {
		if !errors.Is(why, wallet.ErrOffCurve) {
			unfit[payee] = why
		} else if !p.Allow.OffCurve {
			unfit[payee] = ExplainOffCurve(why)
		}
	}
	return err
}

// Strangers returns the due rows for whose payees a run would open an entry.
func (plan *Plan) Strangers() []*Row {
	missing := map[[2]intent.Key]bool{}

	for _, t := range plan.Totals {
		for _, owner := range t.missing {
			missing[[2]intent.Key{owner, t.Mint.Mint}] = true
		}
	}

	return slices.DeleteFunc(slices.Clone(plan.Due), func(r *Row) bool {
		return !missing[[2]intent.Key{r.To, r.Mint.Mint}]
	})
}

// Doubt returns an error if rows may have been paid in a part of the history that cannot be seen.
func (plan *Plan) Doubt() error {
	if !plan.blind {
		return nil
	}
	return fmt.Errorf("the wallet's history is incomplete, so rows may have been paid before: %s; "+
		"ask another node with --node or, if you know that they were not, pass --allow-incomplete once", plan.Incomplete)
}

// Shortfall returns an error if the wallet cannot pay all that is left.
func (plan *Plan) Shortfall() error {
	var errs []error
	for _, t := range plan.Totals {
		switch {
		case t.isBarred:
			errs = append(errs, receiveOnlyError(t.Mint))
		case t.Amount+t.Fees > t.Spendable && !plan.waits:
			errs = append(errs, t.shortfall())
		}
	}

	if plan.Rent+plan.TransactionFees > plan.Lamports {
		errs = append(errs, fmt.Errorf("opening the entries needs up to %s, and the payer has %s",
			chain.FormatSOL(plan.enough), chain.FormatSOL(plan.Lamports)))
	}
	return errors.Join(errs...)
}

// shortfall returns the error of a total that is more than the wallet can spend.
func (t *Total) shortfall() error {
	need := t.Amount + t.Fees
	err := fmt.Errorf("the payments need %s, and the wallet can spend %s",
		intent.FormatUnits(need, t.Mint), intent.FormatUnits(t.Spendable, t.Mint))

	if t.requested > 0 {
		err = fmt.Errorf("%w: %s", err, advice.Requested(intent.FormatUnits(t.requested, t.Mint)))
	}

	missing := intent.FormatUnits(need-t.Spendable, t.Mint)

	return usererr.Advise(err, usererr.Command("deposit "+missing+" first", strings.Fields("deposit "+missing)...))
}
