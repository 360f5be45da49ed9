package admission

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/jobs"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
)

const (
	// bundleWait is the pause after a bundle if the size of the committee is not known.
	bundleWait = 50 * time.Millisecond
	// pausePerIntent is the pause after a bundle, for each member and for each of its first pausedIntents
	// intents. Every node stores every bundle, and a slice takes only 80. So all members together make at
	// most 250 bundles a second, and a third of that when they are busy.
	pausePerIntent = 4 * time.Millisecond
	pausedIntents  = 3
	// minBacklog is the number of intents waiting for heights from which bundles grow. A bundle costs every node a
	// commit and a round of gossip whatever its length, and under a backlog its intents would wait in the pool anyway.
	minBacklog = 128
	// maxPauses and maxGrowth bound how long a bundle grows, since its intents can miss a height meanwhile.
	maxPauses = 8
	maxGrowth = time.Second
	// grownIntents is the length from which a bundle's own cost no longer matters. It leaves room for what one
	// more pause brings, which would otherwise make a short bundle of its own.
	grownIntents = intent.MaxListLen * 3 / 4
	// regossipAfter is the age at which a pending intent is bundled and gossiped again. It is longer than the two minutes for
	// which gossip drops identical messages.
	regossipAfter = 130 * time.Second
	// regossipStart is the time after a node's start at which it gossips its old intents again: by then it has peers. If the node was
	// killed between storing a bundle and sending it, no other node has those intents, although they were acknowledged.
	regossipStart = 5 * time.Second
	// bundleBytes keeps a bundle within the gossip's bound with room for the list's head.
	bundleBytes = intent.MaxListBytes - 16
)

// A Publisher gossips bundles.
type Publisher interface {
	Publish(ctx context.Context, data []byte) error
}

// BundlerConfig has the parts that a Bundler needs. All fields but Members and Grow are required.
type BundlerConfig struct {
	Pool      *mempool.Pool
	Pins      *BundlePins
	Publisher Publisher
	Wake      notify.Notifier // notified when an intent is pooled
	Made      notify.Notifier // notified when an intent gets its first bundle
	Metrics   metrics.Admission
	Logger    *slog.Logger
	Clock     func() time.Time
	Members   func() int  // Members returns the size of the committee.
	Jobs      *jobs.Board // Jobs gets the results of storing and gossiping. It may be nil.

	// Grow lets bundles grow under a backlog. It is not for a network with a window, whose pool holds confirmed
	// intents until the window ends, and whose next slice waits for the bundle.
	Grow bool
}

// A Bundler packs intents that came without a bundle into new ones. A bundle is both a pinned IPFS block and a gossip message.
type Bundler struct{ BundlerConfig }

// NewBundler makes a bundler; Run runs it.
func NewBundler(cfg BundlerConfig) *Bundler { return &Bundler{cfg} }

// Run makes bundles until ctx ends. Intents that are not bundled by then are bundled at the next start.
func (b *Bundler) Run(ctx context.Context) error {
	again := time.NewTicker(regossipAfter)
	defer again.Stop()
	old := b.Clock()
	start := time.NewTimer(regossipStart)
	defer start.Stop()

	for {
		if fresh := b.Pool.Unbundled(); len(fresh) > 0 {
			b.bundle(ctx, fresh)
			b.gather(ctx, b.pause(len(fresh)))
		}

		select {
		case <-ctx.Done():
			return nil
		case <-again.C:
			b.repeat(ctx, b.Clock().Add(-regossipAfter))
		case <-start.C:
			b.repeat(ctx, old)
		case <-b.Wake:
		}
	}
}

// gather lets intents gather for a pause, or until ctx ends. Under a backlog it pauses again as long as each pause
// brings several intents. So a lone intent waits for one pause at most, whatever the pool holds.
func (b *Bundler) gather(ctx context.Context, pause time.Duration) {
	longest, gathered := min(maxPauses*pause, maxGrowth), 0
	for waited := pause; backoff.Sleep(ctx, pause) == nil && b.Grow && waited+pause <= longest; waited += pause {
		waiting, unbundled := b.Pool.Backlog()
		if waiting < minBacklog || unbundled < gathered+pausedIntents || unbundled >= grownIntents {
			return
		}
		gathered = unbundled
	}
}

// pause returns how long further intents gather after a number of them were bundled. An intent that
// comes later is bundled at once.
func (b *Bundler) pause(intents int) time.Duration {
	if b.Members == nil {
		return bundleWait
	}
	return pausePerIntent * time.Duration(b.Members()*min(intents, pausedIntents))
}

// repeat gossips the intents again that came before a time and are due, one bundle's worth at a time. New intents go in between: a whole pool can be
// due at once.
func (b *Bundler) repeat(ctx context.Context, before time.Time) {
	for ctx.Err() == nil {
		due := b.Pool.TakeRepeats(before.UnixMilli(), intent.MaxListLen)
		if len(due) == 0 {
			return
		}
		b.bundle(ctx, due)
		b.bundle(ctx, b.Pool.Unbundled())
	}
}

// bundle packs entries, in order, into as few bundles as the bounds allow.
func (b *Bundler) bundle(ctx context.Context, entries []mempool.Entry) {
	for len(entries) > 0 && ctx.Err() == nil {
		n, size := 0, 0
		for n < len(entries) && n < intent.MaxListLen && size+entries[n].Size <= bundleBytes {
			size += entries[n].Size
			n++
		}
		b.pack(ctx, entries[:n])
		entries = entries[n:]
	}
}

func (b *Bundler) pack(ctx context.Context, entries []mempool.Entry) {
	list := make([]*intent.Signed, len(entries))
	ids := make([]intent.ID, len(entries))
	contents := make([]ledger.BundleIntent, len(entries))
	for i, e := range entries {
		list[i], ids[i] = e.Signed, e.ID
		contents[i].ID, contents[i].Signed, contents[i].Size = e.ID, e.Signed, e.Size
	}
	data := intent.EncodeList(list)
	cid, kept, err := b.Pins.Pin(ctx, data, func(cid ledger.CID) error {
		return b.Pool.SetBundle(cid, ids, b.Clock().UnixMilli())
	})

	if b.Jobs.Report("storing bundles", err) != nil && ctx.Err() == nil {
		b.Logger.Error("a bundle could not be stored; its intents wait for the next try", "intents", len(ids), "err", err)
	}
	if !kept {
		return
	}

	b.Pool.KeepContents(cid, contents)

	if slices.ContainsFunc(entries, func(e mempool.Entry) bool { return len(e.Bundles) == 0 }) {
		b.Made.Notify()
	}
	b.Metrics.Bundles.Inc()
	b.Metrics.BundleBytes.Add(float64(len(data)))
	if err := b.Jobs.Report("gossiping bundles", b.Publisher.Publish(ctx, data)); err != nil && ctx.Err() == nil {
		b.Logger.Warn("a bundle could not be gossiped; peers will ask for it", "bundle", cid, "err", err)
	}
}
