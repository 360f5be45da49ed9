package bank

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
)

// Solana's limits and prices.
const (
	maxTransaction       = 1232 // bytes of a legacy or version-0 transaction, one UDP packet
	firstByteV1          = 0x81
	maxLocks             = 64 // accounts a transaction
	LamportsPerSignature = 5000
	maxCallDepth         = 5
	rentPerByteYear      = 3480
	rentYears            = 2.0
	accountOverhead      = 128
	defaultUnits         = 200_000 // compute limit an instruction without a request
	maxUnits             = 1_400_000
)

// MaxSize is how many bytes a transaction that begins like raw may have: 4,096 of version 1 (SIMD-0385), 1,232 of legacy and
// version 0. Version 1 begins with its version, the others with the number of their signatures, which is below 128.
func MaxSize(raw []byte) int {
	if len(raw) > 0 && raw[0] == firstByteV1 {
		return solana.MaxTransactionSizeV1
	}
	return maxTransaction
}

func isV1(tx *solana.Transaction) bool { return tx.Message.GetVersion() == solana.MessageVersionV1 }

// RentExempt is the least balance of an account of n bytes.
func RentExempt(n uint64) uint64 { return (accountOverhead + n) * rentPerByteYear * 2 }

// Account is an account of the model. Accounts that are given out are never changed; changes are made to copies.
type Account = model.Account

// Accounts reads committed accounts; nil means that there is none.
type Accounts func(solana.PublicKey) *Account

// An Inner is an instruction that a program called. Indexes are into the transaction's keys.
type Inner struct {
	Program     uint16
	Accounts    []uint16
	Data        []byte
	StackHeight int
}

// A Result is the outcome of a transaction. A transaction that is not Charged leaves no trace.
type Result struct {
	Err     *TxError // nil: it succeeded
	Charged bool
	Fee     uint64
	Logs    []string
	Inner   map[int][]Inner               // by top-level instruction
	Pre     []uint64                      // lamports of the keys before
	Post    []uint64                      // and after
	Writes  map[solana.PublicKey]*Account // accounts as they are now; nil: gone
}

// A Bank is the programs of the model.
type Bank struct {
	vaults   map[solana.PublicKey]bool
	revision vault.Revision
}

// New makes a bank whose vault model answers at these program ids.
func New(vaults ...solana.PublicKey) *Bank { return NewOfRevision(vault.LatestRevision, vaults...) }

// NewOfRevision is New with the model of a given revision of the vault program.
func NewOfRevision(r vault.Revision, vaults ...solana.PublicKey) *Bank {
	b := &Bank{vaults: map[solana.PublicKey]bool{}, revision: r}
	for _, k := range vaults {
		b.vaults[k] = true
	}
	return b
}

// Builtin is the account of a program of the model, nil for other keys.
func (b *Bank) Builtin(k solana.PublicKey) *Account {
	if b.program(k) == nil {
		return nil
	}
	a := &Account{Owner: solana.BPFLoaderProgramID, Executable: true}
	if b.vaults[k] { // its code is what it says of itself: a model
		a.Data = []byte(b.revision.ModelText())
	}
	a.Lamports = RentExempt(uint64(len(a.Data)))
	return a
}

// exec is one running transaction.
type exec struct {
	bank    *Bank
	tx      *solana.Transaction
	keys    solana.PublicKeySlice
	work    []*Account // of the keys, copies
	clock   model.Clock
	current int
	logs    []string
	inner   map[int][]Inner

	returned []byte // by the program called last
}

// VerifySignatures checks every signature by Solana's strict rule, which is that of intents.
func VerifySignatures(tx *solana.Transaction) bool {
	n := int(tx.Message.Header.NumRequiredSignatures)
	if n == 0 || len(tx.Signatures) != n || len(tx.Message.AccountKeys) < n {
		return false
	}
	msg, err := tx.Message.MarshalBinary()
	if err != nil {
		return false
	}
	for i := range n {
		if !intent.VerifySignature(intent.Key(tx.Message.AccountKeys[i]), msg, intent.Signature(tx.Signatures[i])) {
			return false
		}
	}
	return true
}

// Sanitize checks the form of a decoded transaction.
func Sanitize(tx *solana.Transaction) *TxError {
	m := &tx.Message
	h := m.Header

	n := len(m.AccountKeys)
	if m.IsVersioned() && m.NumLookups() > 0 {
		return txError("AddressLookupTableNotFound")
	}

	signed := int(h.NumRequiredSignatures)
	if signed == 0 || len(tx.Signatures) != signed || signed+int(h.NumReadonlyUnsignedAccounts) > n || int(h.NumReadonlySignedAccounts) >= signed {
		return txError("SanitizeFailure")
	}

	for _, ix := range m.Instructions {
		if int(ix.ProgramIDIndex) >= n || ix.ProgramIDIndex == 0 {
			return txError("SanitizeFailure")
		}

		for _, a := range ix.Accounts {
			if int(a) >= n {
				return txError("SanitizeFailure")
			}
		}
	}

	seen := map[solana.PublicKey]bool{}
	for _, k := range m.AccountKeys {
		if seen[k] {
			return txError("AccountLoadedTwice")
		}
		seen[k] = true
	}

	if n > maxLocks {
		return txError("TooManyAccountLocks")
	}

	if isV1(tx) && m.Sanitize() != nil { // limits of signatures, instructions and heap
		return txError("SanitizeFailure")
	}

	return nil
}

// Fee returns a transaction's signature fees plus its priority fee.
func Fee(m *solana.Message) uint64 {
	fee := uint64(m.Header.NumRequiredSignatures) * LamportsPerSignature
	_, priority := budget(m)
	return fee + min(priority, math.MaxUint64-fee)
}

// Price is the priority fee of a transaction for each unit of its compute limit, in micro-lamports. known is false without such a limit.
func Price(m *solana.Message) (micro uint64, known bool) {
	units, priority := budget(m)
	if units == 0 {
		return 0, false
	}
	high, low := bits.Mul64(priority, microLamports)
	if high >= units {
		return math.MaxUint64, true
	}
	micro, _ = bits.Div64(high, low, units)
	return micro, true
}

const microLamports = 1_000_000 // of a lamport

// budget returns a transaction's compute limit and its priority fee in lamports. A version-1 transaction has both in its header, and its compute
// budget instructions say nothing.
func budget(m *solana.Message) (units, priority uint64) {
	if m.GetVersion() == solana.MessageVersionV1 {
		if p := m.TransactionConfig.ComputeUnitLimit; p != nil {
			units = uint64(*p)
		}
		if p := m.TransactionConfig.PriorityFee; p != nil {
			priority = *p
		}
		return units, priority
	}

	price, other := uint64(0), uint64(0)
	for _, ix := range m.Instructions {
		if int(ix.ProgramIDIndex) >= len(m.AccountKeys) {
			continue
		}

		switch d := []byte(ix.Data); m.AccountKeys[ix.ProgramIDIndex] {
		case solana.ComputeBudget:
			if len(d) == 5 && d[0] == 2 {
				units = uint64(binary.LittleEndian.Uint32(d[1:]))
			}

			if len(d) == 9 && d[0] == 3 {
				price = binary.LittleEndian.Uint64(d[1:])
			}
		default:
			other++
		}
	}

	if units == 0 {
		units = other * defaultUnits
	}
	units = min(units, maxUnits)
	micro := units * min(price, 1<<62/maxUnits)
	return units, (micro + microLamports - 1) / microLamports
}

// Execute runs a sanitized, verified transaction at a time of the cluster. It changes nothing: what is new is in the result.
func (b *Bank) Execute(read Accounts, tx *solana.Transaction, clock model.Clock) *Result {
	if b.loaded(read, &tx.Message) > loadLimit(&tx.Message) {
		return &Result{Err: txError("MaxLoadedAccountsDataSizeExceeded")}
	}
	return b.Replay(read, tx, clock)
}

// Replay runs a transaction that is in a block already. It does not limit the loaded account data,
// because a stored block must give the result that it had when it was written.
func (b *Bank) Replay(read Accounts, tx *solana.Transaction, clock model.Clock) *Result {
	e := &exec{bank: b, tx: tx, keys: tx.Message.AccountKeys, clock: clock, inner: map[int][]Inner{}}
	r := &Result{Fee: Fee(&tx.Message), Writes: map[solana.PublicKey]*Account{}}

	before := make([]*Account, len(e.keys))
	for i, k := range e.keys {
		before[i] = b.load(read, k)
		r.Pre = append(r.Pre, before[i].Lamports)
	}

	if r.Err = e.payable(before, r.Fee); r.Err != nil {
		r.Post = r.Pre
		return r
	}
	r.Charged = true
	before[0] = clone(before[0])
	before[0].Lamports -= r.Fee

	e.work = make([]*Account, len(before))
	for i, a := range before {
		e.work[i] = clone(a)
	}
	r.Err = e.run(before)

	after := e.work
	if r.Err != nil {
		after = before
	}

	for i, k := range e.keys {
		r.Post = append(r.Post, after[i].Lamports)
		if e.writable(i) {
			r.Writes[k] = stored(after[i])
		}
	}
	r.Logs, r.Inner = e.logs, e.inner

	return r
}

func (b *Bank) load(read Accounts, k solana.PublicKey) *Account {
	if a := b.Builtin(k); a != nil {
		if given := read(k); given != nil { // anyone may send lamports to a program's account
			a.Lamports = given.Lamports
		}
		return a
	}
	if a := read(k); a != nil {
		return a
	}
	if k == solana.WrappedSol {
		return WrappedSOL()
	}
	return &Account{Owner: solana.SystemProgramID}
}

func clone(a *Account) *Account {
	c := *a
	c.Data = slices.Clone(a.Data)
	return &c
}

// stored is how an account is kept: nothing without lamports.
func stored(a *Account) *Account {
	if a.Lamports == 0 {
		return nil
	}
	return a
}

// payable checks the fee payer and the programs, before anything is charged.
func (e *exec) payable(before []*Account, fee uint64) *TxError {
	for _, ix := range e.tx.Message.Instructions {
		if e.bank.program(e.keys[ix.ProgramIDIndex]) == nil {
			return txError("ProgramAccountNotFound")
		}
	}

	payer := before[0]
	switch {
	case payer.Lamports == 0:
		return txError("AccountNotFound")
	case payer.Owner != solana.SystemProgramID || len(payer.Data) != 0:
		return txError("InvalidAccountForFee")
	case payer.Lamports < fee:
		return txError("InsufficientFundsForFee")
	case payer.Lamports != fee && payer.Lamports-fee < RentExempt(0):
		return &TxError{Name: "InsufficientFundsForRent", Index: -1}
	}

	return nil
}

func (e *exec) run(before []*Account) *TxError {
	for i, ix := range e.tx.Message.Instructions {
		e.current = i
		if limit := e.tx.Message.TransactionConfig.ComputeUnitLimit; isV1(e.tx) && (limit == nil || *limit == 0) {
			return &TxError{Name: "InstructionError", Index: i, Err: ComputationalBudgetExceeded}
		}

		c := &Ctx{exec: e, program: e.keys[ix.ProgramIDIndex], height: 1}
		for _, a := range ix.Accounts {
			c.acc = append(c.acc, e.meta(int(a), e.signer(int(a)), e.writable(int(a))))
		}

		if err := e.invoke(c, ix.Data); err != nil {
			return &TxError{Name: "InstructionError", Index: i, Err: err}
		}

		if err := e.checkReadonly(before); err != nil {
			return &TxError{Name: "InstructionError", Index: i, Err: err}
		}
	}

	return e.checkRent(before)
}

func (e *exec) meta(i int, signer, writable bool) model.Meta {
	return model.Meta{Key: e.keys[i], Signer: signer, Writable: writable, Account: e.work[i]}
}

func (e *exec) signer(i int) bool { return i < int(e.tx.Message.Header.NumRequiredSignatures) }

func (e *exec) writable(i int) bool {
	h := e.tx.Message.Header
	signed := int(h.NumRequiredSignatures)
	if i < signed {
		return i < signed-int(h.NumReadonlySignedAccounts)
	}
	return i < len(e.keys)-int(h.NumReadonlyUnsignedAccounts) && !reserved(e.keys[i]) && !e.called(i)
}

// called reports whether the transaction runs the key as a program: then it cannot write it.
func (e *exec) called(i int) bool {
	return slices.ContainsFunc(e.tx.Message.Instructions, func(ix solana.CompiledInstruction) bool { return int(ix.ProgramIDIndex) == i })
}

// reserved reports whether a key is a native program's or a sysvar's: no transaction can write one, whatever it asks for.
func reserved(k solana.PublicKey) bool {
	switch k {
	case solana.SystemProgramID, solana.ComputeBudget,
		solana.SysVarClockPubkey, solana.SysVarEpochSchedulePubkey, solana.SysVarFeesPubkey, solana.SysVarInstructionsPubkey,
		solana.SysVarRecentBlockHashesPubkey, solana.SysVarRentPubkey, solana.SysVarRewardsPubkey, solana.SysVarSlotHashesPubkey,
		solana.SysVarSlotHistoryPubkey, solana.SysVarStakeHistoryPubkey:
		return true
	}
	return false
}

// checkReadonly finds what a program changed without leave, and lamports made or lost.
func (e *exec) checkReadonly(before []*Account) error {
	var sum, was uint64
	for i, a := range e.work {
		sum, was = sum+a.Lamports, was+before[i].Lamports
		if e.writable(i) {
			continue
		}

		if a.Lamports != before[i].Lamports {
			return ReadonlyLamportChange
		}

		if a.Owner != before[i].Owner || !slices.Equal(a.Data, before[i].Data) {
			return ReadonlyDataModified
		}
	}

	if sum != was {
		return UnbalancedInstruction
	}

	return nil
}

// checkRent refuses accounts that are left with less than the minimum, unless they already were and did not sink.
func (e *exec) checkRent(before []*Account) *TxError {
	for i, a := range e.work {
		need := RentExempt(uint64(len(a.Data)))
		if !e.writable(i) || a.Lamports == 0 || a.Lamports >= need {
			continue
		}
		b := before[i]
		if b.Lamports > 0 && b.Lamports < RentExempt(uint64(len(b.Data))) && len(b.Data) == len(a.Data) && a.Lamports <= b.Lamports {
			continue
		}
		return &TxError{Name: "InsufficientFundsForRent", Index: -1, Account: i}
	}
	return nil
}

// invoke runs a program and logs it.
func (e *exec) invoke(c *Ctx, data []byte) error {
	run := e.bank.program(c.program)
	if run == nil {
		return UnsupportedProgramID
	}
	e.logs = append(e.logs, fmt.Sprintf("Program %s invoke [%d]", c.program, c.height))
	if err := run(c, data); err != nil {
		e.logs = append(e.logs, failureLogs(c.program, err)...)
		return err
	}
	e.logs = append(e.logs, fmt.Sprintf("Program %s success", c.program))
	return nil
}
