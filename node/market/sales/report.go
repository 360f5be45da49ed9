package sales

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// A Span is a stretch of time of which an Index has read every height. Its times are in unix seconds.
type Span struct {
	From, To int64
	// FirstHeight is the height at which the span begins, if that makes it shorter than [Days] days. Otherwise it is 0.
	FirstHeight uint64
}

// A Report has the figures of a kind or a studio. The caller may change it.
type Report struct {
	// Span is nil if the Index has read nothing of the last [Days] days. The report is then empty.
	Span *Span
	// Latest has the last few sales of the span in each mint, newest first.
	Latest []Sale
	// Totals has the sums of all sales of the span, by mint. Only a studio's report has them.
	Totals map[intent.Key]*Totals
}

// Kind returns the report of the kind that has a key in an issuer's catalogue.
func (x *Index) Kind(issuer intent.Key, key string) Report {
	x.mu.Lock()
	defer x.mu.Unlock()

	return x.report(subject{issuer: issuer, kind: key})
}

// Studio returns the report of all items that a listed studio has issued, also of those without a card.
func (x *Index) Studio(issuer intent.Key) Report {
	x.mu.Lock()
	defer x.mu.Unlock()

	r := x.report(subject{issuer: issuer})
	if r.Span == nil {
		return r
	}

	r.Totals = map[intent.Key]*Totals{}

	for key, totals := range x.book.daily[issuer] {
		if key.day < r.Span.From/secondsPerDay {
			continue
		}

		if r.Totals[key.mint] == nil {
			r.Totals[key.mint] = new(Totals)
		}

		r.Totals[key.mint].add(totals)
	}

	return r
}

func (x *Index) report(of subject) Report {
	r := Report{Span: x.span()}
	if r.Span == nil {
		return r
	}

	for _, list := range x.book.latest[of] {
		r.Latest = append(r.Latest, list...)
	}

	r.Latest = slices.DeleteFunc(r.Latest, func(s Sale) bool { return s.Time < r.Span.From })
	slices.SortFunc(r.Latest, newestFirst)

	return r
}

// span returns the part of the last days that the book covers, or nil.
func (x *Index) span() *Span {
	b, from := x.book, firstDay(x.config.Clock())

	switch {
	case b == nil || b.until < from:
		return nil
	case b.covers(from):
		return &Span{From: from, To: b.until}
	case b.first > b.last:
		return nil
	}

	return &Span{From: b.since, To: b.until, FirstHeight: b.first}
}

// firstDay returns when the first of the last [Days] days began, in unix seconds.
func firstDay(now time.Time) int64 { return (now.Unix()/secondsPerDay - Days + 1) * secondsPerDay }
