package node

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/wire"
)

// A drawnHistory is an oldHome in which a few wallets do everything that a history can show.
type drawnHistory struct {
	*oldHome

	random *rand.Rand
	// people ends with a wallet that has no entry. entries has the open entry of each other one.
	people  []*testWallet
	entries []uint32
	crowd   [2]*testWallet
	pruned  uint64
	indexed uint64
	// kinds has those of the rows that were compared.
	kinds map[string]bool
}

// A backend that indexes nothing walks all events, and is the oracle. Between two comparisons the home gets heights,
// and loses some, without a part that knows the indexes. Their memory is lost at each stop, as in a kill.
func TestTheIndexesGiveTheRowsOfTheWalk(t *testing.T) {
	t.Parallel()

	testseed.Each(t, 0, 1, func(t *testing.T, seed uint64) {
		d := newDrawnHistory(t, seed)
		d.isKeyed = true

		fillRun := func() {
			d.upgrade()
			d.grow(260, 20)
		}
		steps := []func(){fillRun, d.takeSnapshot, d.prune, d.upgrade}
		d.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })

		for _, step := range steps {
			d.grow(15, 1)
			step()
			d.grow(15, 2)
			d.compare()
		}

		for _, kind := range strings.Fields("pay issue buy open deposit withdraw close landing fees") {
			if seed == 0 && !d.kinds[kind] {
				t.Errorf("got no row of the kind %s, want some compared", kind)
			}
		}
	})
}

func newDrawnHistory(t *testing.T, seed uint64) *drawnHistory {
	t.Helper()

	d := &drawnHistory{
		oldHome: newOldHome(t, intent.Hash{2}), random: rand.New(rand.NewPCG(seed, 1)), kinds: map[string]bool{},
	}

	for i := range 3 {
		d.people = append(d.people, d.wallet(i, 1<<40))
		d.entries = append(d.entries, uint32(i+1))
	}

	d.people = append(d.people, consensustest.NewWallet(3))
	d.crowd = [2]*testWallet{d.wallet(4, 1<<40), d.wallet(5, 0)}

	return d
}

// grow settles heights of the crowd. The people act in one of every few.
func (d *drawnHistory) grow(heights, few int) {
	for range heights {
		d.strangers(d.random.IntN(2))

		if d.random.IntN(few) == 0 {
			d.act()
		}

		d.settle(d.payment(d.crowd[0], d.crowd[1].Public, ""))
		d.vault.LandedBy(intent.Key{})
	}
}

func (d *drawnHistory) act() {
	who := d.random.IntN(len(d.entries))
	me := d.people[who]
	other := d.people[(who+1)%len(d.entries)]
	name := fmt.Sprint("item", d.now)

	switch d.random.IntN(10) {
	case 0:
		d.vault.Deposit(d.mint, d.entries[who], 7)
	case 1:
		d.vault.Withdraw(d.mint, d.entries[who], 5)
	case 2:
		d.vault.Drop(d.state.Height()+1, intent.Hash{1}) // It voids the open height.
	case 3:
		d.vault.RequestItem(publicOf(seedKey(name, 0)), me.Public)
	case 4:
		d.vault.LandedBy(me.Public)
	case 5:
		if d.state.Height() == 0 {
			return // The state does not have the entry's balance yet.
		}

		entry, _, err := d.state.Entry(d.mint, d.entries[who])
		d.must(err)
		d.vault.Close(d.mint, d.entries[who], entry.Balance)

		d.entries[who] = d.vault.Open(d.mint, me.Public)
		d.vault.Deposit(d.mint, d.entries[who], 1<<40)
	case 6:
		d.settle(d.issue(me, d.people[len(d.entries)].Public, name)) // It changes no balance.
	case 7:
		issue := d.issue(me, me.Public, name)
		d.settle(issue)
		d.settle(d.sale(me, other, issue.Item)...)
	default:
		d.settle(d.payment(me, other.Public, "a"), d.payment(me, other.Public, "b"), d.payment(other, me.Public, "a"))
	}
}

func (d *drawnHistory) takeSnapshot() {
	d.isSkipping = true
	d.grow(1+d.random.IntN(10), 1)

	d.isSkipping = false
	d.must(d.records.FinishImport(nil, d.last, d.states.Name()))
}

func (d *drawnHistory) prune() {
	for last := 1 + d.random.Uint64N(d.state.Height()-1); d.pruned < last; d.pruned++ {
		d.must(d.records.PruneHeight(d.pruned+1, nil), d.records.PruneRound(d.pruned+1))
	}
}

// upgrade makes the later heights tables.
func (d *drawnHistory) upgrade() { d.isKeyed = false }

// A shortVault ends at an earlier event, so that an index of it stops there.
type shortVault struct {
	backend.Vault

	head ledger.Cut
}

func (v shortVault) Head() (ledger.Cut, uint64) { return v.head, 0 }

// backendUpTo returns another backend of a node, whose index covers the events up to one.
func (d *drawnHistory) backendUpTo(n *Node, event uint64) *backend.Backend {
	head, _ := n.vault.(*loggedVault).log.Cut(event)

	cfg := n.backend.Config
	cfg.Metrics = metrics.New()
	cfg.Vault = shortVault{Vault: cfg.Vault, head: head}
	b := backend.New(cfg)

	ctx, stop := context.WithCancel(d.t.Context())
	done := make(chan error)

	go func() { done <- b.IndexHistories(ctx) }()

	d.awaitIndexed(event)
	stop()
	d.must(<-done)

	return b
}

// compare indexes in two parts, and compares drawn pages after each.
func (d *drawnHistory) compare() {
	d.finish()
	defer d.open()

	n := d.run(func(n *Node) { n.life.tasks = []func(context.Context) error{n.engine.Run} })
	events := d.vault.Cut().Number

	for _, d.indexed = range []uint64{d.indexed + 1 + d.random.Uint64N(events-d.indexed-1), events} {
		indexed := d.backendUpTo(n, d.indexed)

		for _, w := range append(slices.Clone(d.people), &testWallet{Public: d.file.FeeOwner}) {
			since := d.file.Time + d.random.Int64N(d.now-d.file.Time)
			anyEvent := fmt.Sprint(1+d.random.Uint64N(events), []string{"", ".1", ".0.1"}[d.random.IntN(3)])

			for _, f := range []wire.HistoryFilter{{}, {Since: since}, {Memo: "a", Direction: wire.Inward}} {
				for _, after := range []string{"", anyEvent} {
					page := wire.Page{Limit: 1 + d.random.IntN(30), After: after}

					want := d.rows(n.backend, w.Public, f, page)
					if got := d.rows(indexed, w.Public, f, page); !slices.Equal(got, want) {
						d.t.Fatalf("%+v, %+v, %d of %d events indexed:\ngot  %s\nwant %s", f, page, d.indexed, events, got, want)
					}
				}
			}
		}
	}
}

// rows returns all pages from one on as JSON, with their cursors.
func (d *drawnHistory) rows(b *backend.Backend, wallet intent.Key, f wire.HistoryFilter, p wire.Page) (pages []string) {
	for {
		page, err := b.History(d.t.Context(), wallet, f, p)
		d.must(err)

		for _, x := range page.History {
			d.kinds[x.Kind+x.Event] = true
		}

		text, err := json.Marshal(page)
		d.must(err)

		pages = append(pages, string(text))

		if p.After = page.Next; p.After == "" {
			return pages
		}
	}
}
