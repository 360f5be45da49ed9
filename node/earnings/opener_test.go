package earnings

import (
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// These are the costs of an opening in a fakeVault, in lamports.
const (
	openCost    = 1000
	priorityFee = 10
)

func usd() intent.Key { return intent.Key{1} }
func gem() intent.Key { return intent.Key{2} }

// A fakeVault is the chain and the node's view of it.
type fakeVault struct {
	mu sync.Mutex

	standing   Standing
	lamports   uint64
	tenures    []ledger.Tenure
	tenuresErr error
	refuses    intent.Key
	opened     []intent.Key
}

func (v *fakeVault) Lamports(context.Context, solana.PublicKey) (uint64, error) {
	v.mu.Lock()
	defer v.mu.Unlock()

	return v.lamports, nil
}

func (v *fakeVault) OpenCost(context.Context) (uint64, error) { return openCost, nil }
func (v *fakeVault) MaxPriorityFee() uint64                   { return priorityFee }

func (v *fakeVault) OpenEntriesBy(
	_ context.Context, _ wallet.Signer, mint intent.Key, _ []intent.Key,
) (map[intent.Key]uint32, error) {
	v.mu.Lock()
	defer v.mu.Unlock()

	if mint == v.refuses {
		return nil, errors.New("no purse")
	}

	v.lamports -= openCost + priorityFee
	v.opened = append(v.opened, mint)
	v.tenures = append(v.tenures, ledger.Tenure{Mint: mint, Opened: 1})

	return nil, nil
}

// run runs a new opener for an hour of virtual time, and returns what it then misses.
func (v *fakeVault) run(t *testing.T) []Missing {
	t.Helper()

	o := NewOpener(OpenerConfig{
		Mints: []intent.Mint{{Mint: usd()}, {Mint: gem()}}, Wallet: v, Logger: slog.New(slog.DiscardHandler),
		Payer:    solana.PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))),
		Standing: func() (Standing, error) { return v.standing, nil },
		Tenures:  func(intent.Key) ([]ledger.Tenure, error) { return v.tenures, v.tenuresErr },
	})

	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()

	if err := o.Run(ctx); err != nil {
		t.Fatal(err)
	}

	return o.Missing()
}

func TestWhichEntriesAreOpened(t *testing.T) {
	errEarlier := errors.New("the earlier events are missing")
	closed := ledger.Tenure{Mint: usd(), Opened: 1, Closed: 2}
	closing := []ledger.Entry{{Mint: usd(), Number: 1, Requested: ledger.Everything}}
	both, onlyGem := []intent.Key{usd(), gem()}, []intent.Key{gem()}

	for name, c := range map[string]struct {
		change  func(*fakeVault)
		opened  []intent.Key
		missing int
		reason  error
	}{
		"a new member":    {func(*fakeVault) {}, both, 0, nil},
		"a new mint":      {func(v *fakeVault) { v.standing.Entries = []ledger.Entry{{Mint: usd()}} }, onlyGem, 0, nil},
		"an observer":     {func(v *fakeVault) { v.standing.IsMember = false }, nil, 0, nil},
		"a node behind":   {func(v *fakeVault) { v.standing.IsSynced = false }, nil, 0, nil},
		"a closed entry":  {func(v *fakeVault) { v.tenures = []ledger.Tenure{closed} }, onlyGem, 1, ErrClosed},
		"a closing entry": {func(v *fakeVault) { v.standing.Entries = closing }, onlyGem, 1, ErrClosed},
		"a reopened one":  {func(v *fakeVault) { v.tenures = []ledger.Tenure{closed, {Mint: usd()}} }, onlyGem, 0, nil},
		"unknown tenures": {func(v *fakeVault) { v.tenuresErr = errEarlier }, nil, 2, errEarlier},
		"a lamport short": {func(v *fakeVault) { v.lamports-- }, both[:1], 1, ErrLowSOL},
		"no SOL":          {func(v *fakeVault) { v.lamports = 0 }, nil, 2, ErrLowSOL},
		"a failing mint":  {func(v *fakeVault) { v.refuses = usd() }, onlyGem, 1, nil},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				v := &fakeVault{standing: Standing{IsMember: true, IsSynced: true}}
				v.lamports = Reserve + 2*(openCost+priorityFee)
				c.change(v)

				for range 2 { // The second opener is that of a restarted node.
					missing := v.run(t)
					if !slices.Equal(v.opened, c.opened) || len(missing) != c.missing {
						t.Fatalf("got %v opened and %v missing, want %v and %d", v.opened, missing, c.opened, c.missing)
					}

					if c.reason != nil && !errors.Is(missing[0].Reason, c.reason) {
						t.Errorf("got the reason %v, want %v", missing[0].Reason, c.reason)
					}
				}
			})
		})
	}
}

func TestEntriesAreOpenedOnceSOLArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := &fakeVault{standing: Standing{IsMember: true, IsSynced: true}}

		time.AfterFunc(50*time.Minute, func() {
			v.mu.Lock()
			defer v.mu.Unlock()

			v.lamports = 2 * Reserve
		})

		if missing := v.run(t); len(missing) != 0 || len(v.opened) != 2 {
			t.Errorf("got %v missing and %v opened, want both entries opened", missing, v.opened)
		}
	})
}
