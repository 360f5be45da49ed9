package rpc

import (
	"errors"

	"github.com/gagliardetto/solana-go/rpc/jsonrpc"
)

// Explain words the error of a plain solana-go client as a Pool would, without the secret parts of
// the endpoint's address. solana-go itself prints an endpoint's answer as a Go value.
func Explain(err error, address string) error {
	if err == nil {
		return nil
	}
	if said, ok := errors.AsType[*jsonrpc.RPCError](err); ok {
		return Redact(&answerError{said: said}, address)
	}
	return Redact(describe(err), address)
}
