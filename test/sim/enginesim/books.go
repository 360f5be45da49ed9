package enginesim

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// books are what the wallets expect, computed from their intents and the vault's events without the product's ledger.
type books struct {
	// owners has the owner of each entry, and items that of each item.
	owners   []intent.Key
	items    map[string]intent.Key
	balances map[intent.Key]uint64
	requests []withdrawalRequest
	// delegations has the vault's events that open or end sessions.
	delegations []ledger.Event
	// closings has the requests and their cancellations, of which the latest says whether an entry is closing.
	closings []ledger.Event
}

// A withdrawalRequest is the number of such an event, its entry, and the cluster's time then, in unix seconds.
type withdrawalRequest struct {
	event uint64
	entry uint32
	time  int64
}

func newBooks() books {
	return books{items: map[string]intent.Key{}, balances: map[intent.Key]uint64{}}
}

// enter takes an event of the vault.
func (b *books) enter(e *ledger.Event, now int64) {
	switch e.Tag {
	case ledger.EventOpen:
		b.owners = append(b.owners, e.Owner)
	case ledger.EventDeposit:
		b.balances[b.owners[e.Entry]] += e.Amount
	case ledger.EventWithdraw:
		b.balances[b.owners[e.Entry]] -= e.Amount
	case ledger.EventRequest:
		b.requests = append(b.requests, withdrawalRequest{event: e.Number, entry: e.Entry, time: now})
		b.closings = append(b.closings, *e)
	case ledger.EventCancel:
		b.requests = slices.DeleteFunc(b.requests, func(r withdrawalRequest) bool { return r.entry == e.Entry })
		b.closings = append(b.closings, *e)
	case ledger.EventDelegated:
		b.delegations = append(b.delegations, *e)
	default:
	}
}

// checkBalances checks that a settled height has moved exactly what its intents say.
func (c *oracle) checkBalances(d *decision) {
	balances := c.books.balances

	for _, o := range d.orders { // A sum can wrap around in between.
		balances[o.From] -= o.spends()
		balances[c.w.file.FeeOwner] += o.Fee

		if o.Kind == intent.Pay {
			balances[*o.To] += o.Amount
		}

		if o.Kind == intent.Buy {
			balances[c.w.wallets.byID[*o.Ask].From] += o.Amount
		}

		for _, s := range o.Shares { // A height has an ask only with its buy.
			balances[s.To] += s.Amount

			if o.Kind == intent.Ask {
				balances[o.From] -= s.Amount
			}
		}
	}

	for i, e := range c.w.cluster.entries() {
		if e.Available != balances[e.Owner] {
			c.w.fail("after height %d entry %d has %d, and the intents leave it %d", d.Height, i, e.Available, balances[e.Owner])
		}
	}
}

// checkItems checks that a settled height issues no item again, and that each is sold by its owner, in some order.
func (c *oracle) checkItems(d *decision) {
	items := c.books.items

	var buys []*order

	for _, o := range d.orders {
		switch _, exists := items[o.Item]; {
		case o.Kind == intent.Issue && exists:
			c.w.fail("height %d has %v of an item that exists", d.Height, o)
		case o.Kind == intent.Issue:
			items[o.Item] = *o.To
		case o.Kind == intent.Buy:
			buys = append(buys, o)
		}
	}

	askOf := func(buy *order) *order { return c.w.wallets.byID[*buy.Ask] }
	isOwners := func(buy *order) bool { return items[askOf(buy).Item] == askOf(buy).From }

	for len(buys) > 0 {
		i := slices.IndexFunc(buys, isOwners)
		if i < 0 || askOf(buys[i]).settledIn != d.Height {
			c.w.fail("height %d has %v without an ask of the item's owner", d.Height, buys)

			return
		}

		items[askOf(buys[i]).Item] = buys[i].From
		buys = slices.Delete(buys, i, i+1)
	}
}

// checkVolumes checks what a node at the vault's height leaves to each session.
func (c *oracle) checkVolumes(p *process) {
	if !c.isNext(p.status().Height + 1) {
		return
	}

	for _, x := range c.w.wallets.all {
		list, _ := p.status().State.Sessions(x.public) // A disk that fails shows none.

		for _, got := range list {
			if want := c.sessions[got.Key]; want == nil || got.Left(p.status().State.Time()) != want.left {
				c.w.fail("%v has the session %+v, and the intents leave %+v", p.node, got, want)
			}
		}
	}
}

// isDead reports whether no later height can take an intent, whoever proposes it.
func (c *oracle) isDead(o *order) bool {
	if o.Kind == intent.Buy && c.isDead(c.w.wallets.byID[*o.Ask]) {
		return true
	}

	_, exists := c.books.items[o.Item]
	expired := len(c.settled) > 0 && o.Expires <= c.settled[len(c.settled)-1].Time

	return expired || c.w.wallets.isNonceUsed(o) || (o.Kind == intent.Issue && exists)
}

// checkObjection checks, when a node has looked at the vault, that it refuses to confirm while a request has waited for
// half of the withdraw delay. One that cannot follow the vault does not vote at all.
func (c *oracle) checkObjection(p *process) {
	open := slices.DeleteFunc(slices.Clone(c.books.requests), func(r withdrawalRequest) bool {
		return r.event <= c.w.cluster.vault.Floor
	})
	tooOld := p.Vault.Time() - int64(withdrawDelay.Seconds())/2
	follows := p.Vault.Err() == nil && p.status().Synced && c.isNext(p.status().Height+1)

	if c.w.scenario.Window == 0 || !follows || len(open) == 0 || open[0].time > tooOld {
		return
	}

	c.w.reach(OldRequest)

	if p.status().Objection == nil {
		c.w.fail("%v has no objection to confirmations, and the request of event %d is old", p.node, open[0].event)
	}
}
