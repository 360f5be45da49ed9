package main

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// runSample tries mechanical mutants that a seed draws, or those of them that are named, and prints the score.
// It draws from the paths that match within. A survivor can be equivalent to the code, so it is not an error.
func runSample(ctx context.Context, w io.Writer, count int, seed uint64, within *regexp.Regexp, names []string) error {
	all, err := mechanicalTrials()
	if err != nil {
		return err
	}

	all = slices.DeleteFunc(all, func(m trial) bool { return !within.MatchString(m.file) })
	order := rand.New(rand.NewPCG(seed, 0)).Perm(len(all))

	var tried, found int

	for _, at := range order[:min(count, len(all))] {
		m := all[at]
		if len(names) > 0 && !slices.Contains(names, m.name) {
			continue
		}

		by, err := m.try(ctx, 0)
		tried++

		switch {
		case errors.Is(err, errTimedOut):
			by = "TIMED OUT"
		case err != nil:
			return fmt.Errorf("mutant %s: %w", m.name, err)
		case by == "":
			by = "NOT FOUND"
		default:
			found++
		}

		fmt.Fprintf(w, "%-45s %s\n", m.name, by)
	}

	fmt.Fprintf(w, "found %d of %d mutants, drawn from %d\n", found, tried, len(all))

	return nil
}

func mechanicalTrials() (all []trial, _ error) {
	taken := map[string]bool{}
	isSkipped := func(file string) bool { return taken[file] || isTestFile(file) }

	for _, area := range moneyAreas() {
		for pattern := range strings.FieldsSeq(area.patterns) {
			files, _ := filepath.Glob(filepath.Join(area.dir, pattern+".go"))
			if len(files) == 0 {
				return nil, fmt.Errorf("%s has no file %s.go", area.dir, pattern)
			}

			for _, file := range slices.DeleteFunc(files, isSkipped) {
				taken[file] = true

				list, err := mutantsOf(file)
				if err != nil {
					return nil, err
				}

				for _, m := range list {
					all = append(all, trial{mutant: m, find: area.find})
				}
			}
		}
	}

	return all, nil
}

func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }

// mutantsOf returns one mutant for each comparison, logical operator and subtraction of a file, named by its position.
// It leaves out comparisons with nil, which mostly handle errors, and whose mutants any test finds.
func mutantsOf(file string) (list []mutant, _ error) {
	swaps := map[token.Token]token.Token{
		token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR,
		token.EQL: token.NEQ, token.NEQ: token.EQL, token.LAND: token.LOR, token.LOR: token.LAND, token.SUB: token.ADD,
	}

	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}

	text := string(data)
	positions := token.NewFileSet()

	tree, err := parser.ParseFile(positions, file, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	for node := range ast.Preorder(tree) {
		e, isBinary := node.(*ast.BinaryExpr)
		if !isBinary || swaps[e.Op] == token.ILLEGAL || isNil(e.Y) {
			continue
		}

		at := positions.Position(e.OpPos)
		changed := text[:at.Offset] + swaps[e.Op].String() + text[at.Offset+len(e.Op.String()):]
		list = append(list, mutant{name: at.String(), file: file, old: text, new: changed})
	}

	return list, nil
}

func isNil(e ast.Expr) bool {
	name, ok := e.(*ast.Ident)
	return ok && name.Name == "nil"
}

// find implements finder. It runs the short tests of the mutant's package, and then the simulator.
func (a moneyArea) find(ctx context.Context, dir, overlay string, _ uint64) (string, error) {
	run := func(w witness, args ...string) (string, error) {
		tests := filepath.Join(dir, "tests")
		if err := compileTests(ctx, w.pkg, overlay, tests); err != nil {
			return "", err
		}

		args = append(args, "-test.failfast")

		return judgeRuns(ctx, func() ([]byte, error) {
			c := newCommand(ctx, w.pkg, tests, args...)
			c.Env = append(c.Env, w.environment()...)

			return c.CombinedOutput()
		})
	}

	// The timeouts are far above what these tests take.
	by, err := run(witness{pkg: a.dir}, "-test.short", "-test.run="+a.tests, "-test.timeout=5m")
	if by != "" || err != nil || a.simulator == (witness{}) {
		return by, err
	}

	return run(a.simulator, "-test.run=^"+a.simulator.test+"$", "-test.timeout=30m")
}

// judgeRuns returns what finds a mutant. Tests must fail twice, because a busy machine can make them fail once.
func judgeRuns(ctx context.Context, runTests func() ([]byte, error)) (by string, err error) {
	for range 2 {
		out, failure := runTests()
		if failure == nil || errors.Is(failure, os.ErrNotExist) { // A package without tests has no test binary.
			return "", nil
		}

		if by, err = judgeFailure(ctx, out); err != nil {
			return "", err
		}
	}

	return by, nil
}
