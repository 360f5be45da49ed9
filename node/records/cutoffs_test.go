package records

import (
	"errors"
	"reflect"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

func TestACutoffIsKeptAsLongAsAnIntentCanLive(t *testing.T) {
	const lifetime = 100

	s := open(t)
	axe := ledger.Subject{Item: "axe"}
	bow := ledger.Subject{Item: "bow"}
	cutoff := ledger.Cutoff{Ended: ledger.Stamp{Created: 7, Nonce: 2}, Parted: 9, Intents: []intent.ID{{1}}}

	for _, step := range []struct {
		written ledger.Subject
		now     int64
		want    ledger.Cutoff
	}{
		{written: axe, now: 10, want: cutoff},
		{written: bow, now: 110, want: cutoff},
		{written: axe, now: 500, want: cutoff},
		{written: bow, now: 601},
	} {
		batch := s.store.Batch()

		err := s.SetCutoffs(batch, map[ledger.Subject]ledger.Cutoff{step.written: cutoff}, step.now, lifetime)
		if err = errors.Join(err, batch.Commit(storage.Buffered)); err != nil {
			t.Fatal(err)
		}

		if got, err := s.Cutoff(axe); err != nil || !reflect.DeepEqual(got, step.want) {
			t.Errorf("at %d: got %+v, %v, want %+v", step.now, got, err, step.want)
		}
	}
}
