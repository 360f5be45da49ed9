package programs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
	"github.com/phantom-paradox/paradox/sheets/payout"
	"github.com/phantom-paradox/paradox/test/sim/scenarios"
)

// payOut pays a sheet, as the command does. It passes over a shortfall, as if the funds left after the plan.
func (r *run) payOut(ctx context.Context) scenarios.Outcome {
	text := fmt.Sprintf("address,amount,reference\n%s,%s,%s\n", intent.Key(r.To), scenarios.Amount, r.Reference)

	for _, reference := range r.OtherRows {
		text += fmt.Sprintf("%s,%s,%s\n", intent.Key(r.To), scenarios.Amount, reference)
	}

	return r.paySheet(ctx, text)
}

func (r *run) paySheet(ctx context.Context, text string) scenarios.Outcome {
	n := r.file.Intents()
	p := &payout.Payout{
		Sheet:   must(payout.ReadMapped(strings.NewReader(text), n, scenarios.Money, openitems.Options{}, nil)),
		Network: n, Node: r.node, Outbox: r.box, Chain: openVault{}, Dir: r.Outbox,
		Rounds: paymenthistory.NewRounds(r.Home, n),
		Key:    solana.PrivateKey(r.Key), Allow: payout.Allow{OffCurve: true}, RetryFailed: r.Renew,
		Timeout: scenarios.Timeout,
		Now:     time.Now, Progress: func(string, int, int) {}, Save: func() error { return nil },
	}

	plan, err := p.Plan(ctx)
	if err == nil {
		if err = plan.Doubt(); err == nil {
			err = p.Run(ctx, plan)
		}
	}

	got := scenarios.Outcome{End: scenarios.Paid}

	for _, row := range p.Sheet.Rows {
		if row.State == payout.Paid {
			got.Payments = append(got.Payments, *row.ID)
			continue
		}

		if row.State == payout.Failed {
			err = cmp.Or(err, errors.New("run again with --retry-failed"))
		}

		got.End = scenarios.Failed
		got.Text += fmt.Sprint([]any{row.State, row.Detail})
	}

	if err != nil {
		got.End = scenarios.Failed
		got.Text = fmt.Sprint(err, " ", got.Text)
	}

	return got
}

// An openVault has an entry for each payee, so that a payout opens none.
type openVault struct{ payout.Vault }

func (openVault) EntriesFor(
	_ context.Context, _ intent.Key, owners []intent.Key, _ func(intent.Key) (uint32, bool),
) (entries []vault.Entry, _ error) {
	for _, owner := range owners {
		entries = append(entries, vault.Entry{Owner: owner})
	}

	return entries, nil
}

func (openVault) CheckOwners(context.Context, []intent.Key) (map[intent.Key]error, error) {
	return nil, nil
}

func (openVault) CheckPayees(context.Context, []intent.Key, []intent.Mint) (map[intent.Key]error, error) {
	return nil, nil
}

func (openVault) OpenEntriesCost(context.Context, int) (rent, fees uint64, _ error) { return 0, 0, nil }
