package practice

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strconv"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/phantom-paradox/paradox/internal/backoff"
)

// The first byte of a shell's frame names its stream (provider: gateway/rest/constants.go).
const frameStdout, frameStderr, frameResult, frameStdin = 100, 101, 102, 104

const (
	pingPeriod    = 10 * time.Second // provider: gateway/rest/router.go
	pongWait      = 15 * time.Second // after which the provider reads no more input
	maxShellFrame = 1 << 20
)

// shell runs a command in a ready container, and ends with its result (provider: leaseShellHandler in
// gateway/rest/router.go). If the provider cannot look the lease up, it runs nothing and keeps that error to itself, so
// the result is exit code 0 without a message.
func shell(conn *websocket.Conn, r *http.Request, d *Deployment) {
	var result struct {
		Code    int    `json:"exit_code"`
		Message string `json:"message,omitempty"`
	}

	frames := &frameWriter{conn: conn, mu: new(sync.Mutex)}
	var helpers sync.WaitGroup
	var err error
	if d.isOutOfReach() {
		helpers.Go(func() { copyInput(conn, io.Discard) })
	} else {
		err = execute(r, d.pod, frames, &helpers)
	}

	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		result.Code = exit.ExitCode()
	} else if err != nil {
		result.Message = err.Error()
	}

	_ = json.NewEncoder(frames.of(frameResult)).Encode(result) // The client may be gone.
	_ = conn.SetReadDeadline(time.Now().Add(stopTime))         // Unread input would reset the connection.
	helpers.Wait()
}

// execute runs the request's command. The command's input stays open until it ends, also when the
// client has left (provider: leaseShellWebsocketHandler in gateway/rest/router_shell.go, and
// akash-network/support#41). The pod is nil where nodes are invented.
func execute(r *http.Request, p *pod, frames *frameWriter, helpers *sync.WaitGroup) error {
	query := r.URL.Query()
	var words []string
	for i := 0; query.Get("cmd"+strconv.Itoa(i)) != ""; i++ {
		words = append(words, query.Get("cmd"+strconv.Itoa(i)))
	}

	var alive context.Context
	if p != nil {
		p.locked(func() { alive = p.alive })
	}

	switch {
	case len(words) == 0 || query.Get("tty") != "0" || query.Get("podIndex") != "0" || query.Get("stdin") == "":
		return errors.New("practice needs cmd0, stdin, tty=0 and podIndex=0")
	case alive == nil:
		return errors.New("no active replicas for service")
	case query.Get("service") != p.name:
		return fmt.Errorf("no service for that lease: %q", query.Get("service"))
	}

	ctx, done := context.WithCancel(alive)
	defer done()
	cmd, err := p.command(ctx, words)
	if err != nil {
		return err
	}

	cmd.Stdout, cmd.Stderr = frames.of(frameStdout), frames.of(frameStderr)
	if query.Get("stdin") == "1" {
		in, err := cmd.StdinPipe()
		if err != nil {
			return err
		}

		helpers.Go(func() { copyInput(frames.conn, in) })
	}

	helpers.Go(func() { ping(ctx, frames.conn) })
	return cmd.Run()
}

// copyInput passes the client's input on until the connection ends, or a pong is late. Any pong
// counts (provider: leaseShellWebsocketHandler in gateway/rest/router_shell.go).
func copyInput(conn *websocket.Conn, to io.Writer) {
	conn.SetReadLimit(maxShellFrame)
	conn.SetPongHandler(func(string) error { return conn.SetReadDeadline(time.Now().Add(pongWait)) })
	for {
		kind, frame, err := conn.ReadMessage()
		if err != nil {
			return
		}
		if kind == websocket.BinaryMessage && len(frame) > 0 && frame[0] == frameStdin {
			_, _ = to.Write(frame[1:]) // The command may have ended.
		}
	}
}

func ping(ctx context.Context, conn *websocket.Conn) {
	for backoff.Sleep(ctx, pingPeriod) == nil {
		_ = conn.WriteControl(websocket.PingMessage, nil, time.Now().Add(stopTime)) // The client may be gone.
	}
}

// A frameWriter writes the frames of one stream. The streams of a connection share mu.
type frameWriter struct {
	conn *websocket.Conn
	mu   *sync.Mutex
	code byte
}

func (w *frameWriter) of(code byte) *frameWriter { return &frameWriter{w.conn, w.mu, code} }

func (w *frameWriter) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(p), w.conn.WriteMessage(websocket.BinaryMessage, append([]byte{w.code}, p...))
}
