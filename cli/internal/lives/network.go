package lives

import (
	"crypto/ed25519"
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

	state  client.State
	code   intent.Code
	height uint64
	time   int64
}

func (e entry) isPooled() bool { return e.state == client.Pending || e.state == client.Accepted }

// A view is the network at one moment.
type view struct {
	opening *ledger.Opening
	entries []entry
	// ticked is the time of the network's last step.
	ticked int64
}

func (v *view) clone() *view {
	return &view{opening: v.opening, entries: slices.Clone(v.entries), ticked: v.ticked}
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
	file   *network.File
	net    *intent.Network
	member ed25519.PrivateKey

	// mu guards the rest, and the nodes.
	mu sync.Mutex
	view
	// accepted is the height that has not settled, or nil. It stays so while isHalted is set.
	accepted *ledger.Result
	isHalted bool
	// heard has all that any node was given, and taken counts the payments that honest nodes have admitted.
	heard []*intent.Signed
	taken int
	// isEarlier is set while an earlier release runs. hasRace reports whether a lagging node has then admitted what the
	// others refuse, such as a second use of a nonce.
	isEarlier, hasRace bool
}

func newWorld(t *testing.T, funds map[intent.Key]uint64) *world {
	file, members := consensustest.NewNetwork(t, 1, func(f *network.File) {
		f.FeeBps = 10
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

	return &world{file: file, net: file.Intents(), member: members[0].Key, view: view{opening: opening}}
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

	for _, k := range selection.Taken {
		*w.find(pool[k].ID) = entry{Candidate: pool[k], state: client.Accepted, height: w.accepted.Height(), time: now}
	}
}

func (w *world) settle() {
	event := ledger.Event{
		Number: w.opening.Cut().Number + 1, Tag: ledger.EventSettled,
		Height: w.accepted.Height(), Digest: w.accepted.StateDigest,
	}

	w.opening = must(w.accepted.State(event.Digest).Open([]ledger.Event{event}))
	w.endHeight(client.Settled)
}

// endHeight gives the accepted intents a state. With [client.Pending], it undoes their height.
func (w *world) endHeight(state client.State) {
	w.accepted = nil

	for k := range w.entries {
		if w.entries[k].state == client.Accepted {
			w.entries[k].state = state
		}
	}
}
