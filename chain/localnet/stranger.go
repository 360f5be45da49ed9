package localnet

import (
	"time"

	"github.com/gagliardetto/solana-go"
	"golang.org/x/time/rate"
)

// The work of one address is counted in bytes of answers. Other costs are estimates in that unit.
const (
	// workRate allows 400 small calls a second: enough for some dozen nodes that catch up behind one address.
	workRate  = 400 * callCost
	workBurst = 4 * maxPublicAnswer

	callCost        = 4 << 10
	requestByteCost = 8  // requestByteCost covers decoding from base58, and checking signatures.
	historyByteCost = 4  // historyByteCost keeps an address from filling the history within a blockhash's life.
	scanCost        = 16 // scanCost is for each account that a search visits.
	zstdCost        = 64 << 10
	// base58Share divides the square of a length, since encoding in base58 takes quadratic time.
	base58Share = 64
	// timeShare divides the endpoint's time: one address gets a quarter, whatever the estimates miss.
	timeShare = 4
)

// timeCost returns the cost of a call that has taken some time.
func timeCost(took time.Duration) int {
	return int(min(took.Seconds()*timeShare*workRate, workBurst))
}

// What one address gets in a day.
const (
	day = 24 * time.Hour

	dailyAirdrops = 10
	maxAirdrop    = 2 * solana.LAMPORTS_PER_SOL
	// dailyGrowth is in bytes of accounts: enough for several hundred wallets.
	dailyGrowth = 256 << 10
)

// Solana's limits on the filters of a search, with 128 bytes in base58.
const (
	maxFilters    = 4
	maxFilterText = 175
)

// A stranger has the limits of one address at the public endpoint. The nil stranger is the ledger's
// owner, who has none.
type stranger struct {
	now      func() time.Time
	work     *rate.Limiter
	growth   *rate.Limiter
	airdrops *rate.Limiter

	// room is the number of bytes that the answer to the current request may still take.
	room int
}

func newStranger(now func() time.Time) *stranger {
	return &stranger{
		now:      now,
		work:     rate.NewLimiter(workRate, workBurst),
		growth:   rate.NewLimiter(rate.Every(day/dailyGrowth), dailyGrowth),
		airdrops: rate.NewLimiter(rate.Every(day/dailyAirdrops), dailyAirdrops),
	}
}

// spend charges for work. The cost is known only afterwards, so the stranger can get into debt.
func (s *stranger) spend(cost int) {
	if s != nil {
		s.work.ReserveN(s.now(), min(cost, workBurst))
	}
}

func (s *stranger) exhausted() bool { return s.work.TokensAt(s.now()) <= 0 }

// grow charges for the bytes that a transaction adds to the accounts.
func (s *stranger) grow(bytes int) error {
	if s != nil && bytes > 0 && !s.growth.AllowN(s.now(), bytes) {
		return refused("an address may add %d bytes of accounts a day; try again later", dailyGrowth)
	}
	return nil
}

// takeAirdrop charges for an airdrop.
func (s *stranger) takeAirdrop(lamports uint64) error {
	switch {
	case s == nil:
		return nil
	case lamports > maxAirdrop:
		return refused("an airdrop has at most %d lamports", maxAirdrop)
	case !s.airdrops.AllowN(s.now(), 1):
		return refused("an address gets %d airdrops a day; try again later", dailyAirdrops)
	}
	return nil
}

// reserve takes room in the answer for an account's data, before it is encoded, and reports whether it fits.
func (s *stranger) reserve(bytes int, encoding string) bool {
	if s == nil {
		return true
	}

	cost := int64(accountOverhead + bytes)

	switch encoding {
	case "", "binary", "base58":
		cost += cost * cost / base58Share
	case "base64+zstd":
		cost += zstdCost
	}

	s.room = int(max(int64(s.room)-cost, -1))
	return s.room >= 0
}

// search charges for a search among some accounts, and checks its filters.
func (s *stranger) search(accounts int, filters []filter) error {
	if s == nil {
		return nil
	}
	if len(filters) > maxFilters {
		return badParams("Too many filters provided; max 4")
	}

	for _, f := range filters {
		if f.Memcmp != nil && len(f.Memcmp.Bytes) > maxFilterText {
			return badParams("memcmp bytes are too long")
		}
	}

	s.spend(accounts * scanCost * (1 + len(filters)))
	return nil
}
