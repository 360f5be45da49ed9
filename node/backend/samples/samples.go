// Package samples has the metrics that are read when they are scraped. A value that cannot be read
// has no sample, so an alert on it does not fire; the alert on paradox_health does.
package samples

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/node/backend/health"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/node/webhook"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/storage/pinning"
	"github.com/phantom-paradox/paradox/wire"
)

// Config has the parts that the metrics are read from.
type Config struct {
	*view.Node
	Started time.Time
	Clock   func() time.Time
	Metrics *metrics.Metrics
	Watcher *watch.Watcher // nil in tests, which follow the vault by other means
	RPC     *rpc.Pool      // nil with Watcher
	Host    *p2p.Host
	Store   *storage.Store
	IPFS    *storage.IPFS
	Pinner  *pinning.Pinner
	Pruner  *retention.Pruner
	Webhook *webhook.Progress // Webhook is nil if the node has none.
	Monitor *health.Monitor
}

// Register adds the metrics that are read on demand to the node's registry.
func Register(in *Config) {
	in.registerWebhookMetrics()
	r := in.Metrics.Registry
	gauge := func(name, help string, read func() float64) {
		r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "paradox", Name: name, Help: help}, read))
	}
	total := func(name, help string, read func() uint64) {
		r.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Namespace: "paradox", Name: name, Help: help}, func() float64 { return float64(read()) }))
	}

	gauge("pool_intents", "Intents pooled.", func() float64 { return float64(in.Engine.Status().Pool.Intents) })
	gauge("pool_free_intents", "Intents pooled that no height has taken.",
		func() float64 { return float64(in.Engine.Status().Pool.Free) })
	gauge("peers", "Nodes with a direct connection.", func() float64 { return float64(len(in.Host.Nodes())) })
	gauge("chain_slot", "The finalised slot up to which the vault's events are known.",
		func() float64 { return float64(in.Engine.Status().Slot) })
	gauge("chain_transactions_backlog", "Transactions that name the vault and are still to be read.",
		func() float64 { return in.watched((*watch.Watcher).Backlog) })
	gauge("chain_transactions_unread", "Transactions that name the vault and that no Solana endpoint shows "+
		"in a form that can be read, since the last settled height.",
		func() float64 { return in.watched((*watch.Watcher).UnreadCount) })

	gauge("synced", "1 where the node follows the vault and has every settled height.",
		func() float64 { return yes(in.Lag.Claim(in.Engine.Status()).Synced) })
	gauge("member", "1 where the node is a member now.", func() float64 { return yes(in.Engine.Status().Member) })
	gauge("voting", "1 where the node is a member and votes.",
		func() float64 { return yes(in.Engine.Status().Voting == consensus.Voter) })
	gauge("settlement_waiting_seconds", "How long the decided height has waited to be settled; 0 where none waits.",
		in.waiting)

	took := time.Since(in.Started).Seconds()
	gauge("start_seconds", "How long the node took from its start until it served.", func() float64 { return took })
	total("storage_failures_total", "Writes that the disk did not take.", in.Store.Failures)
	total("log_lines_dropped_total", "Log lines that the log's reader did not take in time.", func() uint64 {
		if in.Monitor.DroppedLogLines == nil {
			return 0
		}
		return in.Monitor.DroppedLogLines()
	})

	total("ipfs_gateway_failures_total",
		"Blocks that an IPFS gateway did not give: no answer in time, not there, or another block.", in.IPFS.GatewayFailures)
	total("rpc_failovers_total", "Requests that another Solana endpoint answered because one before it failed.", func() uint64 {
		if in.RPC == nil {
			return 0
		}
		return in.RPC.Failovers()
	})

	r.MustRegister(newSamples(in), newRollSamples(in.Roll), collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
}

// watched returns a number from the watcher, 0 without a watcher.
func (in *Config) watched(of func(*watch.Watcher) uint64) float64 {
	if in.Watcher == nil {
		return 0
	}
	return float64(of(in.Watcher))
}

func yes(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// waiting returns how long the decided height has been waiting for its settlement.
func (in *Config) waiting() float64 {
	s := in.Engine.Status()
	if !s.Provisional {
		return 0
	}
	decided, err := in.Records.DecidedAt(s.RoundHeight)
	if err != nil || decided == 0 {
		return 0
	}
	return max(0, in.Clock().Sub(time.UnixMilli(decided)).Seconds())
}

// samples are metrics that may be missing, or have labels.
type samples struct {
	in                                                    *Config
	health, endpoint, liar, free, least, used, fee, drift *prometheus.Desc
	bound, first                                          *prometheus.Desc
	refused, addresses, punches, relayed, versions        *prometheus.Desc
	pins                                                  pinSamples
}

func newSamples(in *Config) *samples {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("paradox_"+name, help, labels, nil)
	}
	return &samples{in: in, pins: newPinSamples(desc),
		health:   desc("health", "What the node thinks of itself, by check: 0 healthy, 1 degraded, 2 unhealthy.", "check"),
		endpoint: desc("rpc_endpoint_usable", "1 where a Solana endpoint answers and does not lag; 1 is the first of chain.rpc.", "endpoint"),
		liar:     desc("rpc_endpoint_contradicted", "1 while other Solana endpoints contradict this one, and it is not believed; 1 is the first of chain.rpc.", "endpoint"),
		free:     desc("disk_free_bytes", "Free bytes of the volume of the database."),
		least:    desc("disk_least_bytes", "Free bytes below which the node writes nothing."),
		used:     desc("disk_used_bytes", "Bytes of the node's database."),

		bound:     desc("disk_bound_bytes", "Bytes of the database above which the oldest heights are deleted; left out where there is no such bound."),
		first:     desc("history_first_height", "The oldest settled height that the node keeps."),
		fee:       desc("fee_payer_lamports", "What the fee payer has, in lamports; left out where the node submits nothing."),
		refused:   desc("p2p_refused_connections_total", "Inbound libp2p connections that were refused: address and rate, too many or too fast from one address; full, too many in all; banned, the peer is banned.", "reason"),
		addresses: desc("p2p_addresses", "This node's addresses on the internet: confirmed, peers could dial them; refuted, they could not; untested; relayed, through other nodes; mapped, forwarded by the router.", "state"),
		punches:   desc("p2p_hole_punches_total", "Relayed connections that became direct by hole punching (direct), or did not (failed).", "result"),
		relayed:   desc("p2p_relayed_peers", "Peers connected through relays only, which carry no gossip; paradox_peers leaves them out."),
		versions:  desc("p2p_members", "Members, this node included, by the newest protocol version that they speak: the same as this node's, a later or an earlier one; none, they share no version with this node, which refuses them.", "newest"),

		drift: desc("clock_offset_seconds", "How far the true time is ahead of this machine's; left out where no time server answers."),
	}
}

// Describe implements prometheus.Collector.
func (s *samples) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range append([]*prometheus.Desc{s.health, s.endpoint, s.liar, s.free, s.least, s.used, s.bound, s.first, s.fee, s.drift, s.refused, s.addresses, s.punches, s.relayed, s.versions}, s.pins.all()...) {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (s *samples) Collect(ch chan<- prometheus.Metric) {
	in := s.in
	put := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	if h, err := in.Monitor.Health(context.Background()); err == nil {
		for _, c := range h.Checks {
			put(s.health, map[wire.HealthState]float64{wire.Healthy: 0, wire.Degraded: 1}[c.Status]+
				2*yes(c.Status == wire.Unhealthy), c.Name)
		}
	}

	if in.RPC != nil {
		for i, e := range in.RPC.Health() {
			put(s.endpoint, yes(!e.Paused && !e.Lagging && !e.WrongCluster && e.Error == ""), strconv.Itoa(i+1))
			put(s.liar, yes(slices.ContainsFunc(in.Watcher.Dissents(), func(d watch.Dissent) bool { return d.Source == i })),
				strconv.Itoa(i+1))
		}
	}

	s.pins.collect(in.Pinner, ch)
	refused := in.Host.Refused()
	for _, reason := range p2p.RefusalReasons() {
		ch <- prometheus.MustNewConstMetric(s.refused, prometheus.CounterValue, float64(refused[reason]), string(reason))
	}
	s.collectReachability(in.Host.Reachability(), ch)
	for newest, n := range in.Monitor.MemberVersions() {
		put(s.versions, float64(n), newest)
	}

	if u, err := in.Store.Usage(); err == nil {
		put(s.free, float64(u.Free))
		put(s.least, float64(u.Min))
		put(s.used, float64(u.Tree+u.Values))
	}
	r := in.Pruner.Report()
	put(s.first, float64(r.First))
	if r.Bytes > 0 {
		put(s.bound, float64(r.Bytes))
	}

	if settling := in.Monitor.Settling(); settling != nil {
		put(s.fee, float64(settling.Lamports))
	}
	if offset, known := in.Monitor.ClockOffset(); known {
		put(s.drift, offset.Seconds())
	}
}

func (s *samples) collectReachability(r p2p.Reachability, ch chan<- prometheus.Metric) {
	for state, list := range map[string][]string{"confirmed": r.Confirmed, "refuted": r.Refuted, "untested": r.Untested, "relayed": r.Relayed, "mapped": r.Mapped} {
		ch <- prometheus.MustNewConstMetric(s.addresses, prometheus.GaugeValue, float64(len(list)), state)
	}
	ch <- prometheus.MustNewConstMetric(s.punches, prometheus.CounterValue, float64(r.Punched), "direct")
	ch <- prometheus.MustNewConstMetric(s.punches, prometheus.CounterValue, float64(r.Unpunched), "failed")
	ch <- prometheus.MustNewConstMetric(s.relayed, prometheus.GaugeValue, float64(len(r.RelayedPeers)))
}

// pinSamples returns the metrics of the remote pinning services.
type pinSamples struct{ height, waiting, failures, lost *prometheus.Desc }

func newPinSamples(desc func(name, help string, labels ...string) *prometheus.Desc) pinSamples {
	return pinSamples{
		height: desc("pinning_height", "The newest batch that a remote pinning service holds, with all before it.",
			"service"),
		waiting: desc("pinning_waiting_seconds",
			"How long a settled batch has waited to be held by a remote pinning service; 0 where none waits.", "service"),
		failures: desc("pinning_failures_total",
			"Answers of a remote pinning service that were none, or a no, and batches that it could not get.", "service"),
		lost: desc("pinning_lost_total", "Pins that a remote pinning service no longer had; they are asked for again.",
			"service"),
	}
}

func (p pinSamples) all() []*prometheus.Desc {
	return []*prometheus.Desc{p.height, p.waiting, p.failures, p.lost}
}

func (p pinSamples) collect(pinner *pinning.Pinner, ch chan<- prometheus.Metric) {
	for _, s := range pinner.Status() {
		waiting := 0.0
		if !s.Waiting.IsZero() {
			waiting = max(0, time.Since(s.Waiting).Seconds())
		}
		ch <- prometheus.MustNewConstMetric(p.height, prometheus.GaugeValue, float64(s.Height), s.Host)
		ch <- prometheus.MustNewConstMetric(p.waiting, prometheus.GaugeValue, waiting, s.Host)
		ch <- prometheus.MustNewConstMetric(p.failures, prometheus.CounterValue, float64(s.Failures), s.Host)
		ch <- prometheus.MustNewConstMetric(p.lost, prometheus.CounterValue, float64(s.Lost), s.Host)
	}
}
