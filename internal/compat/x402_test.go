//go:build compat

package compat

import (
	"flag"
	"os"
	"os/exec"
	"strings"
	"testing"
)

var liveX402 = flag.Bool("x402", false, "also run the releases' x402 tests on real networks, which takes minutes")

// x402Tests returns a release's tests of sellers and payers on a real network, if it has any.
func x402Tests(t *testing.T, release, current tree) (commands []*exec.Cmd) {
	g := graft(t, release, current)
	must(t, os.CopyFS(g.path("clients", "js", "examples"), os.DirFS(release.path("clients", "js", "examples"))))

	for _, name := range []string{"x402.test.js", "x402/table.js"} {
		file := g.path("clients", "js", "test", name)
		source, err := os.ReadFile(file)
		if os.IsNotExist(err) {
			continue
		}
		must(t, err)

		// A test that differs would wait for a quarter of an hour, and Node 20 cannot skip one by its name.
		text := string(source)
		for _, differing := range acceptedDifferences(t, release) {
			text = strings.ReplaceAll(text, "test('"+differing+"'", "void ('"+differing+"'")
		}
		must(t, os.WriteFile(file, []byte(text), 0o600))

		cmd := nodeTest(t, current, file)[0]
		cmd.Env = append(cmd.Env, "QUICK=1") // The whole table needs a build of Next.
		commands = append(commands, cmd)
	}
	return commands
}
