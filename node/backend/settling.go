package backend

import (
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/node/api"
)

// settlingLeast is how long the fee payer must be watched before its pace tells how long the rest lasts.
const settlingLeast = 10 * time.Minute

// settling tracks this member's costs and earnings from landing settlements, since the first poll of its fee payer's balance.
type settling struct {
	since  time.Time // the first look; zero: there was none
	last   time.Time
	from   uint64 // the settled height of the first look
	height uint64 // the settled height of the last look
	spent  uint64 // lamports by which the balance fell between two looks
	earned map[intent.Key]netting.Int128
	closed []string // symbols of the mints in which the fee payer cannot be paid
}

// look notes a balance in lamports; before is that of the look before.
func (s *settling) look(now time.Time, height, before, lamports uint64) {
	if s.since.IsZero() {
		s.since, s.from, before = now, height, lamports
	}
	s.last, s.height = now, height
	if lamports < before {
		s.spent += before - lamports
	}
}

// lasts returns for how long an amount of lamports is enough at the pace so far, 0 if that is not known.
func (s *settling) lasts(lamports uint64) time.Duration {
	over := s.last.Sub(s.since)
	if s.spent == 0 || over < settlingLeast {
		return 0
	}
	seconds := over.Seconds() * float64(lamports) / float64(s.spent)
	return time.Duration(min(seconds, maxLasts.Seconds())) * time.Second
}

// maxLasts is the longest that is told. Nothing that an operator does depends on more.
const maxLasts = 10 * 365 * 24 * time.Hour

// describe returns how long lamports last, in words that follow the balance; "" if it is not known.
func (s *settling) describe(lamports uint64) string {
	left := s.lasts(lamports)
	if left == 0 || s.height <= s.from {
		return ""
	}

	text := fmt.Sprintf("%d days", int(left.Hours()/24))
	switch {
	case left < time.Hour:
		text = "less than an hour"
	case left < 48*time.Hour:
		text = plural.Count(int(left.Hours()), "hour")
	}
	return fmt.Sprintf(": enough for %s, at the %s SOL that a height has cost on average", text, sol(s.spent/(s.height-s.from)))
}

// withoutEntry returns the symbols of the mints of which none of the entries is.
func (be *Backend) withoutEntry(entries []ledger.Entry) (out []string) {
	for _, m := range be.File.Mints {
		if !slices.ContainsFunc(entries, func(e ledger.Entry) bool { return e.Mint == m.Mint }) {
			out = append(out, m.Symbol)
		}
	}
	return out
}

// unpaid tells in which mints the fee payer cannot be paid, and the remedy; "" where it can in all.
func (s *settling) unpaid(payer string) string {
	if len(s.closed) == 0 {
		return ""
	}
	return fmt.Sprintf("; the network pays for settling, but not in %s, of which the fee payer has no entry: paradox wallet open %s %s", strings.Join(s.closed, ", "), payer, s.closed[0])
}

// earn returns what the heights after one and up to another have paid the fee payer for landing settlements. The caller holds the lock of health.
func (be *Backend) earn(payer intent.Key, after, height uint64) (map[intent.Key]netting.Int128, error) {
	out := make(map[intent.Key]netting.Int128)
	if be.File.Params.SettlerBps == 0 || after >= height {
		return out, nil
	}

	entries, err := be.Engine.Status().State.Accounts(payer)
	if err != nil {
		return nil, err
	}
	be.health.settling.closed = be.withoutEntry(entries)
	for _, e := range entries {
		if out[e.Mint], err = be.Records.Earned(e.Mint, e.Number, after, height); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// feePayer returns the key that pays for what this node submits. The library's way derives it from the secret each time, which took a twentieth of the
// processor time of an idle node.
func (be *Backend) feePayer() intent.Key {
	return intent.Key(be.Keys.FeePayer.Public().(ed25519.PublicKey))
}

// settlingStatus returns the part of the status that tells what settling costs and earns; nil where this node does not submit.
func (be *Backend) settlingStatus() *api.StatusSettling {
	c := &be.health
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.feeKnown {
		return nil
	}

	s := &c.settling
	out := &api.StatusSettling{Payer: be.feePayer(), Lamports: api.Decimal(c.lamports), Since: s.since.Unix(),
		Heights: s.height - s.from, Spent: api.Decimal(s.spent), Lasts: int64(s.lasts(c.lamports).Seconds()), Earned: []api.Earning{}}
	for _, m := range be.File.Mints {
		if sum := s.earned[m.Mint]; sum.Sign() != 0 {
			out.Earned = append(out.Earned, api.Earning{Mint: m.Mint, Symbol: m.Symbol, Decimals: m.Decimals, Amount: api.Sum(sum)})
		}
	}
	return out
}

// addEarned adds sums by mint.
func (s *settling) addEarned(more map[intent.Key]netting.Int128) {
	if s.earned == nil {
		s.earned = make(map[intent.Key]netting.Int128)
	}
	for mint, sum := range more {
		s.earned[mint] = s.earned[mint].Add(sum)
	}
}
