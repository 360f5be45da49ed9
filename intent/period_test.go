package intent

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestMonthsKeepTheirDay(t *testing.T) {
	for day, want := range map[int][]string{
		28: {"2028-02-28", "2028-03-28", "2028-04-28", "2029-02-28"},
		29: {"2028-02-29", "2028-03-29", "2028-04-29", "2029-02-28"},
		30: {"2028-02-29", "2028-03-30", "2028-04-30", "2029-02-28"},
		31: {"2028-02-29", "2028-03-31", "2028-04-30", "2029-02-28"},
	} {
		start := time.Date(2028, 1, day, 9, 30, 15, 0, time.UTC).Unix()

		for k, n := range []int64{1, 2, 3, 13} {
			if got := time.Unix(Month.Boundary(start, n), 0).UTC().Format(time.DateTime); got != want[k]+" 09:30:15" {
				t.Errorf("%d months from %d January: got %s, want %s 09:30:15", n, day, got, want[k])
			}
		}
	}
}

func TestAPeriodHasItsFirstSecondAndNotTheNextOnes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := rapid.SampledFrom([]Period{Minute, Hour, Day, Week, Month}).Draw(t, "period")
		start := rapid.Int64Range(1, lastDate/2).Draw(t, "start")
		n := rapid.Int64Range(0, 500).Draw(t, "number")
		begin, end := p.Boundary(start, n), p.Boundary(start, n+1)

		for _, at := range []int64{begin, rapid.Int64Range(begin, end-1).Draw(t, "at"), end - 1} {
			got := []int64{p.Index(start, at), p.Begin(start, at), p.End(start, at)}
			if want := []int64{n, begin, end}; !slices.Equal(got, want) {
				t.Fatalf("the number, beginning and end at %d: got %d, want %d", at, got, want)
			}
		}
	})
}

func TestATotalHasOnePeriodWithoutAnEnd(t *testing.T) {
	var total Period

	if begin, end := total.Begin(5, 1<<30), total.End(5, 1<<30); begin != 5 || end != 0 {
		t.Errorf("got a period from %d to %d, want one from 5 to 0", begin, end)
	}
}
