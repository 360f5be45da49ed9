package paymenthistory

import (
	"reflect"
	"testing"
	"testing/synctest"
	"time"
)

func TestOneNodeCannotAccountForDeletedHeights(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		honest := &listingNode{height: 1, pruned: 1, claims: 1}
		s := distantNodes{"liar": {claims: 1000}, "honest": honest}.sources(t, "liar", "honest")

		// The readings alternate between the two nodes.
		read := func(wantBlind bool) *Facts {
			t.Helper()

			defer s.Node.PreferNext()

			f, err := s.Account(t.Context(), nil, time.Minute)
			if err != nil || f.Blind != wantBlind {
				t.Fatalf("at %s: got %+v, %v, want blind: %v", s.Node.Address(), f, err, wantBlind)
			}

			return f
		}

		lie := read(false)
		doubt := read(true)

		if err := doubt.StoreShared(lie); err != nil {
			t.Fatal(err)
		}

		read(false)
		read(true)

		// The user's word covers what is deleted so far, and no more.
		if err := doubt.AcceptIncomplete(); err != nil {
			t.Fatal(err)
		}

		read(false)
		read(false)

		honest.set(2, 2)
		honest.claims = 2

		read(false)
		read(true)
	})
}

func TestTwoReadingsShareOnlyWhatBothShow(t *testing.T) {
	a := progress{Height: 9, Floor: 3, Above: []uint64{5, 8, 9}}
	a.Outcomes = map[string]outcome{"both": unpaid, "one": unpaid, "disputed": unpaid, "own": cancelled}
	b := progress{Height: 7, Floor: 6, Above: []uint64{8, 10}}
	b.Outcomes = map[string]outcome{"both": unpaid, "disputed": uncertain}
	want := progress{Height: 7, Floor: 3, Above: []uint64{5, 8}}
	want.Outcomes = map[string]outcome{"both": unpaid, "disputed": uncertain, "own": cancelled}

	for _, got := range []progress{a.sharedWith(b), b.sharedWith(a)} {
		if !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestTheUsersWordCountsIfOnlyTheWitnessIsBlind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := distantNodes{"pruned": {height: 1, pruned: 1, claims: 1}, "archive": {claims: 1}}
		s := nodes.sources(t, "pruned", "archive")

		read := func() *Facts {
			defer s.Node.PreferNext()

			f, err := s.Account(t.Context(), nil, time.Minute)
			if err != nil {
				t.Fatal(err)
			}

			return f
		}

		blind := read()
		complete := read()

		if err := complete.StoreShared(blind); err != nil {
			t.Fatal(err)
		}

		if err := complete.AcceptIncomplete(); err != nil || read().Blind {
			t.Errorf("got %v or a blind reading, want the deleted height accounted for", err)
		}
	})
}

func TestOneReadingGivesAnOlderMemoryNoOutcomes(t *testing.T) {
	current := progress{Outcomes: map[string]outcome{}}
	if got := current.sharedWith(progress{}).Outcomes; got != nil {
		t.Errorf("got %v, want nil", got)
	}
}
