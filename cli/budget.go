package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/budgets"
	"github.com/phantom-paradox/paradox/cli/internal/paying"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

type budgetCmd struct {
	Set budgetSetCmd `cmd:"" help:"Give a key a limit that renews, for listed payees, or change it."`

	List   sessionListCmd   `cmd:"" help:"List a wallet's budgets and sessions, as session list does."`
	Revoke sessionRevokeCmd `cmd:"" help:"End a key's budget and its other sessions, as session revoke does."`
}

type budgetSetCmd struct {
	Whose  string          `arg:"" name:"session-key" help:"The address of the key that may spend."`
	Limit  string          `arg:"" help:"The limit of each period, fees included, in the mint's own unit."`
	Mint   string          `arg:"" help:"The mint's symbol or key."`
	Per    intent.Period   `enum:",minute,hour,day,week,month" default:"" help:"minute, hour, day, week or month; without it, the limit is a total." placeholder:"PERIOD"` //nolint:lll // A tag cannot be wrapped.
	To     []string        `required:"" sep:"none" help:"Up to eight payees, as keys or contacts, or the word anyone." placeholder:"PAYEE"`                                //nolint:lll // A tag cannot be wrapped.
	Action []intent.Action `enum:"pay,buy,cancel" help:"Allow pay, the default, or with --to anyone buy; repeat for both." placeholder:"ACTION"`                           //nolint:lll // A tag cannot be wrapped.

	signFlags `embed:""`
}

func (budgetSetCmd) Help() string {
	return `The key signs for the wallet: paradox pay … --from WALLET --key FILE. Every member enforces the limit and the
payees. Periods count from the first approval, a month is a calendar month in UTC, and nothing carries over. So the key
can spend two limits within seconds, at the end of one period and at the start of the next.

A new budget lasts for --life, and by default until the end of the last whole period within 366 days. paradox session
list shows what is left, and paradox session revoke ends it.

If the key has a budget in the mint, the command replaces its limit, payees and actions, and keeps its end unless you
specify --life. Setting the same terms again extends the budget, but repeating a command that has failed in this home
does not. What the key has spent in this period still counts.

The terms hold once the intent has settled. Another period, or a key with an ordinary session, needs a revoke first. So
does a change with --offline, which signs only a key's first budget.`
}

func (c budgetSetCmd) Run(ctx context.Context, a *app) error {
	return c.signAndSubmit(ctx, a, "", func(ctx context.Context, k *intentSubmitter) (*intent.Intent, error) {
		m, err := draft.Mint(k.net, c.Mint)
		if err != nil {
			return nil, err
		}

		budget, err := c.terms(k, m)
		if err != nil {
			return nil, err
		}

		plan, err := c.plan(ctx, k, budget)
		if err != nil {
			return nil, err
		}

		var shown strings.Builder

		budgets.ShowPlan(&shown, m, plan)
		a.note("%s\n", shown.String())

		if c.Nonce != 0 {
			plan.Draft.Nonce = c.Nonce
		}

		return plan.Draft, nil
	})
}

// terms reads what was typed.
func (c *budgetSetCmd) terms(k *intentSubmitter, m intent.Mint) (*client.Budget, error) {
	b := &client.Budget{Wallet: k.frame.From, Mint: m.Mint, Period: c.Per, Actions: c.Action, Life: c.Life}
	if k.frame.Signer != b.Wallet {
		return nil, badInput("--from: only the wallet's own key can set a budget")
	}

	var err error
	if b.Limit, err = draft.Amount(c.Limit, m); err != nil {
		return nil, err
	}

	if b.Key, err = k.payeeKey(c.Whose); err != nil {
		return nil, fmt.Errorf("the session key: %w", err)
	}

	to, err := splitContacts(k.config.Home, c.To)
	if err != nil {
		return nil, err
	}

	b.AnyPayee = slices.Equal(to, []string{budgets.Anyone})
	if b.AnyPayee {
		return b, nil
	}

	if len(to) == 0 || slices.Contains(to, budgets.Anyone) {
		return nil, badInput("--to needs either payees or the word %s", budgets.Anyone)
	}

	for _, text := range to {
		payee, err := k.payeeKey(text)
		if err != nil {
			return nil, fmt.Errorf("--to: %w", err)
		}

		b.Payees = append(b.Payees, payee)
	}

	return b, nil
}

// payeeKey is [intentSubmitter.payee] for a key that must be given.
func (k *intentSubmitter) payeeKey(text string) (intent.Key, error) {
	address, err := k.payee(text)
	if err != nil {
		return intent.Key{}, err
	}

	key, err := intent.ParseKey(address)
	if err != nil {
		return key, errInput.Wrap(err)
	}

	return key, nil
}

// plan drafts the budget for the session that a node lists, or offline as the key's first.
func (c *budgetSetCmd) plan(ctx context.Context, k *intentSubmitter, b *client.Budget) (*client.BudgetPlan, error) {
	if c.Offline {
		first, err := b.Draft(k.file, k.a.now(), nil)
		return &client.BudgetPlan{Draft: first}, err
	}

	ctx, cancel := context.WithTimeout(ctx, withWindow(c.Timeout, k.file))
	defer cancel()

	outbox := client.ReadOutbox(outboxDir(k.config.Home, k.net, b.Wallet))

	failed, _, err := outbox.Lookup(paying.OpeningReference(b.Key, b.Mint))
	if err != nil {
		return nil, err
	}

	owner := &client.Owner{Node: k.node, File: k.file}
	if failed != nil {
		owner.Unanswered = func() []*intent.Signed { return []*intent.Signed{failed} }
	}

	plan, err := owner.PlanBudget(ctx, *b)
	if e, ok := errors.AsType[*intent.Error](err); ok && e.Code == intent.SessionExists {
		return nil, usererr.Remedy(fmt.Errorf("%w: %s: %s", errRefused, e.Code, e.Detail),
			"to revoke it, run paradox session revoke %s --wait settled", b.Key)
	}

	return plan, err
}
