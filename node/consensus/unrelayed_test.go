package consensus

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestANodeWithoutRelaysSoonAsksForCommitsThatItLacks(t *testing.T) {
	for name, unrelayed := range map[string]bool{"with relays": false, "without": true} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int64

			s := newSlicer(t, 4)
			s.change(func() {
				s.Unrelayed = func() bool { return unrelayed }
				s.Slices = func(_ context.Context, _ ledger.Instance, take func([]*ledger.Certificate) bool) error {
					requests.Add(1)
					take(nil)

					return nil
				}
			})
			s.restart()
			s.payment(1)

			first := s.slice(true)
			s.offer(first)
			requests.Store(0)

			commit := agreement.Vote{Kind: agreement.Commit, Instance: first.Instance, Digest: first.Digest()}
			s.hear(s.keys[1].Key, &agreement.Message{Vote: commit})
			s.pass(testSlice)
			s.want("it asks while the commits may be under way", requests.Load() > 0, false)

			s.pass(testSlice)
			s.pass(4 * testSlice)
			s.want("it asks once after that", requests.Load() == 1, unrelayed)
		})
	}
}
