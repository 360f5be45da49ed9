package traffic

import (
	"github.com/phantom-paradox/paradox/intent"
)

// A scenario is a few steps that belong together.
type scenario struct {
	weight int
	most   int // intents it has at most
	play   func(*Generator)
}

// scenarios lists them in the order in which a run shows each once.
func scenarios() []scenario {
	return []scenario{
		{weight: 8, most: 5, play: (*Generator).item},
		{weight: 4, most: 9, play: (*Generator).session},
		{weight: 3, most: 2, play: (*Generator).moneyComes},
		{weight: 1, most: 1, play: (*Generator).depositComes},
		{weight: 3, most: 1, play: (*Generator).expiry},
		{weight: 4, most: 2, play: (*Generator).withdrawn},
		{weight: 8, most: 1, play: (*Generator).mistake},
		{weight: 6, most: 2, play: (*Generator).goods},
		{weight: 30, most: 6, play: (*Generator).loop},
		{weight: 25, most: 5, play: (*Generator).chain},
		{weight: 25, most: 1, play: (*Generator).payment},
	}
}

// payment queues a payment from one trader to another, of money that it has.
func (g *Generator) payment() {
	w := g.traders(2)
	mint := g.mint()
	if amount := g.part(w[0].Public(), mint, 20); amount > 0 {
		g.paid(Payment, w[0], w[1], mint, amount)
		return
	}
	g.refill(w[0], mint)
}

// refill queues a payment by the richest wallet, so that an endless stream always has a next step. If no wallet has money, it issues an item,
// which costs nothing.
func (g *Generator) refill(to *Wallet, mint intent.Key) {
	var rich *Wallet
	for n := range g.cfg.Wallets.Traders {
		w := &g.cfg.Wallets.Traders[n]
		if w.Public() != to.Public() && (rich == nil || g.position[Account{w.Public(), mint}] > g.position[Account{rich.Public(), mint}]) {
			rich = w
		}
	}
	if amount := g.part(rich.Public(), mint, 4); amount > 0 {
		g.paid(Payment, rich, to, mint, amount)
		return
	}
	g.issue("thing", rich)
}

// paid queues a payment that its payer can afford.
func (g *Generator) paid(name Scenario, from, to *Wallet, mint intent.Key, amount uint64) {
	g.spend(from.Public(), mint, amount)
	g.gain(to.Public(), mint, amount)
	s := g.pay(from, to.Public(), mint, amount)
	s.Scenario = name
	g.add(s)
}

// issue makes a new item, owned by its issuer.
func (g *Generator) issue(scenario Scenario, issuer *Wallet) (name string, step int) {
	key := issuer.Public()
	name = g.itemName(key)
	return name, g.add(Step{Scenario: scenario, AskOf: -1, Key: issuer.Key, Intent: intent.Intent{
		Kind: intent.Issue, From: key, To: &key, Item: name, Nonce: g.nonce(key, key),
	}})
}

// loop queues a ring of payments of one amount, which may exceed the funds of every wallet in it: only fees remain after netting.
func (g *Generator) loop() {
	ring := g.traders(3 + g.rng.IntN(4))
	mint := g.mint()
	tokens := uint64(maxPrice)
	if g.rng.IntN(20) == 0 {
		tokens = maxLargeLoop
	}

	amount := g.price(mint, tokens, 4*g.position[Account{ring[0].Public(), mint}]+1)
	for _, w := range ring {
		if g.position[Account{w.Public(), mint}] < g.fee(amount) {
			return
		}
	}
	for n, w := range ring {
		g.position[Account{w.Public(), mint}] -= g.fee(amount)
		s := g.pay(w, ring[(n+1)%len(ring)].Public(), mint, amount)
		s.Scenario = Loop
		g.add(s)
	}
}

// chain queues payments in which each wallet passes money on, often before it has arrived.
func (g *Generator) chain() {
	row := g.traders(3 + g.rng.IntN(4))
	mint := g.mint()
	amount := g.part(row[0].Public(), mint, 4)
	if amount == 0 {
		return
	}
	for _, w := range row[1:] {
		if g.position[Account{w.Public(), mint}] < g.fee(amount) {
			return
		}
	}

	if !g.spend(row[0].Public(), mint, amount) {
		return
	}
	for n, w := range row[:len(row)-1] {
		next := row[n+1].Public()
		if n > 0 {
			g.position[Account{w.Public(), mint}] -= g.fee(amount)
		}
		s := g.pay(w, next, mint, amount)
		s.Scenario = Chain
		g.add(s)
	}
	g.gain(row[len(row)-1].Public(), mint, amount)
}

// item queues the issue of an item, its sale, and its resale by the buyer, whose ask comes before the item.
func (g *Generator) item() {
	w := g.traders(3)
	issuer, first, second, mint := w[0], w[1], w[2], g.mint()
	price := g.part(first.Public(), mint, 10)
	again := g.part(second.Public(), mint, 10)
	if price == 0 || again == 0 {
		return
	}
	name, issued := g.issue("item", issuer)
	after := []Precondition{{issued, Settled}}
	g.sale("item", issuer, first, name, 0, mint, price, after)
	g.sale("item", first, second, name, 0, mint, again, after)
}

// goods queues a fungible ask and its buy: an amount of one mint for an amount of another.
func (g *Generator) goods() {
	w := g.traders(2)
	mint, other := g.cfg.Network.Mints[0].Mint, g.cfg.Network.Mints[1].Mint
	seller, buyer := w[0], w[1]
	quantity, price := g.part(seller.Public(), other, 10), g.part(buyer.Public(), mint, 10)
	if quantity == 0 || price == 0 {
		return
	}
	g.position[Account{seller.Public(), other}] -= quantity
	g.gain(buyer.Public(), other, quantity)
	g.sale("goods", seller, buyer, other.String(), quantity, mint, price, nil)
}

// sale queues an ask and its buy. Half of the asks name their buyer.
func (g *Generator) sale(name Scenario, seller, buyer *Wallet, item string, quantity uint64, mint intent.Key, price uint64, after []Precondition) {
	g.spend(buyer.Public(), mint, price)
	g.gain(seller.Public(), mint, price)
	from, by := seller.Public(), buyer.Public()
	ask := Step{Scenario: name, AskOf: -1, Key: seller.Key, After: after, Intent: intent.Intent{
		Kind: intent.Ask, From: from, Mint: &mint, Amount: price, Item: item, Quantity: quantity, Nonce: g.nonce(from, from),
	}}
	if g.rng.IntN(2) == 0 {
		ask.Intent.To = &by
	}
	asked := g.add(ask)
	g.add(Step{Scenario: name, AskOf: asked, Key: buyer.Key, After: []Precondition{{asked, Pooled}}, Intent: intent.Intent{
		Kind: intent.Buy, From: by, Mint: &mint, Amount: price, Fee: g.fee(price), Nonce: g.nonce(by, by),
	}})
}

// session queues the session of a game server's key, its payments for a wallet, and its revocation.
func (g *Generator) session() {
	at := g.rng.IntN(len(g.cfg.Wallets.Traders))
	w := &g.cfg.Wallets.Traders[at]
	owner, mint := w.Public(), g.mint()
	amount := g.part(owner, mint, 160)
	if g.sessions[at] || amount == 0 {
		return
	}
	g.sessions[at] = true
	key := g.sessionKey(at)
	session := public(key)
	opened := g.add(Step{Scenario: "session", AskOf: -1, Key: w.Key, Intent: intent.Intent{
		Kind: intent.Session, From: owner, To: &session, Mint: &mint, MaxVolume: 20 * amount,
		Actions: []intent.Action{"buy", "cancel", "pay"}, Nonce: g.nonce(owner, owner),
	}})

	var paid []Precondition
	for range 2 + g.rng.IntN(6) {
		to := g.traders(2)
		payee := to[0].Public()
		if payee == owner {
			payee = to[1].Public()
		}
		if !g.spend(owner, mint, amount) {
			break
		}

		g.gain(payee, mint, amount)
		step := g.add(Step{Scenario: "session", AskOf: -1, Key: key, After: []Precondition{{opened, Settled}}, Intent: intent.Intent{
			Kind: intent.Pay, From: owner, Signer: &session, To: &payee, Mint: &mint, Amount: amount, Fee: g.fee(amount),
			Nonce: g.nonce(owner, session),
		}})
		paid = append(paid, Precondition{step, Settled})
	}
	g.add(Step{Scenario: "session", AskOf: -1, Key: w.Key, After: paid, Intent: intent.Intent{
		Kind: intent.Revoke, From: owner, To: &session, Nonce: g.nonce(owner, owner),
	}})
}

// moneyComes queues a payment by a wallet without money, and then one to it. Both settle together.
func (g *Generator) moneyComes() {
	w := g.traders(2)
	rich, mint := w[0], g.mint()
	amount := g.part(rich.Public(), mint, 20)
	if amount == 0 {
		return
	}
	need := amount + g.fee(amount)
	if !g.spend(rich.Public(), mint, need) {
		return
	}

	g.gain(w[1].Public(), mint, amount)
	poor := &g.cfg.Wallets.Poor[g.rng.IntN(len(g.cfg.Wallets.Poor))]
	s := g.pay(poor, w[1].Public(), mint, amount)
	s.Scenario = "money comes"
	waiting := g.add(s)
	s = g.pay(rich, poor.Public(), mint, need)
	s.Scenario, s.After = "money comes", []Precondition{{waiting, Pooled}}
	g.add(s)
}

// depositComes does the same with a deposit instead of the second payment.
func (g *Generator) depositComes() {
	w := g.traders(1)
	mint := g.mint()
	amount := g.anyPrice(mint)
	poor := &g.cfg.Wallets.Poor[g.rng.IntN(len(g.cfg.Wallets.Poor))]
	g.gain(w[0].Public(), mint, amount)
	s := g.pay(poor, w[0].Public(), mint, amount)
	s.Scenario = "deposit comes"
	waiting := g.add(s)
	g.add(Step{Scenario: "deposit comes", AskOf: -1, After: []Precondition{{waiting, Pooled}}, Deposit: &Deposit{
		Wallet: poor.Public(), Mint: mint, Amount: amount + g.fee(amount),
	}})
}

// expiryLife is the life of an intent that is never covered: long enough for admission and a round or two.
const expiryLife = 4

// expiry queues a payment by a wallet that never has money, so the payment expires. Its nonce stays free, and the wallet's next payment uses it
// again after the first has ended.
func (g *Generator) expiry() {
	w := &g.cfg.Wallets.Stuck[g.expiries%len(g.cfg.Wallets.Stuck)]
	g.expiries++
	from, mint := w.Public(), g.mint()
	to := g.traders(1)[0].Public()
	s := g.pay(w, to, mint, g.anyPrice(mint))
	g.nonces[Signer{from, from}]--
	s.Scenario, s.Life, s.Outcome, s.Code = "expiry", expiryLife, Drop, intent.Expired
	if last, ok := g.lastOf[from]; ok {
		s.After = []Precondition{{last, Ended}}
	}
	g.lastOf[from] = g.add(s)
}

// withdrawn queues an ask and its cancel.
func (g *Generator) withdrawn() {
	w := g.traders(1)[0]
	from, mint, other := w.Public(), g.cfg.Network.Mints[0].Mint, g.cfg.Network.Mints[1].Mint
	nonce := g.nonce(from, from)
	asked := g.add(Step{Scenario: "cancel", AskOf: -1, Key: w.Key, Outcome: Drop, Code: intent.Cancelled, Intent: intent.Intent{
		Kind: intent.Ask, From: from, Mint: &mint, Amount: g.anyPrice(mint), Item: other.String(), Quantity: 1, Nonce: nonce,
	}})
	g.add(Step{Scenario: "cancel", AskOf: -1, Key: w.Key, After: []Precondition{{asked, Pooled}}, Intent: intent.Intent{
		Kind: intent.Cancel, From: from, Nonce: nonce,
	}})
}
