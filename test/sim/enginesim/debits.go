package enginesim

import (
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// checkDebits checks that a chunk takes no more from an entry than the height's intents of its owner spend.
func (c *oracle) checkDebits(h *ledger.Header, before, after []vault.Entry) {
	for i, e := range before {
		signed := uint64(0)
		for _, o := range c.decided[h.Digest()].orders {
			if o.From == e.Owner && !o.forged {
				signed += o.spends()
			}
		}

		if e.Available > after[i].Available+signed {
			c.w.fail("height %d debits %d from entry %d, whose owner has signed for %d",
				h.Height, e.Available-after[i].Available, i, signed)
		}
	}
}

// spends returns what an intent takes from its wallet.
func (o *order) spends() uint64 {
	if o.Kind == intent.Pay || o.Kind == intent.Buy {
		return o.Amount + o.Shared() + o.Fee
	}
	return 0
}

// checkSigners checks that each intent of a settled height was signed by its owner or a live session, had not
// expired, and uses its nonce for the first time. Then it opens and ends sessions, for the next height.
func (c *oracle) checkSigners(d *decision) {
	for _, o := range d.orders {
		if o.forged || o.Expires <= d.Time {
			c.w.fail("height %d has %v, which is forged or has expired", d.Height, o)
		}

		for _, other := range c.w.wallets.orders {
			if other.settledIn != 0 && other.SigningKey() == o.SigningKey() && other.Nonce == o.Nonce {
				c.w.fail("height %d has %v, whose nonce %v has used", d.Height, o, other)
			}
		}

		o.settledIn = d.Height
	}

	c.countSessions(d)

	next := c.sessionsAfter(describe(d.Instance), d.orders, d.Cut.Number, d.Time)
	c.countBudget(d, next)
	c.sessions = next
	c.sessionsCut = d.Cut.Number
}
