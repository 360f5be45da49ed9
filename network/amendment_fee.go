package network

import (
	"fmt"
	"math"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// MaxAmendedFeeBps bounds the fee that an amendment sets, unless the founders' fee is higher.
	MaxAmendedFeeBps = 100
	// noticeMargin covers an intent that is dated ahead of its height, in seconds.
	noticeMargin = 60
	// noEnd is the end of an earlier rate that is not below the current one.
	noEnd = math.MaxInt64
)

// HighestFeeBps returns the highest fee that the network can ever have.
func (f *File) HighestFeeBps() uint64 { return max(MaxAmendedFeeBps, f.Founding().FeeBps) }

// LeastNotice returns the shortest notice of a higher fee, in seconds. Every intent that a node holds at the adoption
// expires within it, and an owner can withdraw before the old rate ends.
func (f *File) LeastNotice() int64 {
	return int64(min(f.WithdrawDelay, MaxDelay)) + f.MaxAge.Default + noticeMargin
}

// RunningNotices returns the rates below the current one that are still valid at a time, the first to end first.
func (f *File) RunningNotices(now int64) []intent.EarlierFee {
	var running []intent.EarlierFee

	for _, rate := range f.earlierFees {
		if rate.Until != noEnd && rate.Until > now {
			running = append(running, rate)
		}
	}

	slices.SortStableFunc(running, func(a, b intent.EarlierFee) int { return int(a.Until - b.Until) })

	return running
}

// changeFee sets the current rate. An earlier rate stays valid, but a lower one only until the end of its notice.
func (f *File) changeFee(a *Adoption) error {
	if err := f.checkFee(&a.Amendment); err != nil || a.FeeBps == nil {
		return err
	}

	rates := append(slices.Clone(f.earlierFees), intent.EarlierFee{Bps: f.FeeBps, Until: noEnd})
	f.FeeBps = *a.FeeBps
	f.earlierFees = slices.DeleteFunc(rates, func(rate intent.EarlierFee) bool { return rate.Bps == f.FeeBps })

	for i := range f.earlierFees {
		switch rate := &f.earlierFees[i]; {
		case rate.Bps > f.FeeBps:
			rate.Until = noEnd
		case rate.Until == noEnd: // A notice that runs keeps its end.
			rate.Until = a.Time + a.Notice
		}
	}

	return nil
}

func (f *File) checkFee(a *Amendment) error {
	rises := a.FeeBps != nil && *a.FeeBps > f.FeeBps
	least := f.LeastNotice()

	switch {
	case a.FeeBps != nil && *a.FeeBps == f.FeeBps:
		return &Error{Field: "fee_bps", Problem: fmt.Sprintf("is %d already", f.FeeBps), Remedy: "leave it out"}
	case a.FeeBps != nil && *a.FeeBps > f.HighestFeeBps():
		return &Error{
			Field: "fee_bps", Problem: fmt.Sprintf("is %d", *a.FeeBps),
			Remedy: fmt.Sprintf("an amendment sets at most %d", f.HighestFeeBps()),
		}
	case !rises && a.Notice != 0:
		return &Error{Field: "notice", Problem: "is set, but the fee does not rise", Remedy: "leave it out"}
	case rises && (a.Notice < least || a.Notice > least+MaxLife):
		return &Error{
			Field: "notice", Problem: fmt.Sprintf("is %d s", a.Notice),
			Remedy: fmt.Sprintf("a higher fee needs %d s, or up to 90 days more", least),
		}
	}

	return nil
}
