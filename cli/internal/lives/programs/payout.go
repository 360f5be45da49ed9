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
	"github.com/phantom-paradox/paradox/cli/internal/facts"
	"github.com/phantom-paradox/paradox/cli/internal/lives"
	"github.com/phantom-paradox/paradox/cli/internal/payout"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/openitems"
)

// payOut pays a sheet of one row, as the command does. It passes over a shortfall, as if the funds left after the plan.
func (r *run) payOut(ctx context.Context) lives.Outcome {
	text := fmt.Sprintf("address,amount,reference\n%s,%s,%s\n", intent.Key(r.To), lives.Amount, r.Reference)

	return r.paySheet(ctx, text)
}

func (r *run) paySheet(ctx context.Context, text string) lives.Outcome {
	n := r.file.Intents()
	p := &payout.Payout{
		Sheet:   must(payout.ReadMapped(strings.NewReader(text), n, lives.Money, openitems.Options{}, nil)),
		Network: n, Node: r.node, Outbox: r.box, Chain: openVault{}, Dir: r.Outbox, Rounds: facts.NewRounds(r.Home, n),
		Key: solana.PrivateKey(r.Key), Allow: payout.Allow{OffCurve: true}, RetryFailed: r.Renew, Timeout: lives.Timeout,
		Now: time.Now, Progress: func(string, int, int) {}, Save: func() error { return nil },
	}

	plan, err := p.Plan(ctx)
	if err == nil {
		if err = plan.Doubt(); err == nil {
			err = p.Run(ctx, plan)
		}
	}

	row := p.Sheet.Rows[0]
	if err == nil && row.State == payout.Paid {
		return lives.Outcome{End: lives.Paid}
	}

	if row.State == payout.Failed {
		err = cmp.Or(err, errors.New("run again with --retry-failed"))
	}

	return lives.Outcome{End: lives.Failed, Text: fmt.Sprint([]any{err, row.State, row.Detail})}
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
