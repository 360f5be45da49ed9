package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// pathStatuses is the route that answers with the statuses of many intents (docs/spec/answers.md).
const pathStatuses = "/api/statuses"

// errNoLists means that no node which has answered serves pathStatuses.
var errNoLists = fmt.Errorf("%w a request for many statuses; upgrade the node, or use another", ErrUnreachable)

// lacksRoute reports whether the HTTP status of an answer says that a node does not serve its path.
func lacksRoute(status int) bool {
	return status == http.StatusNotFound || status == http.StatusMethodNotAllowed || status == http.StatusForbidden
}

// Statuses yields the status or the error of each of some intents, in their order, and needs one request for up to 500.
// As with [Client.Intent], the states are the node's claims. It does not follow an ask that has moved.
//
// A node that cannot answer for many intents at once counts as down, unless there are at most four.
func (c *Client) Statuses(ctx context.Context, ids []intent.ID) iter.Seq2[*IntentStatus, error] {
	return func(yield func(*IntentStatus, error) bool) {
		var queued []*lookup

		for k, id := range ids {
			if len(ids) <= fewWaits {
				if !yield(c.statusAlone(ctx, id, "")) {
					return
				}

				continue
			}

			if len(queued) == 0 {
				queued = c.queue().add(ctx, c, ids[k:min(k+wire.MaxStatuses, len(ids))])
			}

			s, err := queued[0].result(ctx, c)
			if !yield(s, err) {
				return
			}

			// A node cuts a costly list short, so the rest can run out of time in the queue while there is progress.
			if queued = queued[1:]; len(queued) > 0 && !errors.Is(err, errSlow) && queued[0].isLate(ctx) {
				queued = nil
			}
		}
	}
}

// A listAnswer is [wire.Statuses] with its proofs as texts, which their verification parses.
type listAnswer struct {
	Statuses []struct {
		Status        *IntentStatus
		Height, Slice *uint
		Problem       *Problem
	}
	Heights []struct {
		Proof   json.RawMessage
		Settled *Settlement
	}
	Slices []json.RawMessage
}

// A found is what a node says about one intent of a list.
type found struct {
	status *IntentStatus
	err    error
}

// askList sends one request for statuses. The result can be shorter than ids, but is empty only with an error.
func (c *Client) askList(ctx context.Context, ids []intent.ID) ([]found, error) {
	body, _ := json.Marshal(wire.StatusIDs{IDs: ids}) // Every id has a text.
	known := c.knownEpochs()

	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.nodes[0]+omitting(known, pathStatuses),
		bytes.NewReader(body))
	if err != nil {
		return nil, err
	}

	req.Header.Set("Content-Type", "application/json")

	answer, err := answerOf[listAnswer](c, req)
	if err != nil {
		return nil, err
	}

	if n := len(answer.Statuses); n == 0 || n > len(ids) {
		return nil, fmt.Errorf("%s: %w: it has %d statuses for %d ids", c.origin(), ErrNoNode, n, len(ids))
	}

	var list []found

	// Each entry gets a copy of its shared parts, so a small answer could otherwise fill the memory.
	for size := 0; len(list) < len(answer.Statuses) && size < maxAnswer; {
		id := ids[len(list)]

		s, err := answer.expand(len(list), id)
		if err == nil {
			size += s.proofBytes()
			s, err = s.asAnswerAbout(id, known)
		}

		list = append(list, found{status: s, err: err})
	}

	return list, nil
}

// expand returns an entry with its shared parts, as a request for that intent alone would. It verifies nothing.
func (a *listAnswer) expand(k int, id intent.ID) (*IntentStatus, error) {
	entry := a.Statuses[k]
	s := entry.Status

	switch {
	case entry.Problem != nil:
		return nil, entry.Problem.asError()
	case s == nil:
		return nil, fmt.Errorf("%s: %w: its entry has no status", id, ErrUnproven)
	case entry.Height != nil && (*entry.Height >= uint(len(a.Heights)) || s.Accepted == nil),
		entry.Slice != nil && *entry.Slice >= uint(len(a.Slices)):
		return nil, fmt.Errorf("%s: %w: its entry refers to a part that the answer lacks", id, ErrUnproven)
	}

	if entry.Height != nil {
		shared := a.Heights[*entry.Height]
		s.Accepted.Proof = joinObjects(s.Accepted.Proof, shared.Proof)

		if shared.Settled != nil {
			s.Settled = new(*shared.Settled)
		}
	}

	if entry.Slice != nil {
		s.Confirmed = joinObjects(s.Confirmed, a.Slices[*entry.Slice])
	}

	return s, nil
}

// joinObjects returns a JSON object with the fields of two. If either has none, it returns the first as it is, so that
// a verification reports the fault.
func joinObjects(first, second json.RawMessage) json.RawMessage {
	hasFields := func(text []byte) bool { return bytes.HasPrefix(text, []byte("{")) && bytes.ContainsRune(text, '"') }
	if !hasFields(first) || !hasFields(second) {
		return first
	}

	return slices.Concat(first[:len(first)-1], []byte(","), second[1:])
}

func (s *IntentStatus) proofBytes() int {
	if s.Accepted == nil {
		return len(s.Confirmed)
	}

	return len(s.Confirmed) + len(s.Accepted.Proof)
}
