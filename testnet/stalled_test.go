//go:build hostile

package testnet

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
)

const (
	stalledClients = 2048
	// stalledWallets is how many peers share those clients. A node accepts about half of their streams.
	stalledWallets = 64
	stalledBound   = 512 << 20
	// stallTime is how long a client tries to send its request.
	stallTime = 3 * time.Second
)

// TestAMemberStaysSmallAmongStalledClients prints the figures of docs/performance.md with -v.
func TestAMemberStaysSmallAmongStalledClients(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), hostileTime)
	defer cancel()

	var out bytes.Buffer

	o := upOptions(asNodes(t), filepath.Join(t.TempDir(), "home"), 1)
	o.Members = 1
	o.Observers = 0
	o.Out = &out
	o.ended = func(ctx context.Context, r *running, _ *driver) error {
		people := r.settings.wallets().Traders
		s := &siege{t: t, running: r, from: people[0], to: people[1]}

		for _, c := range stalledRequests() {
			s.beside(ctx, c.name, s.stallHTTP(ctx, c.text))
		}

		for _, c := range stalledRequests()[:2] {
			s.beside(ctx, c.name+" through the peers", s.stallPeers(ctx, c.text))
		}

		return nil
	}

	if _, err := Up(ctx, o); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
}

type stalledRequest struct{ name, text string }

func stalledRequests() []stalledRequest {
	const head = " HTTP/1.1\r\nHost: node\r\n"

	lines := ""
	for i := range 2500 {
		lines += strconv.FormatInt(int64(i), 36) + ":\r\n"
	}

	upload := "POST /api/intents" + head + "Content-Length: 1048576\r\n\r\n"

	return []stalledRequest{
		{"uploads of 1 MiB", upload + strings.Repeat(" ", 1<<20-1)},
		{"headers of many lines", "GET /api/status" + head + lines},
		{"uploads of 12 KiB", upload + strings.Repeat(" ", 12<<10)},
		{"no bytes", ""},
		{"idle connections", "GET /api/status" + head + "\r\n"},
		{"unread assets", "GET /assets/paradox.js" + head + "\r\n"},
		{"unread lists", strings.Repeat("GET /api/rounds?limit=200"+head+"\r\n", 10)},
	}
}

// A stalledConn is a connection or a stream.
type stalledConn interface {
	io.WriteCloser
	SetWriteDeadline(time.Time) error
}

// stall opens clients that send a text at once and read nothing. It returns the function that closes them.
func stall(text string, open func(n int) (stalledConn, error)) (leave func()) {
	var (
		conns   []stalledConn
		sending sync.WaitGroup
	)

	request := []byte(text)

	for n := range stalledClients {
		c, err := open(n)
		if err != nil {
			continue // The node may refuse it.
		}

		conns = append(conns, c)

		sending.Go(func() {
			_ = c.SetWriteDeadline(time.Now().Add(stallTime))
			_, _ = c.Write(request)
		})
	}

	sending.Wait()

	return func() {
		for _, c := range conns {
			c.Close()
		}
	}
}

func (s *siege) stallHTTP(ctx context.Context, text string) (leave func()) {
	return stall(text, func(int) (stalledConn, error) {
		c, err := new(net.Dialer).DialContext(ctx, "tcp", s.settings.Nodes[0].API)
		if err != nil {
			s.t.Fatal(err)
		}

		return c, c.(*net.TCPConn).SetReadBuffer(4096)
	})
}

func (s *siege) stallPeers(ctx context.Context, text string) (leave func()) {
	member, err := peer.AddrInfoFromString(s.file.Bootstrap[0])
	if err != nil {
		s.t.Fatal(err)
	}

	var wallets []host.Host

	for range stalledWallets {
		h, err := libp2p.New(libp2p.NoListenAddrs, libp2p.DisableMetrics())
		if err != nil {
			s.t.Fatal(err)
		}

		if err := h.Connect(ctx, *member); err != nil {
			s.t.Fatal(err)
		}

		wallets = append(wallets, h)
	}

	stall(text, func(n int) (stalledConn, error) {
		return wallets[n%len(wallets)].NewStream(ctx, member.ID, protocol.ID(s.file.Prefix()+"/api/1"))
	})

	return func() {
		for _, h := range wallets {
			h.Close()
		}
	}
}

// beside checks a probe, a payment and the member's highest memory so far, and then lets the stalled clients leave.
func (s *siege) beside(ctx context.Context, name string, leave func()) {
	defer leave()

	probe, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.settings.Nodes[0].API+"/livez", nil)
	probe.Close = true

	answer, err := http.DefaultClient.Do(probe)
	if err != nil {
		s.t.Fatalf("beside %s: got %v, want an answer to the probe", name, err)
	}

	answer.Body.Close()

	if _, err := s.payOnce(ctx, s.nodes[0]); err != nil || answer.StatusCode != http.StatusOK {
		s.t.Errorf("beside %s: got %v and the probe's status %d, want a payment and 200", name, err, answer.StatusCode)
	}

	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.supervisor.PID(0)))
	if err != nil {
		s.t.Fatal(err)
	}

	peak, _ := strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)[1]))
	s.t.Logf("after %s: at most %d MiB", name, peak>>10)

	if peak<<10 >= stalledBound {
		s.t.Errorf("after %s: got %d MiB, want less than %d", name, peak>>10, stalledBound>>20)
	}
}
