package main

import (
	"errors"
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

func TestOnlyARepeatedFailureFindsAMutant(t *testing.T) {
	for failures, want := range []string{"", "", "found by TestX"} {
		runs := 0

		got, err := judgeRuns(t.Context(), func() ([]byte, error) {
			if runs++; runs > failures {
				return nil, nil
			}

			return []byte("--- FAIL: TestX"), errors.New("exit status 1")
		})
		if got != want || err != nil {
			t.Errorf("after %d failures: got %q, %v, want %q", failures, got, err, want)
		}
	}
}

func TestAPackageWithoutTestsFindsNoMutant(t *testing.T) {
	runTests := func() ([]byte, error) { return command(t.Context(), ".", filepath.Join(t.TempDir(), "tests.exe")) }

	if got, err := judgeRuns(t.Context(), runTests); got != "" || err != nil {
		t.Errorf("got %q, %v, want a survivor", got, err)
	}
}
