package api

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	pathEvents = "/api/events"
	// maxStreams bounds event streams: each holds a connection and a goroutine for as long as a page is open.
	maxStreams = 256
	// streamShare is the part of the connections that they may hold if descriptors are few: one in streamShare.
	streamShare = 4
	// maxClientStreams bounds those of one address: some tabs of some people behind it.
	maxClientStreams = 16
	// heartbeat keeps proxies from closing a stream that has nothing to say.
	heartbeat = 15 * time.Second
	// streamWrite is how long a client may take to take one event.
	streamWrite = 10 * time.Second
	// retryMillis is the time that a browser waits before it reconnects.
	retryMillis = 2000
)

// stillHere is a comment, which clients skip.
const stillHere = ": still here\n\n"

type eventsIn struct {
	Wallet string `query:"wallet"`
}

// events is GET /api/events.
func (s *Server) events(ctx context.Context, in *eventsIn) (*huma.StreamResponse, error) {
	wallet, err := param.OptionalKey("wallet", in.Wallet)
	if err != nil {
		return nil, err
	}

	leave, err := s.enterStream(ctx)
	if err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(ctx huma.Context) {
		defer leave()
		r, w := humago.Unwrap(ctx)
		s.stream(r.Context(), w, wallet)
	}}, nil
}

// enterStream takes a place among the open event streams. The returned function gives it back.
func (s *Server) enterStream(ctx context.Context) (leave func(), err error) {
	streams := s.longRequests(ctx, &s.streams)
	free, ok := streams.enterAs(s.limits.clientOf(requestOf(ctx)))
	if !ok {
		p := problem.New(http.StatusServiceUnavailable, problem.CodeBusy, fmt.Sprintf("there are too many open "+
			"event streams; the limits are %d per node and %d per address", streams.most, streams.mostEach))
		p.Remedy, p.RetryAfter = "Wait, or ask another node.", heartbeat
		return nil, p
	}

	s.meter.streams.Inc()
	return func() {
		s.meter.streams.Dec()
		free()
	}, nil
}

// An eventWriter sends server-sent events to one client.
type eventWriter struct {
	w   http.ResponseWriter
	out *http.ResponseController
}

// openStream begins an event stream. It returns false if the client has gone.
func openStream(w http.ResponseWriter) (*eventWriter, bool) {
	h := w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("X-Accel-Buffering", "no") // a proxy that gathers would hold events back
	w.WriteHeader(http.StatusOK)

	e := &eventWriter{w, http.NewResponseController(w)}
	if e.out.SetReadDeadline(time.Time{}) != nil { // that of the request would end the stream
		return nil, false
	}
	return e, e.send(fmt.Sprintf("retry: %d\n\n", retryMillis))
}

// send writes a text and reports whether the client took it in time.
func (e *eventWriter) send(text string) bool {
	if e.out.SetWriteDeadline(time.Now().Add(streamWrite)) != nil {
		return false
	}
	if _, err := e.w.Write([]byte(text)); err != nil {
		return false
	}
	return e.out.Flush() == nil
}

// ofWallet returns the event as it concerns a wallet; ok is false if it does not.
func (s *Server) ofWallet(ctx context.Context, e wire.Event, wallet intent.Key) (out wire.Event, ok bool) {
	r, isRound := e.Data.(wire.RoundEvent)
	if !isRound {
		return e, false
	}
	data := wire.WalletEvent{Wallet: wallet, State: r.State, Height: r.Height, Intents: []wire.StatementIntent{}}

	if r.Round != nil {
		list, err := s.backend.Movements(ctx, r.Height, wallet)
		if err != nil {
			s.log.Debug("the movements of a wallet could not be read", "height", r.Height, "err", err)
			return e, false
		}
		if len(list) == 0 {
			return e, false
		}
		data.Intents = list
	}
	return wire.Event{Kind: wire.EventWallet, Data: data}, true
}

// stream writes events until the client leaves, is too slow, or the server stops: all, or those that concern a wallet.
func (s *Server) stream(ctx context.Context, w http.ResponseWriter, wallet *intent.Key) {
	events, end := s.backend.Subscribe()
	defer end()
	out, ok := openStream(w)
	if !ok {
		return
	}

	beat := time.NewTicker(heartbeat)
	defer beat.Stop()

	var seen wire.Window
	for {
		text := stillHere
		select {
		case <-ctx.Done():
			return
		case <-s.closing:
			return
		case <-beat.C:
		case e, ok := <-events:
			if !ok {
				return
			}

			if w, is := e.Data.(WindowEvent); is && wallet != nil {
				e, ok = walletWindow(e.Kind, w, *wallet, &seen)
			} else if wallet != nil {
				e, ok = s.ofWallet(ctx, e, *wallet)
			}
			if !ok || (fromPeer(ctx) && isOperatorEvent(e.Kind)) {
				continue
			}

			b, err := json.Marshal(e.Data)
			if err != nil {
				s.log.Error("an event could not be encoded", "kind", e.Kind, "err", err)
				continue
			}
			text = fmt.Sprintf("event: %s\ndata: %s\n\n", e.Kind, b)
		}

		if !out.send(text) {
			return
		}
	}
}
