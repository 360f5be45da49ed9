package cli

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/cli/internal/paying"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
)

// entryWait bounds the question to the cluster whether an entry exists.
const entryWait = 5 * time.Second

// lackingEntry returns the wallet that a refusal for want of an entry is about.
func lackingEntry(r client.Result, i *intent.Intent) intent.Key {
	if r.Field == "to" && i.To != nil {
		return *i.To
	}

	for k, s := range i.Shares { // The field is the same for all shares, so the detail has the wallet's key.
		if r.Field == sharesField && (k == len(i.Shares)-1 || strings.Contains(r.Detail, s.To.String())) {
			return s.To
		}
	}

	return i.From
}

// awaitsEntry reports whether an intent is refused for want of an entry that the vault already has. The
// network counts that entry, and the deposit that opened it, as soon as the cluster has finalised them.
func (k *intentSubmitter) awaitsEntry(ctx context.Context, r client.Result, i *intent.Intent) bool {
	if r.Code != intent.NoEntry || r.Closing || i.Mint == nil || concernsSharesOfAsk(r, i) {
		return false
	}

	owner := lackingEntry(r, i)
	if k.entries[owner] {
		return true
	}

	ctx, cancel := context.WithTimeout(ctx, entryWait)
	defer cancel()

	t, err := (vaultFlags{}).open(ctx, k.a)
	if err != nil {
		return false // the node's refusal stands
	}
	defer t.pool.Close()

	acc, err := t.wallet.Account(ctx, owner, *i.Mint)
	if err != nil || !acc.Open || acc.Entry.Requested == vault.Everything {
		return false
	}

	k.entries[owner] = true
	k.a.note("waiting some seconds until the network has counted the deposit or the new entry of %s\n", owner)

	return true
}

// noteRetry reports that --wait submits a refused intent again. If only a new entry can end the wait, it names the
// command that opens one. It must not advise to repeat the payment, which this command still makes.
func (k *intentSubmitter) noteRetry(ctx context.Context, r client.Result, i *intent.Intent, limit string) {
	isUnderWay := k.awaitsEntry(ctx, r, i)
	if !isUnderWay || !k.brief {
		k.a.note("%s: %s; submitting it again for up to %s\n", r.Code, k.inSymbols(r.Detail), limit)
	}

	if isUnderWay || r.Code != intent.NoEntry || r.Closing || i.Mint == nil || concernsSharesOfAsk(r, i) {
		return
	}

	mint, _ := k.net.MintOf(*i.Mint) // The intent's text has named it.

	remedy := "deposit AMOUNT " + mint.Symbol
	if owner := lackingEntry(r, i); owner != i.From {
		remedy = fmt.Sprintf("wallet open %s %s", owner, mint.Symbol)
		k.a.note("%s\n", advice.StaysInVault)
	}

	k.a.note("It goes on by itself once you run this in another terminal, with the same wallet and network:\n"+
		"  paradox %s\n", remedy)
}

// submitCounted submits intents, and again while one of them awaits an entry.
func (k *intentSubmitter) submitCounted(ctx context.Context, list []*intent.Signed) ([]client.Result, error) {
	for {
		results, err := k.node.Submit(ctx, list)
		if err != nil {
			return nil, err
		}

		waits := false
		for n, r := range results {
			waits = waits || k.awaitsEntry(ctx, r, &list[n].Intent)
		}

		if !waits {
			return results, nil
		}

		select {
		case <-time.After(paying.ResendPause):
		case <-ctx.Done():
			return results, nil
		}
	}
}
