package peers

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"strings"
	"sync"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

const (
	// maxHead bounds the status line and the headers of an answer.
	maxHead = 16 << 10
	// maxBuffered bounds a body that the transport reads itself. The largest has 256 results with their confirmations.
	maxBuffered = 16 << 20
)

var errTooManyStreams = fmt.Errorf("%d event streams or waiting requests are open to it", maxWaits)

// notSent marks the error of a request that has not left, which the outbox recognises by the operation "dial".
func notSent(err error) error { return &net.OpError{Op: "dial", Net: "libp2p", Err: err} }

// RoundTrip implements [http.RoundTripper]. It sends a request to the node that its URL names.
func (p *Peers) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())

	body, err := buffer(&r.Body)
	if err != nil {
		return nil, notSent(err)
	}

	n := p.node("http://" + r.URL.Host)
	if n == nil {
		return nil, notSent(errors.New("it is not one of the network's peers"))
	}

	release, err := n.reserve(r)
	if err != nil {
		return nil, notSent(err)
	}

	s, err := n.open(r.Context(), p.api)
	if err != nil {
		release()

		return nil, notSent(err)
	}

	answer, err := exchange(s, r, release)
	n.noteExchange(err)

	switch {
	case r.Method == http.MethodPost && r.URL.Path == "/api/intents":
		err = p.afterSubmission(n, decodeIntents(body, p.net), answer, err)
	case err != nil:
	case r.URL.Path == "/api/network":
		err = p.learnFrom(n, answer)
	case p.holders.isBehind(n, answer):
		err = errors.Join(errNotYetSpread, answer.Body.Close())
	}

	if err != nil {
		return nil, cmp.Or(r.Context().Err(), err)
	}

	return usable(answer)
}

// afterSubmission gossips the intents that a node has taken. If the answer is lost, it gossips all and returns why.
//
// A refused intent must never be gossiped, because its caller may have given it up.
func (p *Peers) afterSubmission(n *node, list []*intent.Signed, answer *http.Response, lost error) error {
	var results []byte
	if lost == nil {
		results, lost = buffer(&answer.Body)
	}

	if lost != nil {
		p.gossip.spread(n, list, 0)

		return lost
	}

	pending := taken(list, results)
	p.holders.add(n, p.net, pending)
	p.gossip.spread(n, pending, takenDelay)

	return nil
}

func (p *Peers) learnFrom(n *node, answer *http.Response) error {
	told, err := buffer(&answer.Body)
	if err != nil {
		return err
	}

	p.book.learn(n.info.ID, told)

	return nil
}

// reserve takes one of the node's request slots. If too many requests wait already, it removes the parameter with
// which r would wait too: the client then polls.
func (n *node) reserve(r *http.Request) (release func(), err error) {
	var waits int64

	query := r.URL.Query()
	isStream := strings.HasSuffix(r.URL.Path, "/events")

	switch {
	case !isStream && !query.Has("wait"):
	case n.waits.TryAcquire(1):
		waits = 1
	case isStream:
		return nil, errTooManyStreams
	default:
		query.Del("wait")
		r.URL.RawQuery = query.Encode()
	}

	if err := n.requests.Acquire(r.Context(), 1); err != nil {
		n.waits.Release(waits)

		return nil, err
	}

	return func() {
		n.requests.Release(1)
		n.waits.Release(waits)
	}, nil
}

// exchange writes a request and reads the head of its answer. It closes the stream and calls release after an error,
// or when the answer's body is closed.
func exchange(s *stream, r *http.Request, release func()) (*http.Response, error) {
	end := sync.OnceFunc(func() {
		s.end()
		release()
	})

	if err := r.Write(s); err != nil {
		end()

		return nil, err
	}

	in := &io.LimitedReader{R: s, N: maxHead}

	answer, err := http.ReadResponse(bufio.NewReader(in), r)
	if err != nil {
		end()

		return nil, err
	}

	in.N = math.MaxInt64 // The client bounds the body.
	answer.Body = streamBody{Reader: answer.Body, end: end}

	return answer, nil
}

type streamBody struct {
	io.Reader

	end func()
}

func (b streamBody) Close() error {
	b.end()

	return nil
}

// buffer reads and closes a body, and replaces it with a copy.
func buffer(body *io.ReadCloser) ([]byte, error) {
	original := *body
	if original == nil {
		return nil, nil
	}
	defer original.Close()

	b, err := io.ReadAll(http.MaxBytesReader(nil, original, maxBuffered))
	*body = io.NopCloser(bytes.NewReader(b))

	return b, err
}

// usable turns a redirect, or the answer of a node that is not ready, into an error. The client then asks the next
// node, which a user of the peers has no other way to choose.
func usable(answer *http.Response) (*http.Response, error) {
	if answer.StatusCode != http.StatusServiceUnavailable && answer.Header.Get("Location") == "" {
		return answer, nil
	}

	text, err := buffer(&answer.Body)
	if err != nil {
		return nil, err
	}

	var problem client.Problem

	_ = json.Unmarshal(text, &problem) // Without a body, the status is the problem.
	problem.StatusCode = http.StatusServiceUnavailable

	return nil, &problem
}
