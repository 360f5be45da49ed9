// Package programs has the user's programs for package scenarios. .ci/lives also compiles library.go and payout.go
// with the last release.
package programs

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/test/sim/scenarios"
)

// killedAfter is when the user ends a program that is still running.
const killedAfter = 3 * scenarios.Timeout

// A run is a call with its client and its open outbox.
type run struct {
	scenarios.Call

	file *network.File
	node *client.Client
	box  *client.Outbox
	// divide takes the call's share out of a payment. It is nil for a call without one.
	divide func(*intent.Network, *intent.Intent) (*intent.Intent, error)
}

// must returns a value that only a broken fixture fails to produce.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}

	return value
}

// Wishes returns those whose lives [Library] can live.
func Wishes() []scenarios.Wish {
	return []scenarios.Wish{scenarios.Invoice, scenarios.Prize, scenarios.Job, scenarios.Refund, scenarios.Prize,
		scenarios.Wage, scenarios.Offer}
}

// WithoutShares makes a call with the Go client, or with the package behind the command payout. It ignores a share.
func WithoutShares(ctx context.Context, c scenarios.Call) scenarios.Outcome {
	return (&run{Call: c}).start(ctx)
}

func (r *run) start(ctx context.Context) scenarios.Outcome {
	ctx, kill := context.WithTimeout(ctx, killedAfter)
	defer kill()

	c := r.Call
	r.file = must(network.Parse(must(os.ReadFile(filepath.Join(c.Home, "network.json")))))
	r.node = must(client.New(c.Nodes[0], c.Nodes[1:]...)).WithTransport(c.Transport)

	reports := ""
	upkeep := client.Upkeep{File: r.file, Sign: r.sign, Report: func(d client.Displaced) { reports += "; " + d.String() }}

	box, err := r.node.OpenOutboxWith(c.Outbox, client.OutboxOptions{After: c.After, Exempt: c.IsExempt})

	r.box = must(box, err).WithUpkeep(upkeep)
	defer r.box.Close()

	got := r.perform(ctx)
	got.Text += reports

	return got
}

func (r *run) perform(ctx context.Context) scenarios.Outcome {
	switch r.Wish {
	case scenarios.Resume:
		results, err := r.box.Resume(ctx)
		return scenarios.Outcome{Text: fmt.Sprint(len(results), err)}
	case scenarios.Recheck:
		err := r.box.Recheck(ctx, r.file.Intents(), r.Reference, time.Second)
		return scenarios.Outcome{End: scenarios.Taken, Text: fmt.Sprint(err)}
	case scenarios.Forget:
		return scenarios.Outcome{End: scenarios.Taken, Text: fmt.Sprint(r.box.Forget(r.Reference))}
	case scenarios.Wait:
		return r.wait(ctx, r.ID)
	case scenarios.Wage:
		return r.payOut(ctx)
	case scenarios.Refund:
		return r.follow(ctx, r.box.Refund(ctx, r.file, r.Key, r.ID, 0))
	default:
		return r.follow(ctx, r.box.SubmitAll(ctx, r.file.Intents(), []client.Wish{r.wish()})[0])
	}
}

func (r *run) sign(i *intent.Intent) (*intent.Signed, error) {
	return intent.Sign(r.Key, r.file.Intents(), *i)
}

func (r *run) wish() client.Wish {
	w := client.Wish{Reference: r.Reference, Wallet: r.Wallet, Signer: intent.Key(r.Key[ed25519.SeedSize:]), Sign: r.sign}
	w.RenewUnpaid = r.Renew
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		b := draft.Builder{From: w.Wallet, Signer: w.Signer, Nonce: nonce, Now: time.Now()}
		if r.Wish == scenarios.Offer {
			return b.Ask(r.file.Intents(), scenarios.Goods, "1", scenarios.Amount, scenarios.Money, "")
		}

		pay, err := b.Pay(r.file.Intents(), scenarios.Amount, scenarios.Money, intent.Key(r.To).String())
		if err != nil || r.divide == nil {
			return pay, err
		}

		return r.divide(r.file.Intents(), pay)
	}

	return w
}

// follow turns what became of a wish into an outcome, and waits for a payment that a node has taken.
func (r *run) follow(ctx context.Context, sent client.Sent) scenarios.Outcome {
	got := scenarios.Outcome{End: scenarios.Failed, Text: fmt.Sprint([]any{sent.Err, sent.Code, sent.Detail, sent.Remedy})}

	switch {
	case sent.Err == nil && sent.Code == "" && sent.State == "":
		got.End = scenarios.Empty
	case errors.Is(sent.Err, client.ErrUncertain):
	case sent.Err != nil:
		got.End = scenarios.Unsent
	case sent.Code != "" && r.Spare != "":
		r.node = must(client.New(r.Spare)).WithTransport(r.Transport)
		if results, err := r.node.Submit(ctx, []*intent.Signed{sent.Signed}); err == nil && results[0].Code == "" {
			return r.wait(ctx, *sent.ID)
		}
	case sent.Code != "":
		got.End = scenarios.Refused
	case sent.State == client.Dropped:
		got.End = scenarios.Dropped
	case sent.State == client.Settled:
		return scenarios.Outcome{End: scenarios.Paid}
	case r.Wish == scenarios.Offer:
		return scenarios.Outcome{End: scenarios.Taken, ID: *sent.ID}
	default:
		return r.wait(ctx, *sent.ID)
	}

	return got
}

func (r *run) wait(ctx context.Context, id intent.ID) scenarios.Outcome {
	ctx, cancel := context.WithTimeout(ctx, scenarios.Timeout)
	defer cancel()

	switch status, err := r.node.AwaitProven(ctx, r.file, id, client.Settled, nil); {
	case err != nil:
		return scenarios.Outcome{End: scenarios.Waiting, ID: id, Text: err.Error()}
	case status.State == client.Dropped:
		return scenarios.Outcome{End: scenarios.Dropped}
	default:
		return scenarios.Outcome{End: scenarios.Paid}
	}
}
