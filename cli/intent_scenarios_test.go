package cli

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/scenarios"
)

// .ci/lives also compiles the part above the test into the last release.

// ExecuteIn runs a command line in a home.
func ExecuteIn(ctx context.Context, home string, args []string) (exit int, output string) {
	var said strings.Builder

	a := &app{out: &said, err: &said, environ: []string{"PARADOX_HOME=" + home}, userDir: home, now: time.Now}
	exit = execute(ctx, a, args)

	return exit, said.String()
}

func TestLivesOfTheCommands(t *testing.T) {
	testseed.Each(t, 1, 40, scenarios.Commands(ExecuteIn, nil).Live)
}
