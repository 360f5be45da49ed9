package ledger

import (
	"errors"
	"reflect"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// checkedInParts holds the checks on several cores against one walk: all tables, numbers and refusals are the same.
func (p *play) checkedInParts(o *Opening, now int64, pool []BatchIntent) {
	type result struct {
		*checker
		lookups  []lookup
		refusals []*intent.Error
	}
	newResult := func() result {
		return result{newChecker(o, now), make([]lookup, len(pool)), make([]*intent.Error, len(pool))}
	}
	var intents []*intent.Intent
	for _, b := range pool {
		intents = append(intents, &b.Signed.Intent)
	}

	want := newResult()
	want.checkEach(intents, want.lookups, want.refusals)
	for _, parts := range []int{1, 2, 5} {
		got := newResult()
		if got.checkInParts(parts, intents, got.lookups, got.refusals); !reflect.DeepEqual(got, want) {
			p.t.Fatalf("in %d parts: got %+v with %+v, want %+v with %+v", parts, got.lookups, *got.checker, want.lookups, *want.checker)
		}
	}
}

// A read that fails in one part must not pass for a missing account, which would make the batch invalid.
func TestAFailedReadOfAPartIsReported(t *testing.T) {
	all, part, want := newChecker(nil, 0), newChecker(nil, 0), errors.New("the disk cannot be read")
	part.fail(want)
	if all.merge(part, nil); !errors.Is(all.err, want) {
		t.Errorf("got %v, want %v", all.err, want)
	}
}
