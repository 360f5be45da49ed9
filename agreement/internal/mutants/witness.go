package main

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
)

// A witness is the one test that must find a mutant.
type witness struct{ pkg, test string }

// aSeed returns the simulator of package consensus. It counts only if a seed breaks an invariant.
func aSeed() witness { return inEngine("TestSeeds") }

// aSequence returns the simulator of users who open sessions, offer and bid.
func aSequence() witness { return witness{"node", "TestSequencesInVirtualTime"} }

// environment returns the variables with which a witness runs. The sequences get more seeds than they have by default.
func (w witness) environment() []string {
	if w == aSequence() {
		return []string{"SEEDS=100"}
	}

	return nil
}

func inEngine(test string) witness { return witness{"node/consensus", test} }

// mustFind returns the trial of a mutant that replaces one text of a file.
func (w witness) mustFind(name, file, old, weaker string) trial {
	return trial{mutant: mutant{name: name, file: file, old: old, new: weaker}, find: w.find}
}

// find implements finder.
func (w witness) find(ctx context.Context, dir, overlay string, seeds uint64) (string, error) {
	tests := filepath.Join(dir, "tests")
	if err := compileTests(ctx, w.pkg, overlay, tests); err != nil {
		return "", err
	}

	run := newCommand(ctx, w.pkg, tests, "-test.run", "^"+w.test+"$", "-test.failfast")
	run.Env = append(run.Env, w.environment()...)

	failure := `--- FAIL: (\S+)`
	if w == aSeed() || w == aChainSeed() {
		run.Env = append(run.Env, fmt.Sprint("SEEDS=", seeds))
		failure = `(seed \d+: at .*)`
	}

	out, _ := run.CombinedOutput() // the output shows why it has failed
	if found := regexp.MustCompile(failure).FindSubmatch(out); found != nil {
		return "found by " + string(found[1]), ctx.Err()
	}
	return "", ctx.Err()
}
