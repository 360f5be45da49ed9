package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/internal/duplicates"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

// Bounds on the bodies of submitted intents.
const (
	// MaxBody bounds a body: a list of intent.MaxListLen in JSON, at 4 KiB each, of which the longest canonical one takes less
	// than half. As dag-cbor it is intent.MaxListBytes.
	MaxBody = 1 << 20
	// bodyTime is how long a body may take to arrive: 1 MiB over a slow mobile connection.
	bodyTime = 15 * time.Second
)

const (
	typeJSON = "application/json"
	typeCBOR = "application/cbor"
)

// parsed is one intent of a body, or the reason why this path does not accept it.
type parsed struct {
	signed *intent.Signed
	id     *intent.ID // of one that is refused and has a text
	err    *intent.Error
}

// parts splits a body into its intents, without parsing them.
func parts(contentType string, body []byte) (list [][]byte, cbor bool, bad *wire.Problem) {
	kind := typeJSON
	if contentType != "" {
		var err error
		if kind, _, err = mime.ParseMediaType(contentType); err != nil {
			kind = contentType
		}
	}

	switch kind {
	case typeCBOR:
		if len(body) > intent.MaxListBytes {
			return nil, true, tooLarge(fmt.Sprintf("the list must not exceed %d bytes", intent.MaxListBytes))
		}
		list, err := intent.SplitList(body)
		return list, true, asBodyProblem(err)
	case typeJSON:
		list, err := splitJSON(body)
		return list, false, asBodyProblem(err)
	}

	p := problem.New(http.StatusBadRequest, problem.CodeBadRequest,
		fmt.Sprintf("%q is not a content type that this path accepts", kind))
	p.Field, p.Remedy = "Content-Type", "Send application/json, or application/cbor for the dag-cbor list."
	return nil, false, p
}

func tooLarge(detail string) *wire.Problem {
	p := problem.New(http.StatusRequestEntityTooLarge, problem.CodeTooLarge, detail)
	p.Remedy = fmt.Sprintf("Submit at most %d intents at a time.", intent.MaxListLen)
	return p
}

// asBodyProblem returns the problem of a body that cannot be read as a whole, nil without an error.
func asBodyProblem(err error) *wire.Problem {
	var e *intent.Error
	switch {
	case err == nil:
		return nil
	case errors.As(err, &e) && e.Code == intent.TooLarge:
		return tooLarge(e.Detail)
	case errors.As(err, &e):
		p := problem.New(http.StatusBadRequest, string(e.Code), e.Detail)
		p.Field = e.Field
		return p
	}
	p := problem.New(http.StatusBadRequest, string(intent.BadEncoding), err.Error())
	p.Remedy = `Send one intent, {"intents":[…]}, or a canonical dag-cbor list as application/cbor.`
	return p
}

var (
	errEmpty  = errors.New("the body has no intents")
	errObject = errors.New("the body is not a JSON object")
	errAfter  = errors.New("something follows the JSON object")
	errWith   = errors.New(`a body with "intents" must have no other member`)
)

// splitJSON splits {"intents":[…]} into its intents. Any other object is a single intent.
func splitJSON(body []byte) ([][]byte, error) {
	dec := json.NewDecoder(bytes.NewReader(body))
	if t, err := dec.Token(); err != nil || t != json.Delim('{') {
		return nil, errObject
	}

	members, lists := 0, 0
	var list json.RawMessage
	for dec.More() {
		name, err := dec.Token()
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errObject, err)
		}

		var value json.RawMessage
		if err := dec.Decode(&value); err != nil {
			return nil, fmt.Errorf("%w: %w", errObject, err)
		}
		members++
		if name == "intents" {
			lists++
			list = value
		}
	}

	if _, err := dec.Token(); err != nil {
		return nil, fmt.Errorf("%w: %w", errObject, err)
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return nil, errAfter
	}

	switch {
	case lists == 0:
		return [][]byte{bytes.TrimSpace(body)}, nil
	case members > 1:
		return nil, errWith
	}

	return splitArray(list)
}

// splitArray splits a JSON array into its elements.
func splitArray(b json.RawMessage) ([][]byte, error) {
	var list []json.RawMessage
	if err := json.Unmarshal(b, &list); err != nil {
		return nil, &intent.Error{Code: intent.BadEncoding, Field: "intents", Detail: "intents is not a list"}
	}
	if len(list) > intent.MaxListLen {
		return nil, &intent.Error{Code: intent.TooLarge, Field: "intents",
			Detail: fmt.Sprintf("the list has %d intents; at most %d are allowed", len(list), intent.MaxListLen)}
	}
	out := make([][]byte, len(list))
	for i, b := range list {
		out[i] = b
	}
	return out, nil
}

// read parses the intents of a body one by one. only is the kind that is accepted, "" for any.
func (s *Server) read(list [][]byte, cbor bool, only intent.Kind) []parsed {
	out := make([]parsed, len(list))
	for i, b := range list {
		p := &out[i]
		var err error
		if cbor {
			p.signed, err = intent.Decode(b)
		} else {
			p.signed, err = intent.ParseJSON(b, s.net)
		}

		switch {
		case err != nil && !errors.As(err, &p.err):
			p.err = &intent.Error{Code: intent.BadEncoding, Detail: err.Error()}
		case err == nil && only != "" && p.signed.Kind != only:
			p.err = &intent.Error{Code: intent.BadEncoding, Field: "kind",
				Detail: fmt.Sprintf("only %s intents are accepted here; /api/intents accepts all kinds", only)}
			if id, err := p.signed.ID(s.net); err == nil {
				p.id = &id
			}
		}
	}

	return out
}

// submit submits the intents of a body and returns the HTTP status and the results.
func (s *Server) submit(
	ctx context.Context, r *http.Request, body []byte, only intent.Kind,
) (int, *wire.Results, error) {
	waits, err := s.waits(WaitIn{r.URL.Query().Get("wait")})
	if err != nil {
		return 0, nil, err
	}

	list, cbor, bad := parts(r.Header.Get("Content-Type"), body)
	if bad != nil {
		return 0, nil, bad
	}
	if len(list) == 0 {
		return 0, nil, asBodyProblem(errEmpty)
	}
	if wait := s.limits.intents(r, len(list)); wait > 0 {
		return 0, nil, limited(wait)
	}

	all := s.read(list, cbor, only)
	verdicts, err := s.admit(ctx, r.Header.Get("Content-Type"), all)
	if err != nil {
		return 0, nil, s.asProblem(err, "")
	}

	status, results := s.answer(all, verdicts)
	s.wishes.markForeign(r.Header.Get("Content-Type"), results.Results)
	if waits {
		s.confirm(ctx, r, all, results.Results)
	}
	return status, results, nil
}

// admit refuses the intents that have a rival, and returns the backend's verdicts on those that are not refused.
func (s *Server) admit(ctx context.Context, contentType string, all []parsed) ([]Verdict, error) {
	turn := s.wishes.rivals.Begin(contentType, paymentsOf(all))
	defer turn.End()

	var good []*intent.Signed
	var indexes []int
	for i, p := range all {
		if warning := turn.Warning(i); warning != "" {
			all[i].err = &intent.Error{Code: intent.Equivocation, Field: duplicates.Field, Detail: warning}
		} else if p.err == nil {
			good = append(good, p.signed)
			indexes = append(indexes, i)
		}
	}

	verdicts, err := s.verdicts(ctx, good)
	if err != nil {
		return nil, err
	}

	for i, v := range verdicts {
		if v.Err == nil && v.State != wire.Dropped {
			turn.Admitted(indexes[i])
		}
	}

	return verdicts, nil
}

// verdicts submits a list to the backend, and returns one verdict per intent.
func (s *Server) verdicts(ctx context.Context, list []*intent.Signed) ([]Verdict, error) {
	if len(list) == 0 {
		return nil, nil
	}

	verdicts, err := s.backend.Submit(ctx, list)
	if err == nil && len(verdicts) != len(list) {
		return nil, fmt.Errorf("%d verdicts on %d intents", len(verdicts), len(list))
	}

	return verdicts, err
}

// answer returns the refusals of this package and the backend's verdicts in the order of the body. The status is 202 if any intent was
// accepted or known, otherwise that of the first error.
func (s *Server) answer(all []parsed, verdicts []Verdict) (int, *wire.Results) {
	status, taken := 0, false
	out := make([]wire.Result, len(all))
	for i, p := range all {
		v := Verdict{ID: p.id, Err: p.err}
		if p.err == nil {
			v, verdicts = verdicts[0], verdicts[1:]
		}
		out[i] = wire.Result{ID: v.ID, State: v.State}
		if v.Waits != nil {
			out[i].Pending = &wire.Why{Code: v.Waits.Code, Detail: v.Waits.Detail, BlockedBy: v.BlockedBy}
		}

		if v.Err == nil {
			taken = true
			continue
		}
		out[i] = wire.Result{ID: v.ID, Code: v.Err.Code, Detail: v.Err.Detail, Field: v.Err.Field, Closing: v.Err.Closing,
			Remedy: remedyOf(v.Err, p.signed)}
		if status == 0 {
			status = s.codes.statusOf(v.Err.Code)
		}
	}

	if taken {
		status = http.StatusAccepted
	}

	return status, &wire.Results{Results: out}
}

// remedyOf returns what a payer can do about a refusal: an entry that the payee lacks can be opened by anyone, and one that is being closed is its
// owner's alone until it is closed.
func remedyOf(err *intent.Error, signed *intent.Signed) string {
	if err.Code != intent.NoEntry || signed == nil || signed.Mint == nil {
		return ""
	}
	if err.Closing && err.Field == "from" {
		return fmt.Sprintf("Keep the entry: paradox wallet cancel %s, or POST /api/vault/drafts with the move cancel.", signed.Mint)
	}
	if err.Field == "shares" && !err.Closing {
		return fmt.Sprintf("Open one for the share's payee: paradox wallet open PAYEE %s, or POST /api/vault/drafts with "+
			"the move open and that payee as owner. %s", signed.Mint, advice.StaysInVault)
	}
	if err.Field != "to" || signed.To == nil {
		return ""
	}

	if err.Closing {
		return fmt.Sprintf("Ask the payee to keep it: paradox wallet cancel %s. Once it is closed, anyone can open "+
			"another: paradox wallet open %s %s. %s", signed.Mint, signed.To, signed.Mint, advice.StaysInVault)
	}
	return fmt.Sprintf("Open one for the payee: paradox wallet open %s %s, or POST /api/vault/drafts with the move "+
		"open and the payee as owner. %s", signed.To, signed.Mint, advice.StaysInVault)
}
