package p2p

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
)

// Protocol describes a request and its response on one stream, with bounds. The zero value of a bound means its default.
type Protocol struct {
	Name        string        // such as "sync/1" for the libp2p protocol Prefix/sync/1
	MaxRequest  int           // bytes
	MaxResponse int           // bytes
	Timeout     time.Duration // of the whole exchange, on either side
	PerPeer     int           // requests of one peer that are served at once; further ones get ErrBusy
}

const (
	defaultMaxRequest  = 64 << 10
	defaultMaxResponse = 1 << 20
	defaultTimeout     = 10 * time.Second
	defaultPerPeer     = 4   // enough to hide latency, too few to hold the node
	maxServing         = 128 // requests that strangers share: each may hold a response in memory
	maxErrorText       = 512 // bytes of a refusal's text
)

func (p Protocol) withDefaults() Protocol {
	if p.MaxRequest == 0 {
		p.MaxRequest = defaultMaxRequest
	}
	if p.MaxResponse == 0 {
		p.MaxResponse = defaultMaxResponse
	}
	if p.Timeout == 0 {
		p.Timeout = defaultTimeout
	}
	if p.PerPeer == 0 {
		p.PerPeer = defaultPerPeer
	}
	return p
}

// Refusal is an error whose text is sent to the peer. Of any other error the peer learns only that there was one.
type Refusal struct{ Text string }

func (r *Refusal) Error() string { return r.Text }

// ErrBusy means that the peer serves too many requests at present.
var ErrBusy = errors.New("the peer is busy")

// ErrUndecodable is returned by a Handler for a request that it cannot decode. The peer is refused with a text that names the versions and the
// release of this node, since the request may be of a later one.
var ErrUndecodable = errors.New("the request does not decode")

// ErrRemote means that serving the request failed at the peer.
var ErrRemote = errors.New("the peer failed to answer")

const (
	statusOK byte = iota
	statusRefused
	statusFailed
	statusBusy
)

// Handler serves one request. The context ends with the protocol's timeout and when the host closes.
type Handler func(ctx context.Context, from peer.ID, request []byte) ([]byte, error)

func (h *Host) protocolID(name string) protocol.ID { return protocol.ID(h.cfg.Prefix + "/" + name) }

// Handle registers the handler of a protocol.
func (h *Host) Handle(p Protocol, fn Handler) {
	p = p.withDefaults()
	h.host.SetStreamHandler(h.protocolID(p.Name), func(s network.Stream) {
		if err := h.serve(s, p, fn); err != nil {
			h.log.Debug("cannot serve a request", "protocol", p.Name, "peer", s.Conn().RemotePeer(), "error", err)
			_ = s.Reset() // if it fails the stream has ended anyway
			return
		}
		_ = s.Close()
	})
}

func (h *Host) serve(s network.Stream, p Protocol, fn Handler) error {
	from := s.Conn().RemotePeer()
	defer context.AfterFunc(h.ctx, func() { _ = s.Reset() })()
	if err := s.SetDeadline(now().Add(p.Timeout)); err != nil {
		return fmt.Errorf("set the deadline: %w", err)
	}

	leave, err := h.requests.acquire(from, p)
	if errors.Is(err, ErrBusy) {
		return answer(s, statusBusy, nil, maxErrorText)
	}
	if err != nil {
		return err
	}
	defer leave()
	request, err := readFrame(bufio.NewReader(s), p.MaxRequest)
	if err != nil {
		return fmt.Errorf("read the request: %w", err)
	}
	if !h.rates.allow(from, h.chargedAddress(from, ipOf(s.Conn().RemoteMultiaddr())), len(request), 1) {
		return answer(s, statusBusy, nil, maxErrorText)
	}

	ctx, cancel := context.WithTimeout(h.ctx, p.Timeout)
	defer cancel()
	response, err := fn(ctx, from, request)
	if err == nil && len(response) > p.MaxResponse {
		err = fmt.Errorf("a response of %d bytes: %w", len(response), ErrTooLarge)
	}
	if errors.Is(err, ErrUndecodable) {
		err = &Refusal{fmt.Sprintf("%v here; this is %q, which speaks protocol %s", ErrUndecodable, h.cfg.Agent, h.cfg.Versions)}
	}

	var refusal *Refusal
	switch {
	case errors.As(err, &refusal):
		return answer(s, statusRefused, []byte(refusal.Text[:min(len(refusal.Text), maxErrorText)]), maxErrorText)
	case err != nil: // An error would reset the stream, and that can overtake the answer.
		h.log.Debug("cannot serve a request", "protocol", p.Name, "peer", from, "error", err)
		return answer(s, statusFailed, nil, maxErrorText)
	}

	return answer(s, statusOK, response, p.MaxResponse)
}

func answer(s network.Stream, status byte, data []byte, limit int) error {
	if _, err := s.Write([]byte{status}); err != nil {
		return fmt.Errorf("write the status: %w", err)
	}
	if err := writeFrame(s, data, limit); err != nil {
		return fmt.Errorf("write the response: %w", err)
	}
	return s.CloseWrite()
}

// Request sends a request to one peer and returns the response. It dials if needed. Errors: *Refusal with the peer's text,
// ErrBusy, ErrRemote, ErrTooLarge, ErrBadFrame, the context's, or libp2p's if the peer cannot be reached or does not support the
// protocol.
func (h *Host) Request(ctx context.Context, to peer.ID, p Protocol, request []byte) ([]byte, error) {
	p = p.withDefaults()
	if h.ctx.Err() != nil {
		return nil, fmt.Errorf("ask %s for %s: %w", to, p.Name, ErrClosed)
	}

	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	stop := context.AfterFunc(h.ctx, cancel)
	defer stop()
	s, err := h.host.NewStream(ctx, to, h.protocolID(p.Name))
	if err != nil {
		return nil, fmt.Errorf("ask %s for %s: %w", to, p.Name, h.explainUnsupported(to, err))
	}

	end := context.AfterFunc(ctx, func() { _ = s.Reset() })
	defer end()
	response, err := exchange(s, p, request)
	if err != nil {
		_ = s.Reset()
		if ctx.Err() != nil {
			err = ctx.Err()
		}

		return nil, fmt.Errorf("ask %s for %s: %w", to, p.Name, err)
	}

	_ = s.Close()
	return response, nil
}

func exchange(s network.Stream, p Protocol, request []byte) ([]byte, error) {
	if err := writeFrame(s, request, p.MaxRequest); err != nil {
		return nil, err
	}
	if err := s.CloseWrite(); err != nil {
		return nil, err
	}
	return readResponse(bufio.NewReader(s), p)
}

func readResponse(r *bufio.Reader, p Protocol) ([]byte, error) {
	status, err := r.ReadByte()
	if err != nil {
		return nil, fmt.Errorf("%w: no status: %w", ErrBadFrame, err)
	}

	limit := maxErrorText
	if status == statusOK {
		limit = p.MaxResponse
	}

	data, err := readFrame(r, limit)
	if err != nil {
		return nil, err
	}

	switch status {
	case statusOK:
		return data, nil
	case statusRefused:
		return nil, &Refusal{string(data)}
	case statusFailed:
		return nil, ErrRemote
	case statusBusy:
		return nil, ErrBusy
	}

	return nil, fmt.Errorf("%w: status %d", ErrBadFrame, status)
}

// requestSlots counts the requests being served, and lets Close wait for them. Strangers can hold their slots by saying
// nothing, so the requests of members, and the first of every other peer, do not count against maxServing.
type requestSlots struct {
	member func(peer.ID) bool

	mu      sync.Mutex
	closed  bool
	shared  int              // shared counts the requests that maxServing bounds.
	first   map[peer.ID]bool // first has the strangers that use their own slot.
	perPeer map[requestSlotKey]int
	all     sync.WaitGroup
}

type requestSlotKey struct {
	peer peer.ID
	name string
}

func newRequestSlots(member func(peer.ID) bool) *requestSlots {
	return &requestSlots{member: member, first: map[peer.ID]bool{}, perPeer: map[requestSlotKey]int{}}
}

func (v *requestSlots) acquire(from peer.ID, p Protocol) (leave func(), err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	key := requestSlotKey{from, p.Name}
	switch {
	case v.closed:
		return nil, ErrClosed
	case v.perPeer[key] >= p.PerPeer:
		return nil, ErrBusy
	}

	release, ok := v.take(from)
	if !ok {
		return nil, ErrBusy
	}
	v.perPeer[key]++
	v.all.Add(1)

	return func() {
		v.mu.Lock()
		defer v.mu.Unlock()
		release()
		if v.perPeer[key]--; v.perPeer[key] == 0 {
			delete(v.perPeer, key)
		}

		v.all.Done()
	}, nil
}

// take takes the slot of a peer, or else a shared one. It and release are called with mu held.
func (v *requestSlots) take(from peer.ID) (release func(), ok bool) {
	switch {
	case v.member(from):
		return func() {}, true
	case !v.first[from]:
		v.first[from] = true
		return func() { delete(v.first, from) }, true
	case v.shared < maxServing:
		v.shared++
		return func() { v.shared-- }, true
	}
	return nil, false
}

func (v *requestSlots) close() {
	v.mu.Lock()
	v.closed = true
	v.mu.Unlock()
	v.all.Wait()
}
