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
	"github.com/phantom-paradox/paradox/wire"
)

// The way of an intent from the pool to its end: what is done, what comes next, and the numbers that explain a wait. A status has it, and a stream
// of its own sends each change.

// watchEvery is how often a followed intent is polled when no event signals a change. Members are asked as often.
const watchEvery = time.Second

// registerProgress registers the status of an intent and its stream.
func (s *Server) registerProgress(o operations) {
	type statusIn struct {
		IDIn
		WaitIn
		EpochsIn
		Members string `query:"members"`
	}

	get(o, "/api/intents/{id}", "getIntent", "intents", unseen,
		func(ctx context.Context, in *statusIn) (*wire.IntentStatus, error) {
			id, err := param.ID(in.ID)
			if err != nil {
				return nil, err
			}
			if err := param.OneOf("members", in.Members, "true", "false"); err != nil {
				return nil, err
			}
			waits, err := s.waits(in.WaitIn)
			if err != nil {
				return nil, err
			}
			known, err := in.known()
			if err != nil {
				return nil, err
			}

			if waits {
				s.awaitConfirmed(ctx, requestOf(ctx), id)
			}
			status, err := s.intentStatus(ctx, id, in.Members == "true")
			return known.abridgeStatus(status), err
		})

	op := o.operation(http.MethodGet, "/api/intents/{id}/events", "followIntent", "intents")
	op.Responses["200"] = &huma.Response{Description: "A stream", Content: map[string]*huma.MediaType{"text/event-stream": {}}}
	huma.Register(o.api, op, s.follow)
}

// unseen is the not-found message of an intent.
const unseen = "this node has not seen that intent"

// intentStatus returns the status of an intent, with the members that hold it while it is pending, if that is wanted.
func (s *Server) intentStatus(ctx context.Context, id intent.ID, members bool) (*wire.IntentStatus, error) {
	status, err := s.backend.Intent(ctx, id)
	if err == nil && members && status.State == wire.Pending && status.Confirmed == nil && status.Progress != nil {
		status.Progress.Members = s.backend.Holders(ctx, id)
	}
	return status, err
}

type followIn struct {
	IDIn
	EpochsIn
}

// follow is GET /api/intents/{id}/events.
func (s *Server) follow(ctx context.Context, in *followIn) (*huma.StreamResponse, error) {
	id, err := param.ID(in.ID)
	if err != nil {
		return nil, err
	}
	known, err := in.known()
	if err != nil {
		return nil, err
	}
	status, err := s.intentStatus(ctx, id, true)
	if err != nil {
		return nil, s.asProblem(err, unseen)
	}

	leave, err := s.enterStream(ctx)
	if err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(ctx huma.Context) {
		defer leave()
		r, w := humago.Unwrap(ctx)
		s.streamStatus(r.Context(), w, id, status, known)
	}}, nil
}

// streamStatus sends the status, and each one that differs from the one before, until the intent has ended.
func (s *Server) streamStatus(
	ctx context.Context, w http.ResponseWriter, id intent.ID, status *wire.IntentStatus, known knownEpochs,
) {
	events, end := s.backend.Subscribe()
	defer end()
	out, ok := openStream(w)
	if !ok {
		return
	}

	poll := time.NewTicker(watchEvery)
	defer poll.Stop()
	beat := time.NewTicker(heartbeat)
	defer beat.Stop()

	last := ""
	for {
		b, err := json.Marshal(known.abridgeStatus(status))
		if err != nil {
			s.log.Error("the status of an intent could not be encoded", "id", id, "err", err)
			return
		}

		if text := string(b); text != last {
			last = text
			if !out.send(fmt.Sprintf("event: status\ndata: %s\n\n", text)) {
				return
			}
		}
		if status.State == wire.Settled || status.State == wire.Dropped {
			return
		}

		if !s.newlyConfirmed(status) && !s.awaitChange(ctx, out, status, events, poll.C, beat.C) {
			return
		}
		if status, err = s.intentStatus(ctx, id, true); err != nil {
			return // the client connects again, and gets the problem as an answer
		}
	}
}

// awaitChange waits until the status may have changed: the intent was confirmed, a height was decided,
// settled, undone or voided, or some time has passed. It returns false at the end of the stream.
func (s *Server) awaitChange(
	ctx context.Context, out *eventWriter, status *wire.IntentStatus, events <-chan wire.Event,
	poll, beat <-chan time.Time,
) bool {
	for {
		select {
		case <-ctx.Done():
			return false
		case <-s.closing:
			return false
		case <-poll:
			return true
		case <-beat:
			if !out.send(stillHere) {
				return false
			}

		case e, ok := <-events:
			if !ok {
				return false
			}
			if e.Kind == wire.EventRound || e.Kind == wire.EventSettled || e.Kind == wire.EventVoided ||
				s.newlyConfirmed(status) {
				return true
			}
		}
	}
}
