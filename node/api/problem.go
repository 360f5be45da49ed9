package api

import (
	_ "embed"
	"fmt"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/node/api/reference"
	"github.com/phantom-paradox/paradox/wire"
)

// asProblem turns a backend's error into a problem; what is the detail of a "not found".
func (s *Server) asProblem(err error, what string) *wire.Problem {
	return problem.From(err, what, s.log)
}

// reword turns the framework's own errors into problems.
func reword(_ huma.Context, _ string, v any) (any, error) {
	m, ok := v.(*huma.ErrorModel)
	if !ok {
		return v, nil
	}

	code := problem.CodeBadRequest
	switch m.Status {
	case http.StatusRequestEntityTooLarge: // only for submitted intents: other paths return it themselves
		p := problem.New(m.Status, problem.CodeTooLarge, fmt.Sprintf("the body must not exceed %d bytes", MaxBody))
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

// codesYAML is the source of the stable codes.
//
//go:embed codes.yaml
var codesYAML []byte

// codes holds the content of codesYAML.
type codes struct{ Intents, Problems reference.CodeList }

// statusOf returns the HTTP status of a request whose first refusal has a code.
func (c *codes) statusOf(code intent.Code) int {
	for _, row := range c.Intents.Codes {
		if status, err := strconv.Atoi(row.Status); err == nil && row.Code == string(code) {
			return status
		}
	}
	return http.StatusUnprocessableEntity
}
