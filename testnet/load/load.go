// Package load hands intents to the nodes of a running network at a fixed rate and measures how long they wait.
//
// The generator is open-loop: each list has a moment at which it is due, and its latencies count from that moment, whatever the
// nodes answered before. So a node that stalls cannot hide the wait of those who would have come meanwhile (coordinated
// omission).
package load

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/network"
)

// Bounds of a run.
const (
	// MaxIntents bounds one run: all of it is signed before it begins, at half a kilobyte an intent.
	MaxIntents = 1_000_000
	// MaxWallets bounds the wallets of one run: each has to be funded on chain before it begins.
	MaxWallets = 100_000
	// sampleEvery is the shortest time between two lists whose settlement is watched: the watching must not be the load.
	sampleEvery = 20 * time.Millisecond
	// pollEvery is the pause between two polls of the watched intents. It lengthens a latency only if the event of its height was missed.
	pollEvery = time.Second
	// leastSamples is the least number of lists that are watched, however short the run is.
	leastSamples = 100
	// longest is the longest latency that the histograms tell apart.
	longest = 10 * time.Minute
)

// Config has the parameters of a run.
type Config struct {
	Network  *network.File
	Wallets  []ed25519.PrivateKey // payer and payee are drawn from them independently; each needs a balance
	Zipf     bool                 // draws the n-th wallet with the weight 1/n; otherwise all have the same
	Join     bool                 // lets the client join concurrent lists; otherwise each is a plain request
	Sales    int                  // per cent of the intents that sell an item: an ask and its purchase; the others are payments
	Nodes    []string             // URLs; lists go to them in turn
	Rate     float64              // intents a second
	Duration time.Duration        // of the handing in
	List     int                  // intents a request
	InFlight int                  // requests at once; a list that finds no place waits, and the wait counts
	Settle   time.Duration        // how long after the last list settlements are waited for
	Gossip   Publisher            // publishes the lists instead; nil: HTTP
	Progress func(Progress)       // called once a second from the first list to the last settlement; may be nil
}

// A Publisher hands a list to the network by gossip. No node answers it.
type Publisher func(ctx context.Context, list []*intent.Signed) error

// Validate returns what is wrong with a configuration.
func (c *Config) Validate() error {
	switch {
	case len(c.Wallets) < 2:
		return errors.New("at least two wallets are needed: they pay each other")
	case len(c.Nodes) == 0:
		return errors.New("no node is named")
	case (c.Duration + c.Settle).Seconds() > float64(c.life()):
		return fmt.Errorf("a run of %s with a wait of %s outlasts its intents, which are signed before it and expire after %d s", c.Duration, c.Settle, c.life())
	}
	return c.ValidateLoad()
}

// ValidateLoad is the part of Validate that needs neither wallets nor nodes.
func (c *Config) ValidateLoad() error {
	switch {
	case c.List < 1 || c.List > intent.MaxListLen:
		return fmt.Errorf("a list has 1 to %d intents, not %d", intent.MaxListLen, c.List)
	case c.Sales < 0 || c.Sales > 100:
		return fmt.Errorf("the share of sales is 0 to 100 per cent, not %d", c.Sales)
	case c.Sales > 0 && c.List < 2:
		return errors.New("an ask and its purchase are in one list, so a run with sales needs lists of two or more")
	case c.InFlight < 1:
		return errors.New("at least one request at once is needed")
	case !(c.Rate > 0 && c.Duration > 0 && c.intents() >= float64(c.List) && c.intents() <= MaxIntents): // written this way, it also rejects NaN
		return fmt.Errorf("a rate of %g for %s makes %.0f intents; a run has %d (one list) to %d", c.Rate, c.Duration, c.intents(), c.List, MaxIntents)
	}
	return nil
}

func (c *Config) intents() float64 { return c.Rate * c.Duration.Seconds() }

// life returns how long the run's intents are valid, in seconds.
func (c *Config) life() int64 { return min(c.Network.MaxAge.Default, c.Network.MaxAge.Ask) }

// Progress is how far a run is.
type Progress struct {
	Elapsed   time.Duration
	Due       int // intents
	Accepted  int
	Refused   int
	Unsettled int // watched lists
}

// Quantiles are latencies in milliseconds.
type Quantiles struct {
	Count int64   `json:"count"`
	P50   float64 `json:"p50_ms"`
	P90   float64 `json:"p90_ms"`
	P95   float64 `json:"p95_ms"`
	P99   float64 `json:"p99_ms"`
	P999  float64 `json:"p999_ms"`
	Max   float64 `json:"max_ms"`
}

// A Report has the measurements of a run.
type Report struct {
	Rate          float64        `json:"rate"`          // intents a second that were due
	List          int            `json:"list"`          // intents a request
	Nodes         int            `json:"nodes"`         // that were handed intents
	Intents       int            `json:"intents"`       // handed in
	Gossip        bool           `json:"gossip"`        // handed in by gossip, which has no answers: accepted are those that were published
	Sales         int            `json:"sales"`         // per cent
	Accepted      int            `json:"accepted"`      // pending, durably, at the node that answered
	Refused       map[string]int `json:"refused"`       // by code; "error" for requests without an answer
	AcceptedRate  float64        `json:"accepted_rate"` // a second, from the first list to the last answer
	SettledRate   float64        `json:"settled_rate"`  // a second, from the first list to the settlement of the last; 0 if that did not settle
	Verifications float64        `json:"verifications"` // strict signature checks a second of this machine, all cores
	Ratio         float64        `json:"ratio"`         // accepted_rate / verifications
	Processor     float64        `json:"processor_ms"`  // milliseconds of all nodes together for an accepted intent; 0 if a node shows no metrics
	Memory        float64        `json:"memory_bytes"`  // the most that one node had resident; likewise
	Answered      Quantiles      `json:"answered"`      // of lists, from the moment at which they were due
	Settled       Quantiles      `json:"settled"`       // of the watched lists' last intents
	Unsettled     int            `json:"unsettled"`     // watched, and not settled in time

	Decided          Quantiles `json:"decided"` // of the watched lists' last intents
	Wallets          int       `json:"wallets"`
	Heights          int       `json:"heights"` // that settled during the run
	IntentsPerHeight float64   `json:"intents_per_height"`
	ChangesPerHeight float64   `json:"changes_per_height"` // balances that a settlement changes on chain
	Pooled           int       `json:"pooled"`             // the most intents that one node had; 0 without metrics

	// Held is the most memory that one node's Go runtime held. Memory also counts mapped files.
	Held float64 `json:"held_bytes"`
	// Confirmed has the latencies of the watched lists' last intents. It is empty without a window.
	Confirmed Quantiles `json:"confirmed,omitzero"`
	// ConfirmedLate is how many of those latencies exceed a second.
	ConfirmedLate int64 `json:"confirmed_late"`
	// Generator is this process's own processor time per intent in milliseconds, from the first list to the last
	// settlement. It is 0 on a system that does not report it.
	Generator float64 `json:"generator_ms"`
}

// A list is one request: when it is due, and what became of it.
type list struct {
	due     time.Duration
	intents []*intent.Signed
	last    intent.ID
	watched bool
}

// A run is the state of one.
type run struct {
	Config
	clients []*client.Client
	poster  poster
	began   time.Time
	salt    int64 // in the names of its items, which no run before it has used

	mu       sync.Mutex
	report   Report
	done     time.Duration // when the last answer came
	end      time.Duration // when the last of the watched lists settled; it need not be the one that was sent last
	answered *hdrhistogram.Histogram
	settled  *hdrhistogram.Histogram
	waiting  map[intent.ID]time.Duration // watched and not settled, with the moment at which they were due
	heights  map[uint64]time.Duration    // when each was reported settled

	decided   *hdrhistogram.Histogram
	decidedAt map[uint64]time.Duration // when each height was reported decided
	tally     tally

	confirmed *hdrhistogram.Histogram
	// confirmedIn has the heights of the watched intents that are confirmed.
	confirmedIn map[intent.ID]uint64
}

// Run signs everything, hands it in, waits for settlements, and reports.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	r := &run{Config: cfg, answered: newHistogram(), settled: newHistogram(), waiting: map[intent.ID]time.Duration{},
		heights: map[uint64]time.Duration{}, salt: time.Now().UnixMilli()}
	r.decided, r.decidedAt = newHistogram(), map[uint64]time.Duration{}
	r.confirmed, r.confirmedIn = newHistogram(), map[intent.ID]uint64{}
	r.report = Report{Rate: cfg.Rate, List: cfg.List, Nodes: len(cfg.Nodes), Gossip: cfg.Gossip != nil, Sales: cfg.Sales, Refused: map[string]int{},
		Wallets: len(cfg.Wallets), Verifications: VerifyRate()}

	for _, address := range cfg.Nodes {
		c, err := client.New(address)
		if err != nil {
			return nil, err
		}
		defer c.Close()
		r.clients = append(r.clients, c.WithRetryWait(0))
	}

	r.poster = newPoster(ctx, cfg.InFlight)
	defer r.poster.http.CloseIdleConnections()

	lists, err := r.sign(ctx)
	if err != nil {
		return nil, err
	}
	status, err := r.clients[0].Status(ctx)
	if err != nil {
		return nil, fmt.Errorf("asking for the height before the run: %w", err)
	}

	used := startUsage(ctx, cfg.Nodes)
	r.tally = tally{last: status.Height, pooled: true}
	ownBefore, _ := platform.ProcessorTime()
	r.began = time.Now()
	watching, stop := context.WithCancel(ctx)
	var watch sync.WaitGroup
	watch.Go(func() { r.watchHeights(watching) })
	watch.Go(func() { r.watchIntents(watching) })
	watch.Go(func() { used.watch(watching) })
	watch.Go(func() { r.reportProgress(watching, len(lists)) })

	err = r.send(ctx, lists)
	if err == nil {
		r.awaitSettled(ctx)
	}
	stop()
	watch.Wait()
	if err != nil {
		return nil, err
	}

	ownAfter, _ := platform.ProcessorTime()
	r.report.Generator = 1000 * (ownAfter - ownBefore).Seconds() / float64(r.report.Intents)

	r.poll(ctx)
	processor, memory := used.end(ctx)
	r.report.Pooled, r.report.Held = int(used.pooled), used.held
	return r.finish(processor, memory), ctx.Err()
}

func newHistogram() *hdrhistogram.Histogram {
	const digits = 3
	return hdrhistogram.New(1, longest.Microseconds(), digits)
}

func record(h *hdrhistogram.Histogram, d time.Duration) {
	_ = h.RecordValue(max(1, min(d, longest).Microseconds())) // within the bounds it cannot fail
}

// finish returns the report. processor is in seconds, memory in bytes.
func (r *run) finish(processor, memory float64) *Report {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := r.report
	out.Processor, out.Memory = processor*1000/float64(max(1, out.Accepted)), memory
	out.Answered, out.Settled, out.Unsettled = quantiles(r.answered), quantiles(r.settled), len(r.waiting)
	if r.confirmed != nil {
		out.Confirmed = quantiles(r.confirmed)
		out.ConfirmedLate = countAbove(r.confirmed, time.Second)
	}
	if t := r.tally; t.heights > 0 {
		out.Heights, out.Decided = t.heights, quantiles(r.decided)
		out.IntentsPerHeight = float64(t.intents) / float64(t.heights)
		out.ChangesPerHeight = float64(t.changes) / float64(t.heights)
	}

	// A list stands for the time until the next is due, the last one too. So no rate exceeds the one that was due.
	planned := float64(out.Intents) / r.Rate
	if r.done > 0 {
		out.AcceptedRate = float64(out.Accepted) / max(planned, r.done.Seconds())
	}
	if r.end > 0 && !r.unfinished() {
		out.SettledRate = float64(out.Accepted) / max(planned, r.end.Seconds())
	}
	out.Ratio = out.AcceptedRate / out.Verifications
	return &out
}

func quantiles(h *hdrhistogram.Histogram) Quantiles {
	at := func(q float64) float64 { return float64(h.ValueAtQuantile(q)) / 1000 }
	return Quantiles{Count: h.TotalCount(), P50: at(50), P90: at(90), P95: at(95), P99: at(99), P999: at(99.9),
		Max: float64(h.Max()) / 1000}
}

// countAbove returns how many latencies of a histogram exceed d, within the histogram's precision.
func countAbove(h *hdrhistogram.Histogram, d time.Duration) int64 {
	var n int64
	for _, bar := range h.Distribution() {
		if bar.From > d.Microseconds() {
			n += bar.Count
		}
	}
	return n
}
