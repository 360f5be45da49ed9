package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/wire"
)

// A home before thinning is the twin of the same home after it.
func TestAThinnedHomeAnswersLikeItsTwin(t *testing.T) {
	t.Parallel()

	testseed.Each(t, 0, 1, func(t *testing.T, seed uint64) {
		d := newDrawnHistory(t, seed)
		d.isKeyed = true

		steps := []func(){d.takeSnapshot, d.upgrade}
		d.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })

		for _, step := range steps {
			d.growQuietly()
			step()
			d.growQuietly()
			d.compareThinned(seed)
		}
	})
}

// withoutThinner is for a test that counts reads. A forecast makes hundreds, and can outlast several requests.
func withoutThinner(n *Node) {
	n.life.tasks = slices.DeleteFunc(n.life.tasks, func(task func(context.Context) error) bool {
		return reflect.ValueOf(task).Pointer() == reflect.ValueOf(n.backend.ThinHistory).Pointer()
	})
}

// growQuietly settles heights of which most count no event of a wallet.
func (d *drawnHistory) growQuietly() {
	for range 12 {
		d.act()

		for range 1 + d.random.IntN(6) {
			d.settle(d.payment(d.crowd[0], d.crowd[1].Public, ""))
		}
	}
}

// runIndexed starts the node with nothing that prunes or thins.
func (d *drawnHistory) runIndexed() *Node {
	n := d.run(func(n *Node) { n.life.tasks = []func(context.Context) error{n.engine.Run, n.backend.IndexHistories} })
	d.awaitIndexed(d.vault.Cut().Number)

	return n
}

func (d *drawnHistory) compareThinned(seed uint64) {
	for last := d.state.Height() - 1 - d.random.Uint64N(10); d.pruned < last; d.pruned++ {
		d.must(d.records.PruneHeight(d.pruned+1, nil), d.records.PruneRound(d.pruned+1))
	}

	d.finish()
	defer d.open()

	n := d.runIndexed()
	want := d.answers(n, seed)
	d.thin(n)
	d.checkThinned(n)

	for range 2 {
		for question, got := range d.answers(n, seed) {
			if got != want[question] {
				d.t.Fatalf("%s:\ngot  %s\nwant %s", question, got, want[question])
			}
		}

		d.halt(1)
		n = d.runIndexed()
	}
}

// thin runs the thinner until it has reached the last pruned height.
func (d *drawnHistory) thin(n *Node) {
	n.cfg.Settings.History.Thin = true

	cfg := n.backend.Config
	cfg.Metrics = metrics.New()
	cfg.Guard = nil // It follows the vault's clock, by which no height is a week old.
	b := backend.New(cfg)

	ctx, stop := context.WithCancel(d.t.Context())
	done := make(chan error)

	go func() { done <- b.IndexHistories(ctx) }()
	go func() { done <- b.ThinHistory(ctx) }()

	last, err := n.records.HeaderFrom(d.pruned)
	d.must(err)

	index, err := n.store.Bucket("eventindex")
	d.must(err)

	d.wait("the events are thinned", func() bool {
		watermark, _ := index.Get([]byte("z"))

		return fmt.Sprintf("%x", watermark) == fmt.Sprintf("%016x", last.Cut.Number)
	})
	stop()
	d.must(<-done, <-done)
}

// checkThinned checks that many heights are gone, and that a search for their settlements says so.
func (d *drawnHistory) checkThinned(n *Node) {
	thinned := uint64(0)

	for height := uint64(1); height < d.pruned; height++ {
		certificate, err := n.records.Certificate(height)
		d.must(err)

		found, err := n.backend.HeightOf(d.t.Context(), settlementOf(height))
		if _, isGone := errors.AsType[*wire.NotKeptError](err); isGone && certificate == nil {
			thinned++
		} else if found != height {
			d.t.Errorf("the settlement of height %d: got %d, %v; want it found", height, found, err)
		}
	}

	if thinned < d.pruned/3 {
		d.t.Errorf("got %d of %d heights thinned, want at least a third", thinned, d.pruned)
	}
}

// answers returns those to drawn questions, by question.
func (d *drawnHistory) answers(n *Node, seed uint64) map[string]string {
	ctx := d.t.Context()
	random := rand.New(rand.NewPCG(seed, 2))
	anyTime := func() int64 { return d.file.Time + random.Int64N(d.now-d.file.Time) }
	text := func(answer any, failure error) string {
		data, err := json.Marshal(answer)
		d.must(err)

		return fmt.Sprint(string(data), failure)
	}

	out := map[string]string{}

	for i, w := range slices.Concat(d.people, d.crowd[:1]) {
		for k, f := range []wire.HistoryFilter{
			{}, {Since: anyTime()}, {Until: anyTime()}, {Kind: "deposit", Since: anyTime()}, {Kind: "pay", Memo: "a"},
		} {
			for _, after := range []string{"", fmt.Sprint(1 + random.Uint64N(d.vault.Cut().Number))} {
				page := wire.Page{Limit: 1 + random.IntN(30), After: after}
				out[fmt.Sprint("history ", i, k, page)] = fmt.Sprint(d.rows(n.backend, w.Public, f, page))
			}
		}

		for height := d.pruned - 5; height <= d.state.Height(); height++ {
			out[fmt.Sprint("statement ", i, height)] = text(n.backend.Statement(ctx, height, w.Public, wire.Page{Limit: 9}))
		}

		for at := d.file.Time + 1; at < d.now; at += oldHomeWindow {
			item := fmt.Sprint(w.Public, "/item", at)
			out[item] = text(n.backend.Item(ctx, item, wire.Page{Limit: 9}))
		}
	}

	out["cutoffs"] = text(n.records.MissingCutoffs())

	events, err := n.vault.Events(0, d.vault.Cut().Number)
	d.must(err)

	for _, e := range events {
		if e.Tag == ledger.EventLanded || (e.Tag == ledger.EventSettled && e.Height < d.pruned) {
			e.Signature = ""
			e.Signatures = nil
		}

		out[fmt.Sprint("event ", e.Number)] = fmt.Sprint(e)
	}

	return out
}
