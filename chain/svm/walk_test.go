package svm

import (
	"cmp"
	"crypto/elliptic"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A triple is the real program, the real follower and the real ledger. Wallets and a hostile issuer
// act at any moment.
type triple struct {
	*world
	rand     *rand.Rand
	file     *network.File
	store    *ledger.MemStore
	state    *ledger.State
	follower *vault.Follower
	events   []ledger.Event // all
	names    []string
	mints    []intent.Key // two of the classic Token program, then a listed and an unlisted hostile one
	items    []intent.Key
	accounts map[string]solana.PublicKey // token accounts, by name and mint
	holder   map[intent.Key]string       // of an item outside the vault
	count    map[string]int

	decided *header
	result  *ledger.Result
}

func (o *triple) key(name string) intent.Key { return intent.Key(o.person(name).PublicKey()) }
func (o *triple) name() string               { return o.names[o.rand.IntN(len(o.names))] }
func (o *triple) nameOf(k intent.Key) string {
	return o.names[slices.IndexFunc(o.names, func(n string) bool { return o.key(n) == k })]
}

// try runs a transaction and follows it if it succeeds.
func (o *triple) try(what string, ixs ...solana.Instruction) Result {
	return o.follow(what, o.raw(ixs...))
}

func (o *triple) follow(what string, raw []byte) Result {
	r := o.both(raw)
	if r.Failed() {
		return r
	}
	o.count[what]++
	meta := &rpc.TransactionMeta{}
	must(o, json.Unmarshal(r.Inner, &meta.InnerInstructions))
	tx, err := chain.ParseTransaction(raw, meta, o.slot)
	must(o, err)
	events, err := o.follower.Apply(tx)
	must(o, err)
	o.events = append(o.events, events...)
	return r
}

func (o *triple) sure(what string, ixs ...solana.Instruction) {
	if r := o.try(what, ixs...); r.Failed() {
		o.Fatalf("%s: got %s, want success", what, r.Err)
	}
}

// opened returns how many entries a purse has given out.
func (o *triple) opened(mint intent.Key) uint32 {
	purse, _ := o.Purse(mint)
	p, err := vault.DecodePurse(o.account(purse).Data)
	must(o, err)
	return p.Entries
}

// entries returns the entries of a purse.
func (o *triple) entries(mint intent.Key) (out []vault.Entry) {
	purse, _ := o.Purse(mint)
	for index := range (o.opened(mint)-1)/vault.PageEntries + 1 {
		k, _ := o.Page(purse, index)
		p, err := vault.DecodePage(o.account(k).Data)
		must(o, err)
		out = append(out, p.Entries...)
	}
	return out
}

func (o *triple) inVault(mint intent.Key) *vault.Item {
	if _, out := o.holder[mint]; out {
		return nil
	}
	return o.item(mint)
}

func (o *triple) wallets(stage string) {
	mint := o.mints[o.rand.IntN(3)]
	list := o.entries(mint)
	e := list[o.rand.IntN(len(list))]
	wanted := slices.DeleteFunc(slices.Clone(list), func(e vault.Entry) bool { return e.Requested == 0 })
	if len(wanted) > 0 && o.rand.IntN(2) == 0 {
		e = wanted[o.rand.IntN(len(wanted))]
	}
	owner, own := solana.PublicKey(e.Owner), o.accounts[fmt.Sprint(o.nameOf(e.Owner), mint)]

	switch n := o.rand.IntN(20); {
	case n < 2 && len(list) < 8:
		o.try("open"+stage, o.OpenEntry(o.payer.PublicKey(), mint, o.key(o.name()), o.opened(mint)))
	case n < 6:
		o.try("deposit"+stage, o.Deposit(owner, own, mint, e.Number, 1+o.rand.Uint64N(2000)))
	case n < 8:
		o.try("request"+stage, o.Request(owner, mint, e.Number, 1+o.rand.Uint64N(e.Available|63)))
	case n < 9:
		o.try("request all"+stage, o.Request(owner, mint, e.Number, vault.Everything))
	case n < 10:
		o.try("cancel"+stage, o.Cancel(owner, mint, e.Number))
	case n < 13:
		o.try("withdraw"+stage, o.Withdraw(owner, own, mint, e.Number))

		o.try("close"+stage, o.Close(owner, solana.PublicKey(e.Payer), mint, e.Number))
	case n < 14:
		d := ledger.Delegation{Key: intent.Key{byte(1 + o.rand.IntN(2))}, Actions: uint8(o.rand.IntN(8))}
		d.Volume, d.End = o.rand.Uint64N(3000), o.time+o.rand.Uint64N(3000)
		o.try("delegate"+stage, o.Delegate(owner, mint, e.Number, d))
	default:
		o.itemStep(stage)
	}
}

func (o *triple) itemStep(stage string) {
	mint := o.items[o.rand.IntN(len(o.items))]
	i := o.inVault(mint)
	if i == nil {
		who := o.holder[mint]
		from := o.accounts[fmt.Sprint(who, mint)]
		o.sure("item in"+stage, o.DepositItem(o.person(who).PublicKey(), from, solana.TokenProgramID, mint, o.key(o.name())))
		delete(o.holder, mint)
		return
	}

	owner, who := solana.PublicKey(i.Owner), o.nameOf(i.Owner)
	switch o.rand.IntN(5) {
	case 0:
		o.try("item request"+stage, o.RequestItem(owner, mint))
	case 1:
		o.try("item cancel"+stage, o.CancelItem(owner, mint))
	default:
		to := o.accounts[fmt.Sprint(who, mint)]
		if r := o.try("item out"+stage, o.WithdrawItem(owner, to, solana.TokenProgramID, mint)); !r.Failed() {
			o.holder[mint] = who
		}
	}
}

// pool makes payments, also by session keys, sales of items, also by who does not have them yet,
// and swaps of two mints.
func (o *triple) pool(op *ledger.Opening) (out []ledger.Candidate) {
	next := map[[2]intent.Key]uint64{}
	add := func(i intent.Intent) *intent.ID {
		at := [2]intent.Key{i.From, i.SigningKey()}
		window, err := op.NonceWindow(at[0], at[1])
		must(o, err)
		next[at] = max(next[at], window.Floor) + 1
		for window.Check(next[at]) != nil && next[at] < window.Floor+1000 {
			next[at]++
		}

		i.Nonce, i.Created, i.Expires = next[at], int64(o.time), int64(o.time+60)
		if i.Kind != intent.Ask {
			i.Fee = intent.Fee(i.Amount, o.file.FeeBps)
		}
		id := intent.ID{byte(len(out))}
		out = append(out, ledger.Candidate{
			ID: id, Signed: &intent.Signed{Intent: i}, Size: 100, Bundle: ledger.BlockCID([]byte("b")), Index: len(out),
		})
		return &id
	}

	for range o.rand.IntN(12) {
		from, to, m := o.key(o.name()), o.key(o.name()), o.rand.IntN(3)
		mint, amount := o.mints[m], 1+o.rand.Uint64N(600)
		item := ledger.DepositedItem(o.items[o.rand.IntN(len(o.items))])
		kind := o.rand.IntN(6)
		if owner, ok, _ := op.Item(item); ok && kind == 3 {
			from = owner
		}

		switch {
		case from == to:
		case kind < 2:
			if e, ok, _ := op.Account(from, mint); ok && e.Spendable() > 20 && kind == 0 { // all that it can spend
				amount = e.Spendable() / 11 * 10
			}

			add(intent.Intent{Kind: intent.Pay, From: from, To: &to, Mint: &mint, Amount: amount})
		case kind == 2:
			signer := intent.Key{byte(1 + o.rand.IntN(2))}
			add(intent.Intent{Kind: intent.Pay, From: from, Signer: &signer, To: &to, Mint: &mint, Amount: amount})
		case kind == 5:
			goods := o.mints[(m+1)%3].String()
			ask := add(intent.Intent{Kind: intent.Ask, From: from, Mint: &mint, Amount: amount, Item: goods, Quantity: amount})
			add(intent.Intent{Kind: intent.Buy, From: to, Mint: &mint, Amount: amount, Ask: ask})
		default:
			ask := add(intent.Intent{Kind: intent.Ask, From: from, Mint: &mint, Amount: amount/10 + 1, Item: item})
			add(intent.Intent{Kind: intent.Buy, From: to, Mint: &mint, Amount: amount/10 + 1, Ask: ask})
		}
	}
	return out
}

// committee decides a height at any cut from the floor on, or brings the decided one a step on.
func (o *triple) committee(v *vault.Vault) {
	switch p := v.Pending; {
	case o.decided == nil:
		least := max(v.Floor, o.state.Cut().Number)
		cut := least + o.rand.Uint64N(v.EventNumber-least+1)
		op, err := o.state.Open(o.events[o.state.Cut().Number:cut])
		must(o, err)
		s, err := op.Select(o.pool(op), ledger.SelectParams{Time: int64(o.time)})
		must(o, err)
		in := &ledger.Input{Intents: s.Intents, Time: int64(o.time)}
		if o.rand.IntN(8) == 0 {
			in.Members = o.otherMembers()
		}
		if open, _ := op.HasOpenRequests(); len(s.Intents) == 0 && !open && in.Members == nil {
			return
		}

		o.result, err = op.Execute(in)
		must(o, err)
		o.decided = o.next(o.result.Chunks...)
		o.decided.Instance, o.decided.Cut = op.Instance(), cut
	case p == nil:
		o.jump(v.NextSlot - min(o.slot, v.NextSlot))

		o.sure("certify", o.certify(o.decided, o.keys[solana.PublicKey(v.Members[0].Key)]))
	case p.Reversing:
		o.sure("unapply", o.unapply(o.decided, int(p.Chunks)-1))
	case o.rand.IntN(25) == 0:
		o.jump(dropTime + 1)
		o.sure("drop", o.Drop())
	default:
		chunk := o.decided.chunks[p.Chunks]
		ix, err := o.Land(o.person(o.name()).PublicKey(), chunk, o.decided.heads[p.Chunks+1])
		must(o, err)
		o.sure(fmt.Sprint("land kind ", chunk[0]), ix)
	}
}

// compare merges what is settled, and wants follower, ledger and vault to agree.
func (o *triple) compare() *vault.Vault {
	v := o.vaultNow()
	equal(o, o.follower.Cut(), ledger.Cut{Number: v.EventNumber, Hash: v.EventHash})
	equal(o, o.follower.Agrees(v), true)
	if h := o.decided; h != nil && v.Height == h.Height {
		must(o, o.store.Apply(o.result.Changes(h.Digest())))
		var err error
		o.state, err = ledger.Load(o.file, o.store)
		must(o, err)
		o.count["settled"]++
		o.decided = nil
	} else if h != nil && v.Generation != h.Generation {
		o.count["undone or overtaken"]++
		o.decided = nil
	}

	op, err := o.state.Open(o.events[o.state.Cut().Number:])
	must(o, err)
	equal(o, op.Instance(), ledger.Instance{Epoch: v.Epoch, Height: v.Height + 1, Generation: v.Generation})
	if v.Pending != nil || o.rand.IntN(4) > 0 {
		return v
	}

	n := 0
	must(o, op.AllEntries(func(e ledger.Entry) bool {
		if e.Owner != (intent.Key{}) {
			n++
		}
		return true
	}))

	for _, mint := range o.mints {
		sum := uint64(0)
		for _, e := range o.entries(mint) {
			have, _, err := op.Entry(mint, e.Number)
			must(o, err)
			equal(o, have, ledger.Entry{
				Mint: mint, Number: e.Number, Owner: e.Owner, Balance: e.Available, Requested: e.Requested,
				RequestNumber: e.Request,
			})
			n, sum = n-1, sum+e.Available
		}

		purse, _ := o.Purse(mint)
		tokens, _ := o.Tokens(purse)
		switch {
		case !o.Token2022[mint]:
			equal(o, o.tokens(tokens), sum)
		case o.Revision != vault.Revision1: // the delegated amount is what the purse owes
			equal(o, binary.LittleEndian.Uint64(o.account(tokens).Data[121:]), sum)
		}
		if inflated, _ := op.Inflated(mint); inflated {
			o.count["inflated"]++
		}
	}
	equal(o, n, 0)

	for _, mint := range o.items {
		owner, there, err := op.Item(ledger.DepositedItem(mint))
		must(o, err)
		requested, _ := op.ItemRequested(ledger.DepositedItem(mint))
		i := o.inVault(mint)
		equal(o, there, i != nil)
		equal(o, i == nil || i.Owner == owner && i.Requested() == requested, true)
	}
	return v
}

// otherMembers returns a committee of one new member.
func (o *triple) otherMembers() []network.Member {
	m := network.Member{Name: "m", Key: o.key(fmt.Sprint("member ", o.rand.IntN(4))), Weight: 1}
	curve := elliptic.P256()
	copy(m.VRF[:], elliptic.MarshalCompressed(curve, curve.Params().Gx, curve.Params().Gy))
	return []network.Member{m}
}

// inflate lets the issuer credit an entry of a hostile mint, often up to 2^64 - 1, and take the
// tokens back. Revision 1 makes no promise about a listed mint while a height is under way.
func (o *triple) inflate(v *vault.Vault) {
	mint := o.mints[2+o.rand.IntN(2)]
	if o.Revision == vault.Revision1 && mint == o.mints[2] && (o.decided != nil || v.Pending != nil) {
		return
	}

	list, owed := o.entries(mint), uint64(0)
	for _, e := range list {
		owed += e.Available
	}
	e, supply := list[o.rand.IntN(len(list))], binary.LittleEndian.Uint64(o.account(solana.PublicKey(mint)).Data[36:])
	amounts := []uint64{math.MaxUint64 - owed, math.MaxUint64 - e.Available, o.rand.Uint64() >> 2, 1000}
	amount := min(amounts[o.rand.IntN(len(amounts))], math.MaxUint64-supply)
	o.try("inflate", append(o.mintAndDeposit(mint, e.Number, amount), o.burnFromPurse(mint, amount))...)
}

// turn certifies a height that takes an entry's money and never ends, and applies what it can.
func (o *triple) turn(v *vault.Vault) {
	mint := o.mints[o.rand.IntN(map[vault.Revision]int{vault.Revision1: 2, vault.Revision2: 4}[o.Revision])]
	list := o.entries(mint)
	from := slices.MaxFunc(list, func(a, b vault.Entry) int {
		return cmp.Compare(a.Available-min(a.Available, a.Requested), b.Available-min(b.Available, b.Requested))
	})
	chunk := func(kind uint8, entry uint32, amount uint64) []byte {
		return (&vault.Chunk{Kind: kind, Mint: mint, Pairs: []vault.Pair{{Entry: entry, Amount: max(amount, 1)}}}).Encode()
	}
	amount, to := from.Available-min(from.Available, from.Requested), list[o.rand.IntN(len(list))].Number

	o.jump(v.NextSlot - min(o.slot, v.NextSlot))
	o.decided = o.next(chunk(vault.ChunkDebits, from.Number, amount), chunk(vault.ChunkCredits, to, amount/2), []byte{9})
	o.sure("turned", o.certify(o.decided, o.keys[solana.PublicKey(v.Members[0].Key)]))
	o.try("turned debit", o.apply(o.decided, 0))
	o.try("turned credit", o.apply(o.decided, 1))
}

// undo drops the pending height, whatever has happened since it was certified.
func (o *triple) undo() {
	o.jump(dropTime + 1)
	o.try("drop", o.Drop())
	for p := o.vaultNow().Pending; p != nil; p = o.vaultNow().Pending {
		o.sure("unapply", o.unapply(o.decided, int(p.Chunks)-1))
	}
}

// newTriple founds a network with four mints and three items. The accounts of the first mint lie on
// a page each.
func newTriple(t *testing.T, r vault.Revision) *triple {
	w := worldOf(t, r, 1)
	w.alone, w.Revision, w.keys[w.members[0].PublicKey()] = true, r, w.members[0]
	o := &triple{
		world: w, rand: rand.New(rand.NewPCG(testseed.One(t, 1), 0)), store: &ledger.MemStore{},
		follower: vault.NewFollower(w.Addresses, w.founding), names: []string{"fees", "ann", "ben", "cid"},
		accounts: map[string]solana.PublicKey{}, holder: map[intent.Key]string{}, count: map[string]int{},
	}
	o.mints = []intent.Key{
		w.mint, intent.Key(w.newMint("other", solana.TokenProgramID)),
		w.makeMint("listed", "permanent-delegate"), w.makeMint("unlisted", "permanent-delegate"),
	}

	w.Token2022 = map[intent.Key]bool{o.mints[2]: true, o.mints[3]: true}
	o.file = &network.File{
		Version: 2, Name: "triple", FeeOwner: w.founding.FeeOwner, FeeBps: 1000, Params: network.LocalParams(),
		MaxAge: intent.MaxAge{Default: 60, Ask: 60, Session: 60}, Members: []network.Member{{Name: "m", Weight: 1}},
	}
	o.file.Params.SettlerBps = 8000
	for i, symbol := range []string{"A", "B", "C"} {
		o.file.Mints = append(o.file.Mints, intent.Mint{Mint: o.mints[i], Symbol: symbol})
	}
	var err error
	o.state, err = ledger.Load(o.file, o.store)
	must(t, err)

	o.sure("found", w.CreateVault(w.payer.PublicKey(), w.founding))
	for _, mint := range o.mints {
		o.furnish(mint)
	}
	for i := range 3 {
		mint, _ := w.newItem(fmt.Sprint("item ", i), "ann")
		o.items, o.holder[mint] = append(o.items, mint), "ann"
		for _, name := range o.names {
			o.accounts[fmt.Sprint(name, mint)] = w.newTokens(name, mint, map[string]uint64{"ann": 1}[name])
		}
	}
	return o
}

// skipPage makes a purse's next entry the first of a new page, as if a thousand had come and gone.
// One event of the zero key stands for them.
func (o *triple) skipPage(mint intent.Key) {
	next := (o.opened(mint)/vault.PageEntries + 1) * vault.PageEntries
	e := ledger.Event{Number: o.follower.Cut().Number + 1, Tag: ledger.EventOpen, Mint: mint, Entry: next - 1}
	o.follower.ApplyEvent(&e)
	o.events = append(o.events, e)

	purse, _ := o.Purse(mint)
	v := o.vaultNow()
	v.EventNumber, v.EventHash = e.Number, o.follower.Cut().Hash
	o.patch(o.Vault, func(d []byte) { copy(d, v.Encode()) })
	o.patch(purse, set32(112, next))
}

// furnish adds the purse of a mint, and a token account and a funded entry for each person.
func (o *triple) furnish(mint intent.Key) {
	payer := o.payer.PublicKey()
	o.sure("found", o.AddPurse(payer, mint))
	if o.mint = mint; o.Token2022[mint] {
		o.makeTokens("issuer", 0)
	}

	for _, name := range o.names {
		if mint == o.mints[0] {
			o.skipPage(mint)
		}

		var own solana.PublicKey
		if o.Token2022[mint] {
			own = o.makeTokens(name, 1<<14)
		} else {
			own = o.newTokens(name, mint, 1<<40)
		}
		o.accounts[fmt.Sprint(name, mint)] = own
		n := o.opened(mint)
		o.sure("found", o.OpenEntry(payer, mint, o.key(name), n), o.Deposit(o.person(name).PublicKey(), own, mint, n, 3000))
	}
}

// Nothing that wallets or an issuer do, at any moment, keeps an honest height from being applied or
// any height from being undone, or lets ledger and vault disagree. In the end every owner gets out.
func TestProgramFollowerAndLedgerAgree(t *testing.T) {
	t.Parallel()
	for _, r := range []vault.Revision{vault.Revision1, vault.Revision2} {
		t.Run(fmt.Sprint("revision ", r), func(t *testing.T) {
			t.Parallel()
			o := newTriple(t, r)

			for range setting(t, "PARADOX_SVM_STEPS", 300) {
				switch v, n := o.compare(), o.rand.IntN(100); {
				case n < 2:
					o.jump(withdrawDelay)
				case n < 8:
					o.inflate(v)
				case n < 50:
					o.committee(v)
				default:
					o.wallets(map[bool]string{true: " (pending)"}[v.Pending != nil])
				}
			}

			for range 6 { // the quorum turns, and its last height stays pending
				o.undo()
				o.turn(o.compare())
				for range 5 {
					o.inflate(o.vaultNow())
					o.wallets(" (turned)")
				}
			}
			o.leaveAll()
			o.compare()
			t.Log(o.count)
		})
	}
}
