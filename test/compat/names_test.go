//go:build compat

package compat

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// namesFile has one fact per line about a name that the last release has documented.
const namesFile = "names.txt"

// A surface lists what a tree offers to programs, as one fact per line. Facts are worded so that a
// compatible change only adds some: an argument that becomes required removes "… is optional".
type surface struct {
	name  string
	facts func(*testing.T, tree) []string
	// shown returns those facts whose names the manual shows. It is nil if all count as documented.
	shown func(manual, []string) []string
}

func surfaces() []surface {
	return []surface{
		{name: "command", facts: commands},
		{name: "setting", facts: settings},
		{name: "variable", facts: variables},
		{name: "route", facts: routes},
		{name: "field", facts: jsonFields},
		{name: "metric", facts: metrics},
		{name: goLanguage, facts: goNames, shown: manual.shownInGo},
		{name: javaScript, facts: javaScriptNames, shown: manual.shownInJavaScript},
		{name: python, facts: pythonNames, shown: manual.shownInPython},
	}
}

func TestDocumentedNamesStay(t *testing.T) {
	t.Parallel()

	text, err := os.ReadFile(namesFile)
	must(t, err)

	for _, s := range surfaces() {
		t.Run(s.name, func(t *testing.T) {
			got := s.facts(t, checkout(t))
			slices.Sort(got)

			checked := 0

			for _, line := range lines(string(text)) {
				fact, ok := strings.CutPrefix(line, s.name+": ")
				if !ok {
					continue
				}

				checked++

				if _, found := slices.BinarySearch(got, fact); !found {
					t.Errorf("the checkout lacks %q; restore it, or delete that line of %s in the commit that adds "+
						"the upgrade step to CHANGELOG.md", line, namesFile)
				}
			}

			if checked == 0 {
				t.Errorf("got no line of %s, want some", namesFile)
			}
		})
	}
}

func TestFreezeNames(t *testing.T) {
	if *version == "" {
		t.Fatal("got no -freeze, want the version that `make freeze` passes")
	}

	release := lastRelease(t)
	pages := readManual(t, release)

	var text strings.Builder

	for _, s := range surfaces() {
		facts := s.facts(t, release)
		if s.shown != nil {
			facts = s.shown(pages, facts)
		}

		slices.Sort(facts)

		for _, fact := range slices.Compact(facts) {
			text.WriteString(s.name + ": " + fact + "\n")
		}
	}

	must(t, os.WriteFile(namesFile, []byte(text.String()), 0o644))
}
