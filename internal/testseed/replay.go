package testseed

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"testing"
)

// ReplayOnFailure logs the line of [Replay] at the end of a test that has failed.
func ReplayOnFailure(t testing.TB, seed uint64) {
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(Replay(t, seed))
		}
	})
}

// Replay returns a line with the command that runs one seed of a test, from the root of the repository. If go test
// cannot start the test by itself, the script that does so puts its own command into the variable REPLAY.
func Replay(t testing.TB, seed uint64) string {
	command := os.Getenv("REPLAY")
	if command == "" {
		test, _, _ := strings.Cut(t.Name(), "/")
		command = fmt.Sprintf("go test %s -run '^%s$'%s", buildArguments(), test, ownFlags())
	}

	return fmt.Sprintf("replay: SEED=%d %s", seed, command)
}

// buildArguments returns the package and the build tags of the running test.
func buildArguments() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "./..."
	}

	arguments := "." + strings.TrimPrefix(strings.TrimSuffix(info.Path, ".test"), info.Main.Path)

	for _, setting := range info.Settings {
		if setting.Key == "-tags" {
			arguments += " -tags " + setting.Value
		}
	}

	return arguments
}

// ownFlags returns the flags of this run that the tests have declared, each after a space.
func ownFlags() string {
	var flags strings.Builder

	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") {
			fmt.Fprintf(&flags, " -%s=%q", f.Name, f.Value)
		}
	})

	return flags.String()
}
