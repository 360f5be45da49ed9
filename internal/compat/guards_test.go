//go:build compat

package compat

import (
	"regexp"
	"slices"
	"testing"
)

// guardFlag matches the fact of a flag that overrides a refusal, with the command and the flag as groups.
var guardFlag = regexp.MustCompile(`^paradox (.+) (--allow-[\w-]+)=?$`)

// frozenGuards returns, by flag, the commands that have gained a guard after their release. The list must not
// grow: a new --allow-… flag of a released command means that it refuses something which it used to do.
func frozenGuards() map[string][]string {
	return map[string][]string{
		"--allow-similar":    {"payout", "clearing plan", "clearing status", "netting run"},
		"--allow-incomplete": {"payout"},
		"--allow-off-curve":  {"payout", "intent pay", "intent issue", "intent send", "wallet open"},
	}
}

func TestReleasedCommandsGainNoGuard(t *testing.T) {
	eachRelease(t, func(t *testing.T, release, current tree) {
		for _, guard := range newGuards(commands(t, release), commands(t, current)) {
			t.Errorf("%s is new since %s: want a warning instead of a new refusal", guard, release.name)
		}
	})
}

func TestNewGuardsAreFound(t *testing.T) {
	released := []string{"paradox payout", "paradox payout --allow-old", "paradox wallet open"}
	current := []string{
		"paradox payout --allow-old", "paradox payout --allow-similar", "paradox payout --allow-name=",
		"paradox payout --other", "paradox wallet open --allow-similar", "paradox fresh --allow-any",
	}

	want := []string{"paradox payout --allow-name=", "paradox wallet open --allow-similar"}
	if got := newGuards(released, current); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// newGuards returns the guards that released commands have gained, apart from the frozen ones.
func newGuards(released, current []string) (guards []string) {
	for _, fact := range current {
		m := guardFlag.FindStringSubmatch(fact)
		if m == nil || slices.Contains(released, fact) || !slices.Contains(released, "paradox "+m[1]) {
			continue
		}

		if !slices.Contains(frozenGuards()[m[2]], m[1]) {
			guards = append(guards, fact)
		}
	}

	return guards
}
