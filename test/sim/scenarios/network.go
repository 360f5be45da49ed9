package scenarios

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// must returns a value that only a broken fixture fails to produce.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}

	return value
}

// An entry is an intent that the network has pooled.
type entry struct {
	ledger.Candidate

	state   client.State
	code    intent.Code
	height  uint64
	time    int64
	receipt json.RawMessage
}

func (e entry) isPooled() bool { return e.state == client.Pending || e.state == client.Accepted }

// A view is the network at one moment.
type view struct {
	opening *ledger.Opening
	entries []entry
	// ticked is the time of the network's last step.
	ticked int64

	committee committee
	// generation counts the undone heights, and settlements has the vault's event for each settled one.
	generation  uint32
	settlements []ledger.Event
}

func (v *view) clone() *view {
	copied := *v
	copied.entries = slices.Clone(v.entries)
	copied.settlements = slices.Clone(v.settlements)

	return &copied
}

func (v *view) where(keep func(entry) bool) []entry {
	return slices.DeleteFunc(slices.Clone(v.entries), func(e entry) bool { return !keep(e) })
}

func (v *view) find(id intent.ID) *entry {
	if at := slices.IndexFunc(v.entries, func(e entry) bool { return e.ID == id }); at >= 0 {
		return &v.entries[at]
	}

	return nil
}

// pooled returns the unsettled intents of a key.
func (v *view) pooled(wallet, signer intent.Key) []entry {
	return v.where(func(e entry) bool {
		return e.isPooled() && e.Signed.From == wallet && e.Signed.SigningKey() == signer
	})
}

// refusal returns why an intent is not admitted, or nil. The pool's part follows node/mempool/add.go.
func (v *view) refusal(s *intent.Signed) *intent.Error {
	if why, ok := errors.AsType[*intent.Error](v.opening.Admit(&s.Intent, time.Now().Unix(), nil)); ok {
		return why
	}

	for _, e := range v.pooled(s.From, s.SigningKey()) {
		if e.Signed.Nonce == s.Nonce && (e.Signed.Kind == intent.Cancel) == (s.Kind == intent.Cancel) {
			return &intent.Error{Code: intent.Equivocation, Detail: fmt.Sprint("its nonce is that of the pending ", e.ID)}
		}
	}

	return nil
}

func (v *view) add(id intent.ID, s *intent.Signed) {
	if v.find(id) == nil {
		candidate := ledger.Candidate{ID: id, Signed: s, Size: len(s.Encode()), Bundle: ledger.BlockCID(id[:])}
		v.entries = append(v.entries, entry{Candidate: candidate, state: client.Pending})
	}
}

// A world is a network that accepts a height in one second, and settles it in the next.
type world struct {
	// file is that of the founders, which each home keeps. rules also has the amendments.
	file, rules *network.File
	net         *intent.Network

	// mu guards the rest, and the nodes.
	mu sync.Mutex
	view
	callState
	// accepted is the height that has not settled, or nil. It stays so while isHalted is set.
	accepted *ledger.Result
	header   *ledger.Header
	isHalted bool
	// nextMember replaces the member with the next height that settles, unless it is nil.
	nextMember ed25519.PrivateKey
	// heard has all that any node was given, and taken counts the payments that honest nodes have admitted.
	heard []*intent.Signed
	taken int
}

// callState is what the nodes know of the running call. It is zero between calls.
type callState struct {
	// interruption is nil if the call has none, or once it has happened.
	interruption *interruption
	isKilled     bool
	// checkSubmitted gets each intent that reaches a node, unless it is nil.
	checkSubmitted func(*intent.Signed)
}

// newWorld returns a network that was founded with a version of the rules, and has the newest one now. It remembers the
// nonces of a session key for nonceMemory after its last session.
func newWorld(t *testing.T, version int, nonceMemory time.Duration, funds map[intent.Key]uint64) *world {
	file, members := consensustest.NewNetwork(t, 1, func(f *network.File) {
		f.Version = version
		f.FeeBps = 10
		f.MaxAge.Session = int64(nonceMemory.Seconds())
		f.MaxAge.Ask = min(f.MaxAge.Ask, f.MaxAge.Session)
		f.Mints = append(f.Mints, intent.Mint{Mint: intent.Key{0xff, 0xff}, Symbol: Goods})
	})

	var events []ledger.Event

	emit := func(e ledger.Event) {
		e.Number = uint64(len(events) + 1)
		events = append(events, e)
	}

	for _, m := range file.Mints {
		number := uint32(0)
		emit(ledger.Event{Tag: ledger.EventOpen, Mint: m.Mint, Owner: file.FeeOwner})

		for owner, amount := range funds {
			number++
			emit(ledger.Event{Tag: ledger.EventOpen, Mint: m.Mint, Entry: number, Owner: owner})
			emit(ledger.Event{Tag: ledger.EventDeposit, Mint: m.Mint, Entry: number, Amount: amount})
		}
	}

	opening := must(must(ledger.Genesis(file)).Open(events))

	w := &world{file: file, rules: file, net: file.Intents()}
	w.view = view{opening: opening, committee: committee{key: members[0].Key}}

	if version < network.Version {
		w.adopt(network.Amendment{Version: network.Version})
	}

	return w
}

// adopt settles a height with an amendment, which repeats the member.
func (w *world) adopt(a network.Amendment) {
	w.ticked = time.Now().Unix()
	w.nextMember = w.committee.key
	w.accepted = must(w.opening.Execute(&ledger.Input{Amendment: &a, Members: w.file.Members, Time: w.ticked}))
	w.header = w.newHeader(w.committee, w.accepted.Height(), w.nextMember)
	w.settle()

	w.rules = must(w.rules.Amended(network.Adoption{Height: w.header.Height, Time: w.ticked, Amendment: a}))
	w.net = w.rules.Intents()
}

// submit pools an intent unless the network refuses it.
func (w *world) submit(s *intent.Signed) {
	if w.refusal(s) == nil {
		w.add(must(s.ID(w.net)), s)
	}
}

// tick takes the network's next step, once per second.
func (w *world) tick() {
	now := time.Now().Unix()
	if now == w.ticked {
		return
	}

	w.ticked = now

	if w.accepted != nil && !w.isHalted {
		w.settle()
	}

	if w.accepted == nil {
		w.accept(now)
	}
}

// accept makes a height of the pending intents that are covered, and drops those that can never be taken.
func (w *world) accept(now int64) {
	var pool []ledger.Candidate
	for _, e := range w.where(entry.isPooled) {
		pool = append(pool, e.Candidate)
	}

	selection := must(w.opening.Select(pool, ledger.SelectParams{Time: now}))

	for _, skipped := range selection.Pending {
		e := w.find(pool[skipped.Place].ID)
		e.code = skipped.Code

		if skipped.Permanent {
			e.state = client.Dropped
		}
	}

	if len(selection.Taken) == 0 {
		return
	}

	w.accepted = must(w.opening.Execute(&ledger.Input{Intents: selection.Intents, Time: now}))
	w.header = w.newHeader(w.committee, w.accepted.Height(), w.nextMember)

	var ids []intent.ID
	for _, k := range selection.Taken {
		ids = append(ids, pool[k].ID)
	}

	for k, receipt := range w.committee.receipts(w.header, ids) {
		e := w.find(ids[k])
		*e = entry{Candidate: e.Candidate, state: client.Accepted, height: w.header.Height, time: now, receipt: receipt}
	}
}

func (w *world) settle() {
	event := ledger.Event{
		Number: w.opening.Cut().Number + 1, Tag: ledger.EventSettled,
		Height: w.accepted.Height(), Digest: w.header.Digest(),
	}

	w.opening = must(w.accepted.State(event.Digest).Open([]ledger.Event{event}))
	w.settlements = append(w.settlements, event)
	w.endHeight(client.Settled)

	if w.nextMember != nil {
		w.committee = w.committee.handOver(w.header, w.nextMember)
		w.nextMember = nil
	}
}

// undoHeight ends a halt of the chain with a new generation, in which the accepted intents are pending again.
func (w *world) undoHeight() {
	w.isHalted = false
	w.generation++
	w.endHeight(client.Pending)
}

// endHeight gives the accepted intents a state.
func (w *world) endHeight(state client.State) {
	w.accepted = nil

	for k := range w.entries {
		if w.entries[k].state == client.Accepted {
			w.entries[k].state = state
		}
	}
}
