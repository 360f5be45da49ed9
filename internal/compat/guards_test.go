//go:build compat

package compat

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// guardFlag matches the fact of a flag that overrides a refusal, with the command and the flag as groups.
var guardFlag = regexp.MustCompile(`^paradox (.+) (--allow-[\w-]+)=?$`)

// A new --allow-… flag of a released command means that the command refuses something which it used to do.
func TestNewGuardsAreNamed(t *testing.T) {
	eachRelease(t, func(t *testing.T, release, current tree) {
		page, err := os.ReadFile(current.path("docs", "upgrade.md"))
		must(t, err)

		for _, guard := range unnamedGuards(commands(t, release), commands(t, current), string(page)) {
			t.Errorf("%s is new since %s: want a line in docs/upgrade.md with the flag and the command", guard, release.name)
		}
	})
}

func TestUnnamedGuardsAreFound(t *testing.T) {
	released := []string{"paradox pay", "paradox pay --allow-old", "paradox wallet open"}
	current := []string{
		"paradox pay --allow-old", "paradox pay --allow-named", "paradox pay --allow-name=", "paradox pay --other",
		"paradox wallet open --allow-named", "paradox fresh --allow-any",
	}
	page := "| `--allow-named` | `pay` |\n`wallet open` is on another line."

	want := []string{"paradox pay --allow-name=", "paradox wallet open --allow-named"}
	if got := unnamedGuards(released, current, page); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// unnamedGuards returns the guards that released commands have gained, and that no line of a page names.
func unnamedGuards(released, current []string, page string) (unnamed []string) {
	for _, fact := range current {
		m := guardFlag.FindStringSubmatch(fact)
		if m == nil || slices.Contains(released, fact) || !slices.Contains(released, "paradox "+m[1]) {
			continue
		}

		names := func(line string) bool {
			return strings.Contains(line, "`"+m[1]+"`") && strings.Contains(line, "`"+m[2]+"`")
		}
		if !slices.ContainsFunc(lines(page), names) {
			unnamed = append(unnamed, fact)
		}
	}

	return unnamed
}
