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

// Codes of Agave's errors (rpc-client-api/src/custom_error.rs) that are about the endpoint.
const (
	codeCleanedUp    = -32001 // It has pruned the block.
	codeNoBlock      = -32004 // It does not have the block yet.
	codeBehind       = -32005 // The endpoint lags.
	codeNotStored    = -32009 // Its long-term storage does not have the block.
	codeNotIndexed   = -32010 // It does not index the accounts of that key.
	codeNoHistory    = -32011 // It keeps no transactions.
	codeMinSlot      = -32016 // It has not reached the slot that the request names.
	codeTryAgain     = -32019 // Its long-term storage did not answer.
	codeUnknownBound = -32020 // It does not have the transaction that "before" or "until" names.
	codeNoMethod     = -32601 // It does not serve the method.
)

// Codes of Agave's errors that are about the request.
const (
	codeSimulation     = -32002 // The transaction failed in its simulation.
	codeBadSignature   = -32003
	codePrecompile     = -32006 // A signature that the transaction carries for a precompile is wrong.
	codeSkipped        = -32007 // The slot has no block.
	codeSignatureCount = -32013
	codeVersion        = -32015 // The transaction is of a newer version than the request allows.
	codeParams         = -32602 // The request is malformed.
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
	return IsRateLimit(err) || hasCode(err, codeBehind, codeMinSlot, codeTryAgain)
}

// IsFinal reports whether an error is an answer that stays the same if the request is repeated: the
// request is wrong, or every endpoint lacks what it asks for. Any other error is a failure of an
// endpoint. The error can be that of a Pool or of any solana-go client.
func IsFinal(err error) bool {
	return answered(err) || lacks(err) && !IsTemporary(err) && !errors.Is(err, ErrNoEndpoint)
}

// IsRejection reports whether a transaction was refused for its form or its simulation, by an
// endpoint that was the first to get it. After any other error of a send that is not
// [IsUndelivered], the transaction can still land.
func IsRejection(err error) bool { return answered(err) }

// IsUnknownBound reports whether an endpoint does not have the transaction before or until which it
// was asked to list. It has pruned that transaction, or has not seen it yet.
func IsUnknownBound(err error) bool { return hasCode(err, codeUnknownBound) }

// IsBelowMinSlot reports whether an endpoint has not reached the minContextSlot of a request.
func IsBelowMinSlot(err error) bool { return hasCode(err, codeMinSlot) }

// IsRefusal reports whether an endpoint answered with an error that waiting will not end, so that a
// smaller request is worth trying. A rate limit, a failure of its server and silence are not refusals.
func IsRefusal(err error) bool {
	return slices.ContainsFunc(causes(err), func(cause error) bool {
		if IsTemporary(cause) {
			return false
		}
		if status, ok := errors.AsType[*jsonrpc.HTTPError](cause); ok {
			return status.Code < http.StatusInternalServerError
		}
		_, said := errors.AsType[*jsonrpc.RPCError](cause)
		return said
	})
}

// IsUndelivered reports whether it is certain that no endpoint processed a request: each was
// paused, could not be connected to, or refused it for a rate limit or because it lags. After any
// other failure, a transaction may have gone out.
func IsUndelivered(err error) bool {
	isOpen := func(cause error) bool {
		dial, ok := errors.AsType[*net.OpError](cause)
		return !limits(cause) && !hasCode(cause, codeBehind) && (!ok || dial.Op != "dial") &&
			!errors.Is(cause, ErrResting) && !errors.Is(cause, errUnverified) && !errors.Is(cause, ErrWrongCluster)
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
		return !strings.Contains(text, "signature") && !namesCommitment(said)
	case codeSecondLimit:
		return strings.Contains(text, "limit")
	}
	return false
}

// errNoResult is returned for an answer that has neither a result nor an error.
var errNoResult = errors.New("its answer is empty")

// lacks reports whether an endpoint works, but cannot deliver something that another one may have.
func lacks(err error) bool {
	return errors.Is(err, rpc.ErrNotFound) || hasCode(err, codeCleanedUp, codeNoBlock, codeNotStored, codeNotIndexed,
		codeNoHistory, codeTryAgain, codeUnknownBound, codeNoMethod, codeAccountLimit)
}

// answered reports whether an error is one of the few answers that every endpoint would give.
// Providers report their own failures with any code, so the message counts too where a code has two
// meanings.
func answered(err error) bool {
	said, ok := errors.AsType[*jsonrpc.RPCError](err)
	if !ok || isFromGateway(err) ||
		errors.Is(err, ErrNoEndpoint) || errors.Is(err, ErrResting) || errors.Is(err, errUnverified) {
		return false
	}

	switch text := strings.ToLower(said.Message); said.Code {
	case codeSimulation: // Gateways that also serve other chains use it for a node that is out of reach.
		return said.Data != nil || !strings.Contains(text, "time") && !strings.Contains(text, "unavailable")
	case codeBadSignature, codePrecompile, codeSignatureCount:
		return strings.Contains(text, "signature") || strings.Contains(text, "precompile")
	case codeSkipped:
		return strings.Contains(text, "skipped")
	case codeVersion, codeParams:
		return true
	}
	return false
}

// isFromGateway reports whether an error came with an HTTP status that Solana's nodes do not use.
func isFromGateway(err error) bool {
	answer, ok := errors.AsType[*answerError](err)
	return ok && answer.status > http.StatusBadRequest
}

// concernsOneRequest reports whether an endpoint's error concerns one request only. Plans leave these
// methods out, or a stranger chooses what they ask for, who must not be able to pause an endpoint.
func concernsOneRequest(method string, err error) bool {
	if errors.Is(err, errUnverified) {
		return false
	}

	switch method {
	case "getFeeForMessage", "getProgramAccounts", "getRecentPrioritizationFees", "getTokenAccountsByOwner",
		"getTransaction", "requestAirdrop", "sendTransaction", "simulateTransaction":
		_, said := errors.AsType[*jsonrpc.RPCError](err)
		return said
	}
	return errors.Is(err, errNoResult) || (method == blockhashMethod && namesCommitment(err))
}
