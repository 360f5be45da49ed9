package holder

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/plural"
)

// feeEntry is the entry that collects the network's fees. It can be emptied, but not closed.
const feeEntry = 0

// Run takes every part to the successor, and reports each step to note as a line for people.
func (m *Move) Run(ctx context.Context, note func(format string, args ...any)) error {
	ctx, err := m.from.current(ctx)
	if err != nil {
		return err
	}

	m.note, m.races = note, map[Part]*race{}
	for _, p := range m.Parts {
		m.races[p] = new(race)
	}
	if err := m.prepare(ctx); err != nil {
		return err
	}

	for first := true; ; first = false {
		when, err := m.advance(ctx)
		if err != nil || len(m.Parts) == 0 {
			return err
		}
		if first {
			note("waits for %s, which can be taken %s\n", plural.Count(len(m.Parts), "part"), when)
		}

		if err := pause(ctx); err != nil {
			return fmt.Errorf("%w: %s can be taken %s; run the same command again, or with a longer --timeout: %w",
				ErrNotYet, m.Parts[0], when, err)
		}
	}
}

// prepare opens the missing entries, ends the budgets and moves the sessions. Both go before the requests: the old
// network then forgets them before it releases the money, so a repeated move does not find them.
func (m *Move) prepare(ctx context.Context) error {
	h := m.from
	for _, mint := range m.missing {
		opened, err := m.to.Vault.OpenEntriesBy(ctx, h.Payer, mint.Mint, []intent.Key{h.Address()})
		if err != nil {
			return fmt.Errorf("%s in %s: %w", mint.Symbol, m.to.Network.Name, err)
		}
		m.entries[mint.Mint] = opened[h.Address()]
		m.note("opened entry %d for %s in %s\n", m.entries[mint.Mint], mint.Symbol, m.to.Network.Name)
	}

	for _, s := range m.Budgets {
		if err := h.Vault.DelegateBy(ctx, h.Payer, s.Mint.Mint, h.Key, s.entry, s.Delegation); err != nil {
			return fmt.Errorf("ending the budget of %s: %w", s.Key, err)
		}

		m.note("ended the budget of %s in %s\n", s.Key, h.Network.Name)
	}

	for _, s := range m.Sessions {
		mint := s.Mint.Mint
		err := h.Vault.MigrateSessionBy(ctx, h.Payer, h.Key, mint, s.entry, s.Delegation, m.to.Vault, m.entries[mint])
		if err != nil {
			return err
		}
		m.Report.Sessions = append(m.Report.Sessions, s.Key)
		m.note("%s may continue to spend up to %s\n", s.Key, intent.FormatUnits(s.Volume, s.Mint))
	}
	return nil
}

// advance takes each part as far as it can go now, and removes those that have arrived. It returns
// when the others can be taken.
func (m *Move) advance(ctx context.Context) (when string, err error) {
	for i := 0; i < len(m.Parts); {
		p := m.Parts[i]
		s, err := p.status(ctx, m.from)
		if err != nil {
			return "", err
		}

		step, c := m.races[p].Next(m.from.Vault, s.WithdrawalStatus)
		arrived, waits := step == wallet.StepEmpty, step == wallet.StepUnlock || step == wallet.StepPending
		switch step {
		case wallet.StepRequest:
			err = p.request(ctx, m.from)
		case wallet.StepDrop:
			err = m.from.RollBack(ctx)
		case wallet.StepTake:
			arrived, err = p.take(ctx, m, c, s.Amount)
			if waits = mustWaitAgain(err); waits {
				if err := m.races[p].lose(m.from, err); err != nil {
					return "", err
				}
			}
		}

		switch {
		case waits:
			when, i = s.When(), i+1
		case err != nil:
			return "", err
		case arrived:
			m.Parts = slices.Delete(m.Parts, i, i+1)
		}
	}
	return when, nil
}

// A movingEntry is money.
type movingEntry struct {
	mint  intent.Mint
	entry vault.Entry
}

func (p *movingEntry) token() intent.Key { return p.mint.Mint }

func (p *movingEntry) String() string {
	return fmt.Sprintf("%s of entry %d", intent.FormatUnits(p.entry.Available, p.mint), p.entry.Number)
}

func (p *movingEntry) status(ctx context.Context, from *Holder) (Status, error) {
	e, s, err := from.closingStatus(ctx, p.mint.Mint, p.entry.Number)
	if err != nil {
		return s, err
	}

	p.entry = *e
	if s.Step == wallet.StepRequest {
		old, earlier, err := from.Earlier(ctx, p.mint.Mint, *e, vault.Everything)
		if err != nil || earlier.Protects() {
			p.entry = old
			return earlier, err
		}
	}
	return s, nil
}

func (p *movingEntry) request(ctx context.Context, from *Holder) error {
	all := uint64(vault.Everything)
	if p.entry.Number == feeEntry {
		all = p.entry.Available
	}
	return from.Vault.RequestBy(ctx, from.Payer, p.mint.Mint, from.Key, p.entry.Number, all)
}

// take moves what is in the entry, and closes it once it is empty. What an earlier request protects
// goes first, in the transaction that requests everything.
func (p *movingEntry) take(ctx context.Context, m *Move, c *wallet.Client, amount uint64) (arrived bool, err error) {
	h, e, to := m.from, p.entry, m.entries[p.mint.Mint]
	if amount > 0 {
		if e.Requested != vault.Everything && e.Number != feeEntry {
			c = c.Renewing(vault.Everything)
		}
		if err := c.MigrateEntryBy(ctx, h.Payer, h.Key, p.mint.Mint, e, m.to.Vault, to); err != nil {
			return false, err
		}
		m.Report.Money = append(m.Report.Money, MovedMoney{p.mint.Mint, p.mint.Symbol, amount, to})
		m.note("%s is in entry %d of %s\n", intent.FormatUnits(amount, p.mint), to, m.to.Network.Name)
		return e.Number == feeEntry, nil
	}

	// The runtime refuses a refund that leaves its receiver below the rent minimum. The money has moved.
	err = c.CloseBy(ctx, h.Payer, p.mint.Mint, h.Key, e.Number)
	if failed, ok := errors.AsType[*wallet.FailedError](err); ok && failed.Code == 0 && !failed.Expired {
		m.Leave(fmt.Sprintf("entry %d of %s, which is empty", e.Number, p.mint.Symbol),
			"%s cannot take its rent of %s back yet; paradox wallet close %s tries again",
			e.Payer, chain.FormatSOL(e.Rent), p.mint.Symbol)
		return true, nil
	}
	return err == nil, err
}

// A movingItem is a token of supply one.
type movingItem struct{ *wallet.Item }

func (p *movingItem) token() intent.Key { return p.Mint }

func (p *movingItem) String() string { return "item " + p.Mint.String() }

func (p *movingItem) status(ctx context.Context, from *Holder) (Status, error) {
	i, err := from.Item(ctx, p.Mint)
	if err != nil {
		return Status{}, err
	}
	p.Item = i
	return from.Status(ctx, i.Entry())
}

func (p *movingItem) request(ctx context.Context, from *Holder) error {
	return from.Vault.RequestItemBy(ctx, from.Payer, from.Key, p.Mint)
}

func (p *movingItem) take(ctx context.Context, m *Move, c *wallet.Client, _ uint64) (arrived bool, err error) {
	if err := c.MigrateItemBy(ctx, m.from.Payer, m.from.Key, p.Item, m.to.Vault); err != nil {
		return false, err
	}
	m.Report.Items = append(m.Report.Items, p.Mint)
	m.note("item %s is in the vault of %s\n", p.Mint, m.to.Network.Name)
	return true, nil
}
