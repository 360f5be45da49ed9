package rpc

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"
)

// An endpoint that refuses a commitment is asked at the next one. Some servers refuse "processed":
//
//   - Cloudbreak (github.com/solana-rpc/cloudbreak, crates/api/src/error.rs) answers "Processed commitment level is not
//     supported" with -32602. Its earlier versions use -32003, which is a quota elsewhere.
//   - Superbank (github.com/solana-rpc/superbank, crates/superbank-rpc/src/handlers) answers "Only confirmed or
//     finalized commitments are supported" with -32602.
//
// Solana plans to remove "confirmed". The error is not known yet. For other unknown values, it is -32602 with a list of
// the known ones.

// codeNoProcessed is the code of Cloudbreak's earlier versions.
const codeNoProcessed = -32003

// fallbackTime is for how long a method is not asked at a refused commitment again. The operator can enable it.
const fallbackTime = 10 * time.Minute

// blockhashMethod has no fallback. At a later commitment a new blockhash looks like an expired one, so its caller must
// know.
const blockhashMethod = "isBlockhashValid"

// namesCommitment reports whether an endpoint says that it does not serve the commitment of a request. A
// gateway can quote the option in any failure, also after it has passed a transaction on, so the word is not enough.
func namesCommitment(err error) bool {
	said, ok := errors.AsType[*jsonrpc.RPCError](err)
	if !ok || isFromGateway(err) {
		return false
	}

	switch text := strings.ToLower(said.Message); said.Code {
	case codeParams:
		return strings.Contains(text, "commitment") || strings.Contains(text, "confirmed") ||
			strings.Contains(text, "finalized")
	case codeNoProcessed:
		return strings.Contains(text, "commitment")
	default:
		return false
	}
}

// optionsOf returns the options of a request, or nil.
func optionsOf(params []any) rpc.M {
	if len(params) == 0 {
		return nil
	}

	options, _ := params[len(params)-1].(rpc.M)

	return options
}

// commitmentOf returns the commitment among the options of a request, and the option's name.
func commitmentOf(params []any) (level rpc.CommitmentType, option string) {
	for _, name := range []string{"commitment", "preflightCommitment"} {
		if value, ok := optionsOf(params)[name]; ok {
			return rpc.CommitmentType(fmt.Sprint(value)), name // solana-go passes a plain string for some methods.
		}
	}

	return "", ""
}

// atNextCommitment returns a copy of a request's parameters with the next commitment, or nil if there is none.
func atNextCommitment(params []any) []any {
	options := maps.Clone(optionsOf(params))

	switch level, option := commitmentOf(params); level {
	case rpc.CommitmentProcessed:
		options[option] = rpc.CommitmentConfirmed
	case rpc.CommitmentConfirmed:
		options[option] = rpc.CommitmentFinalized
	default:
		return nil
	}

	return append(slices.Clone(params[:len(params)-1]), options)
}

// withFallback sends a request at the first commitment, from its own on, that the endpoint does not refuse.
func (e *endpoint) withFallback(method string, params []any, send func(params []any) error) error {
	next := atNextCommitment(params)
	if next == nil || method == blockhashMethod {
		return send(params)
	}

	level, _ := commitmentOf(params)

	u := usage{method: method, level: level}
	if e.fallsBack(u) {
		return e.withFallback(method, next, send)
	}

	// A server need not say which parameter it refuses, but a transaction is not sent again on a guess.
	err := send(params)
	if !namesCommitment(err) && (method == "sendTransaction" || !hasCode(err, codeParams)) {
		return err
	}

	err = e.withFallback(method, next, send)
	if err == nil {
		e.mu.Lock()
		defer e.mu.Unlock()

		e.fallbacks[u] = e.now().Add(fallbackTime)
	}

	return err
}

// fallsBack reports whether the endpoint has lately refused a usage, and served it at a later commitment.
func (e *endpoint) fallsBack(u usage) bool {
	e.mu.Lock()
	defer e.mu.Unlock()

	return e.now().Before(e.fallbacks[u])
}

// lacksConfirmed reports whether the endpoint has lately served a method at "finalized" instead of "confirmed".
func (e *endpoint) lacksConfirmed() bool {
	e.mu.Lock()
	defer e.mu.Unlock()

	for u, until := range e.fallbacks {
		if u.level == rpc.CommitmentConfirmed && e.now().Before(until) {
			return true
		}
	}

	return false
}

// WithheldConfirmations marks a status that is confirmed, and that a pool shows as "processed". Its transaction cannot
// expire. Solana never counts so many, because it finalises a block after 32.
const WithheldConfirmations uint64 = 1 << 32

// withholdConfirmed changes "confirmed" to "processed" in a result that has statuses, if the endpoint is read at
// "finalized". A sender that has waited for its transaction then finds its effect in the next read.
func (e *endpoint) withholdConfirmed(out any) {
	result, ok := out.(**rpc.GetSignatureStatusesResult)
	if !ok || *result == nil || !e.lacksConfirmed() {
		return
	}

	for _, s := range (*result).Value {
		if s != nil && s.ConfirmationStatus == rpc.ConfirmationStatusConfirmed {
			s.ConfirmationStatus = rpc.ConfirmationStatusProcessed
			s.Confirmations = new(WithheldConfirmations)
		}
	}
}
