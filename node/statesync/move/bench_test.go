package move

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"testing"
	"time"
)

// peakMemory returns the most memory that the Go runtime holds during a call, in MB. Mapped files do not count.
func peakMemory(do func()) float64 {
	debug.FreeOSMemory()

	var (
		peak     uint64
		sampling sync.WaitGroup
	)

	done := make(chan struct{})
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}

	sampling.Go(func() {
		for tick := time.Tick(5 * time.Millisecond); ; {
			metrics.Read(samples)
			peak = max(peak, samples[0].Value.Uint64()-samples[1].Value.Uint64())

			select {
			case <-done:
				return
			case <-tick:
			}
		}
	})

	do()
	close(done)
	sampling.Wait()

	return float64(peak) / 1e6
}

// BenchmarkMove measures the memory of both halves of a move, without that of scrypt. The larger size needs 5 GB of
// temporary space.
func BenchmarkMove(b *testing.B) {
	for _, megabytes := range []int{200, 2000} {
		b.Run(fmt.Sprintf("%dMB", megabytes), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()

				old, f := oldHome(b, megabytes*1e6)
				home := newHome(b)
				room := sure(Measure(old))
				file := sure(os.Create(filepath.Join(b.TempDir(), "node.move")))

				b.StartTimer()
				b.ReportMetric(peakMemory(func() { sure(0, Out(b.Context(), old, f, quickSealing, file)) }), "out-MB")

				sure(0, os.RemoveAll(old.Home))
				b.ReportMetric(float64(sure(file.Seek(0, io.SeekCurrent)))/float64(room.File), "file/stated")
				sure(file.Seek(0, io.SeekStart))

				b.ReportMetric(peakMemory(func() {
					_, _, err := new(Options).In(home, f, bufio.NewReader(file), words)
					sure(0, err)
				}), "in-MB")

				b.ReportMetric(float64(sure(Measure(home)).File)/float64(room.File), "new/old")
				sure(0, file.Close())
			}
		})
	}
}
