//go:build compat

package compat

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	helpCommand  = regexp.MustCompile(`(?m)^  ([a-z][a-z-]*(?: [a-z][a-z-]*)*)(?: \(([a-z, -]+)\))?(?:  |$)`)
	helpFlag     = regexp.MustCompile(`(?m)^  (?:(-\w), |    )--(\[no-\])?([\w-]+)(=?)`)
	helpRequired = regexp.MustCompile(` --([\w-]+)=`)
)

// commands returns the facts of a tree's help, which take a process per command.
func commands(t *testing.T, tr tree) []string {
	var facts []string
	for queue := []string{""}; len(queue) > 0; queue = queue[1:] {
		name := strings.TrimSpace("paradox " + queue[0])
		help := run(t, tr.path(), tr.binary(), append(strings.Fields(queue[0]), "--help")...)
		facts = append(facts, name)
		facts = append(facts, flagsOf(name, help)...)

		_, below, _ := strings.Cut(help, "\nFlags:\n") // commands follow, under the headings of their groups
		for _, m := range helpCommand.FindAllStringSubmatch(below, -1) {
			queue = append(queue, m[1])
			if m[2] != "" {
				facts = append(facts, "paradox "+m[1]+" is also called "+m[2])
			}
		}
	}
	return facts
}

// flagsOf returns the flags of a command, and the numbers of arguments that it accepts.
func flagsOf(name, help string) []string {
	usage, _, _ := strings.Cut(help, "\n")
	var required, facts []string
	for _, m := range helpRequired.FindAllStringSubmatch(usage, -1) {
		required = append(required, m[1])
	}
	for n := strings.Count(usage, " <"); n <= strings.Count(usage, "<"); n++ {
		facts = append(facts, name+strings.Repeat(" ARGUMENT", n))
	}

	for _, m := range helpFlag.FindAllStringSubmatch(help, -1) {
		short, negatable, long, value := m[1], m[2], m[3], m[4]
		facts = append(facts, name+" --"+long+value)
		if short != "" {
			facts = append(facts, name+" "+short+" is --"+long)
		}
		if negatable != "" {
			facts = append(facts, name+" --no-"+long)
		}
		if !slices.Contains(required, long) {
			facts = append(facts, name+" --"+long+" is optional")
		}
	}
	return facts
}

// settings asks the binary for the key, the variable and the flag of each setting.
func settings(t *testing.T, tr tree) []string {
	var list []struct{ Key, Env, Flag string }
	answer := run(t, tr.path(), tr.binary(), "config", "--json", "--home", filepath.Join(t.TempDir(), "none"))
	must(t, json.Unmarshal([]byte(answer), &list))

	var facts []string
	for _, s := range list {
		for _, way := range []string{"config.toml", s.Env, s.Flag} {
			if way != "" {
				facts = append(facts, s.Key+" by "+way)
			}
		}
	}
	return facts
}

// variables returns the variables that the source names: those that are not settings, and the old names of settings.
func variables(t *testing.T, tr tree) []string {
	return inSource(t, tr, `"(PARADOX_[A-Z0-9_]+)"|(?:env|legacy):"([A-Z0-9_]+)"`,
		"cli", "cmd", "internal", "node/config", "sheets")
}

// jsonFields returns the names of JSON fields, which covers the commands that the stored data do not run.
// It is coarse: a name counts wherever it stands. The fields of the HTTP API are checked per route.
func jsonFields(t *testing.T, tr tree) []string {
	return inSource(t, tr, `json:"(\w+)[,"]`, ".")
}

// foreign lists the directories whose names are not ours to keep. Those of akash/practice are the Console's.
var foreign = []string{"node_modules", "testdata", "target", "practice"}

// inSource returns the groups of a pattern's matches in the Go source below some directories, tests apart.
func inSource(t *testing.T, tr tree, pattern string, dirs ...string) []string {
	re := regexp.MustCompile(pattern)
	var facts []string
	visit := func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && slices.Contains(foreign, d.Name()) {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}

		source, err := os.ReadFile(path)
		for _, m := range re.FindAllStringSubmatch(string(source), -1) {
			facts = append(facts, strings.Join(m[1:], ""))
		}
		return err
	}

	for _, dir := range dirs {
		must(t, filepath.WalkDir(tr.path(dir), visit))
	}
	return facts
}

// metrics reads docs/metrics.md, which `make compat` first compares with the code.
func metrics(t *testing.T, tr tree) []string {
	page, err := os.ReadFile(tr.path("docs", "metrics.md"))
	must(t, err)

	var facts []string
	row := regexp.MustCompile("(?m)^\\| `(\\w+)` \\| (\\w+) \\|([^|]*)\\|")
	for _, m := range row.FindAllStringSubmatch(string(page), -1) {
		facts = append(facts, m[2]+" "+m[1])
		for label := range strings.FieldsSeq(strings.ReplaceAll(m[3], ",", " ")) {
			facts = append(facts, m[1]+" has label "+label)
		}
	}
	return facts
}

func javaScriptNames(t *testing.T, tr tree) []string {
	return lines(run(t, ".", "node", "../../tools/js/exports.mjs", tr.path("clients", "js", "packages")))
}

func pythonNames(t *testing.T, tr tree) []string {
	const tools = "../../tools/python/"
	return lines(run(t, ".", tools+".venv/bin/python", "-B", tools+"exports.py", tr.path("clients", "python")))
}
