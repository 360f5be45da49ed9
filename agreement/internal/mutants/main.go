// Command mutants shows that the tests and the simulator of the agreement find what they are there to find. It weakens one check at a
// time, by a changed copy of a source file that the compiler sees in place of the real one, and requires that a test of the file's
// package fails, or else that the simulator finds a broken promise within 10,000 seeds. The product code does not know of it.
//
// It does the same with the rules of a window. Each of those names what must find it: a seed of the simulator of
// package consensus, or one test.
//
//	go run ./agreement/internal/mutants            # all of them
//	go run ./agreement/internal/mutants -part 3/8  # every eighth, from the third on
//	go run ./agreement/internal/mutants signer-twice
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/testseed"
)

func main() {
	seeds := flag.Uint64("seeds", 10000, "seeds that the simulator may take to find a mutant")
	part := flag.String("part", "1/1", "which share of the mutants to run: K/N is every Nth, from the Kth on")
	search := flag.Bool("search", false, "run the simulator alone, and fail at the first broken promise")
	sample := flag.Int("sample", 0, "try so many mechanical mutants of the code that decides about money")
	draw := flag.Uint64("draw", 1, "the seed that draws the sample")
	within := new(regexp.Regexp)
	flag.TextVar(within, "in", regexp.MustCompile(""), "a regular expression for the paths of the sample")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()

	var err error
	switch {
	case *search:
		err = simulate(ctx, *seeds, os.Stdout)
	case *sample > 0:
		err = runSample(ctx, os.Stdout, *sample, *draw, within, flag.Args())
	default:
		err = run(ctx, os.Stdout, *part, *seeds, flag.Args())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1) //nolint:gocritic // the process ends, and its signal handler with it
	}
}

// run tries the mutants of a part, or those named, and returns an error if one of them survives.
func run(ctx context.Context, w io.Writer, part string, seeds uint64, names []string) error {
	var k, n int
	if _, err := fmt.Sscanf(part, "%d/%d", &k, &n); err != nil || k < 1 || k > n {
		return fmt.Errorf("part %q: want K/N with K from 1 to N", part)
	}
	for _, name := range names {
		if !slices.ContainsFunc(trials(), func(m trial) bool { return m.name == name }) {
			return fmt.Errorf("there is no mutant %q", name)
		}
	}

	var alive []string
	for i, m := range trials() {
		if i%n != k-1 || len(names) > 0 && !slices.Contains(names, m.name) {
			continue
		}
		start := time.Now()
		by, err := m.try(ctx, seeds)
		if err != nil {
			return fmt.Errorf("mutant %s: %w", m.name, err)
		}

		if by == "" {
			alive, by = append(alive, m.name), "NOT FOUND"
		}
		fmt.Fprintf(w, "%-27s %5.1f s  %s\n", m.name, time.Since(start).Seconds(), by)
	}
	if len(alive) > 0 {
		return fmt.Errorf("no test and none of %d seeds finds %s", seeds, strings.Join(alive, ", "))
	}
	return nil
}

// A mutant is one check removed or weakened.
type mutant struct {
	name string
	file string // from the root of the repository
	old  string // occurs once in the file
	new  string
}

// apply returns the file's text with the change.
func (m mutant) apply() ([]byte, error) {
	text, err := os.ReadFile(m.file)
	if err != nil {
		return nil, err
	}

	replacements := strings.Split(m.new, also)
	for i, old := range strings.Split(m.old, also) {
		if n := bytes.Count(text, []byte(old)); n != 1 {
			return nil, fmt.Errorf("%s has the text that it changes %d times, want once:\n%s", m.file, n, old)
		}
		text = bytes.Replace(text, []byte(old), []byte(replacements[i]), 1)
	}
	return text, nil
}

// also separates the texts of a mutant that has to remove several checks of one file.
const also = "\x00"

// A trial is a mutant with the search for it.
type trial struct {
	mutant
	// also has the changes of other files that belong to it.
	also []mutant
	find finder
}

func (m trial) changes() []mutant { return append([]mutant{m.mutant}, m.also...) }

// overlay writes the changed files and what tells the compiler of them into a directory, and returns the latter's path.
func (m trial) overlay(dir string) (string, error) {
	copies := map[string]string{}
	for i, change := range m.changes() {
		text, err := change.apply()
		if err != nil {
			return "", err
		}
		real, err := filepath.Abs(change.file)
		if err != nil {
			return "", err
		}

		copies[real] = filepath.Join(dir, fmt.Sprintf("changed%d.go", i))
		if err := os.WriteFile(copies[real], text, 0o600); err != nil {
			return "", err
		}
	}

	replace, err := json.Marshal(map[string]map[string]string{"Replace": copies})
	if err != nil {
		return "", err
	}
	list := filepath.Join(dir, "overlay.json")
	return list, os.WriteFile(list, replace, 0o600)
}

// A finder returns what finds a mutant, "" if nothing does. dir has its overlay, and takes other files.
type finder func(ctx context.Context, dir, overlay string, seeds uint64) (by string, err error)

// trials returns all mutants.
func trials() (all []trial) {
	for _, m := range mutants {
		all = append(all, trial{mutant: m, find: m.findInAgreement})
	}
	for _, m := range chainMutants() {
		all = append(all, trial{mutant: m, find: aChainSeed().find})
	}
	for _, m := range windowMutants() {
		all = append(all, trial{mutant: m.mutant, find: m.by.find})
	}
	all = slices.Concat(all, proofMutants(), wishMutants(), historyMutants())
	return slices.Concat(all, strangerMutants(), pageMutants(), debtMutants(), permissionMutants(), endpointMutants())
}

// try returns what finds the mutant, "" if nothing does.
func (m trial) try(ctx context.Context, seeds uint64) (by string, err error) {
	dir, err := os.MkdirTemp("", "mutant")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	overlay, err := m.overlay(dir)
	if err != nil {
		return "", err
	}
	return m.find(ctx, dir, overlay, seeds)
}

// findInAgreement runs the tests of the mutant's package, and then the simulator of the agreement.
func (m mutant) findInAgreement(ctx context.Context, dir, overlay string, seeds uint64) (string, error) {
	tests, search := filepath.Join(dir, "tests"), filepath.Join(dir, "search")
	pkg := filepath.Dir(m.file)
	if err := compileTests(ctx, pkg, overlay, tests); err != nil {
		return "", err
	}
	if out, err := command(ctx, pkg, tests, "-test.timeout=10m", "-test.failfast"); err != nil {
		return judgeFailure(ctx, out)
	}

	if out, err := command(ctx, ".", "go", "build", "-overlay", overlay, "-o", search, "./agreement/internal/mutants"); err != nil {
		return "", fmt.Errorf("it does not compile: %w\n%s", err, out)
	}
	if out, err := command(ctx, ".", search, "-search", "-seeds", fmt.Sprint(seeds)); err != nil {
		return "found by the simulator: " + strings.TrimSpace(string(out)), ctx.Err()
	}
	return "", nil
}

// compileTests writes the test binary of a package. It has no debug information, which is slow to link.
func compileTests(ctx context.Context, pkg, overlay, binary string) error {
	out, err := command(ctx, ".", "go", "test", "-c", "-vet=off", "-ldflags=-s -w",
		"-overlay", overlay, "-o", binary, "./"+pkg)
	if err != nil {
		return fmt.Errorf("it does not compile: %w\n%s", err, out)
	}
	return nil
}

// command runs a program in a directory: tests expect that of their package.
func command(ctx context.Context, dir, name string, args ...string) ([]byte, error) {
	return newCommand(ctx, dir, name, args...).CombinedOutput()
}

// newCommand prepares a program. Tests keep their default seeds, although make exports the SEED of a sample.
func newCommand(ctx context.Context, dir, name string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, name, args...)
	c.Dir = dir
	c.Env = slices.DeleteFunc(c.Environ(), testseed.IsVariable)
	return c
}

var errTimedOut = errors.New("its tests timed out, which does not show that they find it")

// judgeFailure returns what has found a mutant, given the output of tests that have failed.
func judgeFailure(ctx context.Context, out []byte) (string, error) {
	if bytes.Contains(out, []byte("panic: test timed out")) {
		return "", errTimedOut
	}
	return "found by " + firstFailure(out), ctx.Err()
}

// firstFailure names the first test that failed.
func firstFailure(out []byte) string {
	if found := regexp.MustCompile(`--- FAIL: (\S+)`).FindSubmatch(out); found != nil {
		return string(found[1])
	}
	return "a panic"
}
