//go:build compat

package compat

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const modulePath = "github.com/phantom-paradox/paradox"

var releaseDir = flag.String("release", "", "the built source of the release to freeze, or to upgrade from")

// A tree is the directory of the checkout or of a release, in which `make build js-build` has run.
type tree string

func (tr tree) path(parts ...string) string {
	return filepath.Join(string(tr), filepath.Join(parts...))
}

func (tr tree) binary() string { return tr.path("bin", "paradox") }

func checkout(t *testing.T) tree {
	root, err := filepath.Abs("../..")
	must(t, err)

	return tree(root)
}

func lastRelease(t *testing.T) tree {
	if *releaseDir == "" {
		t.Fatal("got no -release, want the directory that `make upgrade` and `make freeze` pass")
	}

	return tree(*releaseDir)
}

// command returns a command that none of the caller's settings of Paradox reach.
func command(ctx context.Context, dir, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool { return strings.HasPrefix(v, "PARADOX_") })
	cmd.Env = append(cmd.Env, "TZ=UTC", "PARADOX_P2P_MDNS=false", "PARADOX_CLOCK_NTP=,")

	return cmd
}

// output returns the standard output of a command, also if it fails.
func output(cmd *exec.Cmd) (string, error) {
	var stderr bytes.Buffer

	cmd.Stderr = &stderr

	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s%s", cmd, err, out, &stderr)
	}

	return strings.TrimSpace(string(out)), err
}

// run returns the standard output of a command that must succeed.
func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()

	out, err := output(command(t.Context(), dir, program, args...))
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
