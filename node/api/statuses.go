package api

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/overload"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// maxIDsBody bounds a request for statuses in bytes. It is twice what the longest list needs.
	maxIDsBody = 64 << 10
	// fullStatuses is the size in bytes at which an answer ends. The longest list of payments has about half of it.
	fullStatuses = 2 << 20
)

type statusesIn struct {
	EpochsIn

	RawBody []byte `contentType:"application/json"`
}

// registerStatuses registers the path that answers with the statuses of many intents.
func (s *Server) registerStatuses(o operations) {
	schemas := o.api.OpenAPI().Components.Schemas
	content := func(t reflect.Type) map[string]*huma.MediaType {
		return map[string]*huma.MediaType{typeJSON: {Schema: schemas.Schema(t, true, t.Name())}}
	}

	op := o.operation(http.MethodPost, "/api/statuses", "getStatuses", "intents")
	op.MaxBodyBytes = MaxBody + 1 // parseIDs refuses a long body, in words that fit this path.
	op.Responses["200"] = &huma.Response{Description: "The statuses", Content: content(reflect.TypeFor[wire.Statuses]())}
	huma.Register(o.api, op, s.statuses)

	o.api.OpenAPI().Paths[op.Path].Post.RequestBody = &huma.RequestBody{
		Required: true, Content: content(reflect.TypeFor[wire.StatusIDs]()),
	}
}

// statuses is POST /api/statuses.
func (s *Server) statuses(ctx context.Context, in *statusesIn) (*huma.StreamResponse, error) {
	known, err := in.known()
	if err != nil {
		return nil, err
	}

	ids, err := parseIDs(in.RawBody)
	if err != nil {
		return nil, err
	}

	// The guard has taken the first token.
	if wait := s.limits.requests(requestOf(ctx), wire.StatusRequests(len(ids))-1); wait > 0 {
		return nil, limited(wait)
	}

	list := statusList{places: map[sharedKey]int{}}

	for status, err := range s.backend.Intents(ctx, ids) {
		var failure *wire.Problem
		if err != nil {
			failure = s.asProblem(err, unseen)
		}

		if err := list.add(known.abridgeStatus(status), failure); err != nil {
			return nil, s.asProblem(err, "")
		}

		// A fault of the node would otherwise be logged once for each id.
		if list.size >= fullStatuses || (failure != nil && failure.Status >= http.StatusInternalServerError) {
			break
		}
	}

	overload.Hold(ctx, list.size)

	return &huma.StreamResponse{Body: list.send}, nil
}

// parseIDs returns the ids of a request for statuses.
func parseIDs(body []byte) ([]intent.ID, error) {
	remedy := fmt.Sprintf(`Send {"ids":[…]} with 1 to %d ids of intents.`, wire.MaxStatuses)

	if len(body) > maxIDsBody {
		p := tooLarge(fmt.Sprintf("the body must not exceed %d bytes", maxIDsBody))
		p.Remedy = remedy

		return nil, p
	}

	var request wire.StatusIDs
	if json.Unmarshal(body, &request) != nil {
		return nil, problem.BadParameter("ids", "the body is not a JSON object with a list of valid ids", remedy)
	}

	if n := len(request.IDs); n == 0 || n > wire.MaxStatuses {
		return nil, problem.BadParameter("ids", fmt.Sprintf("the list has %d ids", n), remedy)
	}

	return request.IDs, nil
}

// A statusList is a [wire.Statuses] whose parts are encoded as they are added, so that its size is known.
type statusList struct {
	statuses, heights, slices [][]byte
	// places has the index of each shared part in heights or slices.
	places map[sharedKey]int
	size   int
}

// A sharedKey names a shared part. A height can settle, or be decided again, while a list is being read.
type sharedKey struct {
	body      string
	isSettled bool
}

// add appends the entry of a status, or that of a failure if there is one.
func (l *statusList) add(status *wire.IntentStatus, failure *wire.Problem) (err error) {
	if failure != nil {
		return l.encode(&l.statuses, wire.StatusEntry{Problem: failure})
	}

	own, height, slice := status.Split()
	entry := wire.StatusEntry{Status: own}

	if height != nil {
		key := sharedKey{body: string(height.Proof.HeaderBody), isSettled: height.Settled != nil}

		entry.Height, err = l.share(&l.heights, key, height)
		if err != nil {
			return err
		}
	}

	if slice != nil {
		entry.Slice, err = l.share(&l.slices, sharedKey{body: string(slice.SliceBody)}, slice)
		if err != nil {
			return err
		}
	}

	return l.encode(&l.statuses, entry)
}

// share returns the index of a part in a list, to which it adds the part if it is new.
func (l *statusList) share(list *[][]byte, key sharedKey, part any) (*int, error) {
	if place, isKnown := l.places[key]; isKnown {
		return &place, nil
	}

	l.places[key] = len(*list)

	return new(l.places[key]), l.encode(list, part)
}

func (l *statusList) encode(list *[][]byte, part any) error {
	text, err := json.Marshal(part)
	if err != nil {
		return fmt.Errorf("encoding a status: %w", err)
	}

	*list = append(*list, text)
	l.size += len(text)

	return nil
}

// send writes the answer piece by piece, so that it is in memory only once.
func (l *statusList) send(hc huma.Context) {
	hc.SetHeader("Content-Type", typeJSON)
	hc.SetStatus(http.StatusOK)

	out := bufio.NewWriterSize(hc.BodyWriter(), chunkBytes) // It keeps the first error, and then writes nothing.
	write := func(head string, list [][]byte) {
		_, _ = out.WriteString(head)

		for k, text := range list {
			if k > 0 {
				_ = out.WriteByte(',')
			}

			_, _ = out.Write(text)
		}
	}

	write(`{"statuses":[`, l.statuses)
	write(`],"heights":[`, l.heights)
	write(`],"slices":[`, l.slices)
	write("]}\n", nil)

	_ = out.Flush() // The client has gone if this fails.
}
