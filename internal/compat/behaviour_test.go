//go:build compat

package compat

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// A suite runs tests of a release against the checkout.
type suite struct {
	commands func(t *testing.T, release, current tree) []*exec.Cmd
	// passed matches a test that passed in the output, and failed has the name of one that did not.
	passed, failed *regexp.Regexp
}

// tap returns a suite of commands that report in the Test Anything Protocol.
func tap(commands func(*testing.T, tree, tree) []*exec.Cmd) suite {
	return suite{commands, regexp.MustCompile(`(?m)^ *ok \d+`), regexp.MustCompile(`(?m)^ *not ok \d+ - (.*)$`)}
}

func TestWhatReleasesTestedStillHolds(t *testing.T) {
	t.Parallel()

	suites := map[string]suite{
		"Go":         {goTests, regexp.MustCompile(`(?m)^--- PASS`), regexp.MustCompile(`(?m)^--- FAIL: (\S+)`)},
		"Python":     {pythonTests, regexp.MustCompile(`(?m) ok$`), regexp.MustCompile(`(?m)^(?:FAIL|ERROR): (\S+)`)},
		"JavaScript": tap(ranFiles{}.javaScriptTests),
	}
	if *liveX402 {
		suites["x402"] = tap(x402Tests)
	}

	eachRelease(t, func(t *testing.T, release, current tree) {
		for name, s := range suites {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				for _, cmd := range s.commands(t, release, current) {
					s.check(t, cmd, acceptedDifferences(t, release))
				}
			})
		}
	})
}

// check runs a command of the suite. Only tests with accepted differences may fail.
func (s suite) check(t *testing.T, cmd *exec.Cmd, accepted []string) {
	out, err := cmd.CombinedOutput()
	failures := s.failed.FindAllSubmatch(out, -1)
	if !s.passed.Match(out) || err != nil && len(failures) == 0 {
		t.Fatalf("%s: got %v, want tests that run to their end\n%s", cmd, err, out)
	}

	var broken []string
	for _, m := range failures {
		if !slices.Contains(accepted, string(m[1])) {
			broken = append(broken, string(m[1]))
		}
	}
	t.Logf("%d passed, %d differ", len(s.passed.FindAll(out, -1)), len(failures))
	if len(broken) > 0 {
		t.Errorf("got failures of %q, want the release's behaviour or a reason in differences.txt\n%s", broken, out)
	}
}

// acceptedDifferences returns the names of a release's tests that differences.txt lets fail.
func acceptedDifferences(t *testing.T, release tree) []string {
	return slices.Sorted(maps.Keys(listedReasons(t, release.name)))
}

// listedReasons returns the reasons that differences.txt gives for a release, by test or topic.
func listedReasons(t *testing.T, release string) map[string]string {
	reasons := map[string]string{}
	list, err := os.ReadFile("differences.txt")
	must(t, err)

	for _, line := range lines(string(list)) {
		switch parts := strings.Split(line, " | "); {
		case line[0] == '#':
		case len(parts) != 3:
			t.Fatalf("differences.txt: got %q, want releases | test | reason", line)
		case slices.Contains(strings.Fields(parts[0]), release):
			reasons[parts[1]] = parts[2]
		}
	}
	return reasons
}

// usesPrivate matches a test in Python or JavaScript that reaches past the names of a package.
var usesPrivate = regexp.MustCompile(`\w\._[a-z]|"_[a-z]|import _|from '\.\./dist/`)

// publicTests returns the files of a pattern in a directory that use only exported names.
func publicTests(t *testing.T, dir, pattern string) []string {
	files, err := filepath.Glob(filepath.Join(dir, pattern))
	must(t, err)

	files = slices.DeleteFunc(files, func(file string) bool {
		source, err := os.ReadFile(file)
		must(t, err)
		return usesPrivate.Match(source)
	})
	if len(files) == 0 {
		t.Fatalf("got no file %s in %s that uses only exported names, want some", pattern, dir)
	}
	return files
}

func pythonTests(t *testing.T, release, current tree) []*exec.Cmd {
	dir, args := release.path("clients", "python", "tests"), []string{"-B", "-m", "unittest", "--verbose"}
	for _, file := range publicTests(t, dir, "test_*.py") {
		args = append(args, filepath.Base(file))
	}

	cmd := command(t.Context(), dir, current.path("tools", "python", ".venv", "bin", "python"), args...)
	cmd.Env = append(cmd.Env, "PYTHONPATH="+current.path("clients", "python"), "PARADOX="+current.binary())
	return []*exec.Cmd{cmd}
}

// graft returns a tree with the tests, vectors and guides of a release, and the packages of the checkout.
func graft(t *testing.T, release, current tree) tree {
	g := tree{release.name, t.TempDir()}
	for _, dir := range strings.Fields(`docs intent/testdata clients/js/test
		clients/js/packages/core/test clients/js/packages/client/test clients/js/packages/react/test`) {
		must(t, os.CopyFS(g.path(dir), os.DirFS(release.path(dir))))
	}

	// Only later releases have these.
	for _, dir := range []string{"clients/testdata", "clients/js/packages/x402/test"} {
		if _, err := os.Stat(release.path(dir)); err == nil {
			must(t, os.CopyFS(g.path(dir), os.DirFS(release.path(dir))))
		}
	}

	for _, name := range []string{"clients/js/package.json", "clients/js/node_modules", "clients/python", "dist"} {
		must(t, os.Symlink(current.path(name), g.path(name)))
	}
	return g
}

// nodeTimeout bounds a run of Node, which outlives a failed test for as long as a child of that test does.
const nodeTimeout = 20 * time.Minute

func nodeTest(t *testing.T, current tree, files ...string) []*exec.Cmd {
	limit := fmt.Sprintf("--test-timeout=%d", nodeTimeout.Milliseconds())
	cmd := command(t.Context(), ".", "node", append([]string{"--test", "--test-reporter=tap", limit}, files...)...)
	cmd.Env = append(cmd.Env, "PARADOX="+current.binary())
	return []*exec.Cmd{cmd}
}

func (ran ranFiles) javaScriptTests(t *testing.T, release, current tree) []*exec.Cmd {
	g := graft(t, release, current)
	all := publicTests(t, g.path("clients", "js", "packages"), "*/test/*.test.js")
	files := ran.unseen(t, g, slices.Clone(all))
	t.Logf("%d of %d files differ from those of earlier releases", len(files), len(all))

	if len(files) == 0 {
		return nil
	}

	return nodeTest(t, current, files...)
}
