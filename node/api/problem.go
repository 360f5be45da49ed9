package api

import (
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/internal/problem"
)

// asProblem turns a backend's error into a problem; what is the detail of a "not found".
func (s *Server) asProblem(err error, what string) *Problem { return problem.From(err, what, s.log) }

// reword turns the framework's own errors into problems.
func reword(_ huma.Context, _ string, v any) (any, error) {
	m, ok := v.(*huma.ErrorModel)
	if !ok {
		return v, nil
	}

	code := problem.CodeBadRequest
	switch m.Status {
	case http.StatusRequestEntityTooLarge: // only for submitted intents: other paths return it themselves
		p := problem.New(m.Status, problem.CodeTooLarge, fmt.Sprintf("a body has at most %d bytes", MaxBody))
		p.Remedy = fmt.Sprintf("Submit fewer at a time: at most %d intents, and as a dag-cbor list at most %d bytes.", intent.MaxListLen, intent.MaxListBytes)
		return p, nil
	case http.StatusRequestTimeout:
		code = problem.CodeTimeout
	case http.StatusInternalServerError:
		code = problem.CodeInternal
	}

	p := problem.New(m.Status, code, m.Detail)
	for _, e := range m.Errors {
		p.Detail += "; " + e.Message
		p.Field = e.Location
	}

	return p, nil
}

// statusOf returns the HTTP status of a request whose first error is a refused intent with this code.
func statusOf(c intent.Code) int {
	switch c {
	case intent.BadEncoding:
		return http.StatusBadRequest
	case intent.TooLarge:
		return http.StatusRequestEntityTooLarge
	case intent.RateLimited, intent.PoolFull:
		return http.StatusTooManyRequests
	case intent.NonceUsed, intent.Equivocation, intent.SessionExists, intent.ItemExists, intent.AskTaken, intent.Pruned:
		return http.StatusConflict
	default:
		return http.StatusUnprocessableEntity
	}
}
