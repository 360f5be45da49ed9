// Package metrics declares the counters, gauges and histograms that the parts of a node move. One package has all names and
// help texts, of which docs/metrics.md is generated; each part gets its own group. It imports nothing of the node.
package metrics

import "github.com/prometheus/client_golang/prometheus"

// Metrics are those of one node, in a registry of their own.
type Metrics struct {
	Registry  *prometheus.Registry
	Admission Admission
	Batch     Batch
	Consensus Consensus
	Gossip    Gossip
}

// Admission has the metrics of package admission.
type Admission struct {
	Admitted    *prometheus.CounterVec // by the way they came
	Refused     *prometheus.CounterVec // by code
	Verified    *prometheus.CounterVec // by place; shared with Batch
	Bundles     prometheus.Counter
	BundleBytes prometheus.Counter
}

// Batch has the metrics of package batch.
type Batch struct {
	Verified *prometheus.CounterVec // by place; shared with Admission
	Netting  *prometheus.HistogramVec
}

// Consensus has the metrics of package consensus. Signed and Unsigned count certificates of settled heights.
type Consensus struct {
	Dropped      prometheus.Counter
	Invalid      prometheus.Counter
	BadProposals prometheus.Counter
	ViewChanges  prometheus.Counter
	Decided      prometheus.Counter
	Undone       prometheus.Counter
	Evidence     prometheus.Counter
	Height       prometheus.Gauge
	ToDecided    prometheus.Histogram
	ToSettled    prometheus.Histogram
	Signed       prometheus.Counter
	Unsigned     prometheus.Counter
	Slices       prometheus.Counter
	Voided       prometheus.Counter
	ToConfirmed  prometheus.Histogram
}

// Gossip has the metrics of package gossip.
type Gossip struct {
	BundleBytes     prometheus.Counter
	BundlesRejected prometheus.Counter
	RoundBytes      prometheus.Counter
	RoundRefused    prometheus.Counter
	Unsent          prometheus.Counter
}

// New makes the metrics of a node; names carry their unit.
func New() *Metrics {
	r := register{prometheus.NewRegistry()}
	verified := r.vector("signatures_verified_total", "Signatures of intents that were checked: at admission (door), where each comes once, and in a batch, of intents that were not pooled here.", "where")

	return &Metrics{
		Registry: r.registry,
		Admission: Admission{
			Admitted:    r.vector("intents_admitted_total", "Intents pooled, by the way they came.", "door"),
			Refused:     r.vector("intents_refused_total", "Intents refused over HTTP, by code.", "code"),
			Verified:    verified,
			Bundles:     r.counter("bundles_made_total", "Bundles made of intents that came alone."),
			BundleBytes: r.counter("bundles_made_bytes_total", "Bytes of bundles made here."),
		},
		Batch: Batch{Verified: verified, Netting: r.netting()},
		Consensus: Consensus{
			Dropped:      r.counter("intents_dropped_total", "Pooled intents that expired or can never run."),
			Invalid:      r.counter("round_messages_invalid_total", "Round messages that the agreement found invalid."),
			BadProposals: r.counter("proposals_bad_total", "Proposals that could not be executed or gave another result."),
			ViewChanges:  r.counter("view_changes_total", "Views entered after the first of a height."),
			Decided:      r.counter("heights_decided_total", "Heights decided, those undone later included."),
			Undone:       r.counter("heights_undone_total", "Decided heights that the chain undid."),
			Evidence:     r.counter("evidence_total", "Members found to contradict themselves."),
			Height:       r.gauge("height", "The last settled height."),
			Slices:       r.counter("slices_decided_total", "Slices decided, on a network with a window."),
			Voided: r.counter("confirmations_voided_total",
				"Confirmed intents that did not settle in their height and generation."),
			ToConfirmed: r.histogram("intent_confirmed_seconds", "From admission at this node to the confirmation."),
			ToDecided:   r.histogram("intent_decided_seconds", "From admission at this node to the decision."),
			ToSettled:   r.histogram("intent_settled_seconds", "From admission at this node to the settlement, finalised."),
			Signed:      r.counter("heights_signed_total", "Settled heights whose certificate has this member's signature."),
			Unsigned: r.counter("heights_unsigned_total",
				"Settled heights of this member's epoch whose certificate lacks its signature. "+
					"A quorum does not need every member, so a few are normal."),
		},
		Gossip: Gossip{
			BundleBytes:     r.counter("bundles_received_bytes_total", "Bytes of bundles taken from peers."),
			BundlesRejected: r.counter("bundles_rejected_total", "Gossiped bundles that are their sender's fault."),
			RoundBytes:      r.counter("round_messages_bytes_total", "Bytes of round messages received."),
			RoundRefused:    r.counter("round_messages_refused_total", "Round messages that were not passed on: of strangers, old, repeated too often, or wrong."),
			Unsent:          r.counter("round_messages_unsaid_total", "Own round messages that found the queue full."),
		},
	}
}

// register makes metrics and registers them.
type register struct{ registry *prometheus.Registry }

func (r register) counter(name, help string) prometheus.Counter {
	c := prometheus.NewCounter(prometheus.CounterOpts{Namespace: "paradox", Name: name, Help: help})
	r.registry.MustRegister(c)
	return c
}

func (r register) vector(name, help, label string) *prometheus.CounterVec {
	c := prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "paradox", Name: name, Help: help}, []string{label})
	r.registry.MustRegister(c)
	return c
}

func (r register) gauge(name, help string) prometheus.Gauge {
	g := prometheus.NewGauge(prometheus.GaugeOpts{Namespace: "paradox", Name: name, Help: help})
	r.registry.MustRegister(g)
	return g
}

func (r register) histogram(name, help string) prometheus.Histogram {
	h := prometheus.NewHistogram(prometheus.HistogramOpts{Namespace: "paradox", Name: name, Help: help,
		Buckets: []float64{.1, .25, .5, 1, 2, 3, 5, 8, 13, 21, 34, 60, 120, 300}})
	r.registry.MustRegister(h)
	return h
}

func (r register) netting() *prometheus.HistogramVec {
	h := prometheus.NewHistogramVec(prometheus.HistogramOpts{Namespace: "paradox", Name: "netting_seconds",
		Help:    "How long netting took: select, a leader's choice from the pool; execute, a batch that was proposed.",
		Buckets: []float64{.01, .05, .1, .25, .5, 1, 2.5, 5, 10, 30}}, []string{"step"})
	r.registry.MustRegister(h)
	return h
}
