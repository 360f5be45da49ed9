//go:build compat

package compat

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/testseed"
)

const modulePath = "github.com/phantom-paradox/paradox"

// checkoutName is the name of the one tree that is not a release.
const checkoutName = "the checkout"

// A tree is the source of a release, or of the checkout, with its binary built.
type tree struct {
	name string
	dir  string
}

func (tr tree) path(parts ...string) string {
	return filepath.Join(append([]string{tr.dir}, parts...)...)
}

func (tr tree) binary() string { return tr.path("bin", "compat", "paradox") }

// buildFlags returns what every compilation of a tree must pass to Go, so that all of them share its cache. A release's
// own packages are not optimized, which saves a quarter of the compiler's time. The checkout is built as for `go test`.
func (tr tree) buildFlags() []string {
	if tr.name == checkoutName {
		return nil
	}

	return []string{"-gcflags=" + modulePath + "/...=-N -l -dwarf=false"}
}

// runGo returns the output of a command of Go that compiles the tree, such as build or run.
func (tr tree) runGo(t *testing.T, verb string, args ...string) string {
	t.Helper()

	return run(t, tr.dir, "go", slices.Concat([]string{verb}, tr.buildFlags(), args)...)
}

// build compiles the binary.
var build = oncePerTree(func(t *testing.T, tr tree) tree {
	tr.runGo(t, "build", "-buildvcs=false", "-ldflags=-s -w", "-o", tr.binary(), ".")
	return tr
})

// TestReleasesBuild fills the caches for the other tests, so that .ci/run can compile while it waits for networks.
func TestReleasesBuild(t *testing.T) {
	for _, commit := range releasedCommits(t) {
		t.Run(commit[:7], func(t *testing.T) { importable(t, buildRelease(t, commit)) })
	}
}

// eachRelease runs a check once per release, with the checkout to compare it to.
func eachRelease(t *testing.T, check func(t *testing.T, release, current tree)) {
	current := buildCheckout(t)

	for _, commit := range releasedCommits(t) {
		t.Run(commit[:7], func(t *testing.T) { check(t, buildRelease(t, commit), current) })
	}
}

func buildCheckout(t *testing.T) tree {
	root, err := filepath.Abs("../..")
	must(t, err)

	return build(t, tree{checkoutName, root})
}

func buildRelease(t *testing.T, commit string) tree {
	return build(t, tree{commit[:7], unpack(t, "../..", commit)})
}

// releasedCommits returns the commits of releases.txt, the oldest first.
func releasedCommits(t *testing.T) []string {
	list, err := os.ReadFile("releases.txt")
	must(t, err)
	commits := slices.DeleteFunc(lines(string(list)), func(line string) bool { return line[0] == '#' })
	if len(commits) == 0 {
		t.Fatal("releases.txt names no release, want at least one")
	}

	return commits
}

// unpack returns a directory with the files of a commit. It is in the user's cache directory, because
// Go's build cache only serves a package at the path where it was compiled.
func unpack(t *testing.T, repository, commit string) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	must(t, err)
	dir := filepath.Join(cache, "paradox", "releases", commit)
	if _, err := os.Stat(dir); err == nil {
		return dir
	}

	if _, err := output(t.Context(), repository, "git", "cat-file", "-e", commit); err != nil {
		t.Fatalf("the history lacks release %s; a shallow clone needs `git fetch --unshallow`", commit)
	}
	must(t, os.MkdirAll(filepath.Dir(dir), 0o755))
	draft, err := os.MkdirTemp(filepath.Dir(dir), "draft")
	must(t, err)
	defer os.RemoveAll(draft)

	archive := filepath.Join(t.TempDir(), "release.tar")
	run(t, repository, "git", "archive", "--output", archive, commit)
	run(t, draft, "tar", "-xf", archive)
	installPackages(t, draft)
	run(t, filepath.Join(draft, "clients", "js"), "npm", "run", "build")
	must(t, os.Rename(draft, dir))
	return dir
}

// installPackages installs the npm packages of a tree in the cache. It links the files of a release beside it if that
// has the same lock file.
func installPackages(t *testing.T, dir string) {
	own := filepath.Join(dir, "clients", "js")
	lock, err := os.ReadFile(filepath.Join(own, "package-lock.json"))
	must(t, err)

	for _, commit := range releasedCommits(t) {
		other := filepath.Join(filepath.Dir(dir), commit, "clients", "js")

		otherLock, err := os.ReadFile(filepath.Join(other, "package-lock.json"))
		if err == nil && bytes.Equal(lock, otherLock) {
			run(t, other, "cp", "--archive", "--link", "node_modules", own)
			return
		}
	}

	run(t, own, "npm", "ci", "--prefer-offline", "--no-fund", "--no-audit")
}

// command returns a command that none of the caller's settings of Paradox reach.
func command(ctx context.Context, dir, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool { return strings.HasPrefix(v, "PARADOX_") })
	cmd.Env = slices.DeleteFunc(cmd.Env, testseed.IsVariable) // The releases' own tests keep their default seeds.
	return cmd
}

func output(ctx context.Context, dir, program string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := command(ctx, dir, program, args...)
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s%s", cmd, err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}

// run returns the standard output of a command that must succeed.
func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	out, err := output(t.Context(), dir, program, args...)
	must(t, err)
	return out
}

// lines returns the lines of a text that are not empty.
func lines(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
