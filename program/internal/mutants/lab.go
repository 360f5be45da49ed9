package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// A lab is a copy of the Cargo workspace, and the tests, compiled once.
type lab struct {
	dir, workspace, tests, link string
	likely                      *likely
	sound                       map[string]bool // tests that pass on the program as it is
}

func newLab(ctx context.Context, tests string) (*lab, error) {
	dir, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return nil, err
	}
	l := &lab{dir: dir, workspace: filepath.Join(dir, "program"), tests: tests, sound: map[string]bool{}}

	l.link, err = filepath.Abs(filepath.Join(programDir, "target"))
	if err == nil {
		err = l.copy(ctx, "Cargo.toml", "Cargo.lock", "rust-toolchain.toml", "build.sh",
			"released", "vault", "ed25519", "link")
	}
	if err == nil {
		l.likely, err = newLikely(testsDir)
	}
	if err == nil && tests == "" {
		l.tests = filepath.Join(dir, "tests")
		err = command(ctx, ".", nil, "go", "test", "-c", "-o", l.tests, "./"+testsDir)
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return l, nil
}

// copy puts files and folders of the workspace over those of the lab.
func (l *lab) copy(ctx context.Context, names ...string) error {
	if err := os.MkdirAll(l.workspace, 0o700); err != nil {
		return err
	}
	args := []string{"-r"}
	for _, n := range names {
		args = append(args, filepath.Join(programDir, n))
	}
	return command(ctx, ".", nil, "cp", append(args, l.workspace)...)
}

// run tries the mutants and returns those that no test finds.
func (l *lab) run(ctx context.Context, w io.Writer, mutants []mutant) (alive []string, err error) {
	program, err := l.build(ctx, mutants)
	if err != nil {
		if len(mutants) == 1 || ctx.Err() != nil {
			return nil, fmt.Errorf("%v: %w", mutants, err)
		}

		// Some functions have room for a few mutants only: the stack of the machine is small.
		half := len(mutants) / 2
		for _, part := range [][]mutant{mutants[:half], mutants[half:]} {
			found, err := l.run(ctx, w, part)
			if err != nil {
				return alive, err
			}
			alive = append(alive, found...)
		}
		return alive, nil
	}

	// Most are found by a test that is likely to. The others wait, as they need all tests.
	var left []int
	for i := range mutants {
		found, err := l.try(ctx, w, program, i+1, mutants[i], l.likely.first(mutants[i])...)
		if err != nil {
			return nil, err
		}
		if !found {
			left = append(left, i)
		}
	}

	for _, i := range left {
		found, err := l.try(ctx, w, program, i+1, mutants[i], "-test.skip="+others)
		if err != nil {
			return alive, err
		}
		if !found {
			alive = append(alive, mutants[i].String())
			fmt.Fprintf(w, "%-60s %v\n", "NOT FOUND", mutants[i])
		}
	}
	return alive, nil
}

// build compiles the program with all of these mutants.
func (l *lab) build(ctx context.Context, mutants []mutant) ([]byte, error) {
	if err := l.copy(ctx, "vault", "ed25519"); err != nil {
		return nil, err
	}
	files := map[string]map[int]mutant{}
	for i, m := range mutants {
		if files[m.file] == nil {
			files[m.file] = map[int]mutant{}
		}
		files[m.file][i+1] = m
	}

	for name, inFile := range files {
		choose := "ed25519::mutant"
		if strings.HasPrefix(name, "ed25519") {
			choose = "crate::mutant"
		}
		if err := rewrite(filepath.Join(l.workspace, name), func(text string) string { return combine(text, choose, inFile) }); err != nil {
			return nil, err
		}
	}
	if err := rewrite(filepath.Join(l.workspace, "ed25519/src/lib.rs"), func(text string) string { return text + chooser() }); err != nil {
		return nil, err
	}

	so := filepath.Join(l.link, "mutants.so") // core is compiled beside it, and kept for the next time
	if err := command(ctx, l.workspace, []string{"LINK_TARGET_DIR=" + l.link}, "./build.sh", "--vault", so); err != nil {
		return nil, fmt.Errorf("it does not compile: %w", err)
	}
	return os.ReadFile(so)
}

func rewrite(path string, change func(string) string) error {
	raw, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return os.WriteFile(path, []byte(change(string(raw))), 0o600)
}

// try runs groups of tests on a mutant until one finds it.
func (l *lab) try(ctx context.Context, w io.Writer, program []byte, number int, m mutant, groups ...string) (found bool, err error) {
	patched, err := patch(program, number)
	if err != nil {
		return false, err
	}
	start := time.Now()
	for _, group := range groups {
		by, err := l.test(ctx, patched, group)
		if err != nil {
			return false, fmt.Errorf("%v: %w", m, err)
		}
		if by == "" {
			continue
		}

		// A test finds something only if it has nothing against the program as it is.
		if !l.sound[by] {
			if fails, err := l.test(ctx, program, only(by)); err != nil || fails != "" {
				return false, fmt.Errorf("%s must pass on the program as it is: it fails, or ends with %w", by, err)
			}
			l.sound[by] = true
		}
		l.likely.last[m.file] = by
		fmt.Fprintf(w, "%-50s %5.1f s  %v\n", by, time.Since(start).Seconds(), m)
		return true, nil
	}
	return false, nil
}

// only selects tests by their names.
func only(tests ...string) string { return "-test.run=^(" + strings.Join(tests, "|") + ")$" }

// others are the tests of the package that need a network around the program, that do not run the mutant, and the random one: what it finds
// must be found by a test that names the rule.
const others = "Client|Faults|Payer|Killed|Finality|Journal|Version1|MalformedTransactions|Ed25519|Deploy|MachineAndModel"

// test returns the first test that fails on the program, "" if none does.
func (l *lab) test(ctx context.Context, program []byte, which string) (by string, err error) {
	so := filepath.Join(l.dir, "mutant.so")
	if err := os.WriteFile(so, program, 0o600); err != nil {
		return "", err
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c := exec.CommandContext(ctx, l.tests, "-test.failfast", "-test.timeout=10m", which)
	c.Dir, c.Env = testsDir, append(os.Environ(), "VAULT_SO="+so)
	out := &testOutput{stop: cancel}
	c.Stdout = out

	err = c.Run()
	found := failed.FindSubmatch(out.text.Bytes())
	switch {
	case found != nil:
		return string(found[1]), nil
	case err != nil:
		return "", fmt.Errorf("the tests end without a verdict: %w\n%s", err, out.text.Bytes())
	}
	return "", nil
}

var failed = regexp.MustCompile(`--- FAIL: (\w+)`)

// A testOutput collects the output of tests, and stops them at the first failure. The others would go on, as they run in parallel.
type testOutput struct {
	text bytes.Buffer
	stop func()
}

func (v *testOutput) Write(p []byte) (int, error) {
	v.text.Write(p)
	if failed.Match(v.text.Bytes()) {
		v.stop()
	}
	return len(p), nil
}

// command runs a program in a folder; its error has what the program wrote.
func command(ctx context.Context, dir string, env []string, name string, args ...string) error {
	c := exec.CommandContext(ctx, name, args...)
	c.Dir, c.Env = dir, append(os.Environ(), env...)
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, out)
	}
	return nil
}

// testsDir is the package that tests the program.
const testsDir = "chain/svm"

// likely knows which tests may find a mutant: those that found its neighbours, and those that expect the refusal beside it.
type likely struct {
	expect map[string][]string // by the name of an error code
	last   map[string]string   // by file
}

var (
	testNames = regexp.MustCompile(`(?m)^func (Test\w+)`)
	codeNames = regexp.MustCompile(`\bvault\.([A-Z]\w+)`)
	skipped   = regexp.MustCompile(others)
)

func newLikely(dir string) (*likely, error) {
	l := &likely{expect: map[string][]string{}, last: map[string]string{}}
	files, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}

		tests := testNames.FindAllSubmatchIndex(text, -1)
		for i, at := range tests {
			end := len(text)
			if i+1 < len(tests) {
				end = tests[i+1][0]
			}
			name := string(text[at[2]:at[3]])
			for _, code := range codeNames.FindAllSubmatch(text[at[0]:end], -1) {
				if c := string(code[1]); !skipped.MatchString(name) && !slices.Contains(l.expect[c], name) {
					l.expect[c] = append(l.expect[c], name)
				}
			}
		}
	}
	return l, nil
}

// first returns groups of tests to run before all others.
func (l *likely) first(m mutant) (groups []string) {
	last := l.last[m.file]
	if last != "" {
		groups = append(groups, only(last))
	}
	expecting := slices.DeleteFunc(slices.Clone(l.expect[m.code]), func(t string) bool { return t == last })
	if len(expecting) > 0 {
		groups = append(groups, only(expecting...))
	}
	return groups
}
