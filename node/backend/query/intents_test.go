package query

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// A payer that is told that the node does not know a settled payment may pay again.
func TestASettledIntentWithoutItsRoundIsNotUnknown(t *testing.T) {
	store, err := storage.Open(t.TempDir(), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()

	recs, err := records.Open(store)
	if err != nil {
		t.Fatal(err)
	}

	rd := New(Config{Node: &view.Node{Engine: consensus.NewLatestStatus(), Records: recs}})

	err = rd.settledAt(&wire.IntentStatus{}, 3)
	if !errors.Is(err, storage.ErrCorrupted) || errors.Is(err, wire.ErrNotFound) {
		t.Errorf("got %v, want %v", err, storage.ErrCorrupted)
	}
}
