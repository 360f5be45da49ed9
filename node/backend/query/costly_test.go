package query

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/wire"
)

// A strangersVault has only events that concern no wallet.
type strangersVault struct {
	view.Vault

	onRead func()
}

func (v strangersVault) Events(after, to uint64) (list []ledger.Event, _ error) {
	v.onRead()

	for n := after + 1; n <= to; n++ {
		list = append(list, ledger.Event{Number: n, Tag: ledger.EventLanded})
	}

	return list, nil
}

func walkStrangers(ctx context.Context, costly slots, events uint64, onRead func()) error {
	config := Config{Node: &view.Node{File: new(network.File)}, Vault: strangersVault{onRead: onRead}}
	h := &history{rd: &Reader{Config: config, costly: costly}, from: moment{event: events}, out: new(wire.History)}
	h.key[0] = 1 // The zero key is the empty file's fee owner.

	return h.collect(ctx)
}

func TestOnlyCostlyReadsWaitForEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		busy := make(slots, 1)
		busy <- struct{}{}

		for events, want := range map[uint64]error{cheapRead: nil, cheapRead + 1: wire.ErrNotReady} {
			if err := walkStrangers(t.Context(), busy, events, func() {}); !errors.Is(err, want) {
				t.Errorf("%d events without a free slot: got %v, want %v", events, err, want)
			}
		}
	})
}

func TestAReadEndsWhenItsCallerLeaves(t *testing.T) {
	ctx, leave := context.WithCancel(t.Context())
	defer leave()

	costly := make(slots, 1)
	reads := 0

	err := walkStrangers(ctx, costly, maxHistoryScan, func() {
		if reads++; reads == 2 {
			leave()
		}
	})
	if !errors.Is(err, context.Canceled) || reads != 2 || len(costly) != 0 {
		t.Errorf("got %v after %d reads with %d slots held, want an end after 2 with none", err, reads, len(costly))
	}
}

func TestSeveralBatchesAreCachedWithinABound(t *testing.T) {
	c := newBatchCache()

	var got []int

	for _, size := range []int{1, 2, 1, 2, cachedIntents + 1, cachedIntents + 1, 1} {
		_, _ = c.get(t.Context(), ledger.CID(fmt.Sprint(size)), func() ([]ledger.BatchIntent, error) {
			got = append(got, size)

			return make([]ledger.BatchIntent, size), nil
		})
	}

	if want := []int{1, 2, cachedIntents + 1, 1}; !slices.Equal(got, want) {
		t.Errorf("got reads of %v, want %v", got, want)
	}
}
