package chainsim

import (
	"math"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// hoardTime is how long an endpoint keeps a transaction. Its blockhash is still valid then.
const hoardTime = (blockhashLife - 10) * SlotTime

func (e *Endpoint) blockHeight() uint64 {
	if e.fault == Expires {
		return uint64(e.tip() + 2*blockhashLife)
	}

	return uint64(e.final())
}

func (e *Endpoint) latestBlockhash() *rpc.GetLatestBlockhashResult {
	r := &rpc.LatestBlockhashResult{Blockhash: blockhash(e.tip()), LastValidBlockHeight: uint64(e.tip() + blockhashLife)}
	if e.fault == Misleads {
		r = &rpc.LatestBlockhashResult{Blockhash: solana.Hash{1}, LastValidBlockHeight: 1 << 40}
		if e.since%2 == 1 { // A settler cannot tell that this height is false.
			r.LastValidBlockHeight = uint64(e.final() + 3*blockhashLife - 10)
		}
	}

	return &rpc.GetLatestBlockhashResult{Value: r}
}

func (e *Endpoint) prices() (blocks []rpc.PriorizationFeeResult) {
	if e.fault.hoards() {
		blocks = slices.Repeat([]rpc.PriorizationFeeResult{{PrioritizationFee: math.MaxUint64}}, blockhashLife)
	}

	return blocks
}

// statuses answers getSignatureStatuses.
func (e *Endpoint) statuses(sigs []solana.Signature) *rpc.GetSignatureStatusesResult {
	r := &rpc.GetSignatureStatusesResult{Value: make([]*rpc.SignatureStatusesResult, len(sigs))}
	blocks := e.cluster.blocks

	for i, sig := range sigs {
		switch t := e.cluster.known[sig]; {
		case e.fault == Confirms:
			r.Value[i] = &rpc.SignatureStatusesResult{ConfirmationStatus: rpc.ConfirmationStatusConfirmed}
		case e.fault == Expires, t == nil, t.shown == nil, t.index >= blocks[e.tip()].executed:
		default:
			status := rpc.ConfirmationStatusConfirmed
			if t.index >= blocks[max(e.final(), e.tip()-1)].executed {
				status = rpc.ConfirmationStatusProcessed
			}

			r.Value[i] = &rpc.SignatureStatusesResult{ConfirmationStatus: status, Err: t.shown.Meta.Err}
		}
	}

	return r
}

// send answers sendTransaction.
func (e *Endpoint) send(t *Transaction, skipPreflight bool) (solana.Signature, error) {
	c := e.cluster

	if e.fault.hoards() {
		e.env.After(hoardTime, func() { c.enqueue(t) })
	}

	switch {
	case e.fault == Rejects:
		return solana.Signature{}, rejection(&bank.TxError{Name: "InstructionError", Err: vault.HeightPending})
	case e.fault == Drops || e.fault.hoards():
		return t.signature(), nil
	case skipPreflight:
	case t.shown != nil:
		return solana.Signature{}, rejection(&bank.TxError{Name: "AlreadyProcessed", Index: -1})
	case !c.isValid(t):
		return solana.Signature{}, rejection(&bank.TxError{Name: "BlockhashNotFound", Index: -1})
	default:
		if failure := c.simulate(t).Err; failure != nil {
			return solana.Signature{}, rejection(failure)
		}
	}

	c.enqueue(t)

	return t.signature(), nil
}

// rejection returns the error of a failed simulation, in the form of Agave's rpc/src/rpc.rs.
func rejection(failure *bank.TxError) error {
	return &jsonrpc.RPCError{
		Code: codeSimulation, Message: "Transaction simulation failed: " + failure.Error(),
		Data: map[string]any{"err": failure},
	}
}
