//go:build hostile

package testnet

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	stalledClients = 2048
	// stalledWallets is how many peers share those clients. A node accepts about a third of their streams.
	stalledWallets = 64
	stalledBound   = 512 << 20
	// stallTime is how long a client tries to send its request.
	stallTime = 3 * time.Second
)

// TestAMemberStaysSmallAmongStalledClients prints the figures of docs/performance.md with -v.
func TestAMemberStaysSmallAmongStalledClients(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), hostileTime)
	defer cancel()

	t.Setenv(role, pacedRole)

	var out bytes.Buffer

	o := upOptions(asNodes(t), filepath.Join(t.TempDir(), "home"), 1)
	o.Members = 1
	o.Observers = 0
	o.Out = &out
	o.ended = func(ctx context.Context, r *running, _ *driver) error {
		people := r.settings.wallets().Traders
		s := &siege{t: t, running: r, from: people[0], to: people[1]}

		download, settled := s.largeDownload(ctx)
		requests := append(stalledRequests(), stalledRequest{"unread CAR files", download},
			stalledRequest{"unread lists of statuses", statusesRequest(settled[:wire.MaxStatuses])})

		for _, c := range requests {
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
		{"lines behind a request", "GET /livez" + head + "\r\nGET /livez" + head + lines[:4000]},
		{"uploads of 12 KiB", upload + strings.Repeat(" ", 12<<10)},
		{"no bytes", ""},
		{"idle connections", "GET /api/status" + head + "\r\n"},
		{"unread assets", "GET /assets/paradox.js" + head + "\r\n"},
		{"unread lists", strings.Repeat("GET /api/rounds?limit=200"+head+"\r\n", 10)},
	}
}

// statusesRequest returns the request for the statuses of some intents.
func statusesRequest(ids []intent.ID) string {
	body, _ := json.Marshal(wire.StatusIDs{IDs: ids}) // Every id has a text.

	return fmt.Sprintf("POST /api/statuses HTTP/1.1\r\nHost: node\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
}

// largeDownload settles full bundles of payments. It returns the request for the largest CAR file among their batches,
// and their ids.
func (s *siege) largeDownload(ctx context.Context) (request string, ids []intent.ID) {
	check := func(err error) {
		if err != nil {
			s.t.Fatal(err)
		}
	}

	node := s.nodes[0]
	net := s.file.Intents()
	from := s.from.Public()

	nonce, err := node.Nonce(ctx, from, from)
	check(err)

	var list []*intent.Signed

	for i := range uint64(3 * intent.MaxListLen) {
		b := &draft.Builder{From: from, Signer: from, Nonce: nonce.Next + i, Now: time.Now()}
		made, err := b.Pay(net, "0.01", net.Mints[0].Symbol, s.to.Public().String())
		check(err)

		signed, err := intent.Sign(s.from.Key, net, *made)
		check(err)

		id, err := signed.ID(net)
		check(err)

		list = append(list, signed)
		ids = append(ids, id)
	}

	var last client.Result

	for part := range slices.Chunk(list, intent.MaxListLen) {
		results, err := node.Submit(ctx, part)
		check(err)

		if last = results[len(part)-1]; last.ID == nil {
			s.t.Fatalf("got %+v, want the payment taken", last)
		}
	}

	_, err = node.Await(ctx, *last.ID, client.Settled)
	check(err)

	var largest int64

	for _, id := range blocks(ctx, node) {
		file, err := node.Batch(ctx, id.String(), true)
		check(err)

		size, err := io.Copy(io.Discard, file)
		check(errors.Join(err, file.Close()))

		if size > largest {
			largest = size
			request = "GET /api/batches/" + id.String() + "?format=car HTTP/1.1\r\nHost: node\r\n\r\n"
		}
	}

	s.t.Logf("the CAR file has %d KiB", largest>>10)

	return strings.Repeat(request, 10), ids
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
