package settling

import (
	"cmp"
	"math"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// A stranger can fill the vault's share of each block with transactions that pay more than a settler, until the height
// is dropped. On a network with a window that voids confirmations, so the settler's bid rises as a void nears.

// The bounds of a priority price, in micro-lamports per compute unit.
const (
	// DefaultMaxPrice is the default of Config.MaxPrice. At 500,000 units it costs 0.0005 SOL a transaction.
	DefaultMaxPrice = maxPrice
	// DefaultRescuePrice is the default of Config.RescuePrice. At 500,000 units it costs 0.05 SOL a transaction.
	DefaultRescuePrice = 100 * maxPrice
	// HighestPrice bounds every setting, so that no fee overflows.
	HighestPrice = 1_000 * maxPrice
)

const (
	// riseFrom and riseUntil are the parts of the time until a void between which the bid rises. The last quarter
	// leaves several blockhashes at the highest bid.
	riseFrom, riseUntil = 0.25, 0.75
	// payerReserve is what a fee payer must keep, in lamports: an account without data needs 890,880 for its rent.
	payerReserve = 1_000_000
)

// usualCap returns the highest price while no void is near.
func (c *Config) usualCap() uint64 { return min(cmp.Or(c.MaxPrice, DefaultMaxPrice), HighestPrice) }

// priceCap returns the highest price for a job. It grows by the same factor each second between riseFrom and riseUntil.
func (c *Config) priceCap(j *Job, v *vault.Vault, now vault.Clock, latest int64) uint64 {
	usual := c.usualCap()
	rescue := min(cmp.Or(c.RescuePrice, DefaultRescuePrice), HighestPrice)
	if c.File.Params.Slice == 0 || j.unconfirmed || rescue <= usual || (v.Pending != nil && v.Pending.Reversing) {
		return usual
	}

	rise := min(max((c.urgency(j, v, now, latest)-riseFrom)/(riseUntil-riseFrom), 0), 1)
	return uint64(math.Round(float64(usual) * math.Pow(float64(rescue)/float64(usual), rise)))
}

// urgency returns which part has passed of the time until a job's height can become void. A forced withdrawal can come
// half a withdraw delay after the height's first slice, and a rollback one drop time after its certificate landed.
//
// v and now are the word of one endpoint. So no wait counts as longer than the height is old at latest, a time in unix
// seconds that one endpoint cannot advance.
func (c *Config) urgency(j *Job, v *vault.Vault, now vault.Clock, latest int64) float64 {
	f := c.File
	began := j.header.Time - f.Params.MaxWait/1000
	waited := func(since int64) float64 { return float64(min(now.Time-since, latest-began)) }

	part := waited(began) / (float64(f.WithdrawDelay) / 2)
	if p := v.Pending; p != nil {
		part = max(part, waited(int64(p.Since))/float64(f.DropTime))
	}
	return part
}

// noteExpiry doubles the price of a job's next transactions. bid caps it.
func (j *Job) noteExpiry() {
	j.expired = true
	j.stuck = nil
	j.price = min(max(2*j.price, basePrice), HighestPrice)
}

// bid returns the price of a job's next transactions, given its cap. Once the cap has risen, a job whose transaction
// has expired offers all of it: each expiry takes a minute or more, so doubling would come too late.
func (c *Config) bid(j *Job, limit uint64) uint64 {
	if j.expired && limit > c.usualCap() {
		return limit
	}
	return min(max(j.price, c.MinPrice), limit)
}

// setAffordableFees is setFees, but lowers a price above DefaultMaxPrice until all the calls that the chain lacks would
// fit into the job's allowance. A payer that runs dry cannot finish, even after the crowd has gone. It reports whether
// the price is still above DefaultMaxPrice.
func (m *Machine) setAffordableFees(
	sc *routine.Scope, j *Job, drafts []draft, calls int, price uint64,
) (raised bool, err error) {
	var budget uint64
	if price > DefaultMaxPrice && m.review(sc, &j.allowance) {
		perCall := j.allowance.left / uint64(calls)
		for _, d := range drafts {
			budget += perCall * uint64(len(d.ixs))
		}
	}

	for ; ; price = max(price/2, DefaultMaxPrice) {
		if err := setFees(m.planner.payer, drafts, price); err != nil {
			return false, err
		}
		var cost uint64
		for _, d := range drafts {
			cost += chain.UsualFee + d.fee
		}
		if price <= DefaultMaxPrice || cost <= budget {
			return price > DefaultMaxPrice, nil
		}
	}
}
