package programs

import (
	"testing"

	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/scenarios"
)

func TestLives(t *testing.T) {
	cast := scenarios.Cast{
		Wishes: Wishes(), Current: Library, Resumers: []scenarios.Program{Library}, ChecksNewOutbox: true,
	}
	testseed.Each(t, 1, 120, cast.Live)
}
