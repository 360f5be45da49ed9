//go:build linux || darwin

package api

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/phantom-paradox/paradox/internal/descriptors"
	"github.com/phantom-paradox/paradox/wire"
)

// exhaustedListener has no descriptor for its first connections, as accept(2) says it.
type exhaustedListener struct {
	net.Listener
	fail int
}

func (l *exhaustedListener) Accept() (net.Conn, error) {
	if l.fail > 0 {
		l.fail--
		return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.Addr(), Err: os.NewSyscallError("accept4", syscall.EMFILE)}
	}
	return l.Listener.Accept()
}

// A server that finds no descriptor for a connection goes on, and logs one line when it begins and one when it is over.
func TestServersSurviveExhaustedDescriptors(t *testing.T) {
	for name, run := range map[string]func(*Server, context.Context, net.Listener, *slog.Logger) error{
		"api": func(s *Server, ctx context.Context, l net.Listener, _ *slog.Logger) error { return s.Serve(ctx, l) },
		"admin": func(s *Server, ctx context.Context, l net.Listener, log *slog.Logger) error {
			return ServeAdmin(ctx, s, l, log)
		},
	} {
		t.Run(name, func(t *testing.T) {
			var out bytes.Buffer
			log := slog.New(slog.NewTextHandler(&out, nil))
			s, err := New(Config{Backend: newFake(t), Network: testNet, Logger: log})
			if err != nil {
				t.Fatal(err)
			}

			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan error, 1)
			go func() { done <- run(s, ctx, &exhaustedListener{Listener: l, fail: 3}, log) }()

			if r, _ := fetch(t, "http://"+l.Addr().String()+"/livez"); r.StatusCode != http.StatusOK {
				t.Errorf("after three attempts without a descriptor: got %d, want 200", r.StatusCode)
			}
			http.DefaultClient.CloseIdleConnections()
			cancel()
			if err := <-done; err != nil {
				t.Errorf("the server ended: got %v, want nil", err)
			}

			for _, line := range []string{"no file descriptor is left", "connections are accepted again"} {
				if got := strings.Count(out.String(), line); got != 1 {
					t.Errorf("log lines with %q: got %d, want 1:\n%s", line, got, out.String())
				}
			}
		})
	}
}

func TestConnectionsWithinTheLimit(t *testing.T) {
	for limit, want := range map[uint64]int{0: 16, 40: 16, 1024: 256, 4096: 1024, 65536: 2048, 1 << 62: 2048} {
		if got := connsWithin(limit); got != want {
			t.Errorf("with %d descriptors: got %d connections, want %d", limit, got, want)
		}
	}
}

// A child of these tests is a server in a process with few descriptors.
const (
	childRole   = "PARADOX_TEST_CHILD"
	childHoards = "hoards" // it opens all descriptors that it may, until it reads a line
	childServes = "serves"
	childLimit  = 128
)

func TestMain(m *testing.M) {
	if role := os.Getenv(childRole); role != "" {
		os.Exit(runChild(role))
	}
	goleak.VerifyTestMain(m)
}

// runChild serves until its standard input ends. It prints the address, a line where it has taken all descriptors, and its log.
func runChild(role string) int {
	if err := serveFewDescriptors(role); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

func serveFewDescriptors(role string) error {
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: childLimit, Max: childLimit}); err != nil {
		return err
	}
	s, err := New(Config{Backend: &fake{listeners: map[chan wire.Event]struct{}{}}, Network: testNet,
		Logger: slog.New(slog.NewTextHandler(os.Stdout, nil))})
	if err != nil {
		return err
	}

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- s.Serve(ctx, l) }()
	fmt.Println("http://" + l.Addr().String())

	in := bufio.NewScanner(os.Stdin)
	if role == childHoards {
		hoard, err := takeAllDescriptors()
		if err != nil {
			return err
		}

		fmt.Println("all are taken")
		in.Scan()
		for _, f := range hoard {
			f.Close()
		}
	}
	for in.Scan() {
	}
	cancel()
	return <-done
}

func takeAllDescriptors() ([]*os.File, error) {
	var out []*os.File
	for {
		f, err := os.Open(os.DevNull)
		if descriptors.Exhausted(err) {
			return out, nil
		}
		if err != nil {
			return nil, err
		}
		out = append(out, f)
	}
}

// startChild runs a child and returns what it prints, line by line, and stop, which ends it and reports how it ended.
func startChild(t *testing.T, role string) (lines *bufio.Scanner, in *os.File, stop func() error) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^$")
	c.Env = append(os.Environ(), childRole+"="+role)
	c.Stdin, c.Stderr = r, os.Stderr
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}

	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	r.Close()
	return bufio.NewScanner(out), w, func() error {
		w.Close()
		return c.Wait()
	}
}

// scanTo reads lines up to one that has the text, and reports whether there was one.
func scanTo(lines *bufio.Scanner, text string) bool {
	for lines.Scan() {
		if strings.Contains(lines.Text(), text) {
			return true
		}
	}
	return false
}

// A process that has no descriptor left for a connection answers it as soon as one is free.
func TestProcessWithoutDescriptorsRecovers(t *testing.T) {
	lines, in, stop := startChild(t, childHoards)
	lines.Scan()
	url := lines.Text()
	if !scanTo(lines, "all are taken") {
		t.Fatal("the child ended before it had taken all descriptors")
	}

	answered := make(chan error, 1)
	go func() {
		r, err := http.Get(url + "/livez")
		if err == nil {
			r.Body.Close()
		}
		answered <- err
	}()
	if !scanTo(lines, "no file descriptor is left to accept") {
		t.Fatal("the child did not log that it lacks a descriptor for the connection")
	}

	if _, err := in.WriteString("\n"); err != nil {
		t.Fatal(err)
	}
	if err := <-answered; err != nil {
		t.Errorf("a request that came without a descriptor: got %v, want an answer", err)
	}
	http.DefaultClient.CloseIdleConnections()
	if err := stop(); err != nil {
		t.Errorf("the child ended: got %v, want no error", err)
	}
}

// Idle connections, twice as many as the process may open descriptors, leave it alive and most of its descriptors free.
func TestIdleConnectionsLeaveDescriptors(t *testing.T) {
	lines, _, stop := startChild(t, childServes)
	lines.Scan()
	url := lines.Text()

	var idle []net.Conn
	for range 2 * childLimit {
		c, err := net.Dial("tcp", strings.TrimPrefix(url, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		idle = append(idle, c)
	}

	closed := 0
	for _, c := range idle[:len(idle)-connsWithin(childLimit)] {
		if err := c.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Read(make([]byte, 1)); err != nil && !os.IsTimeout(err) {
			closed++
		}
	}
	if want := 2*childLimit - connsWithin(childLimit); closed != want {
		t.Errorf("oldest connections that were closed: got %d, want %d", closed, want)
	}

	for _, c := range idle {
		c.Close()
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		r, err := http.Get(url + "/livez")
		if err == nil {
			r.Body.Close()
			break
		}

		if ctx.Err() != nil {
			t.Fatalf("after the idle connections closed: got %v, want an answer", err)
		}
	}
	http.DefaultClient.CloseIdleConnections()
	if err := stop(); err != nil {
		t.Errorf("the child ended: got %v, want no error", err)
	}
}
