package outboxstate

import (
	"cmp"
	"encoding/json"
	"os"
	"slices"
	"testing"
)

type row struct {
	Name   string
	Record struct {
		Stages []Stage
		Renews []string
		Cancel bool
	}
	Event struct {
		Call   string
		Renews []string
		Told   OtherKey
		Hint   Hint
		Proof  Proof
	}
	Want struct {
		Stage   Stage
		Renews  []string
		Actions []Action
	}
}

func renewalsOf(ends []string) Renewals {
	has := func(end string) bool { return slices.Contains(ends, end) }
	return Renewals{Expired: has("expired"), Dropped: has("dropped"), Lost: has("lost"), Fee: has("fee")}
}

func (r row) event() Event {
	switch e := r.Event; {
	case e.Call == "repeat":
		return Repeat{Renews: renewalsOf(e.Renews)}
	case e.Call == "correct":
		return Correct{}
	case e.Call == "restart":
		return Restart{}
	case e.Call == "other_key":
		return e.Told
	case e.Hint != "":
		return e.Hint
	default:
		return e.Proof
	}
}

func (r row) records() (list []Record) {
	for _, stage := range r.Record.Stages {
		list = append(list, Record{Stage: stage, Renews: renewalsOf(r.Record.Renews), Cancel: r.Record.Cancel})
	}

	return list
}

func readRows(t *testing.T) []row {
	t.Helper()

	text, err := os.ReadFile("../../../../docs/spec/vectors/wishes.json")
	if err != nil {
		t.Fatal(err)
	}

	var table struct{ Rows []row }
	if err := json.Unmarshal(text, &table); err != nil || len(table.Rows) == 0 {
		t.Fatalf("got %d rows and %v, want some", len(table.Rows), err)
	}

	return table.Rows
}

func TestTheTableHolds(t *testing.T) {
	for _, r := range readRows(t) {
		for _, record := range r.records() {
			want := record.in(cmp.Or(r.Want.Stage, record.Stage))
			if r.Want.Renews != nil {
				want.Renews = renewalsOf(r.Want.Renews)
			}

			if got, actions := Step(record, r.event()); got != want || !slices.Equal(actions, r.Want.Actions) {
				t.Errorf("%s, from %+v: got %+v %v, want %+v %v", r.Name, record, got, actions, want, r.Want.Actions)
			}
		}
	}
}

func TestNoHintDecidesAWish(t *testing.T) {
	rows := readRows(t)

	var records []Record
	for _, r := range rows {
		records = append(records, r.records()...)
	}

	for _, r := range slices.DeleteFunc(rows, func(r row) bool { return r.Event.Hint == "" }) {
		for _, record := range records {
			got, actions := Step(record, r.Event.Hint)
			isDecided := got.Stage != record.Stage && (got.Stage == Paid || got.Stage == Lost)

			if isDecided || slices.Contains(actions, SignNew) {
				t.Errorf("%s, from %+v: got %+v %v, want the wish to keep its nonce", r.Event.Hint, record, got, actions)
			}
		}
	}
}
