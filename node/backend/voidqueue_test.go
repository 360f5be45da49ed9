package backend

import (
	"io"
	"log/slog"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/node/records"
)

func TestTheEventOfAVoidOutlastsFailedReads(t *testing.T) {
	for failures, want := range map[int][]uint64{1: {1, 2}, maxVoidAttempts - 1: {1, 2}, maxVoidAttempts: {2}} {
		var got []uint64

		left := failures
		q := voidQueue{logger: slog.New(slog.DiscardHandler), publish: func(v *records.Void) error {
			left--
			if left >= 0 {
				return io.ErrUnexpectedEOF
			}

			got = append(got, v.Height)

			return nil
		}}
		q.add(&records.Void{Height: 1})
		q.add(&records.Void{Height: 2})

		for range maxVoidAttempts {
			q.flush()
		}

		if !slices.Equal(got, want) {
			t.Errorf("after %d failed reads: got the voids of the heights %v, want %v", failures, got, want)
		}
	}
}
