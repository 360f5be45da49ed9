package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Every mutant changes one place of the code as it is, under a name of its own. `make mutants` runs them.
func TestMutantsApply(t *testing.T) {
	t.Chdir("../../..")
	names := map[string]bool{}
	for _, m := range trials() {
		if names[m.name] {
			t.Errorf("two mutants are called %s", m.name)
		}
		names[m.name] = true
		for _, change := range m.changes() {
			if _, err := change.apply(); err != nil {
				t.Errorf("%s: %v", m.name, err)
			}
		}
	}
}

// A sample of one: a signer that counts twice is found by a test.
func TestAMutantIsFound(t *testing.T) {
	t.Chdir("../../..")
	for _, m := range trials() {
		if m.name != "signer-twice" {
			continue
		}
		by, err := m.try(t.Context(), 0)
		if err != nil || by == "" {
			t.Errorf("found by %q, %v; want a test's name", by, err)
		}
	}
}

func TestATimeoutFindsNoMutant(t *testing.T) {
	if by, err := judgeFailure(t.Context(), []byte("panic: test timed out after 10m0s\n")); by != "" || err == nil {
		t.Errorf("got %q, %v, want an error", by, err)
	}
}

func TestTheTestsThatMustFindMutantsExist(t *testing.T) {
	t.Chdir("../../..")
	for _, m := range windowMutants() {
		files, _ := filepath.Glob(filepath.Join(m.by.pkg, "*_test.go"))
		declares := func(file string) bool {
			text, _ := os.ReadFile(file)
			return strings.Contains(string(text), "func "+m.by.test+"(")
		}
		if !slices.ContainsFunc(files, declares) {
			t.Errorf("%s: got no %s in %s, want it", m.name, m.by.test, m.by.pkg)
		}
	}
}
