package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestEachOperatorHasOneMutant(t *testing.T) {
	const head = "package p\n\nvar _ = "

	file := filepath.Join(t.TempDir(), "p.go")
	if err := os.WriteFile(file, []byte(head+"a-b <= c && err != nil"), 0o600); err != nil {
		t.Fatal(err)
	}

	list, err := mutantsOf(file)

	var got []string
	for _, m := range list {
		got = append(got, strings.TrimPrefix(m.new, head))
	}

	want := []string{"a-b <= c || err != nil", "a-b < c && err != nil", "a+b <= c && err != nil"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestTheFilesOfTheSampleExist(t *testing.T) {
	t.Chdir("../../..")

	if all, err := mechanicalTrials(); err != nil || len(all) == 0 {
		t.Errorf("got %d mutants, %v, want some", len(all), err)
	}
}
