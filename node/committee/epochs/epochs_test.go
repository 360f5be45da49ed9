package epochs

import (
	"crypto/elliptic"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

const drawnHeights = 2000

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// drawnHome stores some changes of members, and one in so many of the other certificates.
func drawnHome(t *testing.T, oneIn int) (cfg Config, changes [][]byte) {
	t.Helper()

	store, err := storage.Open(t.TempDir(), storage.Options{})
	must(t, err)
	t.Cleanup(func() { store.Close() })

	recs, err := records.Open(store)
	must(t, err)

	rng := rand.New(rand.NewPCG(uint64(oneIn), 0))
	curve := elliptic.P256().Params()
	member := network.Member{Name: "anna", Weight: 1}
	member.VRF = network.VRFKey(elliptic.MarshalCompressed(curve, curve.Gx, curve.Gy))
	batch := store.Batch()

	for height := uint64(1); height <= drawnHeights; height++ {
		h := ledger.Header{Batch: ledger.CID(storage.CIDOf(nil).Bytes()), VRFProof: make([]byte, 81)}
		h.Instance = ledger.Instance{Epoch: uint32(len(changes)), Height: height}

		if height <= 2 || height == drawnHeights || rng.IntN(500) == 0 {
			h.Members = []network.Member{member}
			changes = append(changes, h.Body())
		} else if rng.IntN(oneIn) != 0 {
			continue
		}

		must(t, recs.SetRound(batch, height, &records.Round{Certificate: ledger.Certificate{Body: h.Body()}}))

		if height%250 == 0 {
			must(t, batch.Commit(storage.Buffered))
			batch = store.Batch()
		}
	}

	return Config{Store: store, Records: recs}, changes
}

func TestAStartFindsTheChangesInFewReads(t *testing.T) {
	for _, oneIn := range []int{1, 7, drawnHeights} {
		cfg, all := drawnHome(t, oneIn)
		keeper := New(cfg)
		before := cfg.Store.Traffic().Reads

		for unsettled := 1; unsettled >= 0; unsettled-- {
			list, err := keeper.Through(uint32(len(all)), uint64(drawnHeights-unsettled))
			must(t, err)

			var got [][]byte
			for _, c := range list {
				got = append(got, c.Body)
			}

			if want := all[:len(all)-unsettled]; !reflect.DeepEqual(got, want) {
				t.Errorf("one in %d: got %d changes, want the %d settled ones", oneIn, len(got), len(want))
			}
		}

		most := 50 * len(all)
		if got := int(cfg.Store.Traffic().Reads - before); got > most {
			t.Errorf("one in %d: got %d reads, want at most %d", oneIn, got, most)
		}
	}
}

func TestFalseChangesAreSoughtOncePerSnapshot(t *testing.T) {
	cfg, _ := drawnHome(t, drawnHeights)
	must(t, New(cfg).deleteFalse(t.Context(), 0))

	before := cfg.Store.Traffic().Reads
	must(t, New(cfg).deleteFalse(t.Context(), 0))

	if got := cfg.Store.Traffic().Reads - before; got > 1 {
		t.Errorf("got %d reads at the second start, want 1", got)
	}

	if done, err := cfg.Records.ChangesRepaired(1); done || err != nil {
		t.Errorf("for a later snapshot: got %t, %v, want false", done, err)
	}
}
