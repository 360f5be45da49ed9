package chainsim

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

// A Transaction is one that was sent, executed or made up.
type Transaction struct {
	tx  *solana.Transaction
	raw []byte

	queued bool
	// unreadable is set if no endpoint shows it in a form that can be read.
	unreadable bool
	// result is that of its last simulation, at a moment and after so many transactions.
	result      *bank.Result
	resultAt    vault.Clock
	resultAfter int

	// shown is the answer to getTransaction, and nil until it is in a block. index is its index in the history.
	shown *rpc.GetTransactionResult
	index int
}

func (t *Transaction) signature() solana.Signature { return t.tx.Signatures[0] }

func (t *Transaction) payer() solana.PublicKey { return t.tx.Message.AccountKeys[0] }

// Instructions returns the transaction's instructions.
func (t *Transaction) Instructions() (list []solana.Instruction) {
	m := &t.tx.Message
	for _, ix := range m.Instructions {
		accounts := sure(ix.ResolveInstructionAccounts(m))
		list = append(list, solana.NewInstruction(m.AccountKeys[ix.ProgramIDIndex], accounts, ix.Data))
	}

	return list
}

// build returns a transaction of Payer's with a signature that no other has.
func (c *Cluster) build(list ...solana.Instruction) *Transaction {
	tx := sure(solana.NewTransaction(list, solana.Hash{}, solana.TransactionPayer(c.Payer)))
	tx.Signatures = make([]solana.Signature, tx.Message.Header.NumRequiredSignatures)
	tx.Signatures[0] = c.newSignature()

	return &Transaction{tx: tx, raw: sure(tx.MarshalBinary())}
}

func (c *Cluster) newSignature() (s solana.Signature) {
	c.made++
	binary.BigEndian.PutUint64(s[len(s)-8:], c.made)

	return s
}

// receive returns the transaction of some bytes, which is the same for the same bytes.
func (c *Cluster) receive(raw []byte) *Transaction {
	tx := sure(solana.TransactionFromBytes(raw))

	t := c.known[tx.Signatures[0]]
	if t == nil {
		t = &Transaction{tx: tx, raw: raw}
		c.known[t.signature()] = t

		if c.Signed != nil {
			c.Signed(t)
		}
	}

	return t
}

// land notes the transaction's slot and result.
func (t *Transaction) land(slot uint64, result *bank.Result) {
	meta := &rpc.TransactionMeta{Fee: result.Fee}
	if result.Err != nil {
		meta.Err = result.Err
	}

	for i := range t.tx.Message.Instructions {
		group := rpc.InnerInstruction{Index: uint16(i)}
		for _, ix := range result.Inner[i] {
			group.Instructions = append(group.Instructions,
				rpc.CompiledInstruction{ProgramIDIndex: ix.Program, Accounts: ix.Accounts, Data: ix.Data})
		}

		meta.InnerInstructions = append(meta.InnerInstructions, group)
	}

	t.result = nil
	t.shown = &rpc.GetTransactionResult{Slot: slot, Meta: meta, Transaction: &rpc.TransactionResultEnvelope{}}

	text := base64.StdEncoding.EncodeToString(t.raw)
	must(t.shown.Transaction.UnmarshalJSON(fmt.Appendf(nil, "[%q,%q]", text, solana.EncodingBase64)))
}

// parsed returns what a watcher reads of a transaction that has succeeded.
func (t *Transaction) parsed() *vault.Transaction {
	return sure(chain.ParseTransaction(t.raw, t.shown.Meta, t.shown.Slot))
}

// Naming returns an instruction that names the vault and does nothing, as any stranger can send it.
func (c *Cluster) Naming() solana.Instruction {
	const transfer = 2 // of the System program, here of no lamports

	data := binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint32(nil, transfer), 0)
	payer := solana.Meta(c.Payer).WRITE().SIGNER()

	return solana.NewInstruction(solana.SystemProgramID,
		solana.AccountMetaSlice{payer, solana.Meta(c.Tokens).WRITE(), solana.Meta(c.Addr.Vault)}, data)
}

// A fork is the final chain at some moment, with one more deposit that has never happened.
type fork struct {
	block

	history []*Transaction
	events  []ledger.Event
}

// forge returns a fork of the present state, in which the first entry gets an amount.
func (c *Cluster) forge(amount uint64) *fork {
	t := c.build(c.Addr.Deposit(c.Payer, c.Tokens, c.mint, 1, amount))
	result := c.bank.Replay(c.Account, t.tx, c.Clock)

	if result.Err != nil {
		panic(result.Err)
	}

	t.land(c.Clock.Slot, result)
	t.index = len(c.history)

	follower := c.follower.Clone()
	events := sure(follower.Apply(t.parsed()))

	return &fork{
		block:   block{c.Clock, follower.Cut(), result.Writes[c.Addr.Vault].Data, len(c.history) + 1},
		history: append(slices.Clone(c.history), t), events: slices.Concat(c.Events, events),
	}
}
