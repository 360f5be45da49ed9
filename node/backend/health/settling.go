package health

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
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
	return fmt.Sprintf(": enough for %s, at the %s that a height has cost on average", text,
		chain.FormatSOL(s.spent/(s.height-s.from)))
}

// withoutEntry returns the symbols of the mints of which none of the entries is.
func (hm *Monitor) withoutEntry(entries []ledger.Entry) (out []string) {
	for _, m := range hm.File.Mints {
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
func (hm *Monitor) earn(payer intent.Key, after, height uint64) (map[intent.Key]netting.Int128, error) {
	out := make(map[intent.Key]netting.Int128)
	if hm.File.Params.SettlerBps == 0 || after >= height {
		return out, nil
	}

	entries, err := hm.Engine.Status().State.Accounts(payer)
	if err != nil {
		return nil, err
	}
	hm.settling.closed = hm.withoutEntry(entries)
	for _, e := range entries {
		if out[e.Mint], err = hm.Records.Earned(e.Mint, e.Number, after, height); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// feePayer returns the key that pays for what this node submits. The library's way derives it from the secret each time, which took a twentieth of the
// processor time of an idle node.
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

	s := &hm.settling
	out := &wire.StatusSettling{Payer: hm.feePayer(), Lamports: hm.lamports, Since: s.since.Unix(),
		Heights: s.height - s.from, Spent: s.spent, Lasts: int64(s.lasts(hm.lamports).Seconds()),
		Earned: []wire.Earning{}}
	for _, m := range hm.File.Mints {
		if sum := s.earned[m.Mint]; sum.Sign() != 0 {
			out.Earned = append(out.Earned,
				wire.Earning{Mint: m.Mint, Symbol: m.Symbol, Decimals: m.Decimals, Amount: sum.String()})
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
	hm.noteFees(payer, got, err)
}

// noteFees keeps what was read of the fee payer's balance, with what the heights since the last time paid it.
func (hm *Monitor) noteFees(payer solana.PublicKey, got *rpc.GetBalanceResult, err error) {
	height := hm.Engine.Status().Height
	hm.mu.Lock()
	defer hm.mu.Unlock()
	if hm.feeErr = err; err != nil || got == nil {
		return
	}

	if !hm.settling.since.IsZero() {
		earned, err := hm.earn(intent.Key(payer), hm.settling.height, height)
		if err != nil {
			hm.feeErr = err
			return
		}
		hm.settling.addEarned(earned)
	}
	hm.settling.look(hm.Clock(), height, hm.lamports, got.Value)
	hm.lamports, hm.feeKnown = got.Value, true
}
