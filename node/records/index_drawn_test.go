package records

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/storage"
)

// A drawnHome gets and loses heights, while its indexes lag, merge and lose runs.
type drawnHome struct {
	*home

	random *rand.Rand
	// kept has the heights that are not pruned. It always has the newest.
	kept []*sample
}

func TestDrawnIndexesHideNoHeight(t *testing.T) {
	t.Parallel()

	testseed.Each(t, 0, 8, func(t *testing.T, seed uint64) {
		d := &drawnHome{home: openHome(t, t.TempDir()), random: rand.New(rand.NewPCG(seed, 0))}
		d.drawRunSize()
		d.settle(1)

		steps := []func(){d.goOn, d.goOn, d.goOn, d.catchUp, d.catchUp, d.merge, d.merge, d.pruneSome, d.loseRun}

		for range 25 {
			steps[d.random.IntN(len(steps))]()
			d.checkAll()
		}

		d.wantIndexed()
		d.checkAll()
		d.wantNoGarbage()
	})
}

func (d *drawnHome) drawRunSize() {
	d.index.runRows = 1 << d.random.IntN(6)
	d.index.wallets.runRows = 1 << d.random.IntN(6)
}

func (d *drawnHome) settle(first uint64) {
	for _, s := range samples(first, first+d.random.Uint64N(5), func(uint64) int { return d.random.IntN(6) }) {
		d.write((*sample).asTables, s)

		d.kept = append(d.kept, s)
	}
}

func (d *drawnHome) goOn() { d.settle(d.kept[len(d.kept)-1].height + 1) }

func (d *drawnHome) catchUp() { d.must(d.IndexWallets(d.tb.Context(), func(uint64) {})) }

func (d *drawnHome) merge() { d.must(d.MergeIndex(d.tb.Context())) }

func (d *drawnHome) pruneSome() {
	for range d.random.IntN(len(d.kept)) {
		d.must(d.kept[0].prune(d.Store))

		d.kept = d.kept[1:]
	}
}

// loseRun restarts the home without the descriptor of one run.
func (d *drawnHome) loseRun() {
	x := []*index{d.index, d.index.wallets}[d.random.IntN(2)]
	if runs := x.state.runs; len(runs) > 0 {
		d.must(d.bucket.Delete(heightKey(x.runPrefix, runs[d.random.IntN(len(runs))].number), storage.Buffered))
	}

	d.restart()
	d.drawRunSize()
}

func (d *drawnHome) checkAll() {
	d.wantFound(d.kept...)

	for _, s := range d.kept {
		for _, id := range s.ids {
			if got, _, err := d.Outcome(id); got.Height != s.height {
				d.tb.Fatalf("an intent: got height %d, %v, want %d", got.Height, err, s.height)
			}
		}
	}

	for _, n := range []uint32{0, d.random.Uint32N(40), d.random.Uint32N(40)} {
		d.checkWallet(n)
		d.checkEarned(n)
	}
}

// checkWallet checks that no search from any height passes over one with intents of a wallet.
func (d *drawnHome) checkWallet(n uint32) {
	var want uint64

	for _, s := range d.kept {
		if s.wallets[sampleWallet(n)] != nil {
			want = s.height
		}

		if got, err := d.LastHeightOf(sampleWallet(n), s.height); got < want || got > s.height || err != nil {
			d.tb.Fatalf("wallet %d: got height %d, %v, want one from %d to %d", n, got, err, want, s.height)
		}
	}
}

// checkEarned compares what an entry has earned in drawn heights with the sum of their rows.
func (d *drawnHome) checkEarned(entry uint32) {
	list := d.kept[d.random.IntN(len(d.kept)):]
	list = list[:1+d.random.IntN(len(list))]

	var want netting.Int128

	for _, s := range list {
		if at := slices.IndexFunc(s.balances, func(b ledger.BalanceChange) bool { return b.Entry == entry }); at >= 0 {
			want = want.Add(s.balances[at].Earned)
		}
	}

	got, err := d.Earned(sampleMint(entry), entry, list[0].height-1, list[len(list)-1].height)
	if got != want || err != nil {
		d.tb.Fatalf("entry %d: got %s earned, %v, want %s", entry, got, err, want)
	}
}
