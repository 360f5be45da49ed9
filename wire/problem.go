package wire

import (
	"errors"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"time"
)

// A Problem is an error as RFC 9457 has it, with a stable code and what to do about it.
type Problem struct {
	Type       string        `json:"type"`
	Title      string        `json:"title"`
	Status     int           `json:"status"`
	Code       string        `json:"code"`
	Reason     string        `json:"reason,omitempty"`
	Detail     string        `json:"detail"`
	Field      string        `json:"field,omitempty"`
	Remedy     string        `json:"remedy,omitempty"`
	First      uint64        `json:"first,omitempty"`
	Archives   []string      `json:"archives,omitempty"`
	Missing    []Gap         `json:"missing,omitempty"`
	RetryAfter time.Duration `json:"-"`
}

// ProblemType is the media type of a Problem.
const ProblemType = "application/problem+json"

// Error returns the detail.
func (p *Problem) Error() string { return p.Detail }

// GetStatus implements huma.StatusError.
func (p *Problem) GetStatus() int { return p.Status }

// GetHeaders implements huma.HeadersError.
func (p *Problem) GetHeaders() http.Header {
	h := http.Header{}
	if p.RetryAfter > 0 {
		h.Set("Retry-After", strconv.Itoa(int(math.Ceil(p.RetryAfter.Seconds()))))
	}
	return h
}

// ContentType implements huma.ContentTypeFilter.
func (p *Problem) ContentType(string) string { return ProblemType }

// The errors of a node's backend. The server answers each with a Problem.
var (
	// ErrNotFound means that this node has no such thing.
	ErrNotFound = errors.New("this node does not know it")
	// ErrBeforeRecords means that the height was settled before this node started to keep such records.
	ErrBeforeRecords = errors.New("this node keeps no statements of heights before")
	// ErrNotSettled means that the height is decided, and the chain may still undo it.
	ErrNotSettled = errors.New("it is decided but not yet settled")
	// ErrRefused means that the submitted data is not acceptable, now or later.
	ErrRefused = errors.New("it is not acceptable")
	// ErrNotReady means that the node cannot check or answer now, but can later.
	ErrNotReady = errors.New("the node is not ready")
	// ErrSearching is the ErrNotReady of a node that is searching the vault for an entry. The next request continues.
	ErrSearching = fmt.Errorf("%w", ErrNotReady)
	// ErrBusy is the ErrNotReady of a read that has waited too long behind those of others. It can be repeated at once.
	ErrBusy = fmt.Errorf("%w: it is busy with other long reads", ErrNotReady)
	// ErrBadCursor means that `after` is not the `next` of any page.
	ErrBadCursor = errors.New("the cursor is not valid")
)

// ReasonBusy is the reason of the problem that reports ErrBusy.
const ReasonBusy = "busy"

// ErrBadValue means that an operator's call names an impossible value; its text has the reason.
var ErrBadValue = errors.New("the value is not valid")

// A PrunedError means that a height is settled and this node does not keep it. Archives have it.
type PrunedError struct {
	Height, First uint64
	Archives      []string // the addresses of their HTTP APIs, as far as this node knows
	Missing       []Gap    // Missing has all heights that the node lacks; First follows the last of them.
}

func (e *PrunedError) Error() string {
	return fmt.Sprintf("this node keeps heights from %d on, and no longer height %d", e.First, e.Height)
}

// A NotKeptError is the ErrNotFound of a node that lacks old heights. It cannot tell an intent of
// those heights from one that never existed.
type NotKeptError struct {
	First    uint64   // the first height that it keeps
	Archives []string // as in PrunedError
	Missing  []Gap    // Missing has all heights that it lacks.
}

func (e *NotKeptError) Error() string {
	return fmt.Sprintf("%v, and keeps heights from %d on", ErrNotFound, e.First)
}

// Unwrap returns ErrNotFound.
func (e *NotKeptError) Unwrap() error { return ErrNotFound }
