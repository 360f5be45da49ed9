package earnings

import (
	"maps"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
)

// recentDays is how many days in UTC count as recent, today included.
const recentDays = 30

// Sums are what a node has spent on settling, in lamports, and its rewards by mint, in base units.
type Sums struct {
	Spent  uint64                        `cbor:"spent"`
	Earned map[intent.Key]netting.Int128 `cbor:"earned"`
}

// plus returns the sum of s and more, and changes neither.
func (s Sums) plus(more Sums) Sums {
	out := Sums{Spent: s.Spent + more.Spent, Earned: map[intent.Key]netting.Int128{}}
	maps.Copy(out.Earned, s.Earned)

	for mint, amount := range more.Earned {
		out.Earned[mint] = out.Earned[mint].Add(amount)
	}

	return out
}

// A record is the stored form of the books. Its sums do not depend on the heights that the node still keeps.
type record struct {
	// Since is when the books began, in unix seconds, or 0 before that. They count the heights above From, up to Height.
	Since  int64  `cbor:"since"`
	From   uint64 `cbor:"from"`
	Height uint64 `cbor:"height"`

	Total Sums `cbor:"total"`
	// Days has the sums of the recent days, by their number since 1970.
	Days map[int64]Sums `cbor:"days"`
	// Sent has the transactions of the last minutes.
	Sent map[solana.Signature]sent `cbor:"sent"`
}

// A sent is a transaction whose fee is due if Solana executes it, even if it then fails.
type sent struct {
	Time      int64  `cbor:"time"`
	Fee       uint64 `cbor:"fee"`
	IsCounted bool   `cbor:"counted"`
}

func dayOf(t time.Time) int64 { return t.Unix() / int64(24*time.Hour/time.Second) }

// add counts sums for the day of now, and forgets the days that are no longer recent.
func (r *record) add(now time.Time, s Sums) {
	today := dayOf(now)

	r.Total = r.Total.plus(s)
	r.Days[today] = r.Days[today].plus(s)

	maps.DeleteFunc(r.Days, func(day int64, _ Sums) bool { return day <= today-recentDays })
}

// recent returns the sums of the recent days.
func (r *record) recent(now time.Time) (sum Sums) {
	for day, s := range r.Days {
		if day > dayOf(now)-recentDays {
			sum = sum.plus(s)
		}
	}

	return sum
}
