package samples

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/phantom-paradox/paradox/node/webhook"
)

// registerWebhookMetrics adds the metrics of the deliveries, if the node has a webhook.
func (in *Config) registerWebhookMetrics() {
	if in.Webhook == nil {
		return
	}

	gauge := func(name, help string, read func(webhook.Status) float64) {
		opts := prometheus.GaugeOpts{Namespace: "paradox", Name: name, Help: help}
		in.Metrics.Registry.MustRegister(prometheus.NewGaugeFunc(opts, func() float64 { return read(in.Webhook.Status()) }))
	}
	gauge("webhook_height", "The height up to which the webhook has delivered all but the missed ones.",
		func(s webhook.Status) float64 { return float64(s.Height) })
	gauge("webhook_missed_heights", "Heights that the webhook has not delivered and the node does not keep.",
		func(s webhook.Status) float64 { return float64(s.MissedHeights()) })
	gauge("webhook_failing_seconds", "How long the webhook has failed to deliver the next height; 0 if it has not.",
		func(s webhook.Status) float64 {
			if s.Failing.IsZero() {
				return 0
			}
			return max(0, in.Clock().Sub(s.Failing).Seconds())
		})

	opts := prometheus.CounterOpts{
		Namespace: "paradox", Name: "webhook_failures_total", Help: "Failed attempts to deliver the webhook's next height.",
	}
	failures := func() float64 { return float64(in.Webhook.Status().Failures) }
	in.Metrics.Registry.MustRegister(prometheus.NewCounterFunc(opts, failures))
}
