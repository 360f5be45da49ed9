// Package future draws guesses at how Solana's endpoints will show later versions of transactions, for tests and
// simulators. Only the errors follow real servers.
package future

import (
	"crypto/sha3"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"math/rand/v2"

	"github.com/gagliardetto/solana-go/base58"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"
)

// An Object is one of JSON.
type Object = map[string]any

// An IDForm is a way to name a transaction.
type IDForm string

// The forms of ids.
const (
	Kept   IDForm = "id that is still a signature"
	Hex    IDForm = "id in hexadecimal"
	Padded IDForm = "id that is padded to 64 bytes"
	Short  IDForm = "id of 32 bytes in base58"
	Tagged IDForm = "id with a prefix, in base64"
	Long   IDForm = "id of 2,420 bytes"
)

// IDForms returns all of them.
func IDForms() []IDForm { return []IDForm{Kept, Hex, Padded, Short, Tagged, Long} }

const (
	// longSignature is the size of a signature of ML-DSA-44.
	longSignature = 2420
	// codeParams and codeVersion are from Agave's rpc-client-api/src/custom_error.rs and JSON-RPC.
	codeParams, codeVersion = -32602, -32015
)

// A Form is one guess.
type Form struct {
	ID      IDForm
	Version uint64
	// Reshapes changes the types of fields that no reader needs, and shows accounts as objects.
	Reshapes bool
	// Strict refuses versions that do not exist, and new ids as the option "until".
	Strict bool
	// Processed is the answer to a request at that commitment, or nil if it is served.
	Processed *jsonrpc.RPCError
}

// ProcessedRefusals returns those of Cloudbreak, now and earlier (crates/api/src/error.rs), and of Superbank
// (crates/superbank-rpc/src/handlers/signatures.rs). Both are at github.com/solana-rpc.
func ProcessedRefusals() []*jsonrpc.RPCError {
	const earlierCode = -32003

	return []*jsonrpc.RPCError{
		{Code: codeParams, Message: "Processed commitment level is not supported"},
		{Code: earlierCode, Message: "Processed commitment level is not supported"},
		{Code: codeParams, Message: "Only confirmed or finalized commitments are supported"},
	}
}

// UnknownCommitment returns a guess at the refusal of a commitment that Solana has removed.
func UnknownCommitment(level string) *jsonrpc.RPCError {
	return &jsonrpc.RPCError{
		Code: codeParams, Message: "Invalid params: unknown variant `" + level + "`, expected `finalized`.",
	}
}

// InvalidParams returns a refusal that names no parameter.
func InvalidParams() *jsonrpc.RPCError {
	return &jsonrpc.RPCError{Code: codeParams, Message: "Invalid params"}
}

// Draw returns a guess.
func Draw(r *rand.Rand) Form {
	refusals := append(ProcessedRefusals(), nil)

	return Form{
		ID: IDForms()[r.IntN(len(IDForms()))], Version: 2 + r.Uint64N(3),
		Reshapes: r.IntN(2) == 0, Strict: r.IntN(3) == 0, Processed: refusals[r.IntN(len(refusals))],
	}
}

// Name returns the id of the transaction that has a signature today.
func (f Form) Name(signature string) string {
	digest := sha3.SumSHAKE128([]byte(signature), 32)

	switch f.ID {
	case Hex:
		return hex.EncodeToString(digest)
	case Padded:
		return base58.Encode(append(digest, make([]byte, len(digest))...))
	case Short:
		return base58.Encode(digest)
	case Tagged:
		return "v2:" + base64.StdEncoding.EncodeToString(digest)
	case Long:
		return hex.EncodeToString(sha3.SumSHAKE128(digest, longSignature))
	default:
		return signature
	}
}

// Refusal returns the error of getTransaction for a client's highest version, or nil.
func (f Form) Refusal(version uint64) *jsonrpc.RPCError {
	switch {
	case version < f.Version:
		return &jsonrpc.RPCError{
			Code:    codeVersion,
			Message: fmt.Sprintf("Transaction version (%d) is not supported by the requesting client", f.Version),
		}
	case version > f.Version && f.Strict:
		return InvalidParams()
	default:
		return nil
	}
}

// ChangeEntry gives the form to an entry of today's getSignaturesForAddress.
func (f Form) ChangeEntry(entry Object) {
	entry["signature"] = f.Name(entry["signature"].(string))
	entry["schemes"] = []string{"ml-dsa-44"}

	if f.Reshapes {
		entry["memo"] = []string{"a", "b"}
		entry["blockTime"] = "2027-02-01T00:00:00Z"
		entry["confirmationStatus"] = Object{"level": 3}
	}
}

// ChangeParts gives the form to a result of today's getTransaction in the encoding "json".
func (f Form) ChangeParts(result Object) {
	tx := result["transaction"].(Object)
	tx["signatures"] = append(tx["signatures"].([]any), Form{ID: Long}.Name(""))
	result["version"] = f.Version

	if !f.Reshapes {
		return
	}

	tx["signatures"] = []Object{{"scheme": 1}}
	result["version"] = fmt.Sprint("v", f.Version)
	result["meta"].(Object)["fee"] = Object{"base": "5000"}

	message := tx["message"].(Object)
	message["header"] = []int{1}
	message["recentBlockhash"] = Object{"nonce": 7}

	keys := message["accountKeys"].([]any)
	for i, key := range keys {
		keys[i] = Object{"pubkey": key, "scheme": 1}
	}
}
