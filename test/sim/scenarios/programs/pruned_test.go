package programs

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/test/sim/scenarios"
)

func TestAPayoutAdvisesAnArchiveForALostRowAtAPrunedNode(t *testing.T) {
	scenarios.Follow(t, Library, scenarios.Wage, func(s *scenarios.Script) {
		s.Expire()
		s.PayAhead()
		s.Prune()
		s.PayElsewhere("1")

		got := s.Renew()
		if !strings.Contains(got.Text, "has used its nonce") || !strings.Contains(got.Text, "an archive") {
			t.Errorf("got %q, want the lost nonce and the advice to ask an archive", got.Text)
		}
	})
}

func TestAPayoutAdvisesAnArchiveBeforeTheCancelOfItsOwnAsk(t *testing.T) {
	scenarios.Follow(t, Library, scenarios.Wage, func(s *scenarios.Script) {
		s.Expire()
		s.List()
		s.PayAhead()
		s.Prune()

		got := s.Renew()
		if !strings.Contains(got.Text, "has its nonce") || !strings.Contains(got.Text, "an archive") {
			t.Errorf("got %q, want the ask and the advice to ask an archive", got.Text)
		}
	})
}
