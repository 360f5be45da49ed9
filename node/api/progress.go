package api

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/phantom-paradox/paradox/intent"
)

// The way of an intent from the pool to its end: what is done, what comes next, and the numbers that explain a wait. A status has it, and a stream
// of its own sends each change.

// A Step is the latest stage that an intent has reached.
type Step string

// The steps of an intent, in order. A dropped intent can have been at any of them but the last two.
const (
	StepHeld     Step = "held"     // in the pool of this node
	StepProposed Step = "proposed" // in a batch that the committee votes on
	StepDecided  Step = "decided"  // in a decided height, which the chain may still undo
	StepOnChain  Step = "on_chain" // applied by the vault, and not finalised yet
	StepFinal    Step = "final"
	StepDropped  Step = "dropped"
)

// An Awaited is the condition that an intent waits for.
type Awaited string

// What an intent waits for.
const (
	NextHeight     Awaited = "height"     // the next batch
	NextFunds      Awaited = "funds"      // a payment to the wallet, or a deposit
	NextBuyer      Awaited = "buyer"      // an ask: a purchase
	NextDecision   Awaited = "decision"   // the votes of the committee
	NextSettlement Awaited = "settlement" // the transactions of its height
	NextFinality   Awaited = "finality"   // of these transactions
)

// Progress is how far an intent has come, and what it waits for.
type Progress struct {
	Step    Step       `json:"step" enum:"held,proposed,decided,on_chain,final,dropped" doc:"the last one that is done"`
	Next    Awaited    `json:"next,omitempty" enum:"height,funds,buyer,decision,settlement,finality" doc:"what it waits for; left out at the end"`
	Height  uint64     `json:"height,omitempty" doc:"that has the intent; of one that is held, the next that can take it"`
	Expires int64      `json:"expires,omitempty" doc:"when it is dropped if no height has taken it"`
	Funds   *Shortfall `json:"funds,omitempty" doc:"of an intent that waits for them, or of the one that it waits behind"`
	Chunks  int        `json:"chunks,omitempty" doc:"chunks of its height's settlement"`
	Applied int        `json:"applied,omitempty" doc:"of them, as last seen"`
	Members *Holders   `json:"members,omitempty" doc:"with members=true, while it is pending; left out where the node asks for too many intents already"`
}

// Shortfall compares the amount that an intent needs with the amount that its wallet can spend.
type Shortfall struct {
	Mint  intent.Key `json:"mint"`
	Needs Decimal    `json:"needs" doc:"the fee included"`
	Has   Decimal    `json:"has"`
}

// Holders counts the members that have an intent.
type Holders struct {
	Held     int `json:"held" doc:"members that have it"`
	Answered int `json:"answered" doc:"members that answered, this node included"`
	Members  int `json:"members" doc:"all"`
}

// watchEvery is how often a followed intent is polled when no event signals a change. Members are asked as often.
const watchEvery = time.Second

// registerProgress registers the status of an intent and its stream.
func (s *Server) registerProgress(o operations) {
	type statusIn struct {
		IDIn
		Members string `query:"members" doc:"true: ask the members whether they have the intent while it is pending, which takes up to a second"`
	}

	get(o, "/api/intents/{id}", "getIntent", "intents", "What became of an intent", unseen,
		func(ctx context.Context, in *statusIn) (*IntentStatus, error) {
			id, err := parseID(in.ID)
			if err != nil {
				return nil, err
			}
			if in.Members != "" && in.Members != "true" && in.Members != "false" {
				return nil, badParameter("members", "members is true or false", "Leave it out for false.")
			}
			return s.intentStatus(ctx, id, in.Members == "true")
		})

	op := o.operation(http.MethodGet, "/api/intents/{id}/events", "followIntent", "intents", "Follow an intent to its end, as server-sent events")
	op.Description = "Events: status (IntentStatus, with members), at once and after each change. The stream ends when the intent is settled or dropped. A client that connects again gets the newest status first."
	op.Responses["200"] = &huma.Response{Description: "A stream", Content: map[string]*huma.MediaType{"text/event-stream": {}}}
	huma.Register(o.api, op, s.follow)
}

// unseen is the not-found message of an intent.
const unseen = "this node never saw that intent"

// intentStatus returns the status of an intent, with the members that hold it while it is pending, if that is wanted.
func (s *Server) intentStatus(ctx context.Context, id intent.ID, members bool) (*IntentStatus, error) {
	status, err := s.backend.Intent(ctx, id)
	if err == nil && members && status.State == Pending && status.Progress != nil {
		status.Progress.Members = s.backend.Holders(ctx, id)
	}
	return status, err
}

// follow is GET /api/intents/{id}/events.
func (s *Server) follow(ctx context.Context, in *IDIn) (*huma.StreamResponse, error) {
	id, err := parseID(in.ID)
	if err != nil {
		return nil, err
	}
	status, err := s.intentStatus(ctx, id, true)
	if err != nil {
		return nil, s.asProblem(err, unseen)
	}

	leave, problem := s.enterStream(ctx)
	if problem != nil {
		return nil, problem
	}
	return &huma.StreamResponse{Body: func(ctx huma.Context) {
		defer leave()
		r, w := humago.Unwrap(ctx)
		s.streamStatus(r.Context(), w, id, status)
	}}, nil
}

// streamStatus sends the status, and each one that differs from the one before, until the intent has ended.
func (s *Server) streamStatus(ctx context.Context, w http.ResponseWriter, id intent.ID, status *IntentStatus) {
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
		b, err := json.Marshal(status)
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
		if status.State == Settled || status.State == Dropped {
			return
		}

		if !s.awaitChange(ctx, out, events, poll.C, beat.C) {
			return
		}
		if status, err = s.intentStatus(ctx, id, true); err != nil {
			return // the client connects again, and gets the problem as an answer
		}
	}
}

// awaitChange waits until the status may have changed: a height was decided, settled or undone, or some time has passed. It returns false at the
// end of the stream.
func (s *Server) awaitChange(ctx context.Context, out *eventWriter, events <-chan Event, poll, beat <-chan time.Time) bool {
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
			if e.Kind == EventRound || e.Kind == EventSettled {
				return true
			}
		}
	}
}

// A step is a part of the progress line of a page; its state is done, now, open or lost.
type step struct{ Text, State string }

// line returns the progress line: signed, held, in height h, decided, on chain, final. It is empty where there is no progress.
func (p *Progress) line() []step {
	if p == nil {
		return nil
	}

	names := []Step{StepHeld, StepProposed, StepDecided, StepOnChain, StepFinal}
	texts := []string{"held", "in a height", "decided", "on chain", "final"}
	if p.Height > 0 {
		texts[1] = fmt.Sprintf("in height %d", p.Height)
	}

	done, next := slices.Index(names, p.Step)+1, "now"
	if p.Step == StepDropped {
		done, next = 1, "lost"
	}
	out := []step{{"signed", "done"}}
	for k, text := range texts {
		state := "open"
		if k < done {
			state = "done"
		} else if k == done {
			state = next
		}
		out = append(out, step{text, state})
	}
	return out
}
