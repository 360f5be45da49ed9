package vault

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// ErrFollow is returned for transactions that cannot follow what was followed before: one is missing, or was invented.
var ErrFollow = errors.New("the transaction does not follow from the ones before it")

// An Instruction is one call of a program, top-level or inner.
type Instruction struct {
	Program  solana.PublicKey
	Accounts []solana.PublicKey
	Data     []byte
}

// A Transaction has the parts of a successful transaction that a Follower reads.
type Transaction struct {
	Signature solana.Signature
	Slot      uint64
	Top       []Instruction
	Inner     [][]Instruction // of each top-level instruction, in order of execution

	// ID is the transaction's id if that is not a signature. Signature then only stands in for it.
	ID string
}

func (tx *Transaction) id() txid.ID {
	if tx.ID == "" {
		return txid.OfKey(tx.Signature)
	}
	return txid.Parse(tx.ID)
}

type entryKey struct {
	mint  intent.Key
	entry uint32
}

type itemState struct {
	mint    intent.Key
	request uint64 // event number of the request; 0: none
}

type requestState struct {
	number     uint64 // of its event
	everything bool   // it stays until the entry is closed
}

type purseState struct {
	mint    intent.Key
	entries uint32
}

// A Follower turns the transactions of one vault, in order, into its events. It holds what instructions do not carry.
// Whether the result is true is for the caller to check against the Vault account: number and hash.
type Follower struct {
	addr     Addresses
	founding *Founding

	v        Vault // members, epoch, generation, height, events, floor, pending (height, digest, cut, credits, accumulator)
	founded  bool
	purses   map[solana.PublicKey]purseState
	requests map[entryKey]requestState      // above the floor: all others are acknowledged for good
	items    map[solana.PublicKey]itemState // by their accounts
	bringing []txid.ID                      // the pending height's transactions so far
}

// NewFollower begins before the vault's first transaction.
func NewFollower(a Addresses, f *Founding) *Follower {
	return &Follower{
		addr: a, founding: f, purses: map[solana.PublicKey]purseState{}, requests: map[entryKey]requestState{}, items: map[solana.PublicKey]itemState{},
		v: Vault{Members: f.Members, Threshold: f.Threshold},
	}
}

// Clone is an independent copy.
func (f *Follower) Clone() *Follower {
	c := *f
	c.v.Members = slices.Clone(f.v.Members)
	if f.v.Pending != nil {
		p := *f.v.Pending
		c.v.Pending = &p
	}
	c.purses, c.requests, c.items = maps.Clone(f.purses), maps.Clone(f.requests), maps.Clone(f.items)
	return &c
}

// Cut is the newest event.
func (f *Follower) Cut() ledger.Cut { return ledger.Cut{Number: f.v.EventNumber, Hash: f.v.EventHash} }

// Generation is the vault's.
func (f *Follower) Generation() uint32 { return f.v.Generation }

// Floor is the vault's.
func (f *Follower) Floor() uint64 { return f.v.Floor }

// Epoch is the vault's.
func (f *Follower) Epoch() uint32 { return f.v.Epoch }

// Founded reports whether the vault's beginning was seen.
func (f *Follower) Founded() bool { return f.founded }

// Agrees reports whether a vault account, read at the follower's last event, has the follower's height, epoch, generation and floor.
func (f *Follower) Agrees(v *Vault) bool {
	return v.Height == f.v.Height && v.Epoch == f.v.Epoch && v.Generation == f.v.Generation && v.Floor == f.v.Floor
}

// ApplyEvent applies an event whose transaction is unavailable. Events carry neither the members nor the pending settlement: those come from
// Adopt and from later transactions.
func (f *Follower) ApplyEvent(e *ledger.Event) {
	f.founded = true

	switch e.Tag {
	case ledger.EventOpen:
		purse, _ := f.addr.Purse(e.Mint)
		f.purses[purse] = purseState{mint: e.Mint, entries: e.Entry + 1}
	case ledger.EventRequest, ledger.EventCancel, ledger.EventWithdraw, ledger.EventClosed:
		f.keepRequest(e)

	case ledger.EventItemDeposited, ledger.EventItemRequested, ledger.EventItemCancelled, ledger.EventItemWithdrawn:
		f.keepItem(e)
	case ledger.EventSettled, ledger.EventDropped:
		if e.Tag == ledger.EventSettled {
			f.v.Height, f.v.Epoch = e.Height, e.Epoch
		} else {
			f.v.Generation = e.Generation
		}
		f.raiseFloor(e.Number)
		f.v.Pending, f.bringing = nil, nil
	}
	f.v.EventNumber, f.v.EventHash = e.Number, e.Next(f.v.EventHash)
}

// keepRequest keeps what an event tells of an entry's request.
func (f *Follower) keepRequest(e *ledger.Event) {
	k := entryKey{e.Mint, e.Entry}
	switch e.Tag {
	case ledger.EventRequest:
		f.requests[k] = requestState{e.Number, e.Amount == Everything}
	case ledger.EventCancel:
		delete(f.requests, k)
	case ledger.EventWithdraw, ledger.EventClosed:
		if !f.requests[k].everything || e.Tag == ledger.EventClosed {
			delete(f.requests, k)
		}
		f.withdrawn(e)
	}
}

// keepItem keeps what an event tells of an item.
func (f *Follower) keepItem(e *ledger.Event) {
	item, _ := f.addr.Item(e.Mint)
	switch e.Tag {
	case ledger.EventItemDeposited, ledger.EventItemCancelled:
		f.items[item] = itemState{mint: e.Mint}
	case ledger.EventItemRequested:
		f.items[item] = itemState{mint: e.Mint, request: e.Number}
	case ledger.EventItemWithdrawn:
		delete(f.items, item)
		f.withdrawn(e)
	}
}

// withdrawn follows a withdrawal that may have begun a generation.
func (f *Follower) withdrawn(e *ledger.Event) {
	if e.Generation != f.v.Generation {
		f.v.Generation = e.Generation
		f.raiseFloor(e.Number)
	}
}

// raiseFloor moves the floor to the newest event. That acknowledges every open request, and nothing
// else about a request decides an event, so they are forgotten.
func (f *Follower) raiseFloor(newest uint64) {
	f.v.Floor = newest
	if len(f.requests) > 0 {
		f.requests = map[entryKey]requestState{}
	}
}

// Adopt takes from an account, which the events learned lead to, what they do not say: the members of its epoch and, where the
// follower stands at the account's own event, what is pending.
func (f *Follower) Adopt(v *Vault, pending bool) {
	if v.Epoch == f.v.Epoch {
		f.v.Members, f.v.Threshold = slices.Clone(v.Members), v.Threshold
	}
	if f.v.Pending = nil; pending && v.Pending != nil {
		p := *v.Pending
		f.v.Pending = &p
	}
}

// Apply follows a transaction and returns its events.
func (f *Follower) Apply(tx *Transaction) ([]ledger.Event, error) {
	var out []ledger.Event
	for i, top := range tx.Top {
		trace := []Instruction{top}
		if i < len(tx.Inner) {
			trace = append(trace, tx.Inner[i]...)
		}

		for j, ix := range trace {
			if !f.mine(ix) {
				continue
			}
			s := step{f: f, tx: tx, trace: trace, at: j, ix: ix, args: ix.Data[1:]}

			e, err := s.run()
			if err != nil {
				return nil, fmt.Errorf("transaction %s, instruction %d.%d (%s): %w", tx.id(), i, j, Tag(ix.Data[0]), err)
			}

			if Tag(ix.Data[0]) == TagLand {
				out = append(out, f.push(ledger.Event{Tag: ledger.EventLanded, Settler: intent.Key(ix.Accounts[0])}, tx))
			}
			if e != nil {
				out = append(out, f.push(*e, tx))
			}
		}
	}

	return out, nil
}

// mine reports whether an instruction is one of this vault.
func (f *Follower) mine(ix Instruction) bool {
	if ix.Program != f.addr.Program || len(ix.Data) == 0 {
		return false
	}
	at := Tag(ix.Data[0]).VaultPlace()
	return at < len(ix.Accounts) && ix.Accounts[at] == f.addr.Vault
}

// Concerns reports whether a transaction has an instruction of this vault.
func (f *Follower) Concerns(tx *Transaction) bool {
	return slices.ContainsFunc(tx.Top, f.mine) || slices.ContainsFunc(slices.Concat(tx.Inner...), f.mine)
}

// push numbers an event and links it.
func (f *Follower) push(e ledger.Event, tx *Transaction) ledger.Event {
	e.Slot = tx.Slot
	e.Signature = tx.id().Hint()
	e.Number = f.v.EventNumber + 1

	f.v.EventNumber, f.v.EventHash = e.Number, e.Next(f.v.EventHash)
	switch e.Tag {
	case ledger.EventSettled, ledger.EventDropped:
		for _, id := range f.bringing {
			if hint := id.Hint(); hint != "" {
				e.Signatures = append(e.Signatures, hint)
			}
		}

		f.raiseFloor(e.Number)
		f.bringing = nil
	case ledger.EventRequest, ledger.EventCancel, ledger.EventWithdraw, ledger.EventClosed:
		f.keepRequest(&e)
	case ledger.EventItemDeposited, ledger.EventItemRequested, ledger.EventItemCancelled, ledger.EventItemWithdrawn:
		f.keepItem(&e)
	}

	return e
}

// step is one instruction that is followed.
type step struct {
	f     *Follower
	tx    *Transaction
	trace []Instruction
	at    int
	ix    Instruction
	args  []byte
}

func (s *step) run() (*ledger.Event, error) {
	tag := Tag(s.ix.Data[0])
	if !s.f.founded && tag != TagCreateVault {
		return nil, fmt.Errorf("%w: the vault is not founded", ErrFollow)
	}

	if want, ok := argSizes()[tag]; !ok || len(s.args) < want.size || want.accounts > len(s.ix.Accounts) {
		return nil, fmt.Errorf("%w: form", ErrFollow)
	}

	switch tag {
	case TagCreateVault:
		s.f.founded = true
		return nil, nil
	case TagAddPurse:
		mint := intent.Key(s.ix.Accounts[2])
		s.f.purses[s.ix.Accounts[3]] = purseState{mint: mint, entries: 1}
		return &ledger.Event{Tag: ledger.EventOpen, Mint: mint, Owner: s.f.founding.FeeOwner}, nil
	case TagOpenEntry:
		p := s.f.purses[s.ix.Accounts[2]]
		e := &ledger.Event{Tag: ledger.EventOpen, Mint: p.mint, Entry: p.entries, Owner: intent.Key(s.args)}
		p.entries++
		s.f.purses[s.ix.Accounts[2]] = p

		return e, s.known()
	case TagDeposit, TagRequest, TagCancel, TagWithdraw, TagDelegate, TagCloseEntry:
		return s.entry(tag)
	case TagDepositItem, TagRequestItem, TagCancelItem, TagWithdrawItem:
		return s.item(tag)
	case TagCertify:
		return s.certify()
	}

	return s.pending(tag)
}

type argSize struct{ size, accounts int }

// argSizes are the least sizes that reading an instruction needs; the program checked them exactly.
func argSizes() map[Tag]argSize {
	return map[Tag]argSize{
		TagCreateVault: {89, 2}, TagAddPurse: {0, 8}, TagOpenEntry: {32, 5}, TagDeposit: {12, 8}, TagRequest: {12, 4}, TagCancel: {4, 4},
		TagWithdraw: {4, 8}, TagCertify: {certificateHead + signedSize, 1}, TagApply: {33, 1}, TagLand: {33, 2}, TagUnapply: {33, 1},
		TagDrop: {0, 1}, TagDelegate: {4 + ledger.DelegationBytes, 4},
		TagDepositItem: {32, 8}, TagRequestItem: {0, 3}, TagCancelItem: {0, 3}, TagWithdrawItem: {0, 7}, TagCloseEntry: {4, 4},
	}
}

// known checks that the instruction's purse was added before.
func (s *step) known() error {
	if _, ok := s.f.purses[s.ix.Accounts[2]]; !ok || s.f.purses[s.ix.Accounts[2]].mint == (intent.Key{}) {
		return fmt.Errorf("%w: unknown purse", ErrFollow)
	}
	return nil
}

func (s *step) entry(tag Tag) (*ledger.Event, error) {
	if err := s.known(); err != nil {
		return nil, err
	}
	le := binary.LittleEndian
	e := &ledger.Event{Mint: s.f.purses[s.ix.Accounts[2]].mint, Entry: le.Uint32(s.args)}

	var err error
	switch tag {
	case TagDeposit:
		e.Tag = ledger.EventDeposit
		e.Amount, err = s.moved()
	case TagRequest:
		e.Tag, e.Amount = ledger.EventRequest, le.Uint64(s.args[4:])
	case TagCancel:
		e.Tag = ledger.EventCancel
	case TagDelegate:
		e.Tag, e.Delegation = ledger.EventDelegated, ledger.ParseDelegation([ledger.DelegationBytes]byte(s.args[4:]))

	case TagWithdraw, TagCloseEntry:
		r, ok := s.f.requests[entryKey{e.Mint, e.Entry}]
		if !ok && s.f.v.Floor == 0 {
			return nil, fmt.Errorf("%w: it has no request", ErrFollow)
		}
		e.Generation = s.f.v.Generation
		if !s.f.acknowledged(r.number) {
			e.Generation++
		}

		if e.Tag = ledger.EventClosed; tag == TagWithdraw {
			e.Tag = ledger.EventWithdraw
			e.Amount, err = s.moved()
		}
	}

	return e, err
}

// item follows an instruction of an item.
func (s *step) item(tag Tag) (*ledger.Event, error) {
	if tag == TagDepositItem {
		return &ledger.Event{Tag: ledger.EventItemDeposited, Mint: intent.Key(s.ix.Accounts[2]), Owner: intent.Key(s.args)}, nil
	}
	item, ok := s.f.items[s.ix.Accounts[2]]
	if !ok {
		return nil, fmt.Errorf("%w: unknown item", ErrFollow)
	}

	e := &ledger.Event{Tag: ledger.EventItemRequested, Mint: item.mint, Owner: intent.Key(s.ix.Accounts[0])}
	switch tag {
	case TagRequestItem:
		return e, nil
	case TagCancelItem:
		e.Tag = ledger.EventItemCancelled
		return e, nil
	}

	if item.request == 0 {
		return nil, fmt.Errorf("%w: an item withdrawn without a request", ErrFollow)
	}
	e.Tag, e.Generation = ledger.EventItemWithdrawn, s.f.v.Generation
	if !s.f.acknowledged(item.request) {
		e.Generation++
	}
	return e, nil
}

// acknowledged is path 1 of withdraw: a header in flight, if there is one, knows the request.
func (f *Follower) acknowledged(request uint64) bool {
	if p := f.v.Pending; p != nil {
		return request <= p.Cut && !p.CreditsBegun
	}
	return request <= f.v.Floor
}

// moved is the amount of the TransferChecked that follows.
func (s *step) moved() (uint64, error) {
	if s.at+1 < len(s.trace) {
		if amount, ok := s.trace[s.at+1].Transferred(); ok {
			return amount, nil
		}
	}
	return 0, fmt.Errorf("%w: its token transfer is not shown", ErrFollow)
}

// Transferred returns the amount of a token program's TransferChecked, and false for any other instruction.
func (in Instruction) Transferred() (uint64, bool) {
	token := in.Program == solana.TokenProgramID || in.Program == solana.Token2022ProgramID
	if !token || len(in.Data) != 10 || in.Data[0] != 12 {
		return 0, false
	}

	return binary.LittleEndian.Uint64(in.Data[1:]), true
}

func (s *step) certify() (*ledger.Event, error) {
	c, err := ParseCertificate(s.args)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFollow, err)
	}

	s.f.bringing = []txid.ID{s.tx.id()}
	if c.Head == (intent.Hash{}) {
		return s.f.settle(c.Height, c.Digest()), nil
	}
	s.f.v.Pending = &Pending{Height: c.Height, Digest: c.Digest(), Cut: c.Cut}

	return nil, nil
}

// with adds the running transaction to those that brought a height as far as it is. There are few: the program takes at most MaxChunks
// chunks, none of them twice. Clones share the list: it is not changed in place.
func (s *step) with(txs []txid.ID) []txid.ID {
	if n := len(txs); n > 0 && txs[n-1] == s.tx.id() {
		return txs
	}
	return append(slices.Clip(txs), s.tx.id())
}

func (f *Follower) settle(height uint64, digest intent.Hash) *ledger.Event {
	f.v.Height, f.v.Pending = height, nil
	return &ledger.Event{Tag: ledger.EventSettled, Height: height, Digest: digest, Epoch: f.v.Epoch}
}

// pending follows an instruction that brings the pending height on, or undoes it.
func (s *step) pending(tag Tag) (*ledger.Event, error) {
	p := s.f.v.Pending
	if p == nil {
		return nil, fmt.Errorf("%w: nothing is pending", ErrFollow)
	}

	s.f.bringing = s.with(s.f.bringing)
	switch tag {
	case TagApply, TagLand:
		return s.apply(p)
	case TagUnapply:
		p.Accumulator = intent.Hash(s.args[:32])
	case TagDrop:
		p.Reversing = true
	}

	if p.Accumulator != (intent.Hash{}) {
		return nil, nil
	}
	s.f.v.Generation++
	s.f.v.Pending = nil

	return &ledger.Event{Tag: ledger.EventDropped, Height: p.Height, Digest: p.Digest, Generation: s.f.v.Generation}, nil
}

func (s *step) apply(p *Pending) (*ledger.Event, error) {
	chunk := s.args[32:]
	p.Accumulator = Accumulate(p.Accumulator, chunk)
	switch chunk[0] {
	case ChunkCredits, ChunkItems:
		p.CreditsBegun = true
	case ChunkMembers:
		if intent.Hash(s.args[:32]) != (intent.Hash{}) { // No event would prove the new epoch.
			return nil, fmt.Errorf("%w: the members are not the last chunk", ErrFollow)
		}

		c, err := ParseChunk(chunk)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrFollow, err)
		}
		s.f.v.Members, s.f.v.Threshold = c.Members, Threshold(c.Members)
		s.f.v.Epoch++
	}

	if intent.Hash(s.args[:32]) != (intent.Hash{}) {
		return nil, nil
	}

	return s.f.settle(p.Height, p.Digest), nil
}
