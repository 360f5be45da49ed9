package model_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// A shop is a tiny vault in which two wallets, with a unit of money each, sell each other one item.
type shop struct{ *tiny }

// none is the wallet that stands for no wallet.
const none = wallets

// An itemView is the committee's state at a cut: what replaying the events gives.
type itemView struct {
	place
	balance          [wallets]int
	owner, requester int // none: not in the vault, no request
}

func (v *itemView) requested() bool { return v.requester != none && v.requester == v.owner }

func (s shop) copy() shop { return shop{s.tiny.copy()} }

func (s shop) replay(cut uint64) itemView {
	v := itemView{balance: [wallets]int{1, 1}, owner: none, requester: none}
	for _, e := range s.log[:cut] {
		switch e.kind {
		case 'd':
			v.owner, v.requester = e.wallet, none
		case 'r':
			v.requester = e.wallet
		case 'c':
			v.requester = none
		case 'w':
			v.owner, v.requester = none, none

		case 's':
			v.height++
			if h := e.header; h.amount > 0 {
				v.balance[h.from]--
				v.balance[h.to]++
				v.owner = h.from
			}
		}
		v.generation = e.after
	}
	return v
}

// headers are those that an honest committee could decide now: a sale at the price of one unit, or nothing where there is a request.
func (s shop) headers() (out []*header) {
	v := s.vault()
	for cut := v.Floor; cut <= v.EventNumber; cut++ {
		at := s.replay(cut)
		p := place{at.height + 1, at.generation}
		if s.decided[p] != nil {
			continue
		}
		if at.requester != none {
			out = append(out, s.header(p, cut, 0, 0))
		}
		if buyer := 1 - at.owner; at.owner != none && !at.requested() && at.balance[buyer] > 0 {
			out = append(out, s.sale(p, cut, buyer))
		}
	}
	return out
}

func (s shop) sale(p place, cut uint64, buyer int) *header {
	h := s.header(p, cut, buyer, 1)
	move := vault.ItemMove{Mint: intent.Key(itemMint), Before: intent.Key(owner(1 - buyer)), After: intent.Key(owner(buyer))}
	h.chunks = append(h.chunks, (&vault.Chunk{Kind: vault.ChunkItems, Items: []vault.ItemMove{move}}).Encode())
	h.heads = vault.Heads(h.chunks)
	h.Head = h.heads[0]
	return h
}

func (s shop) item() *vault.Item {
	i, err := vault.DecodeItem(s.account(itemAt).Data)
	if err != nil {
		return nil
	}
	return i
}

// walletOf is the wallet with this key, none if no wallet has it.
func walletOf(k intent.Key) int {
	for i := range wallets {
		if intent.Key(owner(i)) == k {
			return i
		}
	}
	return none
}

func (s shop) depositItem(wallet int) error {
	k := owner(wallet)
	err := s.do(instruction(vault.TagDepositItem, k[:], solana.NewAccountMeta(payer, true, true), w(vaultAt), r(itemMint), w(itemAt), w(itemTokens), w(itemOutside),
		r(solana.TokenProgramID), r(solana.SystemProgramID)))
	s.note(err, step{kind: 'd', wallet: wallet})
	return err
}

func (s shop) requestItem(wallet int) error {
	err := s.do(instruction(vault.TagRequestItem, nil, signer(wallet), w(vaultAt), w(itemAt)))
	s.note(err, step{kind: 'r', wallet: wallet})
	return err
}

func (s shop) cancelItem(wallet int) error {
	err := s.do(instruction(vault.TagCancelItem, nil, signer(wallet), w(vaultAt), w(itemAt)))
	s.note(err, step{kind: 'c', wallet: wallet})
	return err
}

func (s shop) withdrawItem(wallet int) error {
	err := s.do(instruction(vault.TagWithdrawItem, nil, solana.NewAccountMeta(owner(wallet), true, true), w(vaultAt), w(itemAt), w(itemTokens), w(itemOutside),
		r(itemMint), r(solana.TokenProgramID)))
	s.note(err, step{kind: 'w', wallet: wallet})
	return err
}

func signer(wallet int) *solana.AccountMeta { return s(owner(wallet)) }

// A shopAction is an instruction that a party may send.
type shopAction struct {
	name string
	do   func(shop) error
}

func (s shop) actions() (out []shopAction) {
	add := func(name string, do func(shop) error) { out = append(out, shopAction{name, do}) }
	v := s.vault()
	own := s.ownEvents(v.Floor) < openEvents
	for i := range wallets {
		if own {
			add(fmt.Sprint("deposit of ", i), func(s shop) error { return s.depositItem(i) })
			add(fmt.Sprint("request of ", i), func(s shop) error { return s.requestItem(i) })
			add(fmt.Sprint("cancel of ", i), func(s shop) error { return s.cancelItem(i) })
		}
		add(fmt.Sprint("withdraw of ", i), func(s shop) error { return s.withdrawItem(i) })
	}

	for _, h := range s.headers() {
		if h.Height <= lastHeight && h.Generation < lastGeneration {
			add(fmt.Sprintf("decide %+v cut %d: %d pays %d", h.place(), h.Cut, h.from, h.amount), func(s shop) error {
				s.decided[h.place()] = h
				return nil
			})
		}
	}

	if h := s.decided[place{v.Height + 1, v.Generation}]; h != nil && v.Pending == nil {
		add(fmt.Sprintf("certify %+v", h.place()), func(s shop) error { return s.certify(h) })
	}
	if v.Pending != nil {
		add("apply", func(s shop) error { return s.apply() })
		add("unapply", func(s shop) error { return s.unapply() })
		add("drop", func(s shop) error { return s.drop() })
	}
	add("wait", func(s shop) error { s.wait(); return nil })
	return out
}

// key names all states from which the same can follow, the wallets in either order.
func (s shop) key() [16]byte {
	a, b := s.keyOf(0), s.keyOf(1)
	if bytes.Compare(a[:], b[:]) < 0 {
		return a
	}
	return b
}

func (s shop) keyOf(first int) [16]byte {
	v := s.vault()
	var b []byte
	n := func(list ...uint64) {
		for _, x := range list {
			b = binary.AppendUvarint(b, x)
		}
	}
	flag := func(x bool) uint64 {
		if x {
			return 1
		}
		return 0
	}

	named := func(wallet int) uint64 {
		if wallet == none {
			return none
		}
		return uint64(wallet ^ first)
	}

	n(v.Height, uint64(v.Generation), s.inFlight(), flag(v.Pending != nil))
	if p := v.Pending; p != nil {
		h := s.pendingHeader(p)
		n(uint64(s.applied(h, p)), named(h.from), uint64(h.amount), flag(p.Reversing), flag(p.CreditsBegun), flag(s.now() > p.Since+dropTime))
		n(max(p.Cut, v.Floor) - v.Floor)
	}

	if i := s.item(); i != nil {
		n(named(walletOf(i.Owner)), named(walletOf(i.Requester)), max(i.Request, v.Floor)-v.Floor, flag(i.Request != 0), flag(s.now() >= i.Unlock))
	}
	for i := range wallets {
		n(s.entry(i ^ first).Available)
	}

	for cut := v.Floor; cut <= v.EventNumber; cut++ {
		at := s.replay(cut)
		n(uint64(at.balance[first]), uint64(at.balance[1-first]), named(at.owner), named(at.requester), at.height, uint64(at.generation))
		if h := s.decided[place{at.height + 1, at.generation}]; h != nil {
			n(named(h.from), uint64(h.amount), h.Cut+1-min(h.Cut+1, v.Floor))
		} else {
			n(9)
		}
	}
	sum := sha256.Sum256(b)
	return [16]byte(sum[:16])
}

// check holds in every state: there is one item, and it can come to whom it belongs.
func (s shop) check() error {
	in, out := uint64(0), binary.LittleEndian.Uint64(s.account(itemOutside).Data[64:])
	if d := s.account(itemTokens).Data; len(d) > 0 {
		in = binary.LittleEndian.Uint64(d[64:])
	}
	if in+out != 1 || (in == 1) != (s.item() != nil) {
		return fmt.Errorf("%d units in the vault and %d outside, the vault has %+v", in, out, s.item())
	}

	v := s.vault()
	if v.Pending == nil {
		return s.checkFree()
	}
	if !v.Pending.Reversing {
		c := s.copy()
		for c.vault().Pending != nil {
			if err := c.apply(); err != nil {
				return fmt.Errorf("an honest height cannot be finished: %w", err)
			}
		}
		if err := c.checkFree(); err != nil {
			return fmt.Errorf("after the height is finished: %w", err)
		}
	}

	c := s.copy()
	if err := c.giveUp(); err != nil {
		return err
	}
	if err := c.checkFree(); err != nil {
		return fmt.Errorf("after the height is given up: %w", err)
	}
	return nil
}

// checkFree holds with nothing pending: item and money are where the events say, so that one never moves without the other. What is decided
// can be certified, and an owner who has asked gets the item after the delay.
func (s shop) checkFree() error {
	v := s.vault()
	now := s.replay(v.EventNumber)
	if now.height != v.Height || now.generation != v.Generation {
		return fmt.Errorf("replayed %+v, the vault is at height %d, generation %d", now.place, v.Height, v.Generation)
	}

	has, asked := none, none
	if i := s.item(); i != nil {
		has, asked = walletOf(i.Owner), walletOf(i.Requester)
	}
	if has != now.owner || asked != now.requester {
		return fmt.Errorf("the item is %d's, requested by %d; replayed %d's and %d", has, asked, now.owner, now.requester)
	}
	for i := range wallets {
		if e := s.entry(i); int(e.Available) != now.balance[i] {
			return fmt.Errorf("wallet %d has %d, replayed %d", i, e.Available, now.balance[i])
		}
	}

	if h := s.decided[place{v.Height + 1, v.Generation}]; h != nil {
		if err := s.copy().certify(h); err != nil {
			return fmt.Errorf("what was decided cannot be certified: %w", err)
		}
	}
	if now.requested() {
		c := s.copy()
		c.wait()
		if err := c.withdrawItem(has); err != nil {
			return fmt.Errorf("wallet %d cannot withdraw its item: %w", has, err)
		}
	}
	return s.checkStale()
}

// TestEveryStateOfATinyShop walks all states of a vault in which two wallets sell each other an item, over two heights and two generations,
// with every interleaving of owners, an honest committee, appliers, droppers and the clock.
func TestEveryStateOfATinyShop(t *testing.T) {
	needs.Time(t)

	type node struct {
		shop
		path []string
	}
	start := shop{newTiny()}
	for i := range wallets {
		start.give(i, 1)
	}

	seen := map[[16]byte]bool{start.key(): true}
	done := map[string]bool{}
	for frontier := []node{{start, nil}}; len(frontier) > 0; {
		var next []node
		for _, n := range frontier {
			for _, a := range n.actions() {
				c := n.copy()
				if a.do(c) != nil {
					continue
				}
				done[strings.Fields(a.name)[0]] = true
				if v := c.vault(); v.Generation >= lastGeneration || v.Height > lastHeight || seen[c.key()] {
					continue
				}

				seen[c.key()] = true
				path := append(slices.Clip(n.path), a.name)
				if err := c.check(); err != nil {
					t.Fatalf("%v\nafter: %s", err, strings.Join(path, "; "))
				}
				next = append(next, node{c, path})
			}
		}
		frontier = next
	}

	t.Logf("%d states", len(seen))
	if len(seen) < 1000 || len(done) != 10 {
		t.Errorf("the walk ended after %d states and %v, too early to say anything", len(seen), done)
	}
}

// TestATurnedQuorumCannotRestartAnItemsDelay: it moves the item to itself, in a height that does not know the owner's request, and asks for it.
// The height is dropped, and the owner's request stands.
func TestATurnedQuorumCannotRestartAnItemsDelay(t *testing.T) {
	s := shop{newTiny()}
	s.give(1, 1)
	if err := errors.Join(s.depositItem(0), s.requestItem(0)); err != nil {
		t.Fatal(err)
	}

	before := *s.item()
	h := s.sale(place{1, 0}, 1, 1)
	h.chunks, h.heads = append(h.chunks, h.chunks[0]), nil // never finished: a debit after the item
	h.heads = vault.Heads(h.chunks)
	h.Head = h.heads[0]
	s.decided[h.place()] = h
	if err := errors.Join(s.certify(h), s.apply(), s.apply(), s.apply()); err != nil {
		t.Fatal(err)
	}
	if got := walletOf(s.item().Owner); got != 1 {
		t.Fatalf("the item is wallet %d's, want wallet 1's while the height is pending", got)
	}

	if err := s.requestItem(1); !errors.Is(err, vault.HeightPending) {
		t.Errorf("a request while the item may go back: got %v, want %v", err, vault.HeightPending)
	}
	if err := s.giveUp(); err != nil {
		t.Fatal(err)
	}
	if after := *s.item(); after != before {
		t.Errorf("the item is %+v, want it as it was, %+v", after, before)
	}
	if err := s.withdrawItem(0); err != nil {
		t.Errorf("the owner's withdrawal after the delay: %v", err)
	}
}
