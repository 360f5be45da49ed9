package api

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/node/api/reference"
)

func TestEveryRouteHasAnExampleThatFitsTheDocument(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	doc, err := json.Marshal(s.OpenAPI())
	if err != nil {
		t.Fatal(err)
	}

	examples := s.examples()
	for path, item := range reference.PathItems(s.OpenAPI()) {
		for _, op := range []*huma.Operation{item.Get, item.Post} {
			if op == nil {
				continue
			}
			e, ok := examples[op.OperationID]
			if !ok {
				t.Errorf("%s %s: got no example, want one from TestAPIExamples in package node", op.Method, path)
				continue
			}
			if s.OpenAPI().Webhooks[path] != nil {
				continue
			}

			method, target, _ := strings.Cut(strings.SplitN(e.Request, "\n", 2)[0], " ")
			if _, got := s.mux.Handler(httptest.NewRequest(method, target, nil)); got != op.Method+" "+path {
				t.Errorf("%s: got a request for %q, want one for %s %s", op.OperationID, got, op.Method, path)
			}
			checkExampleAnswer(t, doc, op, e)
		}
	}
}

// checkExampleAnswer validates an example's answer against the document, if it is JSON.
func checkExampleAnswer(t *testing.T, doc []byte, op *huma.Operation, e reference.Example) {
	t.Helper()
	head, body, _ := strings.Cut(e.Answer, "\n\n")
	if !strings.HasSuffix(head, "Content-Type: "+typeJSON) {
		return
	}

	status, _ := strconv.Atoi(head[:3])
	answer := &http.Response{StatusCode: status, Header: http.Header{"Content-Type": {typeJSON}}}
	checkSchema(t, doc, op.Method, op.Path, answer, []byte(body))
}
