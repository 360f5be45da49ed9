package enginesim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// An improviser is a wallet without a story. It draws the kind, the signer, the amount and the nonce of each intent
// independently, from so few values that they meet: it overspends sessions, opens them twice, cancels with another
// key's nonce, and sells what it does not have.

// Improvise is one such draw.
const Improvise ActKind = "intent that is drawn freely"

const (
	improvisers = 2
	// improviserStream separates these choices from the other choices of a seed.
	improviserStream = 11
	// improvisedSpan is long enough for a few heights, so that later draws meet what earlier ones have left.
	improvisedSpan = 8 * time.Second
)

// improvisers draws repeated requests, payments right behind their deposits, and improvised acts in one seed of three.
func (g *generator) improvisers() {
	if g.s.Calm {
		return
	}

	g.dice = dice{Rand: rand.New(rand.NewPCG(g.s.Seed, improviserStream))}

	for _, a := range g.s.Acts {
		if a.Kind == Request && g.oneIn(2) {
			g.add(Request, g.between(a.At, g.s.End()), 0, g.IntN(fundedWallets))
		}
	}

	if g.oneIn(5) {
		g.overload()
	}

	if g.oneIn(3) {
		from := g.between(0, max(0, g.s.End()-improvisedSpan))
		g.add(Improvise, from, 0, 0)

		for range 10 + g.IntN(20) {
			g.add(Improvise, from+g.between(0, improvisedSpan), 0, pick(g.dice, 0, 0, 0, 1))
		}
	}
}

// overload draws slow workers, and a payment whose deposit begins to count while they look at it.
func (g *generator) overload() {
	at := g.between(0, g.span)
	who := g.IntN(fundedWallets)
	counts := time.Duration(g.s.Finality+int(g.s.CutMargin)+1) * slotTime

	g.add(Overload, at, counts+3*time.Second, 0)
	g.add(Deposit, at, 0, who)
	g.add(Overdraw, at+counts-g.between(0, slotTime), 0, who)
}

// improvise does one act of an improviser. Its first is a session, without which a key could do nothing.
func (u *wallets) improvise(who int) {
	d := u.w.dice
	all := u.all[len(u.all)-improvisers:]
	x := all[who]
	amount := pick[uint64](d, 1, sessionVolume/4, sessionVolume*2/3, sessionVolume*2/3, funds*2/3, 2*funds)

	switch draw := d.IntN(24); {
	case x.keys == nil:
		for i := range 2 {
			x.keys = append(x.keys, &sessionKey{keyPair: newKeyPair(fmt.Sprint("key ", i, " of improviser ", who))})
		}

		session := u.session(x.keys[0])
		session.Actions = []intent.Action{"buy", "cancel", "pay"}
		u.submit(optional(u.sign(x, session)))
	case draw == 0:
		u.request(x, amount)
	case draw < 3:
		u.deposit(x, amount)
	default:
		u.submit(u.signFreely(x, u.drawIntent(x, all[1-who], amount)))
	}
}

// drawKey draws one of an improviser's keys, and mostly the first.
func (x *wallet) drawKey(d dice) *sessionKey { return x.keys[pick(d, 0, 0, 0, 0, 1)] }

// drawIntent returns an intent of any kind, without a signer and a nonce.
func (u *wallets) drawIntent(x, other *wallet, amount uint64) intent.Intent {
	d := u.w.dice
	i := u.payment(x, other, amount)
	asks := slices.DeleteFunc(slices.Clone(u.orders), func(o *order) bool {
		return o.Kind != intent.Ask || o.From != other.public
	})

	kind := pick(d, intent.Pay, intent.Pay, intent.Pay, intent.Pay, intent.Cancel, intent.Cancel, intent.Cancel,
		intent.Session, intent.Revoke, intent.Issue, intent.Ask, intent.Ask, intent.Buy, intent.Buy)

	switch {
	case kind == intent.Cancel:
		i = intent.Intent{Kind: kind}
	case kind == intent.Session:
		i = u.session(x.drawKey(d))
		i.Actions = pick(d, i.Actions, []intent.Action{"buy", "cancel"}, []intent.Action{"buy", "cancel", "pay"})
	case kind == intent.Revoke:
		i = intent.Intent{Kind: kind, To: &x.drawKey(d).public}
	case kind == intent.Issue:
		i = intent.Intent{Kind: kind, To: &pick(d, x, x, other).public, Item: x.public.String() + "/axe"}
	case kind == intent.Ask:
		i = intent.Intent{Kind: kind, Mint: i.Mint, Amount: amount, Item: pick(d, x, x, other).public.String() + "/axe"}
	case kind == intent.Buy && len(asks) > 0:
		ask := pick(d, asks...)
		i = intent.Intent{Kind: kind, Mint: i.Mint, Amount: ask.Amount, Ask: &ask.id}
		i.Fee = intent.Fee(i.Amount, u.w.file.FeeBps)
	}

	if d.oneIn(8) {
		i.Expires = u.w.time().Unix() + 2 + d.Int64N(6)
	}

	return i
}

// signFreely signs an intent with any key that its kind allows, and with a new nonce or one that any of them has used.
// Only a payment of the wallet's own key that has no rival must settle.
func (u *wallets) signFreely(x *wallet, i intent.Intent) *order {
	d := u.w.dice
	signer := x.keyPair

	if (i.Kind == intent.Pay || i.Kind == intent.Buy || i.Kind == intent.Cancel) && d.oneIn(2) {
		signer = x.drawKey(d).keyPair
		i.Signer = &signer.public
	}

	if i.Kind == intent.Cancel || d.oneIn(6) {
		i.Nonce = 1 + d.Uint64N(x.nonce)
	} else {
		x.nonce++
	}

	i.From = x.public
	i.Nonce = cmp.Or(i.Nonce, x.nonce)

	o := u.signBy(signer, i)
	o.optional = o.optional || i.Kind != intent.Pay || i.Signer != nil

	for _, other := range u.orders {
		if other != o && other.SigningKey() == signer.public && other.Nonce == o.Nonce {
			optional(other).hasRival = true
			optional(o).hasRival = true
		}
	}

	return o
}
