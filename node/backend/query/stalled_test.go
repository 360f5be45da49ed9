package query

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/libp2p/go-libp2p"

	"github.com/phantom-paradox/paradox/internal/overload"
	"github.com/phantom-paradox/paradox/internal/overload/overloadtest"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// must returns a value that the setup of a test cannot fail to make.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}

	return value
}

// withBatch returns a reader that has a batch of so many tiny bundles, the batch's CID, and the size of its root.
func withBatch(t testing.TB, bundles int) (rd *Reader, id string, size int) {
	t.Helper()

	store := must(storage.Open(t.TempDir(), storage.Options{}))
	host := must(libp2p.New(libp2p.NoListenAddrs, libp2p.DisableMetrics()))
	ipfs := must(storage.NewIPFS(storage.IPFSConfig{Store: store, Host: host}))

	t.Cleanup(func() {
		ipfs.Close()
		host.Close()
		store.Close()
	})

	root := ledger.BatchRoot{Height: 1}

	var list [][]byte

	for i := range bundles {
		list = append(list, []byte(strconv.Itoa(i)))
		bundle := must(ledger.ParseCID(storage.CIDOf(list[i]).String()))
		root.Bundles = append(root.Bundles, ledger.BundleRef{Bundle: bundle, Bitmap: []byte{1}})
	}

	slices.SortFunc(root.Bundles, func(a, b ledger.BundleRef) int { return cmp.Compare(a.Bundle, b.Bundle) })

	for part := range slices.Chunk(append(list, root.Encode()), 1000) {
		must(ipfs.PutPinned(t.Context(), "test", part...))
	}

	return &Reader{Config: Config{IPFS: ipfs}, costly: make(slots, 1)}, root.CID().String(), len(root.Encode())
}

func TestTheReadersOfALargeRootAreChargedForIt(t *testing.T) {
	rd, id, size := withBatch(t, 1000)
	budget := overload.NewBudget(100, 2*rootFactor*size)
	stalled := make(chan error)
	server := &http.Server{Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		work := meter{slots: rd.costly}
		_, _, err := rd.root(r.Context(), id, &work)
		work.release()

		defer overload.Await(r.Context())()

		stalled <- err

		<-r.Context().Done()
	})}

	defer server.Close()

	port := must(new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0"))
	go budget.Serve(server, port, overload.AddressLimit{}) // It ends with Close.

	for range 5 {
		c := must(new(net.Dialer).DialContext(t.Context(), "tcp", port.Addr().String()))
		defer c.Close()

		fmt.Fprint(c, "GET / HTTP/1.1\r\nHost: a\r\n\r\n")

		if err := <-stalled; err != nil {
			t.Fatal(err)
		}
	}

	if got := budget.Evictions(); got != 3 {
		t.Errorf("got %d evictions, want 3", got)
	}
}

func TestAQueueOfCostlyReadsDoesNotFillTheAPI(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const conns = 8

		taken := make(slots, 1)
		taken <- struct{}{}

		budget := overload.NewBudget(conns, 1<<20)
		port := overloadtest.NewPort(t)
		server := &http.Server{Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			_ = taken.acquire(r.Context())
		})}

		go budget.Serve(server, port, overload.AddressLimit{}) // It ends with Close.
		defer server.Close()

		for range conns + 1 {
			port.Dial("192.0.2.1", "GET / HTTP/1.1\r\nHost: a\r\n\r\n")
		}

		if budget.IsBusy() || budget.Evictions() != 1 {
			t.Errorf("got busy %t and %d evictions, want false and 1", budget.IsBusy(), budget.Evictions())
		}
	})
}

func liveBytes() float64 {
	var stats runtime.MemStats

	runtime.GC()
	runtime.GC() // The second one empties the pools.
	runtime.ReadMemStats(&stats)

	return float64(stats.HeapAlloc)
}

// A lateStall measures the heap at a write near the end of a download.
type lateStall struct {
	writes int
	live   float64
}

func (s *lateStall) Write(p []byte) (int, error) {
	if s.writes--; s.writes == 0 {
		s.live = liveBytes()
	}

	return len(p), nil
}

// BenchmarkStalledCAR reports what a download holds per byte of the largest root, which rootFactor must cover.
func BenchmarkStalledCAR(b *testing.B) {
	const bundles, writesPerBlock = 17_000, 3

	rd, text, size := withBatch(b, bundles)

	for b.Loop() {
		work := meter{slots: rd.costly}
		stall := &lateStall{writes: writesPerBlock * bundles}

		root, id, err := rd.root(b.Context(), text, &work)
		if err != nil {
			b.Fatal(err)
		}

		work.release()

		if err := rd.IPFS.ExportCAR(b.Context(), stall, id, 1); err != nil || stall.live == 0 {
			b.Fatalf("got %v with %d writes to go, want a whole download", err, stall.writes)
		}

		runtime.KeepAlive(root)
		b.ReportMetric((stall.live-liveBytes())/float64(size), "bytes/root-byte")
	}
}
