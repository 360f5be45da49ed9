// Package releases lives the seeds with the checkout and its last release. It compiles only under .ci/lives.
package releases

import (
	"testing"

	"github.com/phantom-paradox/paradox/cli"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/lives"
	"github.com/phantom-paradox/paradox/test/sim/lives/programs"
	previouscli "github.com/phantom-paradox/paradox/test/sim/lives/testdata/releases/previous/cli"
	previous "github.com/phantom-paradox/paradox/test/sim/lives/testdata/releases/previous/cli/programs"
)

func TestLibrary(t *testing.T) {
	live(t, lives.Cast{
		Wishes: programs.Wishes(), Current: programs.Library, Previous: previous.Library,
		Resumers: []lives.Program{previous.Library, programs.Library},
	})
}

func TestCommands(t *testing.T) { live(t, lives.Commands(cli.ExecuteIn, previouscli.ExecuteIn)) }

func live(t *testing.T, cast lives.Cast) { testseed.Each(t, 1, 100, cast.Live) }
