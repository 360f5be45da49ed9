package network

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

func withFee(t *testing.T, f *File, bps uint64, time, notice int64) *File {
	t.Helper()

	height := uint64(len(f.Amendments) + 1)

	next, err := f.Amended(Adoption{Height: height, Time: time, Amendment: Amendment{FeeBps: &bps, Notice: notice}})
	if err != nil {
		t.Fatal(err)
	}

	if next, err = Parse(next.JSON()); err != nil {
		t.Fatal(err)
	}

	return next
}

// verdict returns the code of a payment at a rate, or "" if it is valid.
func verdict(n *intent.Network, bps uint64, expires int64) intent.Code {
	const amount = 1e6

	i := intent.Intent{
		Network: n.Hash, Kind: intent.Pay, From: intent.Key{2}, To: &intent.Key{3}, Mint: &n.Mints[0].Mint,
		Amount: amount, Fee: intent.Fee(amount, bps), Nonce: 1, Created: expires - 60, Expires: expires,
	}

	if e, ok := errors.AsType[*intent.Error](i.Check(n)); ok {
		return e.Code
	}

	return ""
}

func TestARaisedFeeEndsTheOldRateAfterItsNotice(t *testing.T) {
	f := example()
	old, start, notice := f.FeeBps, f.Time, f.LeastNotice()
	f = withFee(t, f, old+10, start, 2*notice)
	f = withFee(t, f, old+20, start+1, notice)
	n := f.Intents()

	for _, c := range []struct {
		bps     uint64
		expires int64
		want    intent.Code
	}{
		{old, start + 2*notice, ""},
		{old, start + 2*notice + 1, intent.FeeRaised},
		{old + 10, start + 1 + notice, ""},
		{old + 10, start + 2 + notice, intent.FeeRaised},
		{old + 20, start + 9*notice, ""},
		{old + 15, start, intent.BadFee},
		{old + 21, start, intent.BadFee},
	} {
		if got := verdict(n, c.bps, c.expires); got != c.want {
			t.Errorf("rate %d until %d: got %q, want %q", c.bps, c.expires-start, got, c.want)
		}
	}

	want := []intent.EarlierFee{{Bps: old + 10, Until: start + 1 + notice}, {Bps: old, Until: start + 2*notice}}
	if got := f.RunningNotices(start); !slices.Equal(got, want) {
		t.Errorf("got the notices %v, want %v", got, want)
	}

	if got := f.RunningNotices(start + 2*notice); got != nil {
		t.Errorf("got the notices %v after their ends, want none", got)
	}
}

func TestWhatANodeHasAcceptedStaysValidUnderDrawnFees(t *testing.T) {
	type payment struct {
		bps     uint64
		expires int64
	}

	for seed := range testseed.Range(t, 1, 30) {
		r := rand.New(rand.NewPCG(seed, 0))
		f := example()
		hash, now, rates := f.Hash(), f.Time, []uint64{f.FeeBps}

		var accepted []payment

		for range 10 {
			now += r.Int64N(2 * f.LeastNotice())
			latest := now + f.MaxAge.Default + noticeMargin

			for _, bps := range rates {
				if got := verdict(f.Intents(), bps, latest); got == "" {
					accepted = append(accepted, payment{bps, latest})
				} else if bps >= f.FeeBps || got != intent.FeeRaised {
					t.Fatalf("seed %d: rate %d under %d: got %s, want only a lower one to end", seed, bps, f.FeeBps, got)
				}
			}

			next, notice := (f.FeeBps+1+r.Uint64N(12))%13, int64(0)
			if next > f.FeeBps {
				notice = f.LeastNotice() * (1 + r.Int64N(3))
			}

			f = withFee(t, f, next, now, notice)
			rates = append(rates, next)
			n := f.Intents()

			for _, p := range accepted {
				if got := verdict(n, p.bps, p.expires); got != "" || n.Hash != hash {
					t.Fatalf("seed %d: %+v: got %q and hash %s, want it valid under %s", seed, p, got, n.Hash, hash)
				}
			}
		}
	}
}

func TestAnAmendmentCanReturnToAHighFoundersFee(t *testing.T) {
	f := example()
	f.FeeBps = 250
	f = withFee(t, f, 0, f.Time, 0)

	if _, err := f.Preview(&Amendment{FeeBps: new(uint64(251)), Notice: f.LeastNotice()}); err == nil {
		t.Error("got a fee above the founders', want a refusal")
	}

	if got := withFee(t, f, 250, f.Time, f.LeastNotice()).FeeBps; got != 250 {
		t.Errorf("got %d, want 250", got)
	}
}
