package workbook

import (
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/sheets/workbook/sketch"
)

// BenchmarkFormulas reads bills whose amounts are formulas. The time per row must not grow with their number.
func BenchmarkFormulas(b *testing.B) {
	for _, count := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			rows := []string{"Vendor,Invoice No,Hours,Amount"}
			for k := range count {
				rows = append(rows, fmt.Sprintf("V%d,N%d,%d,=C%[2]d*2→%[4]d@0.00", k%100, k+2, k+1, 2*(k+1)))
			}

			packed, err := sketch.Workbook(rows, "recalculate")
			must(b, err)

			for b.Loop() {
				if got := readBills(b, packed, ""); got.stop != "" {
					b.Fatal(got.stop)
				}
			}

			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*count), "µs/row")
		})
	}
}
