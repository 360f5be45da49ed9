package programs

import (
	"testing"

	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/lives"
)

func TestLives(t *testing.T) {
	testseed.Each(t, 1, 120, lives.Cast{Wishes: Wishes(), Current: Library, Resumers: []lives.Program{Library}}.Live)
}
