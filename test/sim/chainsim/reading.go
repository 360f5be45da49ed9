package chainsim

import (
	"encoding/binary"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/txform"
	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// inventedPages is the length of the list of an endpoint that Invents. Reading it would take many minutes.
const inventedPages = 3

// falseSlots and falseSeconds are the error of a false clock.
const falseSlots, falseSeconds = 10_000, 4_000

// genesis answers getGenesisHash.
func (e *Endpoint) genesis() solana.Hash {
	switch {
	case e.fault == Foreign:
		return solana.Hash{7}
	case e.fault == Forges && slices.Contains(e.had, Foreign):
		e.env.Reach(ReturningForger)
		e.forge() // True events may have passed its first fork.
	}

	return blockhash(0)
}

// slot answers getSlot, by which a pool orders its endpoints.
func (e *Endpoint) slot() uint64 {
	switch e.fault {
	case Hurries:
		return e.cluster.Clock.Slot + falseSlots
	case Stands:
		return e.cluster.blocks[e.since].Slot
	default:
		return e.cluster.blocks[e.tip()].Slot
	}
}

// vaultAndClock answers the only getMultipleAccounts that watchers and settlers make here.
func (e *Endpoint) vaultAndClock(level rpc.CommitmentType) *rpc.GetMultipleAccountsResult {
	const clockSize, timeAt = 40, 32 // of the Clock sysvar

	b := e.accountsAt(e.tip())

	switch level {
	case rpc.CommitmentFinalized:
		b = e.finalBlock()
	case rpc.CommitmentConfirmed:
		b = e.accountsAt(max(e.final(), e.tip()-1))
	default:
	}

	clock := make([]byte, clockSize)
	binary.LittleEndian.PutUint64(clock[timeAt:], uint64(b.Time))

	r := &rpc.GetMultipleAccountsResult{Value: []*rpc.Account{
		{Data: rpc.DataBytesOrJSONFromBytes(b.vault)}, {Data: rpc.DataBytesOrJSONFromBytes(clock)},
	}}
	r.Context.Slot = b.Slot

	return r
}

// accountsAt returns the block whose accounts the endpoint shows in place of those of a height.
func (e *Endpoint) accountsAt(height int) block {
	if e.fault == LagsAccounts {
		height = max(e.since, height-lagBlocks)
	}

	return e.cluster.blocks[height]
}

// finalBlock returns what the endpoint shows as the newest final block.
func (e *Endpoint) finalBlock() block {
	if e.Polled != nil {
		e.Polled()
	}

	if e.fault.postdates() {
		e.env.Reach(FalseMoment)
	}

	b := e.accountsAt(e.final())

	switch e.fault {
	case Garbles:
		v := sure(vault.DecodeVault(b.vault))
		v.EventHash[0]++
		b.vault = v.Encode()
	case Forges:
		e.env.Reach(FalseAccount)

		b.vault = e.fork.vault
		b.Slot = max(b.Slot, e.fork.Slot)
	case Hurries:
		b.Slot += falseSlots
		b.Time += falseSeconds
	case Backdates:
		b.Time -= falseSeconds
	case Withholds:
		b.vault = e.cluster.blocks[max(0, e.final()-lagBlocks)].vault
	case Misstates:
		b.vault = e.misstate(sure(vault.DecodeVault(b.vault)))
	}

	return b
}

// misstate returns the account of a vault with another value in one of the fields that its events determine.
func (e *Endpoint) misstate(v *vault.Vault) []byte {
	pick(e.env, func() { v.Height++ }, func() { v.Epoch++ }, func() { v.Generation++ }, func() { v.Floor++ })()

	return v.Encode()
}

// history returns the final transactions that the endpoint has, the oldest first.
func (e *Endpoint) history() []*Transaction {
	c := e.cluster

	switch e.fault {
	case Forges:
		return e.fork.history
	case Prunes:
		return c.history[c.blocks[e.since].executed:c.blocks[c.final].executed]
	default:
		return c.history[:c.blocks[e.final()].executed]
	}
}

// find returns the index of a transaction in a history, or -1.
func find(history []*Transaction, sig solana.Signature) int {
	for i, t := range slices.Backward(history) {
		if t.signature() == sig {
			return i
		}
	}

	return -1
}

// list answers getSignaturesForAddress.
func (e *Endpoint) list(options rpc.M) (out txform.List, err error) {
	limit := options["limit"].(int)
	if e.fault == Endless || (e.fault == Invents && !e.env.oneIn(inventedPages)) {
		return e.invent(limit), nil
	}

	history := e.history()

	if until, ok := e.cluster.change.signatureOf(options["until"]); ok {
		i := find(history, until)
		if i < 0 {
			return nil, &jsonrpc.RPCError{Code: codeUnknownBound, Message: "Transaction not found"}
		}

		history = history[i+1:]
	}

	if before, ok := e.cluster.change.signatureOf(options["before"]); ok {
		history = history[:max(0, find(history, before))]
	}

	for _, t := range slices.Backward(history) {
		if len(out) < limit && (e.fault != Omits || !e.env.oneIn(3)) {
			out = append(out, e.entry(t))
		}
	}

	return out, nil
}

// invent returns a page of transactions that have never been sent.
func (e *Endpoint) invent(n int) txform.List {
	page := make(txform.List, n)

	for i := range page {
		page[i] = txform.Entry{ID: txid.OfKey(e.cluster.newSignature()), Slot: e.cluster.Clock.Slot, HasSlot: true}
	}

	return page
}

// transaction answers getTransaction.
func (e *Endpoint) transaction(sig solana.Signature) (*rpc.GetTransactionResult, error) {
	history := e.history()

	i := find(history, sig)

	switch {
	case i < 0 && e.fault == Invents:
		t := e.cluster.build(e.cluster.Naming())
		t.tx.Signatures[0] = sig
		t.raw = sure(t.tx.MarshalBinary())
		t.land(e.cluster.Clock.Slot, &bank.Result{})

		return t.shown, nil
	case i < 0, e.fault == Hides && i%4 == 0:
		return nil, rpc.ErrNotFound
	case e.fault == Hides && i%4 == 1, history[i].unreadable:
		return &rpc.GetTransactionResult{}, nil
	case e.fault == Shifts:
		shifted := *history[i].shown
		shifted.Slot++

		return &shifted, nil
	default:
		return history[i].shown, nil
	}
}
