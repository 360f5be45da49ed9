package akash

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/gorilla/websocket"
)

// Bounds of a stream of logs.
const (
	tokenLife   = time.Hour // a stream ends when its token expires
	maxLogFrame = 1 << 20   // bytes; a line is one frame
)

// ErrStream means that the provider ended the stream of logs, or never began it.
var ErrStream = errors.New("the provider does not give the logs")

// LogOptions are the options of Logs.
type LogOptions struct {
	Follow bool
	Tail   int // past lines
}

// Logs calls each for every line of a lease's containers until the logs end, each fails, or ctx ends. The Console API has no logs:
// the provider streams them to the bearer of a token that the API signs.
func (c *Console) Logs(ctx context.Context, of LeaseID, o LogOptions, each func(service, line string) error) error {
	conn, release, err := c.open(ctx, stream{
		lease: of, scope: "logs", life: tokenLife, refusal: ErrStream,
		query: url.Values{"follow": {strconv.FormatBool(o.Follow)}, "tail": {strconv.Itoa(o.Tail)}},
	})
	if err != nil {
		return err
	}
	defer release()
	conn.SetReadLimit(maxLogFrame)

	for {
		_, frame, err := conn.ReadMessage()
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case websocket.IsCloseError(err, websocket.CloseNormalClosure, websocket.CloseGoingAway):
			return nil
		case websocket.IsCloseError(err, websocket.CloseAbnormalClosure) && !o.Follow:
			return nil // A provider drops the connection after the last line, without a close frame.
		case websocket.IsCloseError(err, websocket.CloseAbnormalClosure):
			return fmt.Errorf("%w any more: the container has ended or the connection broke; run it again", ErrStream)
		case err != nil:
			return fmt.Errorf("%w any more: %s; run it again", ErrStream, printable(err.Error()))
		}

		service, lines := parseLog(frame)
		for _, line := range lines {
			if err := each(service, line); err != nil {
				return err
			}
		}
	}
}

// parseLog parses one frame: an object with name and message, as providers write it, or plain text.
func parseLog(frame []byte) (service string, lines []string) {
	var m struct {
		Name    string  `json:"name"`
		Message *string `json:"message"`
	}
	text := string(frame)
	if json.Unmarshal(frame, &m) == nil && m.Message != nil {
		service, text = printable(m.Name), *m.Message
	}
	for line := range strings.SplitSeq(strings.TrimRight(text, "\r\n"), "\n") {
		lines = append(lines, sanitizeLine(line))
	}
	return service, lines
}

// sanitizeLine makes a line safe for a terminal without shortening it.
func sanitizeLine(s string) string {
	return strings.Map(func(r rune) rune {
		if r != '\t' && (unicode.IsControl(r) || unicode.In(r, unicode.Cf)) {
			return -1
		}
		return r
	}, strings.ToValidUTF8(s, "?"))
}
