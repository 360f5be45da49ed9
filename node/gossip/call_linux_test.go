package gossip

import (
	"fmt"
	"os"
	"path"
	"strings"
	"testing"
	"time"
)

// BenchmarkCall reports the bytes of one question and its answer on the loopback, with all headers. It needs a
// loopback that nothing else uses.
func BenchmarkCall(b *testing.B) {
	for _, listen := range []string{"/ip4/127.0.0.1/udp/0/quic-v1", "/ip4/127.0.0.1/tcp/0"} {
		b.Run(path.Base(strings.TrimSuffix(listen, "/0")), func(b *testing.B) {
			asks := newCalled(b, 0, listen)
			answers := newCalled(b, 1, listen)

			if err := asks.Host.Connect(b.Context(), answers.Host.Info()); err != nil {
				b.Fatal(err)
			}

			// Real calls are too far apart to share a delayed acknowledgement.
			pace := time.Tick(250 * time.Millisecond)
			<-pace

			before := loopbackBytes(b)

			for b.Loop() {
				if _, err := asks.Progress(b.Context(), answers.Self, time.Minute); err != nil {
					b.Fatal(err)
				}

				<-pace
			}

			b.ReportMetric((loopbackBytes(b)-before)/float64(b.N), "wire-B/op")
		})
	}
}

func loopbackBytes(b *testing.B) (n float64) {
	table, _ := os.ReadFile("/proc/net/dev")
	_, row, _ := strings.Cut(string(table), " lo:")

	if _, err := fmt.Sscan(row, &n); err != nil {
		b.Fatalf("reading /proc/net/dev: %v", err)
	}

	return n
}
