package clearing

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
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

	debtors map[intent.Key]*paymenthistory.Facts
}

// Sources returns the places that know of a wallet's payments.
type Sources func(intent.Key, *paymenthistory.Rounds) paymenthistory.Sources

// Follow sets the state of each debt from what is known of its debtor, and returns the parties' funds.
func (r *Round) Follow(ctx context.Context, sources Sources, rounds *paymenthistory.Rounds) (*View, error) {
	owed := r.byParty()

	// A height that settles meanwhile would be in some parties' balances, and not in others' payments.
	v, steady, err := readParties(ctx, sources, rounds, owed)
	for try := 1; err == nil && !steady && try < readTries; try++ {
		v, steady, err = readParties(ctx, sources, rounds, owed)
	}
	if err != nil {
		return nil, err
	}

	payments := map[intent.Key][]*paid.Payment{}
	for debtor, known := range v.debtors {
		v.Incomplete = cmp.Or(v.Incomplete, known.Incomplete)
		payments[debtor], err = known.Payments(ctx, askedOf(owed[debtor]))
		if err != nil {
			return nil, err
		}
	}

	r.isIncomplete = v.Incomplete != ""
	records, err := rounds.All()
	r.match(payments, records)
	if err != nil {
		return v, err
	}
	return v, v.prove(ctx, owed)
}

// prove checks the receipts of the payments that count as settled for some debts.
func (v *View) prove(ctx context.Context, owed map[intent.Key][]*Debt) error {
	g, proving := errgroup.WithContext(ctx)
	g.SetLimit(readers)

	for debtor, known := range v.debtors {
		var settled []*paid.Payment
		for _, d := range owed[debtor] {
			for _, p := range d.Payments() {
				if p.State == client.Settled && known.Listed(p.ID) != nil {
					settled = append(settled, &p)
				}
			}
		}

		g.Go(func() error { return known.Prove(proving, settled) })
	}
	return g.Wait()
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
func readParties(
	ctx context.Context, sources Sources, rounds *paymenthistory.Rounds, owed map[intent.Key][]*Debt,
) (*View, bool, error) {
	var mu sync.Mutex
	v := &View{Wallets: map[intent.Key]*client.Wallet{}, debtors: map[intent.Key]*paymenthistory.Facts{}}
	parties := slices.Collect(maps.Keys(owed))
	g, reading := errgroup.WithContext(ctx)
	g.SetLimit(readers)

	for _, party := range parties {
		g.Go(func() error {
			var known *paymenthistory.Facts
			s := sources(party, rounds)
			w, err := s.Node.Wallet(reading, party)
			if err == nil && len(owed[party]) > 0 {
				known, err = s.Read(reading)
			}

			mu.Lock()
			defer mu.Unlock()

			v.Wallets[party] = w
			if known != nil {
				v.debtors[party] = known
			}
			return err
		})
	}
	if err := g.Wait(); err != nil || len(parties) == 0 {
		return v, true, err
	}

	last, err := sources(parties[0], rounds).Node.Wallet(ctx, parties[0])
	if err != nil {
		return nil, false, err
	}
	return v, !slices.ContainsFunc(parties, func(p intent.Key) bool { return v.Wallets[p].Height != last.Height }), nil
}
