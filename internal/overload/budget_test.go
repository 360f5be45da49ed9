package overload

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/internal/overload/overloadtest"
)

const large = 100 << 10

// A stage is a server within a budget, and the connections of its clients in the order of their arrival.
type stage struct {
	t       *testing.T
	budget  *Budget
	port    *overloadtest.Port
	clients []*overloadtest.Client
}

// onStage runs a test with a fake clock. The server reads each body, and then does what the path says.
func onStage(t *testing.T, conns, bytes int, limit AddressLimit, test func(*stage)) {
	t.Helper()

	synctest.Test(t, func(t *testing.T) {
		s := &stage{t: t, budget: NewBudget(conns, bytes), port: overloadtest.NewPort(t)}
		server := &http.Server{Handler: http.HandlerFunc(act)}

		go s.budget.Serve(server, s.port, limit) // It ends with Close.

		test(s)
		server.Close()
		s.port.HangUp()

		if b := s.budget; len(b.conns)+len(b.addresses) > 0 || b.bytes != 0 || b.working != 0 {
			t.Errorf("at the end: got %d connections, %d addresses, %d bytes and %d at work, want none",
				len(b.conns), len(b.addresses), b.bytes, b.working)
		}
	})
}

func act(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodPost {
		_, _ = io.Copy(io.Discard, r.Body)
	}

	switch r.URL.Path {
	case "/work":
		<-r.Context().Done()
	case "/large":
		_, _ = w.Write(make([]byte, large))
	case "/pooled":
		_, _ = w.Write(make([]byte, 1, large))
	case "/pieces":
		Hold(r.Context(), large)

		for range large >> 10 {
			_, _ = w.Write(make([]byte, 1<<10))
		}
	case "/flush":
		_ = http.NewResponseController(w).Flush()
	case "/pause":
		defer Await(r.Context())()

		<-r.Context().Done()
	case "/link":
		c, _, _ := http.NewResponseController(w).Hijack()
		_, _ = io.Copy(io.Discard, c)
		c.Close()
	}
}

// send connects a client that sends a text and reads nothing, and lets some time pass.
func (s *stage) send(text string) *overloadtest.Client {
	c := s.port.Dial("192.0.2.1", text)
	s.clients = append(s.clients, c)

	<-time.After(time.Millisecond)

	return c
}

func (s *stage) wantClosed(what string, want ...int) {
	s.t.Helper()
	synctest.Wait()

	var got []int

	for i, c := range s.clients {
		if c.IsClosed() {
			got = append(got, i)
		}
	}

	if !slices.Equal(got, want) {
		s.t.Errorf("%s: got the connections %v closed, want %v", what, got, want)
	}
}

func get(path string) string { return "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n" }

func post(path string, sent, length int) string {
	return fmt.Sprintf("POST %s HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s", path, length, make([]byte, sent))
}

func TestANewcomerReplacesTheLongestWaiter(t *testing.T) {
	for name, stall := range map[string]string{
		"no bytes":                     "",
		"half a header":                "GET / HTTP/1.1\r\nHo",
		"half a body":                  post("/", 1, 2),
		"a body that no handler reads": "GET /large HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n",
		"an unread short answer":       get("/"),
		"an unread large answer":       get("/large"),
		"an unread stream":             get("/flush"),
		"a pause for its own limit":    get("/pause"),
	} {
		onStage(t, 3, 1<<20, AddressLimit{}, func(s *stage) {
			s.send(get("/work"))
			s.send(stall)
			s.send(stall)

			if got := s.send(get("/")).Status(); got != http.StatusOK {
				t.Errorf("%s: the newcomer got %d, want 200", name, got)
			}

			s.wantClosed(name, 1)
		})
	}
}

func TestAnIdleConnectionGoesBeforeAnOlderTransfer(t *testing.T) {
	for name, transfer := range map[string]string{
		"a download": get("/large"),
		"an upload":  post("/", 1, 2),
		"a header":   "GET / HTTP/1.1\r\nHo",
	} {
		onStage(t, 3, 1<<20, AddressLimit{}, func(s *stage) {
			s.send(transfer)

			if got := s.send(get("/")).Status(); got != http.StatusOK {
				t.Fatalf("%s: a visitor got %d, want 200", name, got)
			}

			<-time.After(time.Millisecond) // The visitor is idle from the end of its answer.

			s.send("")
			<-time.After(idleGrace)

			s.send(get("/work"))
			s.wantClosed(name+", the older idle one", 1)

			s.send("")
			s.wantClosed(name+", the other idle one", 1, 2)

			s.send("")
			s.wantClosed(name+", with none that is idle for a second", 0, 1, 2)
		})
	}
}

func TestATrickleGainsNothingAndARequestStartsAnew(t *testing.T) {
	onStage(t, 3, 1<<20, AddressLimit{}, func(s *stage) {
		regular := s.send("")
		trickling := s.send(post("/", 1, 100))
		s.send("")

		trickling.Send("x")
		regular.Send(get("/"))
		regular.Status()

		<-time.After(time.Millisecond) // Otherwise it would be as old as the next connection.

		s.send("")
		s.wantClosed("the first newcomer", 1)
		s.send("")
		s.wantClosed("the second", 1, 2)
		s.send("")
		s.wantClosed("the third, beside an idle connection", 0, 1, 2)
	})
}

func TestBytesAreTakenFromTheirLongestHolder(t *testing.T) {
	for name, stall := range map[string]string{
		"bodies":            post("/", large, large+1),
		"answers":           get("/large"),
		"answers in pieces": get("/pieces"),
	} {
		onStage(t, 100, 2*large, AddressLimit{}, func(s *stage) {
			s.send(post("/", 1000, 1<<20))

			for range 4 {
				s.send(stall)
			}

			s.wantClosed(name, 1, 2)
		})
	}
}

func TestAHeaderHasFewLinesAndABodyAnyNumber(t *testing.T) {
	header := func(lines int) string {
		return "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 600\r\n" + strings.Repeat("a:\r\n", lines-3)
	}
	rest := "\n" + strings.Repeat("a\n", 300)

	onStage(t, 100, 1<<20, AddressLimit{}, func(s *stage) {
		c := s.send("")

		for range 2 {
			c.Send(header(maxHeadLines) + "\r")
			c.Send(rest)

			if got := c.Status(); got != http.StatusOK {
				t.Errorf("%d lines: got %d, want 200", maxHeadLines, got)
			}
		}

		if got := s.send(header(maxHeadLines+1) + "\r" + rest).Status(); got != http.StatusBadRequest {
			t.Errorf("one line more: got %d, want 400", got)
		}
	})
}

func TestLinesBehindAnEarlierRequestAreCharged(t *testing.T) {
	onStage(t, 100, 2*large, AddressLimit{}, func(s *stage) {
		for range 4 {
			s.send(get("/") + "GET / HTTP/1.1\r\n" + strings.Repeat("a:\r\n", large/lineBytes)).Status()
		}

		s.wantClosed("four headers", 0, 1)
	})
}

func TestAShortAnswerInALargeBufferHoldsNoBytes(t *testing.T) {
	onStage(t, 100, 2*large, AddressLimit{}, func(s *stage) {
		s.send(get("/large"))
		s.send(get("/large"))
		s.send(get("/pooled"))
		s.wantClosed("beside a short answer")
	})
}

type testStream struct{ net.Conn }

func (s testStream) Reset() error { return s.Close() }

func TestAStalledStreamIsChargedItsWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget(100, 2*StreamWindow)

		for range 5 {
			near, far := net.Pipe()
			defer near.Close()

			go b.admit(testStream{far}, address{}, 0).Write([]byte("a")) // Nobody reads it.

			synctest.Wait()
		}

		if got := b.Evictions(); got != 3 {
			t.Errorf("got %d evictions, want 3", got)
		}
	})
}

type streamPort struct{ net.Listener }

func (p streamPort) Accept() (net.Conn, error) {
	c, err := p.Listener.Accept()

	return testStream{c}, err
}

func TestAStreamWithAnUnreadUploadEndsWithItsAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		port := overloadtest.NewPort(t)
		server := &http.Server{Handler: http.NotFoundHandler()}

		go NewBudget(100, 1<<20).Serve(server, streamPort{port}, AddressLimit{}) // It ends with Close.
		defer server.Close()

		c := port.Dial("192.0.2.1", post("/", 1, 1<<20))
		if got := c.Status(); got != http.StatusNotFound || !c.IsClosed() {
			t.Errorf("got status %d and closed %t, want 404 and true", got, c.IsClosed())
		}
	})
}

func TestWorkThatHoldsAllBytesLeavesRoomForPaymentsAndAnswers(t *testing.T) {
	onStage(t, 100, 2*large, AddressLimit{}, func(s *stage) {
		for range 3 {
			s.send(post("/work", large, large))
		}

		for _, request := range []string{post("/", 2000, 2000), get("/large")} {
			if got := s.send(request).Status(); got != http.StatusOK {
				t.Errorf("%.10s: got %d, want 200", request, got)
			}
		}

		s.wantClosed("a third large body", 2)
	})
}

func TestWorkIsNeverClosed(t *testing.T) {
	onStage(t, spareShare, 1<<20, AddressLimit{}, func(s *stage) {
		for i := range spareShare {
			s.send(get("/work"))

			want := i == spareShare-1
			if got := s.budget.IsBusy(); got != want {
				t.Errorf("with %d at work: got busy %t, want %t", i+1, got, want)
			}
		}

		if got := s.send(get("/")).Status(); got != http.StatusTooManyRequests {
			t.Errorf("the newcomer got %d, want 429", got)
		}

		s.wantClosed("all at work")
	})
}

func TestAHijackedConnectionLeavesTheBudget(t *testing.T) {
	onStage(t, 1, large, AddressLimit{}, func(s *stage) {
		s.send(get("/link")).Send(strings.Repeat("\n", 2*large))
		s.send("")
		s.send("")
		s.wantClosed("beside a link", 1)
	})
}

func TestAFullAddressReplacesOnlyItsOwnSlowConnections(t *testing.T) {
	limit := AddressLimit{Conns: 1, Of: func(a net.Addr) netip.Prefix {
		return netip.PrefixFrom(netip.MustParseAddrPort(a.String()).Addr(), 32)
	}}

	onStage(t, 100, 1<<20, limit, func(s *stage) {
		s.clients = append(s.clients, s.port.Dial("192.0.2.2", ""))
		s.send("")

		for _, want := range []int{http.StatusTooManyRequests, http.StatusOK} {
			if got := s.port.Dial("192.0.2.1", get("/")).Status(); got != want {
				t.Errorf("got %d, want %d", got, want)
			}

			<-time.After(addressGrace)
		}

		s.wantClosed("after the grace", 1)
	})
}
