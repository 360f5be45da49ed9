package load

import (
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
)

// A planned intent is one that a wallet signs: who, with which nonce, and what. The plan is made in one go, because nonces count up; the signing is
// done on all cores.
type planned struct {
	kind   intent.Kind
	wallet int
	payee  int // of a payment
	amount uint64
	nonce  uint64
	ask    int // of a purchase: the place of the ask that it takes
	item   int // of an ask: which of the run's items it sells
}

// plan returns what the wallets sign, in the order in which it is handed in. Sales are spread evenly: a
// wallet asks a price for an item that it has issued, and another buys it. Both are in one list, because
// nodes refuse a purchase whose ask they do not know yet.
func (r *run) plan(nonces []uint64, count int) []planned {
	out, sold, d := make([]planned, 0, count), 0, newDraw(len(r.Wallets), r.Zipf)
	add := func(p planned) {
		p.nonce, p.item = nonces[p.wallet], sold/2
		nonces[p.wallet]++
		out = append(out, p)
	}

	for len(out) < count {
		second := int(float64(len(out)) / max(r.Rate, 1))
		wallet, amount := d.signer(second, -1), d.amount()
		if 100*sold < r.Sales*len(out) && len(out)%r.List < r.List-1 {
			add(planned{kind: intent.Ask, wallet: wallet, amount: amount})
			add(planned{kind: intent.Buy, wallet: d.signer(second, wallet), amount: amount, ask: len(out) - 1})
			sold += 2
			continue
		}
		add(planned{kind: intent.Pay, wallet: wallet, payee: d.other(wallet), amount: amount})
	}
	return out
}

// issues returns the intents that make the items of a plan, by the wallets that sell them. They count up the nonces.
func (r *run) issues(nonces []uint64, count int) []planned {
	var out []planned
	for _, p := range r.plan(make([]uint64, len(r.Wallets)), count) {
		if p.kind == intent.Ask {
			out = append(out, planned{kind: intent.Issue, wallet: p.wallet, nonce: nonces[p.wallet]})
			nonces[p.wallet]++
		}
	}
	return out
}

// signed signs the i-th intent of a plan. now is in unix seconds.
func (r *run) signed(n *intent.Network, plan []planned, i int, now int64) (*intent.Signed, error) {
	content, err := r.intentAt(n, plan, i, now)
	if err != nil {
		return nil, err
	}
	s, err := intent.Sign(r.Wallets[plan[i].wallet], n, content)
	if err != nil {
		return nil, fmt.Errorf("signing intent %d: %w", i, err)
	}
	return s, nil
}

func (r *run) intentAt(n *intent.Network, plan []planned, i int, now int64) (intent.Intent, error) {
	p := plan[i]
	owner, payee := publicOf(r.Wallets[p.wallet]), publicOf(r.Wallets[p.payee])
	out := intent.Intent{Network: n.Hash, Kind: p.kind, From: owner, Nonce: p.nonce, Created: now, Expires: now + r.life()}
	if p.kind == intent.Issue {
		out.To, out.Item = &owner, itemOf(owner, r.salt, i)
		return out, nil
	}

	out.Mint, out.Amount = &n.Mints[0].Mint, p.amount

	switch p.kind {
	case intent.Ask:
		out.Item = itemOf(owner, r.salt, p.item)
	case intent.Pay:
		out.To, out.Fee = &payee, intent.Fee(p.amount, r.Network.FeeBps)

	case intent.Buy:
		ask, err := r.intentAt(n, plan, p.ask, now)
		if err != nil {
			return out, err
		}
		id, err := ask.ID(n)
		if err != nil {
			return out, fmt.Errorf("the ask %d: %w", p.ask, err)
		}
		out.Ask, out.Fee = &id, intent.Fee(p.amount, r.Network.FeeBps)
	}
	return out, nil
}

// itemOf names the n-th item of a run.
func itemOf(issuer intent.Key, salt int64, n int) string {
	return fmt.Sprintf("%s/%d-%d", issuer, salt, n)
}
