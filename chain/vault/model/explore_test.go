package model_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/ledger"
)

// Bounds of the walk.
const (
	lastHeight     = 2
	lastGeneration = 2
	openEvents     = 2 // of owners since the floor: how much a header may not know of
)

// A view is the committee's state at a cut: what replaying the events gives.
type view struct {
	place
	balance, requested [wallets]int
	closed             [wallets]bool
}

func (v *view) step(e step) {
	switch e.kind {
	case 'd':
		v.balance[e.wallet] += e.amount
	case 'r':
		v.requested[e.wallet] = e.amount
	case 'c':
		v.requested[e.wallet] = 0
	case 'w':
		v.balance[e.wallet] -= e.amount

		if v.requested[e.wallet] != everything {
			v.requested[e.wallet] = 0
		}
	case 'e':
		v.closed[e.wallet], v.requested[e.wallet] = true, 0
	case 's':
		v.height++
		if h := e.header; len(h.chunks) > 0 {
			v.balance[h.from] -= h.amount
			v.balance[h.to] += h.amount
		}
	}
	v.generation = e.after
}

// replay is the committee's state at a cut.
func (t *tiny) replay(cut uint64) (v view) {
	for _, e := range t.log[:cut] {
		v.step(e)
	}
	return v
}

// headers are those that an honest committee could decide now: one an instance, over a cut that it has not gone behind, moving
// what the state at that cut lets the sender spend.
func (t *tiny) headers() (out []*header) {
	v := t.vault()
	for cut := v.Floor; cut <= v.EventNumber; cut++ {
		at := t.replay(cut)
		p := place{at.height + 1, at.generation}
		if t.decided[p] != nil {
			continue
		}

		if at.requested != [wallets]int{} {
			out = append(out, t.header(p, cut, 0, 0))
		}
		for from := range wallets {
			if to := 1 - from; at.closed[to] || at.requested[to] == everything {
				continue // nothing moves an entry that is being closed
			}
			for amount := 1; amount <= at.balance[from]-at.requested[from]; amount++ {
				out = append(out, t.header(p, cut, from, amount))
			}
		}
	}
	return out
}

func (t *tiny) header(p place, cut uint64, from, amount int) *header {
	h := &header{from: from, to: 1 - from, amount: amount}
	pair := func(kind uint8, wallet, amount int) []byte {
		c := vault.Chunk{Kind: kind, Mint: intent.Key(mint), Pairs: []vault.Pair{{Entry: uint32(1 + wallet), Amount: uint64(amount)}}}
		return c.Encode()
	}
	if amount > 0 {
		h.chunks = [][]byte{pair(vault.ChunkDebits, h.from, amount)}
	}
	for range amount { // unit by unit, so that there is a state with credits begun and not done
		h.chunks = append(h.chunks, pair(vault.ChunkCredits, h.to, 1))
	}

	h.heads = vault.Heads(h.chunks)
	h.Certificate = vault.Certificate{
		Instance: ledger.Instance{Height: p.height, Generation: p.generation}, Cut: cut, Head: h.heads[0], Signed: make([]vault.MemberSignature, 1),
	}
	return h
}

// An action is an instruction that a party may send.
type action struct {
	name string
	do   func(*tiny) error
}

func (t *tiny) actions() (out []action) {
	add := func(name string, do func(*tiny) error) { out = append(out, action{name, do}) }
	v := t.vault()
	own := t.ownEvents(v.Floor) < openEvents
	for i := range wallets {
		if t.closed(i) {
			continue
		}

		e := t.entry(i)
		if own {
			if t.held() < t.most {
				add(fmt.Sprint("deposit ", i), func(t *tiny) error { return t.deposit(i) })
			}
			for amount := 1; amount <= int(t.most); amount++ {
				add(fmt.Sprintf("request %d of %d", amount, i), func(t *tiny) error { return t.request(i, amount) })
			}
			if t.closing {
				add(fmt.Sprint("request everything of ", i), func(t *tiny) error { return t.request(i, everything) })
			}
		}

		if own && e.Requested > 0 {
			add(fmt.Sprint("cancel ", i), func(t *tiny) error { return t.cancel(i) })
		}
		if e.Requested > 0 && e.Available > 0 {
			add(fmt.Sprint("withdraw ", i), func(t *tiny) error { return t.withdraw(i) })
		}
		if e.Requested == vault.Everything {
			add(fmt.Sprint("close ", i), func(t *tiny) error { return t.close(i) })
		}
	}

	for _, h := range t.headers() {
		if h.Height <= lastHeight && h.Generation < lastGeneration {
			add(fmt.Sprintf("decide %+v cut %d: %d to %d, %d", h.place(), h.Cut, h.from, h.to, h.amount), func(t *tiny) error {
				t.decided[h.place()] = h
				return nil
			})
		}
	}

	if h := t.decided[place{v.Height + 1, v.Generation}]; h != nil && v.Pending == nil { // the others are tried in checkStale
		add(fmt.Sprintf("certify %+v", h.place()), func(t *tiny) error { return t.certify(h) })
	}
	if v.Pending != nil {
		add("apply", (*tiny).apply)
		add("unapply", (*tiny).unapply)
		add("drop", (*tiny).drop)
	}
	add("wait", func(t *tiny) error { t.wait(); return nil })
	return out
}

// since is the place of an event behind the floor, among those that change what a cut shows.
func (t *tiny) since(floor, number uint64) (n uint64) {
	for at := floor + 1; at <= number; at++ {
		if at > uint64(len(t.log)) || t.log[at-1].kind != 'l' {
			n++
		}
	}
	return n
}

func (t *tiny) ownEvents(floor uint64) (n int) {
	for _, e := range t.log[floor:] {
		if strings.IndexByte("drc", e.kind) >= 0 {
			n++
		}
	}
	return n
}

// key names all states from which the same can follow: numbers from the floor on, times as passed or not, and the wallets in
// either order, for nothing tells them apart.
func (t *tiny) key() [16]byte {
	a, b := t.keyOf(0), t.keyOf(1)
	if bytes.Compare(a[:], b[:]) < 0 {
		return a
	}
	return b
}

// keyOf is the key with this wallet first.
func (t *tiny) keyOf(first int) [16]byte {
	v := t.vault()
	var b []byte
	n := func(x uint64) { b = binary.AppendUvarint(b, x) }
	since := func(number uint64) uint64 { return t.since(v.Floor, number) }
	flag := func(x bool) {
		if x {
			n(1)
		} else {
			n(0)
		}
	}

	n(v.Height)
	n(uint64(v.Generation))
	n(t.inFlight())
	flag(v.Pending != nil)
	if p := v.Pending; p != nil {
		h := t.pendingHeader(p)
		n(uint64(t.applied(h, p)))
		n(uint64(h.from ^ first))
		n(uint64(h.amount))
		flag(p.Reversing)
		flag(p.CreditsBegun)
		flag(t.now() > p.Since+dropTime)
	}

	for i := range wallets {
		e := t.entry(i ^ first)
		flag(t.closed(i ^ first))
		n(e.Available)
		n(e.Requested)
		n(since(e.Request))
		flag(t.now() >= e.Unlock)
	}

	for cut := v.Floor; cut <= v.EventNumber; cut++ {
		if cut > v.Floor && t.log[cut-1].kind == 'l' {
			continue // it changes nothing that a cut shows
		}
		at := t.replay(cut)
		for i := range wallets {
			n(uint64(at.balance[i^first]))
			n(uint64(at.requested[i^first]))
			flag(at.closed[i^first])
		}

		n(at.height)
		n(uint64(at.generation))
		if h := t.decided[place{at.height + 1, at.generation}]; h != nil {
			n(uint64(h.from ^ first))
			n(uint64(h.amount))
			n(since(h.Cut + 1))
		} else {
			n(9) // no wallet
		}
	}
	sum := sha256.Sum256(b)
	return [16]byte(sum[:16])
}

// check holds in every state.
func (t *tiny) check() error {
	v := t.vault()
	sum := t.inFlight()
	for i := range wallets {
		sum += t.entry(i).Available
	}
	if t.held() != sum {
		return fmt.Errorf("%d tokens for %d", t.held(), sum)
	}
	if uint64(len(t.log)) != v.EventNumber {
		return fmt.Errorf("%d events, the vault says %d", len(t.log), v.EventNumber)
	}
	if v.Pending != nil {
		return t.checkPending()
	}

	// With nothing pending, chain and replayed state are equal: no wallet has more than it is owed, and none less.
	now := t.replay(v.EventNumber)
	if now.height != v.Height || now.generation != v.Generation {
		return fmt.Errorf("replayed %+v, the vault is at height %d, generation %d", now.place, v.Height, v.Generation)
	}
	for i := range wallets {
		requested := now.requested[i]
		if requested == everything {
			requested = -1
		}
		if e := t.entry(i); int(e.Available) != now.balance[i] || int(e.Requested) != requested || t.closed(i) != now.closed[i] {
			return fmt.Errorf("wallet %d: replayed %d, requested %d; the vault has %d, %d", i, now.balance[i], now.requested[i], e.Available, e.Requested)
		}
	}

	// What is decided in the instance that runs can be certified: else the committee, which decides once an instance, were stuck.
	if h := t.decided[place{v.Height + 1, v.Generation}]; h != nil {
		if err := t.copy().certify(h); err != nil {
			return fmt.Errorf("what was decided cannot be certified: %w", err)
		}
	}
	if err := t.checkWithdrawals(); err != nil {
		return err
	}
	return t.checkClosings()
}

// checkClosings: a wallet that has asked for everything can close its entry when its delay is over and nothing is pending.
func (t *tiny) checkClosings() error {
	for i := range wallets {
		if t.entry(i).Requested != vault.Everything {
			continue
		}

		c := t.copy()
		c.wait()
		if c.entry(i).Available > 0 {
			if err := c.withdraw(i); err != nil {
				return fmt.Errorf("wallet %d cannot withdraw before it closes its entry: %w", i, err)
			}
		}
		if err := c.close(i); err != nil {
			return fmt.Errorf("wallet %d cannot close its entry: %w", i, err)
		}
	}
	return nil
}

// checkPending: a certified height can be finished until its reversal begins, even after the drop time, and can be given up after it by
// any party, whatever is applied meanwhile. Then every withdrawal is possible.
func (t *tiny) checkPending() error {
	if !t.vault().Pending.Reversing {
		c := t.copy()
		c.wait()
		for c.vault().Pending != nil {
			if err := c.apply(); err != nil {
				return fmt.Errorf("an honest height cannot be finished: %w", err)
			}
		}
	}
	c := t.copy()
	if err := c.giveUp(); err != nil {
		return err
	}
	return c.checkWithdrawals()
}

// giveUp undoes and drops what is pending. Nothing can be applied once it has begun.
func (t *tiny) giveUp() error {
	t.wait()
	if !t.vault().Pending.Reversing {
		if err := t.drop(); err != nil {
			return fmt.Errorf("a height whose time is over cannot be given up: %w", err)
		}
	}

	for t.vault().Pending != nil {
		if err := t.copy().apply(); !errors.Is(err, vault.Reversing) && !errors.Is(err, vault.WrongChunk) {
			return fmt.Errorf("a chunk applied while the height is undone: %w", err)
		}
		if err := t.unapply(); err != nil {
			return fmt.Errorf("a height that is being undone cannot be: %w", err)
		}
	}
	return nil
}

// wait lets every delay pass.
func (t *tiny) wait() {
	t.clock.Slot += long
	t.clock.Time += long
}

func (t *tiny) now() uint64 { return uint64(t.clock.Time) }

// checkWithdrawals: a wallet that has asked for funds that it has gets them when its delay is over and nothing is pending.
func (t *tiny) checkWithdrawals() error {
	for i := range wallets {
		e := t.entry(i)
		if e.Requested == 0 || e.Available == 0 {
			continue
		}

		c := t.copy()
		c.wait()
		had := c.held()
		if err := c.withdraw(i); err != nil {
			return fmt.Errorf("wallet %d cannot withdraw: %w", i, err)
		}
		if paid := had - c.held(); paid != min(e.Requested, e.Available) {
			return fmt.Errorf("wallet %d was paid %d of %d", i, paid, e.Requested)
		}
	}
	return nil
}

// checkStale: no header of an instance that is over can be certified.
func (t *tiny) checkStale() error {
	v := t.vault()
	for p, h := range t.decided {
		if p.height != v.Height+1 || p.generation != v.Generation {
			if err := t.copy().certify(h); err == nil {
				return fmt.Errorf("a header of %+v was certified at height %d, generation %d", p, v.Height, v.Generation)
			}
		}
	}
	return nil
}

// TestEveryStateOfATinyVault walks all states of a vault of two wallets with up to two base units each, over two heights and two
// generations, with every interleaving of owners, an honest committee, appliers, droppers and the clock.
func TestEveryStateOfATinyVault(t *testing.T) {
	needs.Time(t)

	newTiny().walk(t)
}

// TestEveryStateWhereEntriesClose walks all states of a vault with one base unit, in which both wallets may close their entries as well.
func TestEveryStateWhereEntriesClose(t *testing.T) {
	needs.Time(t)

	v := newTiny()
	v.most, v.closing = 1, true
	v.walk(t)
}

func (t *tiny) walk(test *testing.T) {
	test.Helper()
	type trail struct {
		by   string
		from *trail
	}
	type node struct {
		*tiny
		*trail
	}

	seen := map[[16]byte]bool{}
	start := node{tiny: t}
	frontier := []node{start}
	seen[start.key()] = true
	steps := 0

	for len(frontier) > 0 {
		var next []node
		for _, n := range frontier {
			for _, a := range n.actions() {
				c := n.copy()
				steps++
				if a.do(c) != nil {
					continue
				}

				v := c.vault()
				if v.Generation >= lastGeneration || v.Height > lastHeight {
					continue
				}
				k := c.key()
				if seen[k] {
					continue
				}

				seen[k] = true
				m := node{c, &trail{a.name, n.trail}}
				err := c.check()
				if err == nil {
					err = c.checkStale()
				}

				if err != nil {
					var path []string
					for x := m.trail; x != nil; x = x.from {
						path = append([]string{x.by}, path...)
					}
					test.Fatalf("%v\nafter: %s", err, strings.Join(path, "; "))
				}
				next = append(next, m)
			}
		}

		frontier = next
	}

	test.Logf("%d states, %d steps", len(seen), steps)
	if len(seen) < 1000 {
		test.Error("the walk ended too early to say anything")
	}
}
