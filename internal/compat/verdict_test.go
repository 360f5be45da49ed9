//go:build compat

package compat

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// amounts has whole tokens by payee, or counts by the member of a list. A missing name counts as zero.
type amounts map[string]float64

func (a amounts) exceeds(other amounts) bool {
	for name, amount := range a {
		if amount > other[name] {
			return true
		}
	}

	return false
}

func (a amounts) equals(other amounts) bool { return !a.exceeds(other) && !other.exceeds(a) }

func (a amounts) minus(other amounts) amounts {
	rest := maps.Clone(a)
	for name, amount := range other {
		rest[name] -= amount
	}

	return rest
}

// A step is what a script has seen at one point of a story, beside the true outcome.
type step struct {
	// topic names the kind of step in differences.txt.
	topic string
	exit  int
	// got is what was paid, planned or listed, and truth is what should have been.
	got, truth amounts
	// confirmed is what follows from an untrue answer of the script, or nil.
	confirmed amounts
	// list has the members of a JSON list in their order.
	list []string
	// isLate reports whether a call has not ended within its time limit.
	isLate bool
	// isAmbiguous reports whether the same input can have another truth, so that a stop is justified.
	isAmbiguous bool
	// hasEffect reports whether the rest of the story depends on got.
	hasEffect bool
	// log has the files, commands and errors that led to the step.
	log string
}

func (s step) isRight() bool {
	if s.isLate {
		return false
	}

	return s.got.equals(s.truth) || (s.confirmed != nil && s.exit == 0 && s.got.equals(s.confirmed))
}

func (s step) isStopped() bool { return s.exit != 0 && !s.got.exceeds(s.truth) }

func (s step) looksLike(other step) bool {
	endsAlike := s.exit == other.exit && s.isLate == other.isLate

	return endsAlike && s.got.equals(other.got) && slices.Equal(s.list, other.list)
}

func (s step) String() string {
	return fmt.Sprintf("exit %d, late %t, %v, %q", s.exit, s.isLate, s.got, s.list)
}

// These are the ways in which a step can fail. No line of differences.txt excuses the first three.
const (
	lostTime      = "the release ended within the limit"
	lostResult    = "the release was right"
	lostSafeguard = "the release stopped"
	unlisted      = "differences.txt does not justify the difference"
)

// judge compares a step of the tree with that of a release, and returns why it fails, or "". reason is the topic's
// line in differences.txt, and followsRelease reports whether the tree does what another release does.
func judge(tree, release step, reason string, followsRelease bool) string {
	isJustifiedStop := tree.isAmbiguous && tree.isStopped()
	isSafe := tree.isRight() || tree.isStopped()

	switch {
	case tree.looksLike(release):
		return ""
	case tree.isLate && !release.isLate:
		return lostTime
	case release.isRight() && !tree.isRight() && !isJustifiedStop:
		return lostResult
	case release.isStopped() && !isSafe:
		return lostSafeguard
	case strings.Contains(reason, "Corrected:") && !release.isRight() && isSafe:
		return ""
	case strings.Contains(reason, "Conflict:") && (followsRelease || isJustifiedStop):
		return ""
	}

	return unlisted
}

// comparableSteps returns how many steps of two runs of a story began in the same state.
func comparableSteps(a, b []step) int {
	count := min(len(a), len(b))
	for k := range count {
		if a[k].hasEffect && !a[k].got.equals(b[k].got) {
			return k + 1
		}
	}

	return count
}

func TestStepsAreJudged(t *testing.T) {
	pays := func(exit int, amount float64) step {
		return step{exit: exit, got: amounts{"Acme": amount}, truth: amounts{"Acme": 10}}
	}

	reordered := pays(0, 10)
	reordered.list = []string{"b", "a"}
	doubtful := pays(2, 0)
	doubtful.isAmbiguous = true

	misled := func(amount float64) step {
		s := pays(0, amount)
		s.confirmed = amounts{"Acme": 5}

		return s
	}

	late := func(amount float64) step {
		s := pays(1, amount)
		s.isLate = true

		return s
	}

	const both = "Corrected: a reason. Conflict: another."

	for name, c := range map[string]struct {
		release, tree  step
		reason         string
		followsRelease bool
		want           string
	}{
		"equally wrong":             {pays(0, 20), pays(0, 20), "", false, ""},
		"a new refusal":             {pays(0, 10), pays(2, 0), both, true, lostResult},
		"too little":                {pays(0, 10), pays(0, 5), both, true, lostResult},
		"too much after a stop":     {pays(2, 0), pays(0, 20), both, true, lostSafeguard},
		"too much with an error":    {pays(2, 0), pays(2, 20), both, true, lostSafeguard},
		"too little after a stop":   {pays(2, 0), pays(0, 5), both, true, lostSafeguard},
		"what the script confirmed": {pays(2, 0), misled(5), both, false, ""},
		"less than it confirmed":    {pays(2, 0), misled(4), both, true, lostSafeguard},
		"an unlisted correction":    {pays(0, 20), pays(0, 10), "", true, unlisted},
		"a listed correction":       {pays(0, 20), pays(0, 10), both, false, ""},
		"wrong in another way":      {pays(0, 20), pays(0, 30), both, false, unlisted},
		"another exit code":         {pays(0, 10), pays(1, 10), both, false, unlisted},
		"a new order":               {pays(0, 10), reordered, both, false, unlisted},
		"the other release's order": {pays(0, 10), reordered, both, true, ""},
		"a listed stop at a doubt":  {pays(0, 10), doubtful, both, false, ""},
		"late with the right sum":   {pays(0, 10), late(10), both, true, lostTime},
		"late after a quick stop":   {pays(1, 0), late(0), both, true, lostTime},
		"equally late":              {late(0), late(0), "", false, ""},
		"in time at last":           {late(10), pays(0, 10), both, false, ""},
		"an unlisted stop":          {pays(0, 10), doubtful, "Corrected: a reason.", false, unlisted},
	} {
		if got := judge(c.tree, c.release, c.reason, c.followsRelease); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
