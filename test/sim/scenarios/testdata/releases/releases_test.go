// Package releases runs the seeds with the checkout and its last release. It compiles only under .ci/lives.
package releases

import (
	"testing"

	"github.com/phantom-paradox/paradox/cli"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/scenarios"
	"github.com/phantom-paradox/paradox/test/sim/scenarios/programs"
	previouscli "github.com/phantom-paradox/paradox/test/sim/scenarios/testdata/releases/previous/cli"
	previous "github.com/phantom-paradox/paradox/test/sim/scenarios/testdata/releases/previous/cli/programs"
)

func TestLibrary(t *testing.T) {
	live(t, scenarios.Cast{
		Wishes: programs.Wishes(), Current: programs.Library, Previous: previous.WithoutShares,
		Resumers: []scenarios.Program{previous.WithoutShares, programs.Library}, ChecksNewOutbox: true,
	})
}

func TestCommands(t *testing.T) { live(t, scenarios.Commands(cli.ExecuteIn, previouscli.ExecuteIn)) }

func live(t *testing.T, cast scenarios.Cast) { testseed.Each(t, 1, 100, cast.Live) }
