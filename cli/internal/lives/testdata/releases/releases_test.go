// Package releases lives the seeds with the checkout and its last two releases. It compiles only under .ci/lives.
package releases

import (
	"flag"
	"testing"

	"github.com/phantom-paradox/paradox/cli"
	"github.com/phantom-paradox/paradox/cli/internal/lives"
	"github.com/phantom-paradox/paradox/cli/internal/lives/programs"
	older "github.com/phantom-paradox/paradox/cli/internal/lives/testdata/releases/older/cli/programs"
	previouscli "github.com/phantom-paradox/paradox/cli/internal/lives/testdata/releases/previous/cli"
	previous "github.com/phantom-paradox/paradox/cli/internal/lives/testdata/releases/previous/cli/programs"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

var onlyPrevious = flag.Bool("previous", false, "judge the previous release in place of the checkout")

func TestLibrary(t *testing.T) {
	live(t, lives.Cast{
		Wishes: programs.Wishes(), Current: programs.Library, Previous: previous.Library,
		Resumers: []lives.Program{older.Library, previous.Library, programs.Library},
	})
}

func TestCommands(t *testing.T) { live(t, lives.Commands(cli.ExecuteIn, previouscli.ExecuteIn)) }

func live(t *testing.T, cast lives.Cast) {
	if *onlyPrevious {
		cast.Current = cast.Previous
	}

	testseed.Each(t, 1, 100, cast.Live)
}
