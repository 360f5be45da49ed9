package main

import (
	"os"
	"path/filepath"
	"testing"
)

func TestFindingsOfNames(t *testing.T) {
	dir := t.TempDir()
	write := func(name, source string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte("package p\nimport \"time\"\n"+source), 0o600); err != nil {
			t.Fatal(err)
		}

		return path
	}

	write("old.go", "type pair struct{ a, b time.Duration }\ntype list []int\nvar w = pair{1, 2}")

	for statement, want := range map[string]int{
		"if w.a = 1; w.a > 0 {}":        1,
		"if w.a++; w.a > 0 {}":          1,
		"switch w.seen[1] = true; {}":   1,
		"_ = pair{1, 2}":                1,
		"time.Sleep(pair{1, 2}.a)":      1,
		"_ = []*pair{{1, 2}, {3, 4}}":   2,
		"if a := w.a; a > 0 {}":         0,
		"_ = []pair{{a: 1}, {}}":        0,
		"_ = map[int]list{1: {1, 2}}":   0,
		"for w.a = 0; w.a < 9; w.a++{}": 0,
	} {
		got, err := checkNames(write("new.go", "func f() {\n"+statement+"\n}"))
		if err != nil || len(got) != want {
			t.Errorf("%s: got %q, %v; want %d findings", statement, got, err, want)
		}
	}
}
