package query

import (
	"context"
	"errors"
	"testing"

	"github.com/gagliardetto/solana-go"
	"golang.org/x/time/rate"

	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// blockTimes is a cluster that has the times of some slots.
type blockTimes map[uint64]solana.UnixTimeSeconds

func (b blockTimes) GetBlockTime(_ context.Context, slot uint64) (*solana.UnixTimeSeconds, error) {
	if unix, ok := b[slot]; ok {
		return &unix, nil
	}
	return nil, errors.New("the block is not available")
}

func TestAnEventKeepsItsTime(t *testing.T) {
	store, err := storage.Open(t.TempDir(), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	book, err := records.Open(store)
	if err != nil {
		t.Fatal(err)
	}

	cluster := blockTimes{1: 100, 2: 200, 4: 9999}
	for name, c := range map[string]struct {
		first eventDate
		want  int64
	}{
		"an older release has shown it":  {eventDate{slot: 1, height: 5, estimate: 150, latest: 150}, 150},
		"the cluster has its block":      {eventDate{slot: 2, estimate: 203, latest: 210}, 200},
		"the cluster lacks its block":    {eventDate{slot: 3, estimate: 303, latest: 310}, 303},
		"the cluster names a later time": {eventDate{slot: 4, height: 6, estimate: 450, latest: 450}, 450},
	} {
		later := c.first
		if later.height == 0 {
			later.height, later.estimate, later.latest = 7, 5000, 5000
		}

		for _, e := range []eventDate{c.first, later} {
			times := &eventTimes{records: book, cluster: cluster, limit: rate.NewLimiter(rate.Inf, 1), after: 5}
			if got, err := times.of(t.Context(), new(dating), e); got != c.want || err != nil {
				t.Errorf("%s: %+v: got %d, %v, want %d", name, e, got, err, c.want)
			}
		}
	}
}
