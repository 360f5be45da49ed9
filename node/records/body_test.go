package records

import (
	"bytes"
	"crypto/sha256"
	"reflect"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

// smallVolumeValue is the largest value of a database on a small volume, in bytes.
const smallVolumeValue = 8 << 20

// largeRound returns a round with as many balances as a height can change, and an intent for each.
func largeRound() *Round {
	r := &Round{Certificate: *certificateOf(1), Chunks: [][]byte{{1}}}
	r.Outcome.Accepted = make([]intent.ID, network.MaxWalletsLimit)

	for entry := range uint32(network.MaxWalletsLimit) {
		debit := ledger.Delta{Wallet: sampleWallet(entry), Entry: entry, Amount: netting.Int128{}.SubUint64(5)}
		r.Outcome.Deltas = append(r.Outcome.Deltas, debit)
	}

	return r
}

func (h *home) wantRound(want *Round) {
	h.tb.Helper()

	got, err := h.Round(1)
	if err != nil || !reflect.DeepEqual(got, want) {
		h.tb.Fatalf("got another round or none (%v), want the one that was stored", err)
	}
}

func TestTheLargestRoundFitsTheValuesOfASmallVolume(t *testing.T) {
	t.Parallel()

	h := openHome(t, t.TempDir())
	h.partBytes = smallVolumeValue
	r := largeRound()
	check(t, h.PutRound(1, r))

	total := 0

	check(t, h.bucket.Iterate([]byte{roundBodyPrefix}, func(_, value []byte) bool {
		total += len(value)
		if len(value) > smallVolumeValue {
			t.Errorf("got a value of %d bytes, want at most %d", len(value), smallVolumeValue)
		}

		return true
	}))

	if total <= smallVolumeValue {
		t.Fatalf("got a body of %d bytes, want more than one value holds", total)
	}

	h.restart()

	r.Settlement.Settled = true
	check(t, h.PutRound(1, r))
	h.wantRound(r)
	check(t, h.verifyHeight(1))
	check(t, h.PruneRound(1))

	if n := h.keys(roundBodyPrefix); n != 0 {
		t.Errorf("after pruning: got %d parts, want 0", n)
	}
}

func TestABodyIsWrittenAgainInPartsOfAnotherSize(t *testing.T) {
	h := openHome(t, t.TempDir())
	r := newSample(1, 40).round(false)

	for _, size := range []int{100, 150, 1 << 20, 100} {
		h.partBytes = size
		check(t, h.PutRound(1, r))
		h.wantRound(r)
	}
}

func TestABodyWithoutOneOfItsPartsCountsAsAbsent(t *testing.T) {
	h := openHome(t, t.TempDir())
	h.partBytes = 100
	r := newSample(1, 40).round(false)
	digest := sha256.Sum256(r.Certificate.Body)
	key := bytes.Join([][]byte{heightKey(roundBodyPrefix, 1), digest[:]}, nil)

	for _, offset := range []int{0, 200} {
		r.Settlement.Settled = false
		check(t, h.PutRound(1, r))
		check(t, h.bucket.Delete(partKey(key, offset), storage.Buffered))

		if got, err := h.Round(1); got != nil || err != nil {
			t.Fatalf("without the part at %d: got a round or %v, want neither", offset, err)
		}

		r.Settlement.Settled = true
		check(t, h.PutRound(1, r))
		h.wantRound(r)
	}
}

func TestTheTimeOfADecisionNeedsNoBody(t *testing.T) {
	h := openHome(t, t.TempDir())
	r := newSample(1, 40).round(false)
	r.Decided = 1234
	digest := sha256.Sum256(r.Certificate.Body)

	check(t, h.PutRound(1, r))
	check(t, h.bucket.Delete(append(heightKey(roundBodyPrefix, 1), digest[:]...), storage.Buffered))

	for height, want := range map[uint64]int64{1: 1234, 2: 0} {
		if got, err := h.DecidedAt(height); got != want || err != nil {
			t.Errorf("height %d: got %d, %v, want %d", height, got, err, want)
		}
	}
}
