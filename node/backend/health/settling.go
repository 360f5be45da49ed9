package health

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/earnings"
	"github.com/phantom-paradox/paradox/wire"
)

// settlingLeast is how long the fee payer must be watched before its pace tells how long the rest lasts.
const settlingLeast = 10 * time.Minute

// settling tracks how fast the fee payer's balance falls, since its first poll in this run.
type settling struct {
	since  time.Time // the first look; zero: there was none
	last   time.Time
	from   uint64 // the settled height of the first look
	height uint64 // the settled height of the last look
	spent  uint64 // lamports by which the balance fell between two looks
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
	return fmt.Sprintf(": enough for %s, at the %s that a height has cost on average", text,
		chain.FormatSOL(s.spent/(s.height-s.from)))
}

// feePayer returns the key that pays for what this node submits. The library's way derives it from the secret each
// time, which took a twentieth of the processor time of an idle node.
func (hm *Monitor) feePayer() intent.Key {
	return intent.Key(hm.Keys.FeePayer.Public().(ed25519.PublicKey))
}

// Settling returns the part of the status that tells what settling costs and earns; nil where this
// node does not submit.
func (hm *Monitor) Settling() *wire.StatusSettling {
	hm.mu.Lock()
	defer hm.mu.Unlock()
	if !hm.feeKnown {
		return nil
	}

	var books earnings.Figures
	if hm.Books != nil {
		books = hm.Books.Figures()
	}

	return &wire.StatusSettling{
		Payer: hm.feePayer(), Lamports: hm.lamports, Lasts: int64(hm.settling.lasts(hm.lamports).Seconds()),
		Since: cmp.Or(books.Since, hm.settling.since.Unix()), Heights: books.Heights,
		Spent: books.Total.Spent, Earned: earningsOf(books.Total, hm.File.Mints),
		Recent: &wire.RecentSettling{Spent: books.Recent.Spent, Earned: earningsOf(books.Recent, hm.File.Mints)},
	}
}

// earningsOf returns the rewards that are not zero, in the order of the mints.
func earningsOf(s earnings.Sums, mints []intent.Mint) []wire.Earning {
	list := []wire.Earning{}

	for _, m := range mints {
		if sum := s.Earned[m.Mint]; sum.Sign() != 0 {
			list = append(list, wire.Earning{Mint: m.Mint, Symbol: m.Symbol, Decimals: m.Decimals, Amount: sum.String()})
		}
	}

	return list
}

// WatchFees reads the fee payer's balance every feeEvery, until ctx ends.
func (hm *Monitor) WatchFees(ctx context.Context) error {
	if hm.RPC == nil || !hm.Settings.Chain.Submit {
		return nil
	}

	payer := solana.PublicKey(hm.feePayer())
	for {
		if network.IndexOf(hm.Members(), hm.Self) >= 0 { // only members submit
			hm.readFees(ctx, payer)
		}
		if backoff.Sleep(ctx, feeEvery) != nil {
			return nil //nolint:nilerr // The node stops, which is no failure.
		}
	}
}

// readFees reads the fee payer's balance.
func (hm *Monitor) readFees(ctx context.Context, payer solana.PublicKey) {
	short, cancel := context.WithTimeout(ctx, feeWait)
	defer cancel()
	got, err := hm.RPC.GetBalance(short, payer, rpc.CommitmentConfirmed)
	hm.noteFees(got, err)
}

// noteFees keeps what was read of the fee payer's balance.
func (hm *Monitor) noteFees(got *rpc.GetBalanceResult, err error) {
	height := hm.Engine.Status().Height
	hm.mu.Lock()
	defer hm.mu.Unlock()
	if hm.feeErr = err; err != nil || got == nil {
		return
	}

	hm.settling.look(hm.Clock(), height, hm.lamports, got.Value)
	hm.lamports, hm.feeKnown = got.Value, true
}
