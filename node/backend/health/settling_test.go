package health

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/node/earnings"
	"github.com/phantom-paradox/paradox/wire"
)

// TestHowLongTheFeePayerLasts: the pace is what the balance fell by, whatever was added to it meanwhile.
func TestHowLongTheFeePayerLasts(t *testing.T) {
	began := time.Unix(1_700_000_000, 0)
	var s settling
	balance := uint64(0)

	for _, step := range []struct {
		after    time.Duration
		height   uint64
		lamports uint64
		lasts    time.Duration
		text     string
	}{
		{0, 100, 1_000_000_000, 0, ""},
		{time.Minute, 101, 999_000_000, 0, ""}, // too short a time
		{time.Hour, 110, 990_000_000, 99 * time.Hour,
			": enough for 4 days, at the 0.001 SOL that a height has cost on average"},
		{2 * time.Hour, 110, 2_000_000_000, 400 * time.Hour,
			": enough for 16 days, at the 0.001 SOL that a height has cost on average"},
		{4 * time.Hour, 120, 190_000_000, 0,
			": enough for less than an hour, at the 0.091 SOL that a height has cost on average"},
	} {

		s.look(began.Add(step.after), step.height, balance, step.lamports)
		balance = step.lamports
		if got := s.lasts(balance); step.lasts != 0 && got != step.lasts {
			t.Errorf("after %s: %d lamports last %s, want %s", step.after, balance, got, step.lasts)
		}
		if got := s.describe(balance); got != step.text {
			t.Errorf("after %s: got %q, want %q", step.after, got, step.text)
		}
	}
}

func TestAMissingEntryIsAWarning(t *testing.T) {
	payer := intent.Key{1}

	for reason, want := range map[error]string{
		earnings.ErrClosed:                  "paradox wallet open " + payer.String() + " GEM",
		earnings.ErrLowSOL:                  "as soon as 0.05 SOL would remain",
		earnings.ErrOpening:                 "Wait",
		errors.New("https://secret: fails"): "tries again",
	} {
		got := missingEntryChecks(payer, []earnings.Missing{{Mint: intent.Mint{Symbol: "GEM"}, Reason: reason}})[0]
		if got.Status != wire.Degraded || !strings.Contains(got.Detail, "GEM") || !strings.Contains(got.Remedy, want) ||
			strings.Contains(got.Detail+got.Remedy, "secret") {
			t.Errorf("%v: got %+v, want a warning about GEM with %q, and no endpoint", reason, got, want)
		}
	}

	if got := missingEntryChecks(payer, nil); got != nil {
		t.Errorf("with all entries: got %+v, want no check", got)
	}
}

func TestAFeePayerThatSpendsNothingHasNoEnd(t *testing.T) {
	var s settling
	for n := range 3 {
		s.look(time.Unix(1_700_000_000, 0).Add(time.Duration(n)*time.Hour), uint64(n), 5, 5)
	}
	if got := s.describe(5); got != "" || s.lasts(5) != 0 {
		t.Errorf("got %q and %s, want no text and no time: nothing was spent", got, s.lasts(5))
	}
}

func TestEarningsAreInTheOrderOfTheMints(t *testing.T) {
	usdc := intent.Mint{Mint: intent.Key{2}, Symbol: "USDC", Decimals: 6}
	gem := intent.Mint{Mint: intent.Key{1}, Symbol: "GEM"}
	sums := earnings.Sums{Earned: map[intent.Key]netting.Int128{
		gem.Mint: netting.FromUint64(10), usdc.Mint: netting.FromUint64(60),
	}}

	want := []wire.Earning{
		{Mint: usdc.Mint, Symbol: "USDC", Decimals: 6, Amount: "60"}, {Mint: gem.Mint, Symbol: "GEM", Amount: "10"},
	}
	if got := earningsOf(sums, []intent.Mint{usdc, gem, {Mint: intent.Key{3}}}); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
