package enginesim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Trade is one draw in a marketplace: a payment with shares, an issue with a royalty, a resale, or a step of the
// issuer in closing its entry. None of these intents must settle. The oracle checks those that do by
// docs/spec/shares.md, without the product's ledger.
const Trade ActKind = "trade with shares"

// The situations of a run with shares.
const (
	SettledSplit    = "settled payment with shares"
	PaidRoyalty     = "resale that has paid a royalty"
	WaivedRoyalty   = "resale while the issuer is closing its entry"
	VoidSplit       = "shares that settled after a void"
	AdoptedShares   = "shares in a network that has adopted them"
	LiarsSplitSlice = "slice with unchecked trades"
)

// ShareSituations returns the situations that twenty seeds of GenerateTrading reach.
func ShareSituations() []string {
	return []string{SettledSplit, PaidRoyalty, WaivedRoyalty, VoidSplit, AdoptedShares}
}

const (
	// tradeStream separates these choices from the other choices of a seed.
	tradeStream = 19
	// tradeSpan is long enough for an adoption, an issue and a few resales.
	tradeSpan = 14 * time.Second
	// royaltyRate is that of every item of the marketplace, in hundredths of a percent.
	royaltyRate = 500
)

// GenerateTrading adds a marketplace to a scenario of Generate. Every second seed has a height that the vault may roll
// back, and one network in three adopts version 5 during the run.
func GenerateTrading(seed uint64) Scenario {
	d := dice{Rand: rand.New(rand.NewPCG(seed, tradeStream))}
	isWanted := func(a Act) bool { return a.Kind == []ActKind{Crowd, Pay}[seed%2] }

	s := Generate(d.Uint64(), 0)
	for s.isTimed() || !slices.ContainsFunc(s.Acts, isWanted) {
		s = Generate(d.Uint64(), 0)
	}

	// The marketplace has the improvisers' wallets, so no intent that must settle pays the issuer.
	s.Acts = slices.DeleteFunc(s.Acts, func(a Act) bool { return a.Kind == Improvise })

	s.Splits = !d.oneIn(3)
	if !s.Splits {
		s.Acts = append(s.Acts, Act{Kind: Amend, Who: 1})
	}

	s.Acts = append(s.Acts, Act{Kind: Trade})
	for range 25 + d.IntN(15) {
		s.Acts = append(s.Acts, Act{Kind: Trade, At: d.between(0, tradeSpan)})
	}

	slices.SortStableFunc(s.Acts, func(a, b Act) int { return cmp.Compare(a.At, b.At) })

	return s
}

// A marketplace has a studio that issues items and a platform, with all that its traders have signed.
type marketplace struct {
	studio, platform *wallet
	items            []string
	// trades has each payment alone, and each ask with its buy.
	trades    [][]*order
	isClosing bool
}

// trade does one act of the marketplace. The first is an issue.
func (u *wallets) trade() {
	if u.market == nil {
		u.market = &marketplace{studio: u.all[len(u.all)-1], platform: u.all[len(u.all)-2]}
	}

	switch draw := u.w.IntN(12); {
	case draw == 0 || len(u.market.items) == 0:
		u.issueWithRoyalty()
	case draw == 1:
		u.toggleClosing()
	default:
		u.submit(u.signTrade()...)
	}
}

func (u *wallets) issueWithRoyalty() {
	m := u.market
	item := fmt.Sprint(m.studio.public, "/sword-", len(m.items))
	m.items = append(m.items, item)

	u.submit(optional(u.sign(m.studio, intent.Intent{
		Kind: intent.Issue, To: &u.all[u.w.IntN(fundedWallets)].public, Item: item, Royalty: royaltyRate,
	})))
}

// toggleClosing lets the studio begin to close its entry, or take that back.
func (u *wallets) toggleClosing() {
	m, c := u.market, u.w.cluster
	owner, mint := solana.PublicKey(m.studio.public), u.w.file.Mints[0].Mint

	if m.isClosing = !m.isClosing; m.isClosing {
		c.waiting = append(c.waiting, c.addr.Request(owner, mint, m.studio.entry, ledger.Everything))
	} else {
		c.waiting = append(c.waiting, c.addr.Cancel(owner, mint, m.studio.entry))
	}
}

// signTrade signs a payment with shares, or a resale.
func (u *wallets) signTrade() []*order {
	sign := pick(u.w.dice, u.signSplit, u.signResale)
	trade := sign()
	u.market.trades = append(u.market.trades, trade)

	return trade
}

func (u *wallets) signSplit() []*order {
	d, m := u.w.dice, u.market
	who := d.IntN(fundedWallets)
	payees := []*wallet{m.platform, u.all[(who+2)%fundedWallets], m.studio}

	i := u.payment(u.all[who], u.all[(who+1)%fundedWallets], 1+d.Uint64N(2000))
	total := i.Amount

	for _, x := range payees[:1+d.IntN(len(payees))] {
		share := intent.Share{To: x.public, Amount: 1 + d.Uint64N(2000)}
		i.Shares = intent.SortShares(append(i.Shares, share))
		total += share.Amount
	}

	i.Fee = intent.Fee(total, u.w.file.FeeBps)

	return []*order{optional(u.sign(u.all[who], i))}
}

// signResale signs the ask of an item's owner and a buy of it. One ask in four has a wrong royalty.
func (u *wallets) signResale() []*order {
	d, m := u.w.dice, u.market
	item := pick(d, m.items...)
	who := max(0, slices.IndexFunc(u.all, func(x *wallet) bool { return x.public == u.w.oracle.books.items[item] }))
	i := intent.Intent{Kind: intent.Ask, Mint: &u.w.file.Mints[0].Mint, Amount: 100 + d.Uint64N(2000), Item: item}

	if isHonest := !d.oneIn(4); isHonest != m.isClosing {
		i.Shares = []intent.Share{{To: m.studio.public, Amount: i.Amount * royaltyRate / 10_000}}
	}

	buyer := u.all[(who+1)%fundedWallets]
	if d.oneIn(2) {
		i.Shares = intent.SortShares(append(i.Shares, intent.Share{To: pick(d, m.platform, buyer).public, Amount: 7}))
	}

	ask := optional(u.sign(u.all[who], i))
	buy := intent.Intent{
		Kind: intent.Buy, Mint: i.Mint, Amount: i.Amount, Fee: intent.Fee(i.Amount, u.w.file.FeeBps), Ask: &ask.id,
	}

	return []*order{ask, optional(u.sign(buyer, buy))}
}

// withTrades returns a liar's selection, or one with a trade that has not settled, whether it is valid or not.
func (f *forgery) withTrades(selection *ledger.Selection) *ledger.Selection {
	m := f.w.wallets.market
	if m == nil || len(m.trades) == 0 || len(selection.Intents) == 0 || f.w.oneIn(3) {
		return selection
	}

	trade := pick(f.w.dice, m.trades...)
	if trade[0].settledIn != 0 {
		return selection
	}

	f.w.reach(LiarsSplitSlice)

	return f.selectionOf(trade...)
}

// isClosingAt reports whether a wallet is closing its entry after an event of the vault.
func (b *books) isClosingAt(wallet intent.Key, cut uint64) (isClosing bool) {
	for _, e := range b.closings {
		if e.Number <= cut && b.owners[e.Entry] == wallet {
			isClosing = e.Tag == ledger.EventRequest && e.Amount == ledger.Everything
		}
	}

	return isClosing
}

// checkShares checks that a settled height pays no share to a closing entry, and exactly the royalties that are due.
func (c *oracle) checkShares(d *decision) {
	m := c.w.wallets.market
	if m == nil {
		return
	}

	isClosing := c.books.isClosingAt(m.studio.public, d.Cut.Number)

	for _, o := range d.orders {
		got, want := o.ShareOf(m.studio.public), o.Amount*royaltyRate/10_000
		if isClosing {
			want = 0
		}

		isResale := o.Kind == intent.Ask && slices.Contains(m.items, o.Item)
		if (isResale || isClosing) && got != want {
			c.w.fail("height %d has %v, which pays the issuer %d instead of %d", d.Height, o, got, want)
		}

		c.countShares(d, o, isResale, isClosing)
	}
}

// countShares notes the situations that a settled intent shows.
func (c *oracle) countShares(d *decision, o *order, isResale, isClosing bool) {
	hasShares := len(o.Shares) > 0
	wasVoid := func(x *confirmation) bool { return x.slice.Generation < d.Generation && slices.Contains(x.orders, o) }

	for what, is := range map[string]bool{
		SettledSplit:  hasShares && o.Kind == intent.Pay,
		PaidRoyalty:   isResale && !isClosing,
		WaivedRoyalty: isResale && isClosing,
		VoidSplit:     hasShares && slices.ContainsFunc(c.confirmations, wasVoid),
		AdoptedShares: hasShares && !c.w.scenario.Splits,
	} {
		if is {
			c.w.reach(what)
		}
	}
}
