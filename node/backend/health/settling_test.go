package health

import (
	"crypto/ed25519"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/keys"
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
		{time.Hour, 110, 990_000_000, 99 * time.Hour, ": enough for 4 days, at the 0.001 SOL that a height has cost on average"},
		{2 * time.Hour, 110, 2_000_000_000, 400 * time.Hour, ": enough for 16 days, at the 0.001 SOL that a height has cost on average"},
		{4 * time.Hour, 120, 190_000_000, 0, ": enough for less than an hour, at the 0.091 SOL that a height has cost on average"},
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

// TestWhereTheFeePayerCannotBePaid: a mint of which it has no entry is named, with the command that opens one.
func TestWhereTheFeePayerCannotBePaid(t *testing.T) {
	hm := &Monitor{Config: Config{Node: &view.Node{File: &network.File{Mints: []intent.Mint{{Mint: intent.Key{1},
		Symbol: "USDC"}, {Mint: intent.Key{2}, Symbol: "GEM"}}}}}}
	usdc, gem := ledger.Entry{Mint: intent.Key{1}}, ledger.Entry{Mint: intent.Key{2}}

	for _, c := range []struct {
		entries []ledger.Entry
		want    string
	}{
		{nil, "not in USDC, GEM, of which the fee payer has no entry: paradox wallet open PAYER USDC"},
		{[]ledger.Entry{usdc}, "not in GEM, of which the fee payer has no entry: paradox wallet open PAYER GEM"},
		{[]ledger.Entry{gem, usdc}, ""},
	} {
		s := settling{closed: hm.withoutEntry(c.entries)}
		if got := s.unpaid("PAYER"); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("with %d entries: got %q, want %q in it", len(c.entries), got, c.want)
		}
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

// TestTheStatusOfSettling: it has what landing has cost and earned since the first look, in the order of the network file's mints.
func TestTheStatusOfSettling(t *testing.T) {
	usdc, gem, none := intent.Mint{Mint: intent.Key{1}, Symbol: "USDC", Decimals: 6}, intent.Mint{Mint: intent.Key{2}, Symbol: "GEM"}, intent.Mint{Mint: intent.Key{3}}
	_, payer, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	hm := &Monitor{Config: Config{Node: &view.Node{File: &network.File{Mints: []intent.Mint{usdc, gem, none}}},
		Keys: &keys.Keys{FeePayer: payer}}}
	if got := hm.Settling(); got != nil {
		t.Errorf("before the first look: got %+v, want nothing", got)
	}

	hm.settling.look(time.Unix(100, 0), 7, 0, 1000)
	hm.settling.look(time.Unix(200, 0), 9, 1000, 400)
	hm.lamports, hm.feeKnown = 400, true
	for range 2 {
		hm.settling.addEarned(map[intent.Key]netting.Int128{gem.Mint: netting.FromUint64(5),
			usdc.Mint: netting.FromUint64(30), none.Mint: {}})
	}
	got := hm.Settling()
	want := []wire.Earning{{Mint: usdc.Mint, Symbol: "USDC", Decimals: 6, Amount: "60"},
		{Mint: gem.Mint, Symbol: "GEM", Amount: "10"}}
	if got.Spent != 600 || got.Heights != 2 || got.Lamports != 400 || got.Since != 100 || !slices.Equal(got.Earned, want) {
		t.Errorf("got %+v, want 600 spent in 2 heights, 400 left, and %+v earned", got, want)
	}
}
