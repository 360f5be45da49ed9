package records

import (
	"errors"
	"reflect"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/storage"
)

func TestTotalsSumHeightsWithoutAGap(t *testing.T) {
	s := open(t)
	usd, eur := intent.Key{1}, intent.Key{2}
	o := &ledger.Outcome{Accepted: make([]intent.ID, 3), Legs: 4, Deltas: make([]ledger.Delta, 2),
		Volumes: []ledger.Volume{{Mint: usd, Gross: netting.FromUint64(100), Net: netting.FromUint64(10)}, {Mint: eur, Gross: netting.FromUint64(7), Net: netting.FromUint64(7)}}}

	for _, step := range []struct{ height, since, intents, gross uint64 }{{1, 1, 3, 100}, {2, 1, 6, 200}, {9, 9, 3, 100}, {10, 9, 6, 200}} {
		batch := s.store.Batch()
		if err := s.addTotals(batch, step.height, o); err != nil {
			t.Fatal(err)
		}
		if err := batch.Commit(storage.Durable); err != nil {
			t.Fatal(err)
		}

		got, err := s.Totals()
		if err != nil || got.Since != step.since || got.Height != step.height || got.Intents != step.intents || len(got.Volumes) != 2 || got.Volumes[0].Gross != netting.FromUint64(step.gross) {
			t.Errorf("after height %d: got %+v, %v, want since %d, %d intents, gross %d", step.height, got, err, step.since, step.intents, step.gross)
		}
	}
}

func TestSavingsBeginAfterAnUpgradeAndOutlastAGap(t *testing.T) {
	s := open(t)
	usd := intent.Key{1}

	// This is the record of 0.11.0, whose gross lacks the fees.
	type volume struct {
		Mint       intent.Key
		Gross, Net netting.Int128
	}

	old, err := cbor.Marshal(map[string]any{"Since": 1, "Height": 4,
		"Volumes": []volume{{usd, netting.FromUint64(1000), netting.FromUint64(1001)}}})
	if err != nil {
		t.Fatal(err)
	}

	batch := s.store.Batch()
	batch.Set(s.bucket, []byte{totalsPrefix}, old)

	if err := batch.Commit(storage.Durable); err != nil {
		t.Fatal(err)
	}

	o := &ledger.Outcome{Volumes: []ledger.Volume{
		{Mint: usd, Gross: netting.FromUint64(100), Net: netting.FromUint64(11), Owed: netting.FromUint64(101)}}}

	for k, height := range []uint64{5, 6, 20} {
		batch := s.store.Batch()
		if err := errors.Join(s.addTotals(batch, height, o), batch.Commit(storage.Durable)); err != nil {
			t.Fatal(err)
		}

		n := uint64(k + 1)
		want := Savings{Since: 5, Heights: n, Mints: []MintSavings{
			{usd, netting.Netted{Owed: netting.FromUint64(101 * n), Moved: netting.FromUint64(11 * n)}}}}

		if got, err := s.Totals(); err != nil || !reflect.DeepEqual(got.Savings, want) {
			t.Errorf("after height %d: got %+v, %v, want %+v", height, got, err, want)
		}
	}
}
