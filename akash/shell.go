package akash

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// The first byte of a shell's frame names its stream (provider, gateway/rest/constants.go).
const (
	frameStdout = 100 + iota
	frameStderr
	frameResult
	frameFailure
	frameStdin
)

// Bounds of a shell.
const (
	shellTokenLife = 5 * time.Minute // The provider checks the token only when the shell opens.
	shellSilence   = 2 * time.Minute // A provider pings every ten seconds.
	shellChunk     = 32 << 10        // bytes of input in a frame
	maxShellFrame  = 1 << 20
	maxStderr      = 8 << 10 // bytes of a command's messages that are kept
)

// ErrShell means that the provider has not run a command to its end.
var ErrShell = errors.New("the provider's shell failed")

// errNotRun means that a shell has reported success without any output. A provider does that if the lease has ended or
// its cluster does not answer (provider: leaseShellHandler in gateway/rest/router.go). Every command that is sent to a
// container prints something when it succeeds.
var errNotRun = usererr.Advise(
	usererr.Unreachable.Errorf("%w: it has run nothing, because the lease has ended or the provider cannot reach "+
		"the container", ErrShell),
	usererr.Command("check the deployment", "akash", "status"))

// An ExitError reports a command that ran in the node's container and failed.
type ExitError struct {
	Code   int
	Stderr string // Stderr is the end of what the command printed there, safe for a terminal.
}

func (e *ExitError) Error() string {
	text := fmt.Sprintf("the command in the node's container ended with exit code %d: %s", e.Code, e.Stderr)
	if e.IsOlderImage() {
		text += "; the node's image is of an older release than this command, so upgrade it first (docs/akash.md)"
	}

	return text
}

// IsOlderImage reports whether the container does not know a flag that this release has passed to it.
func (e *ExitError) IsOlderImage() bool { return strings.Contains(e.Stderr, "unknown flag") }

// shell runs a command in a lease's container. The provider never passes on the end of the input, so
// the command must know by itself when it has read enough. Keys and their passphrase go through here,
// so the provider has to prove its identity.
func (c *Console) shell(
	ctx context.Context, of LeaseID, service string, command []string, in io.Reader, out, notes io.Writer,
) error {
	query := url.Values{"service": {service}, "podIndex": {"0"}, "tty": {"0"}, "stdin": {"1"}}
	for i, word := range command {
		query.Set("cmd"+strconv.Itoa(i), word)
	}

	conn, release, err := c.open(ctx, stream{
		lease: of, scope: "shell", service: service, query: query, life: shellTokenLife, refusal: ErrShell,
	})
	if err != nil {
		return err
	}

	sent, pings := make(chan error, 1), make(chan string, 1)
	var answering sync.WaitGroup
	answering.Go(func() { answerPings(conn, pings) })
	go func() { sent <- sendInput(conn, in) }()

	err = receiveOutput(conn, out, notes, pings)
	release()
	close(pings)
	answering.Wait()

	switch unread := <-sent; {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case unread != nil:
		return unread
	}

	return err
}

// answerPings answers until pings is closed. The library's own handler waits only a second, and then drops
// the pong or breaks the connection, which happens whenever an upload fills the line.
func answerPings(conn *websocket.Conn, pings <-chan string) {
	for data := range pings {
		// The receiving side reports a broken connection.
		_ = conn.WriteControl(websocket.PongMessage, []byte(data), time.Now().Add(shellSilence))
	}
}

// sendFrame sends a pong and a frame of input. The provider stops reading 15 s after the last pong, and the
// answer to a ping may wait longer than that behind the input that is already on its way (provider:
// gateway/rest/router_shell.go). RFC 6455 permits pongs without a ping.
func sendFrame(conn *websocket.Conn, frame []byte) error {
	if err := conn.WriteMessage(websocket.PongMessage, nil); err != nil {
		return err
	}

	return conn.WriteMessage(websocket.BinaryMessage, frame)
}

// sendInput copies in to the command. It returns only errors of reading: a command may end before it
// has taken all its input, and a broken connection is reported by the receiving side.
func sendInput(conn *websocket.Conn, in io.Reader) error {
	frame := make([]byte, 1+shellChunk)
	frame[0] = frameStdin
	for {
		n, err := in.Read(frame[1:])
		if n > 0 && sendFrame(conn, frame[:1+n]) != nil || errors.Is(err, io.EOF) {
			return nil //nolint:nilerr // the receiving side reports a broken connection
		}
		if err != nil {
			return errors.Join(fmt.Errorf("reading the command's input: %w", err), conn.Close())
		}
	}
}

// receiveOutput copies the command's output until its result arrives. Output without a result may be
// incomplete, and is an error. notes gets the end of its standard error.
func receiveOutput(conn *websocket.Conn, out, notes io.Writer, pings chan<- string) error {
	conn.SetReadLimit(maxShellFrame)
	alive := func() error { return conn.SetReadDeadline(time.Now().Add(shellSilence)) }
	conn.SetPingHandler(func(data string) error {
		select {
		case pings <- data:
		default: // A pong is about to be sent.
		}

		return alive()
	})

	var stderr []byte
	printed := false
	for {
		err := alive()
		var frame []byte
		if err == nil {
			_, frame, err = conn.ReadMessage()
		}

		switch {
		case err != nil:
			return fmt.Errorf("%w: it ended before the command: %s", ErrShell, printable(err.Error()))
		case len(frame) == 0:
		case frame[0] == frameStdout:
			printed = printed || len(frame) > 1
			if _, err := out.Write(frame[1:]); err != nil {
				return fmt.Errorf("keeping the command's output: %w", err)
			}

		case frame[0] == frameStderr:
			stderr = append(stderr, frame[1:]...)
			stderr = stderr[max(len(stderr)-maxStderr, 0):]
		case frame[0] == frameResult:
			_, _ = notes.Write(stderr) // The result matters more.
			return parseResult(frame[1:], stderr, printed || len(stderr) > 0)
		case frame[0] == frameFailure:
			return fmt.Errorf("%w, and the provider does not say why", ErrShell)
		}
	}
}

// parseResult returns the error that a shell's last frame reports, if any. printed is set if the command has
// written to either of its outputs.
func parseResult(frame, stderr []byte, printed bool) error {
	var result struct {
		Code    *int   `json:"exit_code"`
		Message string `json:"message"`
	}

	switch {
	case json.Unmarshal(frame, &result) != nil || result.Code == nil:
		return fmt.Errorf("%w: its result is unreadable", ErrShell)
	case result.Message != "":
		return usererr.Advise(fmt.Errorf("%w: %s", ErrShell, printable(result.Message)),
			usererr.Command("it needs a running container, so check the deployment", "akash", "status"))
	case *result.Code != 0:
		text := strings.ReplaceAll(strings.TrimSpace(string(stderr)), "\n", " ")
		return &ExitError{Code: *result.Code, Stderr: sanitizeLine(text)}
	case !printed:
		return errNotRun
	}

	return nil
}
