package enginesim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// fundedWallets is the number of wallets that a scenario names. One more has no funds, one is the liars', and one
	// tries the recovered network.
	fundedWallets = 3
	// funds is the first deposit of a wallet, and sessionVolume what a session may spend, in base units.
	funds         = 1_000_000
	sessionVolume = 3_000
	// lifetime is that of an ordinary intent, in seconds. It outlasts every run.
	lifetime = 3600
	// retryEvery is how often a wallet submits an intent again that no running node has.
	retryEvery = 2 * time.Second
)

// A wallet is an owner with an entry in the vault.
type wallet struct {
	keyPair
	entry uint32
	nonce uint64

	// last is its newest payment, session its newest session and item its newest item.
	last    *order
	session *sessionKey
	item    string
	// keys are the session keys of an improviser.
	keys []*sessionKey
	// requests is set from a withdrawal request until the withdrawal.
	requests bool
}

type sessionKey struct {
	keyPair
	nonce uint64
}

// An order is an intent that was signed in the run, with what became of it.
type order struct {
	*intent.Signed
	id     intent.ID
	number int
	// forged is set if the signature is not the signing key's.
	forged bool
	// optional is set if the intent need not settle: it has a rival or a short life, or it is a liar's.
	optional bool
	// hasRival is set if an improviser has signed another intent with its key and nonce.
	hasRival bool

	signedAt time.Duration
	// acknowledged is set once a node has told its wallet that it has it. keptBy has those that did and kept their disks.
	acknowledged bool
	keptBy       []*node

	// onConfirmed is what its wallet does when a node first confirms it, or nil.
	onConfirmed func(at *node, due int64)
	// confirmBy is the height in which it has to be confirmed, or 0.
	confirmBy uint64

	// settledIn is the height that has settled it, or 0.
	settledIn uint64
	// droppedBy is a node that has called it dropped, or nil.
	droppedBy *node
}

// String names the order in the story.
func (o *order) String() string { return fmt.Sprintf("%s #%d", o.Kind, o.number) }

// wallets are the users of the network.
type wallets struct {
	w      *world
	all    []*wallet
	orders []*order
	byID   map[intent.ID]*order
	// budget is nil until the first act with a standing session.
	budget *budget
	// market is nil until the first trade with shares.
	market *marketplace
}

func newWallets(w *world) *wallets {
	u := &wallets{w: w, byID: map[intent.ID]*order{}}
	for i := range fundedWallets + 3 + improvisers {
		u.all = append(u.all, &wallet{keyPair: newKeyPair(fmt.Sprint("wallet ", i)), entry: uint32(i + 1)})
	}
	return u
}

func (u *wallets) poor() *wallet    { return u.all[fundedWallets] }
func (u *wallets) ofLiars() *wallet { return u.all[fundedWallets+1] }
func (u *wallets) prober() *wallet  { return u.all[fundedWallets+2] }

// perform does an act of a wallet.
func (u *wallets) perform(a Act) {
	w := u.w
	x, other := u.all[a.Who], u.all[(a.Who+1)%fundedWallets]
	amount := 1 + w.Uint64N(2000)

	switch a.Kind {
	case Pay:
		u.submit(u.pay(x, other, amount))
	case Burst:
		for range 2 + w.IntN(3) {
			list := []*order{u.pay(x, other, amount), u.pay(other, x, amount), u.pay(x, other, 1)}
			w.after(w.between(0, 300*time.Millisecond), func() { u.submit(list...) })
		}
	case PayBriefly:
		brief := u.payment(x, other, amount)
		brief.Expires = w.time().Add(w.scenario.Window).Unix() + 1 + w.Int64N(4)
		u.submit(optional(u.sign(x, brief)))
	case PayOnward:
		u.submit(u.pay(u.poor(), other, amount))
		u.submit(u.pay(x, u.poor(), 2*amount+1))
	case Overdraw:
		u.submit(u.pay(x, other, funds+amount))
	case PayTwice:
		first, rival := u.pay(x, other, amount), u.payment(x, u.poor(), amount)
		rival.Nonce = first.Nonce
		u.submit(optional(first))
		u.submit(optional(u.sign(x, rival)))
	case Cancel:
		if x.last != nil {
			u.submit(optional(u.sign(x, intent.Intent{Kind: intent.Cancel, Nonce: optional(x.last).Nonce})))
		}
	case Open, PayByKey, Revoke:
		u.useSession(a.Kind, x, u.payment(x, other, amount))
	case Play, PlayAndRevoke, RevokeAtOnce, PlayAndRenew:
		u.play(a.Kind, x, other)
	case Improvise:
		u.improvise(a.Who)
	case UseBudget:
		u.useBudget()
	case Trade:
		u.trade()
	case Issue:
		x.item = fmt.Sprintf("%s/item-%d", x.public, len(u.orders))
		u.submit(u.sign(x, intent.Intent{Kind: intent.Issue, To: &x.public, Item: x.item}))
	case Sell:
		u.sell(x, amount)
	case Deposit:
		u.deposit(x, funds)
	case Request:
		u.request(x, pick(w.dice, amount, funds))
	default:
		w.fail("there is no act %q", a.Kind)
	}
}

func (u *wallets) deposit(x *wallet, amount uint64) {
	c := u.w.cluster
	c.waiting = append(c.waiting, c.addr.Deposit(c.payer, c.tokens, u.w.file.Mints[0].Mint, x.entry, amount))
}

func (u *wallets) request(x *wallet, amount uint64) {
	c := u.w.cluster
	x.requests = true
	c.waiting = append(c.waiting, c.addr.Request(solana.PublicKey(x.public), u.w.file.Mints[0].Mint, x.entry, amount))
}

// useSession opens a wallet's session, pays with it or revokes it. A key pays on whatever has become of its session.
func (u *wallets) useSession(kind ActKind, x *wallet, payment intent.Intent) {
	switch key := x.session; {
	case kind == Open:
		x.session = &sessionKey{keyPair: newKeyPair(fmt.Sprint("session ", len(u.orders)))}
		u.submit(u.sign(x, intent.Intent{
			Kind: intent.Session, To: &x.session.public, Mint: payment.Mint, MaxVolume: sessionVolume,
			Actions: []intent.Action{"pay"}, Expires: u.w.time().Unix() + pick[int64](u.w.dice, 6, lifetime, lifetime),
		}))
	case key == nil:
	case kind == Revoke:
		u.submit(u.sign(x, intent.Intent{Kind: intent.Revoke, To: &key.public}))
	default:
		u.submit(u.payByKey(key, payment))
	}
}

// sell offers a wallet's item, and lets the other two wallets buy it.
func (u *wallets) sell(x *wallet, price uint64) {
	if x.item == "" {
		return
	}

	mint := &u.w.file.Mints[0].Mint
	ask := optional(u.sign(x, intent.Intent{Kind: intent.Ask, Mint: mint, Amount: price, Item: x.item}))

	for _, buyer := range u.all[:fundedWallets] {
		if buyer != x {
			u.submit(ask, optional(u.sign(buyer, intent.Intent{
				Kind: intent.Buy, Mint: mint, Amount: price, Fee: intent.Fee(price, u.w.file.FeeBps), Ask: &ask.id,
			})))
		}
	}
}

func optional(o *order) *order {
	o.optional = true
	return o
}

func (u *wallets) payment(from, to *wallet, amount uint64) intent.Intent {
	return intent.Intent{
		Kind: intent.Pay, From: from.public, To: &to.public, Mint: &u.w.file.Mints[0].Mint,
		Amount: amount, Fee: intent.Fee(amount, u.w.file.FeeBps),
	}
}

func (u *wallets) pay(from, to *wallet, amount uint64) *order {
	from.last = u.sign(from, u.payment(from, to, amount))
	return from.last
}

// sign signs an intent of a wallet, with its next nonce unless the intent has one.
func (u *wallets) sign(x *wallet, i intent.Intent) *order {
	i.From = x.public
	if i.Nonce == 0 {
		x.nonce++
		i.Nonce = x.nonce
	}
	return u.signBy(x.keyPair, i)
}

func (u *wallets) signBy(key keyPair, i intent.Intent) *order {
	i.Created = cmp.Or(i.Created, u.w.time().Unix()-1)
	brief := i.Expires != 0 && i.Expires < i.Created+lifetime
	if !brief {
		i.Expires = i.Created + lifetime
	}

	signed := sure(intent.Sign(key.private, u.w.net, i))
	if u.w.net.Cofactored && len(u.orders)%craftEvery == 0 {
		u.craft(key, signed)
	}

	o := &order{Signed: signed, id: sure(signed.ID(u.w.net)), number: len(u.orders), optional: brief}
	o.signedAt = u.w.now

	if same := u.byID[o.id]; same != nil {
		return same
	}

	u.orders, u.byID[o.id] = append(u.orders, o), o
	return o
}

// submit sends intents to a node. At times it sends them to another one too, which may just have heard of them. That is
// most telling if the other's disk fails.
func (u *wallets) submit(orders ...*order) {
	w := u.w
	u.submitTo(pick(w.dice, w.nodes...), orders)

	for _, n := range w.nodes {
		if n.badWrites.covers(w.now) || (w.now < w.end && w.oneIn(16)) {
			w.after(w.between(w.scenario.Latency/2, 2*w.scenario.Latency), func() { u.submitTo(n, orders) })
		}
	}
}

// submitTo sends intents to a node if that is honest. If it is down, they wait for retry.
func (u *wallets) submitTo(n *node, orders []*order) {
	p := n.process
	if p == nil || !n.honest() {
		return
	}

	list := make([]*intent.Signed, len(orders))
	for i, o := range orders {
		list[i] = o.Signed
	}

	for i, v := range p.submit(list...) {
		u.w.note("%v answers %v (nonce %d): %s %v", n, orders[i], orders[i].Nonce, v.State, v.Err)
		u.w.oracle.answered(n, orders[i], v.State)
		u.w.oracle.checkRefusal(p, orders[i], v.Err)
	}
}

// retry submits the intents again that have not settled and that an honest node lacks. Those that a node has called
// dropped are among them, because anyone can submit them. A wallet that submits once stops at the first
// acknowledgement.
func (u *wallets) retry() {
	for _, o := range u.orders {
		if o.acknowledged && u.w.scenario.SubmitsOnce {
			continue
		}

		lacks := false
		for _, n := range u.w.nodes {
			lacks = lacks || n.process != nil && n.honest() && !n.process.Pool.Known(o.id)
		}

		if lacks && o.settledIn == 0 && !o.forged && o.From != u.ofLiars().public {
			u.submit(o)
		}
	}
}

// forgottenBy notes that a node has lost its pool.
func (u *wallets) forgottenBy(n *node) {
	for _, o := range u.orders {
		o.keptBy = slices.DeleteFunc(o.keptBy, func(keeper *node) bool { return keeper == n })
	}
}

// isNonceUsed reports whether an intent has settled, or another with its nonce.
func (u *wallets) isNonceUsed(o *order) bool {
	return slices.ContainsFunc(u.orders, func(other *order) bool {
		return other.settledIn != 0 && other.SigningKey() == o.SigningKey() && other.Nonce == o.Nonce
	})
}

// withdraw lets each owner take what it has requested as soon as the vault allows it.
func (u *wallets) withdraw() {
	c := u.w.cluster
	for _, x := range u.all {
		if !x.requests {
			continue
		}

		e := c.entries()[x.entry]
		if e.Request <= c.vault.Floor || e.Unlock <= uint64(c.clock.Time) {
			ix := c.addr.Withdraw(solana.PublicKey(x.public), c.tokens, u.w.file.Mints[0].Mint, x.entry)
			x.requests = c.execute(ix) != nil
		}
	}
}
