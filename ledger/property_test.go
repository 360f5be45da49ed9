package ledger

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
)

// A play makes random heights of a world.
type play struct {
	*world
	r       *rapid.T
	wallets []intent.Key
	keys    []intent.Key // session keys
	texts   []string     // of items that were issued or deposited
	tokens  []intent.Key // mints of items
	memory  *State       // the same chain, never written to a Store
	history []past
	closed  map[entryRef]uint64 // balances after the heights so far, as their passages say
}

type past struct {
	events []Event
	in     *Input
}

func (p *play) n(label string, most int) int { return rapid.IntRange(0, most).Draw(p.r, label) }

func (p *play) wallet() intent.Key { return p.wallets[p.n("wallet", len(p.wallets)-1)] }

func newPlay(t *testing.T, r *rapid.T) *play {
	f := testFile()
	f.Params.MaxItems = 3
	f.FeeBps = []uint64{10, 2500}[rapid.IntRange(0, 1).Draw(r, "fee")]
	f.Params.SettlerBps = []int64{0, 5000, 10_000}[rapid.IntRange(0, 2).Draw(r, "part of the settlers")]
	f.Params.PromptSessions = int64(rapid.IntRange(0, 1).Draw(r, "prompt sessions"))
	f.Version = []int{f.Version, network.SplitVersion}[rapid.IntRange(0, 1).Draw(r, "shares")]
	p := &play{world: newWorld(t, f), r: r}
	for k := range 6 {
		p.wallets = append(p.wallets, keyOf("wallet", k))
		for m := range f.Mints {
			if k < 5 || m == 0 {
				p.fund(p.wallets[k], m, uint64(p.n("deposit", 200)))
			}
		}
	}

	p.tokens = []intent.Key{keyOf("item", 0), keyOf("item", 1), keyOf("item", 2)}
	p.keys = []intent.Key{keyOf("session", 0), keyOf("session", 1)}
	var err error
	p.memory, err = Genesis(f)
	p.must(err)
	return p
}

// chainEvents lets something happen on chain.
func (p *play) chainEvents() {
	for range p.n("events", 3) {
		m := p.file.Mints[p.n("mint", 1)].Mint
		n := uint32(p.n("entry", len(p.entries[m])-1))

		switch p.n("event", 9) {
		case 0:
			p.open(p.wallet(), m)
		case 1, 2:
			p.deposit(m, n, uint64(1+p.n("deposit", 100)))
		case 3:
			p.request(m, n, p.requested())
		case 4:
			if p.entries[m][n].RequestNumber > 0 {
				p.cancelRequest(m, n)
			}

		case 5:
			p.withdraw(m, n)
			p.close(m, n)
		case 6:
			if p.isClosed(m, n) {
				continue
			}
			key := p.keys[p.n("delegate", len(p.keys)-1)]

			p.delegate(m, n, Delegation{Key: key, Actions: uint8(p.n("actions", 7)), Volume: uint64(p.n("volume", 200)), End: uint64(p.state.Time()) + uint64(p.n("end", 5000))})
		default:
			p.itemEvent(false)
		}
	}
}

// requested is how much an owner asks for: sometimes everything, to close the entry.
func (p *play) requested() uint64 {
	if n := p.n("request", 180); n < 150 {
		return uint64(1 + n)
	}
	return Everything
}

// itemEvent lets something happen to an item on chain. Behind the cut of a decided height, late, a withdrawal needs a request that the floor
// covers.
func (p *play) itemEvent(late bool) {
	mint := p.tokens[p.n("token", len(p.tokens)-1)]
	i := p.items[mint]
	if i == nil {
		p.depositItem(mint, p.wallet())
		p.texts = append(p.texts, DepositedItem(mint))
		return
	}

	switch p.n("item event", 3) {
	case 0:
		p.requestItem(mint)
	case 1:
		p.cancelItem(mint)
	default:
		if !late || i.request <= p.floor {
			p.withdrawItem(mint)
		}
	}
}

// lateEvents let something happen behind the cut of a height that is decided and not yet settled. A withdrawal that the
// floor does not cover would undo the height.
func (p *play) lateEvents() {
	for range p.n("late events", 3) {
		m := p.file.Mints[p.n("mint", 1)].Mint
		n := uint32(p.n("entry", len(p.entries[m])-1))

		switch e := p.entries[m][n]; p.n("late event", 4) {
		case 4:
			p.itemEvent(true)
		case 0:
			p.open(p.wallet(), m)
		case 1:
			p.deposit(m, n, uint64(1+p.n("deposit", 100)))
		case 2:
			p.request(m, n, p.requested())
		case 3:

			if e.RequestNumber > 0 && e.RequestNumber <= p.floor {
				p.withdraw(m, n)
				p.close(m, n)
			}
		}
	}
}

// nonce is mostly fresh, sometimes one that something else has.
func (p *play) nonce(wallet, signer intent.Key) uint64 {
	if p.n("nonce", 5) == 0 {
		return uint64(1 + p.n("old nonce", 12))
	}
	return p.next(wallet, signer)
}

// move signs for a wallet, by itself or by a session key.
func (p *play) signer() *intent.Key {
	if k := p.n("signer", 4); k < len(p.keys) {
		return &p.keys[k]
	}
	return nil
}

func (p *play) draft(k intent.Kind, from intent.Key, signer *intent.Key) intent.Intent {
	i := intent.Intent{Kind: k, From: from, Signer: signer}
	i.Nonce = p.nonce(from, i.SigningKey())
	if p.n("stale", 15) == 0 {
		i.Created, i.Expires = p.state.Time()-100, p.state.Time()+1
	}
	return i
}

func (p *play) pool() []BatchIntent {
	var out []BatchIntent
	for range p.n("pool", 40) {
		from := p.wallet()
		mint := &p.file.Mints[min(1, p.n("mint", 5)/5)].Mint

		switch p.n("kind", 11) {
		case 0:
			i := p.draft(intent.Issue, from, nil)
			i.Item, i.To = from.String()+"/"+string(rune('a'+p.n("name", 3))), &p.wallets[p.n("to", 5)]
			if p.net.Splits {
				i.Royalty = uint64(p.n("royalty", 1)) * intent.MaxRoyalty
			}
			p.texts = append(p.texts, i.Item)
			out = append(out, p.intent(i))
		case 1:
			i := p.draft(intent.Session, from, nil)
			i.To, i.Mint, i.MaxVolume, i.Expires = &p.keys[p.n("key", 1)], mint, uint64(1+p.n("volume", 60)), p.state.Time()+int64(2+p.n("life", 9))
			i.Created = p.state.Time()
			i.Actions = [][]intent.Action{{"pay"}, {"buy", "pay"}, {"buy", "cancel", "pay"}}[p.n("actions", 2)]
			out = append(out, p.intent(i))
		case 2:
			i := p.draft(intent.Revoke, from, nil)

			i.To = &p.keys[p.n("key", 1)]
			out = append(out, p.intent(i))
		case 3:
			out = append(out, p.intent(p.draft(intent.Cancel, from, p.signer())))
		case 4, 5, 6:
			out = append(out, p.sale(from, mint)...)
		default:
			i := p.draft(intent.Pay, from, p.signer())
			i.To, i.Mint, i.Amount = &p.wallets[p.n("to", 5)], mint, uint64(1+p.n("amount", 80))
			i.Shares = p.shares(30, from, *i.To)
			if *i.To != from {
				out = append(out, p.intent(i))
			}
		}
	}

	slices.SortFunc(out, func(a, b BatchIntent) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	return slices.CompactFunc(out, func(a, b BatchIntent) bool { return a.ID == b.ID })
}

// shares draws up to two shares of at most an amount each, for other wallets than some.
func (p *play) shares(most int, except ...intent.Key) (list []intent.Share) {
	if !p.net.Splits || most == 0 {
		return nil
	}
	for range p.n("shares", 2) {
		if to := p.wallet(); !slices.Contains(except, to) {
			list, except = append(list, share(to, uint64(1+p.n("share", most-1)))), append(except, to)
		}
	}
	return intent.SortShares(list)
}

// sharesOfAsk draws commissions, and mostly adds the royalty of the ask's item.
func (p *play) sharesOfAsk(ask *intent.Intent) []intent.Share {
	issuer, _, _ := intent.ItemIssuer(ask.Item)
	list := p.shares(int(ask.Amount/4), ask.From, issuer)

	rate, err := p.state.Royalty(ask.Item)
	p.must(err)
	if due := ask.Amount * uint64(rate) / 10_000; due > 0 && issuer != ask.From && p.n("pays the royalty", 3) > 0 {
		list = append(list, share(issuer, due))
	}
	return intent.SortShares(list)
}

// sale is an ask and up to two buys of it.
func (p *play) sale(from intent.Key, mint *intent.Key) []BatchIntent {
	i := p.draft(intent.Ask, from, nil)
	i.Mint, i.Amount = mint, uint64(1+p.n("price", 50))
	if len(p.texts) > 0 && p.n("unique", 2) > 0 {
		i.Item = p.texts[p.n("item", len(p.texts)-1)]
	} else {
		other := p.file.Mints[0].Mint
		if *mint == other {
			other = p.file.Mints[1].Mint
		}
		i.Item, i.Quantity = other.String(), uint64(1+p.n("quantity", 30))
	}

	i.Shares = p.sharesOfAsk(&i)
	ask := p.intent(i)
	out := []BatchIntent{ask}
	for range p.n("buys", 2) {
		b := p.draft(intent.Buy, p.wallet(), p.signer())
		b.Mint, b.Amount, b.Ask = mint, i.Amount, &ask.ID
		out = append(out, p.intent(b))
	}
	return out
}

// height selects, executes in several orders, settles and compares everything.
func (p *play) height() {
	p.chainEvents()
	pool := p.pool()
	sp := SelectParams{Time: p.state.Time() + int64(p.n("time", 4)), Seed: intent.Hash{byte(p.n("seed", 255))}}
	if p.n("bounded", 1) == 1 {
		sp.MaxIntents, sp.MaxDeltas, sp.MaxBatchBytes = 1+p.n("max intents", 12), 1+p.n("max wallets", 6), 600+p.n("max bytes", 6000)
	}

	sel := p.choose(pool, sp)
	p.checkSelection(pool, sel, sp)
	o := p.opening()
	open, err := o.HasOpenRequests()
	p.must(err)
	in := &Input{Intents: sel.Intents, Time: sp.Time, VRFOutput: [32]byte{byte(p.state.Height())}}
	if len(in.Intents) == 0 && !open {
		in.Members = testMembers(p.n("member", 5), 4)
	}
	res, err := o.Execute(in)
	if err != nil {
		p.t.Fatalf("executing what Select has chosen: %v", err)
	}

	changes := len(res.Deltas)
	for _, o := range res.Owners {
		if _, deposited := DepositedMint(o.Item); deposited {
			changes++
		}
	}
	if earned := len(res.earned); changes > p.file.Params.MaxWallets+earned || sp.MaxDeltas > 0 && changes > sp.MaxDeltas+earned {
		p.t.Fatalf("%d entries and items of the vault change, want at most %d and %d (0: no limit)", changes, p.file.Params.MaxWallets, sp.MaxDeltas)
	}

	p.shuffled(o, in, res)
	p.executeSelection(sel, in, res)
	p.modelled(o, in, res)
	p.checkBalanceChanges(o, res)
	for k, id := range res.Accepted {
		proof, ok := res.Proof(id)
		if !ok || int(proof.Index) != k || !bytes.Equal(proof.Leaf, AcceptedLeaf(id)) {
			p.t.Fatalf("the proof of accepted intent %d: got %+v, %t, want one with its index and leaf", k, proof, ok)
		}
		p.must(proof.Verify(res.OutcomeRoot))
	}

	p.inMemory(in, res)
	p.history = append(p.history, past{slices.Clone(p.events), in})
	p.lateEvents()
	p.settlers = nil
	for range p.n("settlers", 3) {
		p.settlers = append(p.settlers, append(p.wallets, p.file.FeeOwner, keyOf("stranger", 0))[p.n("settler", 7)])
	}
	p.settle(res, in)
	if got := recompute(p.t, p.store); got != p.state.Digest() {
		p.t.Fatalf("the state's digest is %s, that of its elements %s", p.state.Digest(), got)
	}
	after := p.opening()
	p.sameEntries(&after.StateReader)
}

// executeSelection executes the selection itself: once with the checks of the selection, then again without them, then for a later header.
func (p *play) executeSelection(sel *Selection, in *Input, want *Result) {
	for _, time := range []int64{in.Time, in.Time, in.Time + 1} {
		mine := &Input{Time: time, VRFOutput: in.VRFOutput, Members: in.Members}
		got, err := sel.Execute(mine)
		if time != in.Time {
			if again, e := p.opening().Execute(&Input{Intents: in.Intents, Time: time, VRFOutput: in.VRFOutput, Members: in.Members}); (err == nil) != (e == nil) {
				p.t.Fatalf("a second later: executing the selection returns %v, want %v, as its intents do", err, e)
			} else if err == nil && got.StateDigest != again.StateDigest {
				p.t.Fatalf("a second later: the selection leads to state %s, want %s, as its intents do", got.StateDigest, again.StateDigest)
			}
			continue
		}

		p.must(err)
		if err := got.CheckHeader(p.header(want, in)); err != nil {
			p.t.Fatalf("the selection and its intents have different results: %v", err)
		}
		if !reflect.DeepEqual(got.Outcome, want.Outcome) || !reflect.DeepEqual(got.writes, want.writes) || !reflect.DeepEqual(got.Chunks, want.Chunks) {
			p.t.Fatalf("the selection has outcome %+v, its intents %+v; or their writes or chunks differ", got.Outcome, want.Outcome)
		}
	}
}

func (p *play) checkSelection(pool []BatchIntent, sel *Selection, sp SelectParams) {
	byCID := make(map[CID][]BundleIntent)
	for k, c := range candidates(pool) {
		byCID[c.Bundle] = append(byCID[c.Bundle], BundleIntent{BatchIntent: pool[k], Size: c.Size})
	}
	root, err := ParseBatchRoot(sel.Root.Encode())
	p.must(err)
	limits := p.file.Params
	if sp.MaxIntents > 0 {
		limits.MaxIntents, limits.MaxBatchBytes = sp.MaxIntents, sp.MaxBatchBytes
	}

	list, size, err := root.Intents(func(c CID) ([]BundleIntent, error) { return byCID[c], nil }, limits.MaxIntents, limits.MaxBatchBytes)
	p.must(err)
	if size != sel.Bytes || !slices.Equal(list, sel.Intents) {
		p.t.Fatalf("the root has %d intents of %d bytes, the selection %d of %d", len(list), size, len(sel.Intents), sel.Bytes)
	}
	for _, x := range sel.Pending {
		if x.Code == "" && pool[x.Place].Signed.Kind != intent.Ask {
			p.t.Fatalf("intent %s is pending without a reason", x.ID)
		}
	}
}

func (p *play) shuffled(o *Opening, in *Input, want *Result) {
	order := slices.Clone(in.Intents)
	rand.New(rand.NewPCG(uint64(p.n("shuffle", 1<<20)), 1)).Shuffle(len(order), func(a, b int) { order[a], order[b] = order[b], order[a] })
	again := *in
	again.Intents = order
	res, err := o.Execute(&again)
	p.must(err)
	if res.StateDigest != want.StateDigest || res.OutcomeRoot != want.OutcomeRoot || res.SettlementHead != want.SettlementHead {
		p.t.Fatalf("in another order the batch leads to state %s, want %s", res.StateDigest, want.StateDigest)
	}
	if err := res.CheckHeader(p.header(want, in)); err != nil {
		p.t.Fatal(err)
	}
}

// modelled plays the batch on plain maps: the holdings after it, and that no wallet spends what it asked to withdraw.
func (p *play) modelled(o *Opening, in *Input, res *Result) {
	type place struct{ wallet, mint intent.Key }
	change := make(map[place]int64)
	asks := make(map[intent.ID]*intent.Signed)
	owners := make(map[string]intent.Key)
	fees := make(map[intent.Key]uint64)
	for _, b := range in.Intents {
		asks[b.ID] = b.Signed
	}
	owed := make(map[intent.Key]uint64)
	move := func(from, to, mint intent.Key, n uint64) {
		owed[mint] += n
		change[place{from, mint}] -= int64(n)
		change[place{to, mint}] += int64(n)
	}

	for _, b := range in.Intents {
		i := b.Signed
		if i.Kind != intent.Pay && i.Kind != intent.Buy {
			continue
		}
		move(i.From, p.file.FeeOwner, *i.Mint, i.Fee)
		if i.Kind == intent.Pay {
			move(i.From, *i.To, *i.Mint, i.Amount)
			for _, s := range i.Shares {
				move(i.From, s.To, *i.Mint, s.Amount)
			}
			continue
		}

		ask := asks[*i.Ask]
		move(i.From, ask.From, *i.Mint, i.Amount-ask.Shared())
		for _, s := range ask.Shares {
			move(i.From, s.To, *i.Mint, s.Amount)
		}
		if mint, ok := intent.ItemMint(ask.Item); ok {
			move(ask.From, i.From, mint, ask.Quantity)
		} else {
			owners[ask.Item] = i.From
		}
	}

	for _, m := range p.file.Mints {
		var got netting.Netted
		if at := slices.IndexFunc(res.Volumes, func(v Volume) bool { return v.Mint == m.Mint }); at >= 0 {
			got, _ = res.Volumes[at].Netted()
		}
		if got.Owed != netting.FromUint64(owed[m.Mint]) || got.Saved().Sign() < 0 {
			p.t.Fatalf("%s: got %+v, want %d owed, and no more moved", m.Symbol, got, owed[m.Mint])
		}
	}

	for _, b := range in.Intents {
		for _, m := range p.file.Mints {
			if b.Signed.Fee > 0 && *b.Signed.Mint == m.Mint {
				fees[m.Mint] += b.Signed.Fee
			}
		}
	}

	for mint, sum := range fees {
		owner, _, err := o.Account(p.file.FeeOwner, mint)
		p.must(err)
		each := p.eachChunk(min(sum*uint64(p.file.Params.SettlerBps)/10_000, uint64(int64(owner.Spendable())+change[place{p.file.FeeOwner, mint}])))
		for _, settler := range p.landed() {
			if e, ok, _ := o.Account(settler, mint); ok && !e.Closing() {
				move(p.file.FeeOwner, settler, mint, each)
			}
		}
	}

	after := res.State(intent.Hash{})
	for a, d := range change {
		was, ok, err := o.Account(a.wallet, a.mint)
		if !ok || err != nil {
			p.t.Fatalf("the batch changes the account of %s in %s, which has no entry: %v", a.wallet, a.mint, err)
		}
		now, _, _ := after.Account(a.wallet, a.mint)
		if now.Balance != was.Balance+uint64(d) || d < 0 && now.Balance < was.Requested {
			p.t.Fatalf("%+v is %+v after a change of %d", was, now, d)
		}
	}

	for item := range owners { // the owner is one of the buyers; in a chain of sales, the last one
		now, ok, _ := after.Item(item)
		if !ok || !slices.ContainsFunc(in.Intents, func(b BatchIntent) bool { return b.Signed.Kind == intent.Buy && b.Signed.From == now }) {
			p.t.Fatalf("item %s belongs to %s (%t), who has bought nothing", item, now, ok)
		}
	}
}

// landed are the settlers of the height before, one for each chunk that an event names.
func (p *play) landed() (out []intent.Key) {
	for _, e := range p.events {
		if e.Tag == EventLanded {
			out = append(out, e.Settler)
		}
	}
	return out
}

// eachChunk is what a chunk earns of the settlers' part.
func (p *play) eachChunk(part uint64) uint64 {
	if chunks := len(p.landed()); chunks > 0 {
		return part / uint64(chunks)
	}
	return 0
}

// checkBalanceChanges compares the balance changes of a height with its opening, its deltas and the events, and with the heights before.
// Each entry opens with its last closing balance, changed by the vault's events since, and closes with the balance in the state.
func (p *play) checkBalanceChanges(o *Opening, res *Result) {
	list, err := res.BalanceChanges()
	p.must(err)
	if p.closed == nil {
		p.closed = make(map[entryRef]uint64)
	}

	seen := make(map[entryRef]BalanceChange)
	for k, x := range list {
		at := entryRef{x.Mint, x.Entry}
		seen[at] = x
		if k > 0 && bytes.Compare(entryKey(list[k-1].Mint, list[k-1].Entry), entryKey(x.Mint, x.Entry)) >= 0 {
			p.t.Fatalf("balance change %d is out of order: %+v after %+v", k, x, list[k-1])
		}
		if was := netting.FromUint64(x.Opening).Sub(x.Deposited).Add(x.Withdrawn); was != netting.FromUint64(p.closed[at]) {
			p.t.Fatalf("%+v does not continue from the last closing balance %d", x, p.closed[at])
		}
		p.closed[at] = x.Closing
	}

	deposits, withdrawals := make(map[entryRef]uint64), make(map[entryRef]uint64)
	for _, e := range p.events {
		switch e.Tag {
		case EventDeposit:
			deposits[entryRef{e.Mint, e.Entry}] += e.Amount
		case EventWithdraw:
			withdrawals[entryRef{e.Mint, e.Entry}] += e.Amount
		}
	}

	deltas := make(map[entryRef]netting.Int128)
	for _, d := range res.Deltas {
		deltas[entryRef{d.Mint, d.Entry}] = d.Amount
	}

	after := res.State(intent.Hash{})
	for _, m := range p.file.Mints {
		p.must(after.EachEntry(m.Mint, func(e Entry) bool {
			at := entryRef{m.Mint, e.Number}
			was, _, err := o.Entry(m.Mint, e.Number)
			p.must(err)
			x, ok := seen[at]
			if e.Balance != p.closed[at] || ok && (x.Opening != was.Balance || x.Closing != e.Balance) {
				p.t.Fatalf("an entry goes from %d to %d; its balance change is %+v, and all of them lead to %d", was.Balance, e.Balance, x, p.closed[at])
			}

			if x.Deposited != netting.FromUint64(deposits[at]) || x.Withdrawn != netting.FromUint64(withdrawals[at]) ||
				netting.FromUint64(x.Closing).Sub(netting.FromUint64(x.Opening)) != deltas[at] {
				p.t.Fatalf("got %+v, want %d deposited, %d withdrawn and a change of %s by the batch", x, deposits[at], withdrawals[at], deltas[at])
			}
			return true
		}))
	}
}

// inMemory runs the same height on the chain of overlays.
func (p *play) inMemory(in *Input, want *Result) {
	o, err := p.memory.Open(p.events)
	p.must(err)
	res, err := o.Execute(in)
	p.must(err)
	if res.StateDigest != want.StateDigest {
		p.t.Fatalf("the state in memory is %s, the one in a Store %s", res.StateDigest, want.StateDigest)
	}
	p.memory = res.State(p.header(res, in).Digest())
}

// replay runs the whole history again through another Store.
func (p *play) replay() {
	again := &world{t: p.t, file: p.file, net: p.net, store: &MemStore{}}
	var err error
	again.state, err = Load(p.file, again.store)
	p.must(err)
	for _, h := range p.history {
		o, err := again.state.Open(h.events)
		p.must(err)
		res, err := o.Execute(h.in)
		p.must(err)
		again.state = again.merge(res, again.header(res, h.in))
	}
	if again.state.Digest() != p.state.Digest() {
		p.t.Fatalf("a replay ends with state %s, want %s", again.state.Digest(), p.state.Digest())
	}
}

func TestRandomHeights(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		p := newPlay(t, r)
		for range 1 + p.n("heights", 6) {
			p.height()
		}
		p.replay()
	})
}

func TestWindowIsASetOfNonces(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		var w Nonces
		used := make(map[uint64]bool)
		for range rapid.IntRange(1, 60).Draw(r, "batches") {
			for range rapid.IntRange(1, 40).Draw(r, "nonces") {
				n := w.Floor + uint64(rapid.OneOf(rapid.IntRange(1, 8), rapid.IntRange(1, 1030)).Draw(r, "nonce"))
				free := !used[n] && n <= w.Floor+NonceWindow
				if (w.Check(n) == nil) != free || w.Used(n) != used[n] {
					t.Fatalf("nonce %d above floor %d: Check returns %v and Used %t, want free %t and used %t", n, w.Floor, w.Check(n), w.Used(n), free, used[n])
				}
				if free {
					w.use(n)
					used[n] = true
				}
			}

			w.advanceFloor()
			floor := uint64(0)
			for used[floor+1] {
				floor++
			}
			if w.Floor != floor {
				t.Fatalf("floor %d, want %d", w.Floor, floor)
			}
			again, err := parseWindow(w.encode())
			if err != nil || again != w {
				t.Fatalf("the window is %+v, %v after encoding and parsing, want %+v", again, err, w)
			}
		}
	})
}
