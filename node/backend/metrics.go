package backend

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/p2p"
)

// Metrics that are read when they are scraped. A value that cannot be read has no sample, so an alert on it does not fire; the alert on
// the node's health (paradox_health) does.

// registerMetrics adds the metrics that are read on demand to the node's registry.
func (be *Backend) registerMetrics() {
	r := be.Metrics.Registry
	gauge := func(name, help string, read func() float64) {
		r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "paradox", Name: name, Help: help}, read))
	}
	total := func(name, help string, read func() uint64) {
		r.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Namespace: "paradox", Name: name, Help: help}, func() float64 { return float64(read()) }))
	}
	gauge("pool_intents", "Intents pooled.", func() float64 { return float64(be.Engine.Status().Pool.Intents) })
	gauge("pool_free_intents", "Intents pooled that no height has taken.", func() float64 { return float64(be.Engine.Status().Pool.Free) })
	gauge("peers", "Peers with a direct connection.", func() float64 { return float64(len(be.Host.Peers())) })
	gauge("chain_slot", "The finalised slot up to which the vault's events are known.", func() float64 { return float64(be.Engine.Status().Slot) })
	gauge("chain_transactions_backlog", "Transactions that name the vault and are still to be read.", func() float64 { return be.watched((*watch.Watcher).Backlog) })
	gauge("chain_transactions_unread", "Transactions that name the vault and that no Solana endpoint shows in a form that can be read, since the last settled height.",
		func() float64 { return be.watched((*watch.Watcher).UnreadCount) })

	gauge("synced", "1 where the node follows the vault and has every settled height.", func() float64 { return yes(be.Engine.Status().Synced) })
	gauge("member", "1 where the node is a member now.", func() float64 { return yes(be.Engine.Status().Member) })
	gauge("voting", "1 where the node is a member and votes.", func() float64 { return yes(be.Engine.Status().Voting == consensus.Voter) })
	gauge("settlement_waiting_seconds", "How long the decided height has waited to be settled; 0 where none waits.", be.waiting)
	took := time.Since(be.Started).Seconds()
	gauge("start_seconds", "How long the node took from its start until it served.", func() float64 { return took })
	total("storage_failures_total", "Writes that the disk did not take.", be.Store.Failures)
	total("ipfs_gateway_failures_total", "Blocks that an IPFS gateway did not give: no answer in time, not there, or another block.", be.IPFS.GatewayFailures)
	total("rpc_failovers_total", "Requests that another Solana endpoint answered because one before it failed.", func() uint64 {
		if be.RPC == nil {
			return 0
		}
		return be.RPC.Failovers()
	})
	r.MustRegister(newSamples(be), collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
}

// watched returns a number from the watcher, 0 without a watcher.
func (be *Backend) watched(of func(*watch.Watcher) uint64) float64 {
	if be.Watcher == nil {
		return 0
	}
	return float64(of(be.Watcher))
}

func yes(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// waiting returns how long the decided height has been waiting for its settlement.
func (be *Backend) waiting() float64 {
	s := be.Engine.Status()
	if !s.Provisional {
		return 0
	}
	r, err := be.Records.Round(s.RoundHeight)
	if err != nil || r == nil {
		return 0
	}
	return max(0, be.Clock().Sub(time.UnixMilli(r.Decided)).Seconds())
}

// signedOrNot counts whether this member's signature is in a settled height's certificate.
func (be *Backend) signedOrNot(r consensus.HeightEvent) {
	if r.Kind != consensus.Settled || r.Round == nil || !be.Engine.Status().Member {
		return
	}
	if slices.ContainsFunc(r.Round.Certificate.Signatures, func(s ledger.MemberSignature) bool { return s.Member == be.Self }) {
		be.Metrics.Consensus.Signed.Inc()
	} else {
		be.Metrics.Consensus.Unsigned.Inc()
	}
}

// samples are metrics that may be missing, or have labels.
type samples struct {
	be                                                    *Backend
	health, endpoint, liar, free, least, used, fee, drift *prometheus.Desc
	bound, first                                          *prometheus.Desc
	refused, addresses, punches, relayed, versions        *prometheus.Desc
	pins                                                  pinSamples
}

func newSamples(be *Backend) *samples {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("paradox_"+name, help, labels, nil)
	}
	return &samples{be: be, pins: newPinSamples(desc),
		health:   desc("health", "What the node thinks of itself, by check: 0 healthy, 1 degraded, 2 unhealthy.", "check"),
		endpoint: desc("rpc_endpoint_usable", "1 where a Solana endpoint answers and does not lag; 1 is the first of chain.rpc.", "endpoint"),
		liar:     desc("rpc_endpoint_contradicted", "1 while other Solana endpoints contradict this one, and it is not believed; 1 is the first of chain.rpc.", "endpoint"),
		free:     desc("disk_free_bytes", "Free bytes of the volume of the home directory."),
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
	be := s.be
	put := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	if h, err := be.Health(context.Background()); err == nil {
		for _, c := range h.Checks {
			put(s.health, map[api.HealthState]float64{api.Healthy: 0, api.Degraded: 1}[c.Status]+2*yes(c.Status == api.Unhealthy), c.Name)
		}
	}
	if be.RPC != nil {
		for i, e := range be.RPC.Health() {
			put(s.endpoint, yes(!e.Paused && !e.Lagging && e.Error == ""), strconv.Itoa(i+1))
			put(s.liar, yes(slices.ContainsFunc(be.Watcher.Dissents(), func(d watch.Dissent) bool { return d.Source == i })), strconv.Itoa(i+1))
		}
	}

	s.pins.collect(be.Pinner, ch)
	refused := be.Host.Refused()
	for _, reason := range p2p.RefusalReasons() {
		ch <- prometheus.MustNewConstMetric(s.refused, prometheus.CounterValue, float64(refused[reason]), string(reason))
	}
	s.collectReachability(be.Host.Reachability(), ch)
	s.collectVersions(ch)

	if u, err := be.Store.Usage(); err == nil {
		put(s.free, float64(u.Free))
		put(s.least, float64(u.Min))
		put(s.used, float64(u.Tree+u.Values))
	}
	r := be.Pruner.Report()
	put(s.first, float64(r.First))
	if r.Bytes > 0 {
		put(s.bound, float64(r.Bytes))
	}

	be.health.mu.Lock()
	defer be.health.mu.Unlock()
	if be.health.feeKnown {
		put(s.fee, float64(be.health.lamports))
	}
	if be.health.clockKnown {
		put(s.drift, be.health.offset.Seconds())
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
