package rpc

import (
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"
)

// Codes of Agave's errors (rpc-client-api/src/custom_error.rs).
const (
	codeBehind       = -32005 // The endpoint lags.
	codeNoHistory    = -32011 // It keeps no transactions.
	codeTryAgain     = -32019 // Its long-term storage did not answer.
	codeUnknownBound = -32020 // It does not have the transaction that "before" or "until" names.
)

// Codes with which providers enforce their plans. QuickNode gives two of Agave's another meaning.
const (
	codePublicLimit  = 429
	codeHeliusLimit  = -32429
	codeDailyLimit   = -32003 // Agave: a signature is wrong.
	codeSecondLimit  = -32007 // Agave: a slot was skipped.
	codeAccountLimit = -32615 // Too many accounts in one getMultipleAccounts.
)

// IsRateLimit reports whether an endpoint refused a request for its rate limit or its quota. The
// error can be that of a Pool or of any solana-go client.
func IsRateLimit(err error) bool { return slices.ContainsFunc(causes(err), limits) }

// IsTemporary reports whether an endpoint answered that the same request may succeed later.
func IsTemporary(err error) bool {
	return IsRateLimit(err) || hasCode(err, codeBehind, codeTryAgain)
}

// IsUnknownBound reports whether an endpoint does not have the transaction before or until which it
// was asked to list. It has pruned that transaction, or has not seen it yet.
func IsUnknownBound(err error) bool { return hasCode(err, codeUnknownBound) }

// IsTooManyAccounts reports whether an endpoint's plan allows fewer accounts in one request.
func IsTooManyAccounts(err error) bool { return hasCode(err, codeAccountLimit) }

// IsUndelivered reports whether it is certain that no endpoint processed a request: each was
// paused, could not be connected to, or refused it for a rate limit or because it lags. After any
// other failure, a transaction may have gone out.
func IsUndelivered(err error) bool {
	isOpen := func(cause error) bool {
		dial, ok := errors.AsType[*net.OpError](cause)
		return !limits(cause) && !hasCode(cause, codeBehind) && (!ok || dial.Op != "dial") &&
			!errors.Is(cause, ErrResting) && !errors.Is(cause, errUnverified)
	}
	return err != nil && !slices.ContainsFunc(causes(err), isOpen)
}

// causes returns the error of each endpoint that a pool asked, or else err itself.
func causes(err error) []error {
	if all, ok := errors.AsType[*noAnswerError](err); ok {
		return all.causes
	}
	return []error{err}
}

// noAnswerError is ErrNoEndpoint with the error of each endpoint.
type noAnswerError struct{ causes []error }

func (e *noAnswerError) Error() string {
	return strings.ReplaceAll(strings.Replace(errors.Join(e.Unwrap()...).Error(), "\n", ": ", 1), "\n", "; ")
}

func (e *noAnswerError) Unwrap() []error { return append([]error{ErrNoEndpoint}, e.causes...) }

// hasCode reports whether an endpoint answered with one of these codes.
func hasCode(err error, codes ...int) bool {
	return slices.ContainsFunc(causes(err), func(cause error) bool {
		said, ok := errors.AsType[*jsonrpc.RPCError](cause)
		return ok && slices.Contains(codes, said.Code)
	})
}

// limits reports whether the error of one endpoint is a rate limit.
func limits(err error) bool {
	if status, ok := errors.AsType[*jsonrpc.HTTPError](err); ok {
		return status.Code == http.StatusTooManyRequests
	}
	said, ok := errors.AsType[*jsonrpc.RPCError](err)
	if !ok {
		return false
	}

	switch text := strings.ToLower(said.Message); said.Code {
	case codePublicLimit, codeHeliusLimit:
		return true
	case codeDailyLimit:
		return !strings.Contains(text, "signature")
	case codeSecondLimit:
		return strings.Contains(text, "limit")
	}
	return false
}

// lacks reports whether an endpoint works, but cannot deliver something that another one may have.
func lacks(err error) bool {
	return errors.Is(err, rpc.ErrNotFound) || hasCode(err, codeNoHistory, codeTryAgain, codeUnknownBound, codeAccountLimit)
}

// answered reports whether an error is an answer that every endpoint would give.
func answered(err error) bool {
	_, ok := errors.AsType[*jsonrpc.RPCError](err)
	return ok && !IsTemporary(err) && !lacks(err) && !errors.Is(err, ErrResting) && !errors.Is(err, errUnverified)
}
