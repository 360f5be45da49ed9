package peers

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

func TestOnlyWhatMayHaveBeenTakenIsGossiped(t *testing.T) {
	list := []*intent.Signed{payment(t, 1), payment(t, 2)}

	for name, c := range map[string]struct {
		api  http.HandlerFunc
		want []*intent.Signed
	}{
		"taken":       {answering(202, `{"results":[{"state":"pending"},{"state":"pending"}]}`), list},
		"one refused": {answering(202, `{"results":[{"code":"pool_full"},{"state":"pending"}]}`), list[1:]},
		"refused":     {answering(422, `{"results":[{"code":"no_entry"},{"code":"no_entry"}]}`), nil},
		"limited":     {answering(429, `{"code":"rate_limited"}`), nil},
		"answer lost": {func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, list},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := testContext(t)
			listener := startNode(t, 2, nil)
			p := connectTo(t, startNode(t, 1, c.api).address, listener.address)
			_, _ = p.Client().Submit(ctx, list)

			p.gossip.finish()
			<-p.gossip.finished

			want := intent.EncodeList(c.want)
			if c.want == nil {
				want = []byte("the first message")
				check(t, p.gossip.send(ctx, p.nodes[1], want))
			}

			if got, err := listener.topic.Next(ctx); err != nil || !bytes.Equal(got.Data, want) {
				t.Errorf("the other node got %x, %v, want %x", got.Data, err, want)
			}
		})
	}
}

func TestTheOutboxKeepsAPaymentWhoseAnswerIsLost(t *testing.T) {
	lost := startNode(t, 1, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			panic(http.ErrAbortHandler)
		}

		io.WriteString(w, `{"next":"1"}`)
	})

	box, err := connectTo(t, lost.address, startNode(t, 2, nil).address).Client().OpenOutbox(t.TempDir())
	check(t, err)

	defer box.Close()

	sign := func(nonce uint64) (*intent.Signed, error) { return payment(t, max(nonce, 1)), nil }
	if _, err := box.Submit(testContext(t), "order 7", public(7), public(7), sign); !errors.Is(err, client.ErrUncertain) {
		t.Errorf("got %v, want %v", err, client.ErrUncertain)
	}
}

func TestNodesThatCannotServeArePassedOver(t *testing.T) {
	ctx := testContext(t)
	old := startNode(t, 1, nil)

	_, err := Connect(ctx, fileWith(t, old.address))
	if !errors.Is(err, ErrNotServed) || !errors.Is(err, client.ErrUnreachable) {
		t.Errorf("with only a node that serves no wallets: got %v, want %v", err, ErrNotServed)
	}

	if _, err := Connect(ctx, fileWith(t, "/future/p2p/x")); !errors.Is(err, ErrNoPeers) {
		t.Errorf("without an address: got %v, want %v", err, ErrNoPeers)
	}

	starting := startNode(t, 2, answering(503, `{"code":"not_ready"}`))
	ready := startNode(t, stranger, answering(200, `{"height":7}`))

	got, err := connectTo(t, "/future/p2p/x", old.address, starting.address, ready.address).Client().Status(ctx)
	if err != nil || got.Height != 7 {
		t.Errorf("got %+v, %v, want the status of the node that is ready", got, err)
	}
}

func TestOnlyDifferentMembersAgree(t *testing.T) {
	at := func(seed byte) string { return startNode(t, seed, answering(200, `{"height":7}`)).address }
	oneMember := []string{at(1), at(1), at(stranger), at(stranger + 1)}

	for want, bootstrap := range map[bool][]string{false: oneMember, true: append(oneMember, at(2))} {
		if _, err := connectTo(t, bootstrap...).Client().AgreedWallet(testContext(t), public(7), 2); (err == nil) != want {
			t.Errorf("%d addresses: got %v, want an agreement of two: %t", len(bootstrap), err, want)
		}
	}
}

func TestWaitingRequestsLeaveRoomForOthers(t *testing.T) {
	p := connectTo(t, startNode(t, 1, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Wait", r.URL.Query().Get("wait"))
	}).address)

	for range 2 { // The second round needs the slots of the first.
		var (
			got    []string
			bodies []io.Closer
		)

		for range maxRequests {
			r, _ := http.NewRequestWithContext(testContext(t), http.MethodGet, p.nodes[0].name+"/?wait=yes", nil)
			answer, err := p.RoundTrip(r)
			check(t, err)

			got = append(got, answer.Header.Get("Wait"))
			bodies = append(bodies, answer.Body)
		}

		if want := []string{"yes", "yes", "yes", "", "", ""}; !slices.Equal(got, want) {
			t.Errorf("the node saw %q, want %q", got, want)
		}

		for _, body := range bodies {
			body.Close()
		}
	}
}

func TestIdleConnectionsClose(t *testing.T) {
	var bootstrap []string
	for seed := range byte(4) {
		bootstrap = append(bootstrap, startNode(t, 1+seed, answering(200, `{}`)).address)
	}

	p := connectTo(t, bootstrap...)

	for idle, want := range map[time.Duration]int{2 * sweepEvery: heldNodes, 2 * idleTime: 0} {
		for _, n := range p.nodes {
			check(t, p.probe(testContext(t), n))
		}

		p.closeIdle(time.Now().Add(idle))

		if got := len(p.host.Network().Peers()); got != want {
			t.Errorf("after %s: got %d connections, want %d", idle, got, want)
		}
	}
}

// unreliableWay returns another address of a node. After cut, the connections so far stay open and carry nothing.
func unreliableWay(t *testing.T, n *testNode) (address string, cut func()) {
	t.Helper()

	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { l.Close() })

	var cuts atomic.Int32

	carry := func(from, to net.Conn, born int32) {
		defer from.Close()

		for b := make([]byte, 4096); ; {
			size, err := from.Read(b)
			if err != nil {
				return
			}

			if cuts.Load() == born {
				to.Write(b[:size])
			}
		}
	}

	go func() {
		for wallet, err := l.Accept(); err == nil; wallet, err = l.Accept() {
			if node, err := net.Dial("tcp", "127.0.0.1:"+strings.Split(n.address, "/")[4]); err == nil {
				go carry(wallet, node, cuts.Load())
				go carry(node, wallet, cuts.Load())
			}
		}
	}()

	return fmt.Sprintf("/ip4/127.0.0.1/tcp/%d/p2p/%s", l.Addr().(*net.TCPAddr).Port, n.ID()), func() { cuts.Add(1) }
}

func TestTheNextTryReplacesADeadConnection(t *testing.T) {
	needs.Time(t)

	ctx := testContext(t)
	address, cut := unreliableWay(t, startNode(t, 1, answering(200, `{}`)))
	c := connectTo(t, address).Client()

	cut()

	// On a busy machine, a try can time out before it is sent, and then shows nothing about the connection.
	for range 10 {
		_, err := c.WithTimeout(100 * time.Millisecond).Status(ctx)
		if !errors.Is(err, client.ErrUnreachable) {
			t.Errorf("on the dead connection: got %v, want %v", err, client.ErrUnreachable)
		}

		if failed, ok := errors.AsType[*net.OpError](err); !ok || failed.Op != "dial" {
			break
		}
	}

	if _, err := c.Status(ctx); err != nil {
		t.Errorf("the next try: got %v, want an answer", err)
	}
}

func TestAWaitOutlastsTheNodeThatTookThePayment(t *testing.T) {
	var asked atomic.Bool

	ctx := testContext(t)
	first := startNode(t, 1, answering(202, `{"results":[{"state":"pending"}]}`))
	behind := startNode(t, stranger, func(w http.ResponseWriter, r *http.Request) {
		if asked.Swap(true) {
			io.WriteString(w, `{"state":"settled"}`)
		} else {
			http.NotFound(w, r)
		}
	})

	p := connectTo(t, first.address, behind.address)
	submission := bytes.NewReader(intent.EncodeList([]*intent.Signed{payment(t, 1)}))
	_, err := (&http.Client{Transport: p}).Post("http://"+first.ID().String()+".invalid/api/intents", "", submission)
	check(t, errors.Join(err, first.Close()))

	id, _ := payment(t, 1).ID(p.file.Intents())
	if got, err := p.Client().Await(ctx, id, client.Settled); err != nil {
		t.Errorf("got %+v, %v, want it settled", got, err)
	}
}
