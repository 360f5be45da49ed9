package chain

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"
	"unicode"

	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/failurelog"
)

// Codes of Solana's JSON-RPC errors.
const (
	codeVersion = -32015 // the transaction is of a newer version than was asked for
	codeParams  = -32602 // the endpoint knows no such version or encoding
)

// refusesForm reports whether an error is about the form of a transaction, and not about the endpoint's health: it will be the
// same at the next attempt.
func refusesForm(err error) bool {
	var said *jsonrpc.RPCError
	if errors.As(err, &said) {
		return endpoints.IsFinal(err) && (said.Code == codeVersion || said.Code == codeParams)
	}
	return errors.Is(err, endpoints.ErrAnswer)
}

// IsTransient reports whether the same request may succeed later: it got no answer, met a rate
// limit, or the endpoint reported a failure of its own.
func IsTransient(err error) bool {
	switch {
	case err == nil, errors.Is(err, context.Canceled):
		return false
	case endpoints.IsTemporary(err), errors.Is(err, endpoints.ErrResting):
		return true
	case errors.Is(err, rpc.ErrNotFound), errors.Is(err, ErrUnsupportedTransaction), refusesForm(err):
		return false
	}
	return !endpoints.IsFinal(err)
}

// IsAlreadyProcessed reports whether an endpoint rejected a transaction because the cluster has it already. Solana has no error code for
// this: the name is in the error's data, and the sentence in its message.
func IsAlreadyProcessed(err error) bool {
	if err == nil {
		return false
	}
	text := err.Error()
	return strings.Contains(text, "AlreadyProcessed") || strings.Contains(text, "already been processed")
}

// A SourceError is a failure of one RPC endpoint.
type SourceError struct {
	Name string // of the Source
	Err  error
}

func (e *SourceError) Error() string { return e.Name + ": " + e.Err.Error() }
func (e *SourceError) Unwrap() error { return e.Err }

// A FailureLog logs a failure that repeats once for each kind in a row, and as a warning once it has lasted. Its zero value with a
// Logger is ready; it is for one goroutine.
type FailureLog struct {
	Logger  *slog.Logger
	Message string

	failures failurelog.Failures
}

// Record logs err unless it is nil, of the kind logged last, or results from the end of ctx.
func (l *FailureLog) Record(ctx context.Context, err error) {
	if err == nil || ctx.Err() != nil {
		l.failures.Passed()
		return
	}
	if level, news := l.failures.Record(time.Now(), FailureKind(err)); news {
		l.Logger.Log(ctx, level, l.Message, "err", err)
	}
}

// FailureKind names the kind of a failure without what differs between two of a kind: addresses, ports, pointers, numbers. Two
// failures with one kind are logged once.
func FailureKind(err error) string {
	if list, ok := err.(interface{ Unwrap() []error }); ok {
		var kinds []string
		for _, e := range list.Unwrap() {
			// An endpoint that rests after a failure has the kind of that failure.
			if e != endpoints.ErrResting { //nolint:errorlint // the tree itself is walked
				kinds = append(kinds, FailureKind(e))
			}
		}

		return strings.Join(slices.Compact(kinds), "; ")
	}

	if e, ok := err.(*SourceError); ok { //nolint:errorlint // the tree itself is walked
		return e.Name + ": " + FailureKind(e.Err)
	}

	if kind := knownKind(err); kind != "" {
		return kind
	}

	if inner := errors.Unwrap(err); inner != nil {
		return FailureKind(inner)
	}

	return strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return -1
		}
		return r
	}, err.Error())
}

// knownKind is the kind of an error that is itself of a known type; "" of others.
func knownKind(err error) string {
	switch e := err.(type) { //nolint:errorlint // the caller unwraps
	case *jsonrpc.RPCError:
		return fmt.Sprintf("answer %d", e.Code)
	case *jsonrpc.HTTPError:
		return fmt.Sprintf("HTTP status %d", e.Code)
	case syscall.Errno:
		return e.Error()
	case net.Error:
		if e.Timeout() {
			return "timeout"
		}
	}

	for _, known := range []error{context.DeadlineExceeded, context.Canceled, io.EOF, io.ErrUnexpectedEOF, rpc.ErrNotFound, endpoints.ErrResting} {
		if err == known { //nolint:errorlint // the caller unwraps
			return known.Error()
		}
	}

	return ""
}
