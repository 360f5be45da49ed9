package consensus

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/node/monitor/clock"
)

func TestThePreparesOfOthersExcuseNoSliceThatIsFarAhead(t *testing.T) {
	for name, shift := range map[string]int64{"behind": -60, "ahead": 300} {
		t.Run(name, func(t *testing.T) {
			s := newSlicer(t, 4)
			s.vault.SetTime(s.Clock().Unix())
			s.payment(1)
			x := s.slice(true)
			x.Time += shift

			for _, m := range s.keys[1:3] {
				vote := agreement.Vote{Kind: agreement.Prepare, Instance: x.Instance, Digest: x.Digest()}
				s.hear(m.Key, &agreement.Message{Vote: vote})
			}

			s.want("the slice is prepared", s.offer(x), shift < 0)
		})
	}
}

func TestAnUnconfirmedClockJudgesOnlyAProposalThatAgreesWithIt(t *testing.T) {
	for name, ahead := range map[string]time.Duration{"right": 0, "ahead": 8 * time.Hour} {
		t.Run(name, func(t *testing.T) {
			s := newSlicer(t, 4)
			s.vault.SetTime(s.Clock().Unix() - 60)
			s.payment(1)
			x := s.slice(true)

			s.change(func() {
				s.Guard = clock.NewGuard(clock.GuardConfig{
					Read:     func() (time.Time, time.Duration) { return s.Clock().Add(ahead), 0 },
					Remember: func(time.Duration) {},
				})
			})
			s.rest()
			s.want("the clock is confirmed before", s.Guard.Doubt() == nil, false)

			s.want("the slice is prepared", s.offer(x), ahead == 0)
			s.want("the clock is confirmed", s.Guard.Doubt() == nil, ahead == 0)
		})
	}
}
