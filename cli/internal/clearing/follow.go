package clearing

import (
	"context"
	"maps"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/cli/internal/payout"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

const (
	// readers is the number of parties about which the node is asked at once.
	readers = 8
	// readTries is how often a party is read while heights settle in between.
	readTries = 5
)

// A View is what a node knows of the parties of a round.
type View struct {
	Wallets map[intent.Key]*client.Wallet
	// Incomplete is the reason why some debtor may have paid more than the node shows, or empty.
	Incomplete string
}

// Follow sets the state of each debt from its debtor's history, and returns the parties' funds.
func (r *Round) Follow(ctx context.Context, node *client.Client) (*View, error) {
	owed := r.byParty()

	// A height that settles meanwhile would be in some parties' balances, and not in others' payments.
	for try := 1; ; try++ {
		v, steady, err := readParties(ctx, node, owed)
		if err != nil || steady || try == readTries {
			return v, err
		}
	}
}

// byParty returns what each party owes, which may be nothing.
func (r *Round) byParty() map[intent.Key][]*Debt {
	owed := map[intent.Key][]*Debt{}
	for _, d := range slices.Concat(r.Debts, r.cancelled) {
		owed[d.Debtor] = append(owed[d.Debtor], d)
		if _, listed := owed[d.Creditor]; !listed {
			owed[d.Creditor] = nil
		}
	}
	return owed
}

// readParties reads each party once, and reports whether no height has settled meanwhile.
func readParties(ctx context.Context, node *client.Client, owed map[intent.Key][]*Debt) (*View, bool, error) {
	var mu sync.Mutex
	v, parties := &View{Wallets: map[intent.Key]*client.Wallet{}}, slices.Collect(maps.Keys(owed))
	g, reading := errgroup.WithContext(ctx)
	g.SetLimit(readers)

	for _, party := range parties {
		g.Go(func() error {
			w, incomplete, err := readParty(reading, node, party, owed[party])
			mu.Lock()
			defer mu.Unlock()
			if v.Wallets[party] = w; incomplete != "" {
				v.Incomplete = incomplete
			}
			return err
		})
	}
	if err := g.Wait(); err != nil || len(parties) == 0 {
		return v, true, err
	}

	last, err := node.Wallet(ctx, parties[0])
	if err != nil {
		return nil, false, err
	}
	return v, !slices.ContainsFunc(parties, func(p intent.Key) bool { return v.Wallets[p].Height != last.Height }), nil
}

func readParty(
	ctx context.Context, node *client.Client, party intent.Key, debts []*Debt,
) (_ *client.Wallet, incomplete string, _ error) {
	w, err := node.Wallet(ctx, party)
	if err != nil || len(debts) == 0 {
		return w, "", err
	}
	payments, incomplete, err := payout.Payments(ctx, node, party)
	if err != nil {
		return nil, "", err
	}
	match(debts, payments)
	return w, incomplete, nil
}
