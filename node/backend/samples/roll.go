package samples

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/phantom-paradox/paradox/node/committee/rollcall"
)

// rollSamples are the results of the roll call. An observer has none.
type rollSamples struct {
	board          *rollcall.Board
	margin, absent *prometheus.Desc
}

func newRollSamples(board *rollcall.Board) rollSamples {
	return rollSamples{
		board: board,
		margin: prometheus.NewDesc("paradox_committee_margin",
			"How many more members can fail before the quorum ends; -1 without a quorum. Left out on an observer.", nil, nil),
		absent: prometheus.NewDesc("paradox_committee_absent_since",
			"When an absent member missed its first roll call, in unix seconds; left out for the others.",
			[]string{"member"}, nil),
	}
}

// Describe implements prometheus.Collector.
func (s rollSamples) Describe(ch chan<- *prometheus.Desc) {
	ch <- s.margin
	ch <- s.absent
}

// Collect implements prometheus.Collector.
func (s rollSamples) Collect(ch chan<- prometheus.Metric) {
	report := s.board.Report()
	if report == nil {
		return
	}

	ch <- prometheus.MustNewConstMetric(s.margin, prometheus.GaugeValue, float64(report.Margin)-yes(!report.Quorum))

	for _, a := range report.Absent {
		ch <- prometheus.MustNewConstMetric(s.absent, prometheus.GaugeValue, float64(a.Since), a.Name)
	}
}
