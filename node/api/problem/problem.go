// Package problem makes the error answers of the API and the pages (RFC 9457).
package problem

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// The codes of problems, besides those of intents.
const (
	CodeBadRequest   = "bad_request"
	CodeNotFound     = "not_found"
	CodeMethod       = "method_not_allowed"
	CodeTimeout      = "timeout"
	CodeNotReady     = "not_ready"
	CodeBusy         = "busy"
	CodeInternal     = "internal"
	CodeRefused      = "refused"
	CodeNotSettled   = "not_settled"
	CodePruned       = "pruned"
	CodeForbidden    = "forbidden"
	CodeUnauthorized = "unauthorized"
	CodeRateLimited  = string(intent.RateLimited)
	CodeTooLarge     = string(intent.TooLarge)
)

// reasonSearching narrows CodeNotReady. It is not a code, since programs that wait for a node know only that one.
const reasonSearching = "searching"

// retryNotReady is the Retry-After of a node that is starting or catching up.
const retryNotReady = 2 * time.Second

// New returns a problem with an HTTP status, a code and a text for people.
func New(status int, code, detail string) *wire.Problem {
	return &wire.Problem{Type: "about:blank", Title: http.StatusText(status), Status: status, Code: code, Detail: detail}
}

// BadParameter returns the problem of a request with an invalid parameter.
func BadParameter(field, detail, remedy string) *wire.Problem {
	p := New(http.StatusBadRequest, CodeBadRequest, detail)
	p.Field, p.Remedy = field, remedy
	return p
}

// NotFound returns the problem of a request for something that the node does not have.
func NotFound(what string) *wire.Problem {
	return New(http.StatusNotFound, CodeNotFound, what)
}

// Internal returns the problem of a failure whose cause is for the log alone.
func Internal() *wire.Problem {
	return New(http.StatusInternalServerError, CodeInternal, "the node could not answer; its log has the reason")
}

// Write answers a request with a problem.
func Write(w http.ResponseWriter, p *wire.Problem) {
	for k, v := range p.GetHeaders() {
		w.Header()[k] = v
	}
	w.Header().Set("Content-Type", wire.ProblemType)
	w.WriteHeader(p.Status)
	_ = json.NewEncoder(w).Encode(p) // the client has gone if this fails
}

// From turns a backend's error into a problem; what is the detail of a "not found". It logs an
// internal error instead of sending it to the client.
func From(err error, what string, log *slog.Logger) *wire.Problem {
	var p *wire.Problem
	var pruned *wire.PrunedError
	var notKept *wire.NotKeptError
	switch {
	case errors.As(err, &p):
		return p

	case errors.As(err, &pruned):
		p = New(http.StatusNotFound, CodePruned, pruned.Error())
		p.First, p.Archives, p.Missing = pruned.First, pruned.Archives, pruned.Missing
		p.Remedy = "Ask an archive. A receipt that you hold stays valid without any node." +
			wire.ArchivesText(p.Archives)
	case errors.As(err, &notKept):
		p = NotFound(what)
		p.First, p.Archives, p.Missing = notKept.First, notKept.Archives, notKept.Missing
		p.Remedy = fmt.Sprintf("This node keeps heights from %d on. If it may have settled earlier, ask an archive.%s",
			p.First, wire.ArchivesText(p.Archives))

	case errors.Is(err, wire.ErrNotFound):
		p = NotFound(what)
	case errors.Is(err, wire.ErrBeforeRecords):
		p = NotFound(err.Error())
		p.Remedy = "Ask another node; /api/peers lists some."
	case errors.Is(err, wire.ErrNotSettled):
		p = New(http.StatusConflict, CodeNotSettled, err.Error())

		p.Remedy = "Ask again when the round is settled; until then the chain may undo it."
	case errors.Is(err, wire.ErrBadCursor):
		p = BadParameter("after", "after is not a valid cursor", "Leave it out to begin at the first page.")
	case errors.Is(err, wire.ErrRefused):
		p = New(http.StatusUnprocessableEntity, CodeRefused, err.Error())
	case errors.Is(err, wire.ErrNotReady):
		p = notReady(err)
	case errors.Is(err, context.Canceled):
		log.Debug("the client has gone", "err", err)
		p = New(http.StatusServiceUnavailable, CodeNotReady, "the request was cancelled")
		p.RetryAfter = retryNotReady
	default:
		log.Error("a request failed", "err", err)
		p = Internal()
	}

	return p
}

// notReady returns the problem of a wire.ErrNotReady.
func notReady(err error) *wire.Problem {
	p := New(http.StatusServiceUnavailable, CodeNotReady, err.Error())
	p.RetryAfter = retryNotReady
	p.Remedy = "Wait a moment, or ask another node; /health shows what this one is waiting for."

	if errors.Is(err, wire.ErrBusy) {
		p.Reason = wire.ReasonBusy
	}

	if errors.Is(err, wire.ErrSearching) {
		p.Reason = reasonSearching
		p.Remedy = "Ask again. Each request continues the search."
	}

	return p
}
