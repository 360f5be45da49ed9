//go:build compat

package compat

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	userPage = regexp.MustCompile(`^(README|docs/((build|reference|runbooks|spec)/)?[\w-]+|clients/\w+/README)\.md$`)
	// otherPage matches the pages for developers, and the generated ones, whose names other surfaces have.
	otherPage = regexp.MustCompile(`^docs/(architecture|simulation|upgrade|api|cli|metrics|licences)\.md$`)
	example   = regexp.MustCompile(`^clients/\w+/examples/.*\.(go|m?js|py)$|example_test\.go$`)

	codeBlock = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```")
	codeSpan  = regexp.MustCompile("`[^`\n]+`")
	word      = regexp.MustCompile(`[A-Za-z_]\w*`)

	// factWords matches the words with which tools/js/exports.mjs and tools/python/exports.py describe a name.
	factWords = regexp.MustCompile(`^@\S+ (type )?| is optional$| is a .*| takes | arguments$| as argument \d+$|` +
		`\(argument \d+\)| can be |__init__`)
)

// A manual has, by language, the code that the user pages and the examples of a tree show. A code span counts for
// every language, and a name counts as shown if each of its words is. So the list errs towards too many names.
type manual map[string]string

func readManual(t *testing.T, tr tree) manual {
	languages := map[string]string{
		"go": goLanguage, "js": javaScript, "mjs": javaScript, "jsx": javaScript, "ts": javaScript, "tsx": javaScript,
		"py": python, "python": python,
	}
	m := manual{}

	must(t, fs.WalkDir(os.DirFS(tr.path()), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && slices.Contains([]string{"node_modules", ".venv", "dist"}, entry.Name()) {
			return fs.SkipDir
		}

		isPage := userPage.MatchString(name) && !otherPage.MatchString(name)
		if err != nil || (!isPage && !example.MatchString(name)) {
			return err
		}

		content, err := os.ReadFile(tr.path(name))
		if !isPage {
			m[languages[path.Ext(name)[1:]]] += string(content)
			return err
		}

		for _, block := range codeBlock.FindAllStringSubmatch(string(content), -1) {
			m[languages[block[1]]] += block[2]
		}

		spans := codeSpan.FindAllString(codeBlock.ReplaceAllString(string(content), ""), -1)
		for _, language := range []string{goLanguage, javaScript, python} {
			m[language] += strings.Join(spans, " ")
		}

		return err
	}))

	return m
}

// A vocabulary is a set of identifiers.
type vocabulary map[string]bool

func (v vocabulary) add(text string) vocabulary {
	for _, w := range word.FindAllString(text, -1) {
		v[w] = true
	}

	return v
}

func (v vocabulary) covers(text string) bool {
	return !slices.ContainsFunc(word.FindAllString(text, -1), func(w string) bool { return !v[w] })
}

func (m manual) shownInJavaScript(facts []string) []string {
	shown := vocabulary{}.add(m[javaScript])

	return slices.DeleteFunc(facts, func(fact string) bool {
		return strings.Contains(fact, "/internal ") || !shown.covers(factWords.ReplaceAllString(fact, " "))
	})
}

// shownInPython leaves out the names under which a class is also found in the module that defines it.
func (m manual) shownInPython(facts []string) []string {
	shown := vocabulary{}.add(m[python])
	inModule := regexp.MustCompile(`^paradox\.[a-z0-9_]+\.`)

	return slices.DeleteFunc(facts, func(fact string) bool {
		module := strings.TrimSuffix(inModule.FindString(fact), ".")
		return !strings.Contains(m[python], module) || !shown.covers(factWords.ReplaceAllString(fact, " "))
	})
}

// shownInGo also keeps the shown members of a type that only a shown signature names.
func (m manual) shownInGo(facts []string) (kept []string) {
	shown := vocabulary{}.add(m[goLanguage])
	types := vocabulary{}.add(m[goLanguage])

	for count := -1; count < len(kept); {
		count = len(kept)
		kept = nil

		for _, fact := range facts {
			parts := strings.SplitN(fact, " ", 3)

			owner, name, isMember := strings.Cut(parts[1], ".")
			if (isMember && types[owner] && shown[name]) || (!isMember && shown[owner]) {
				kept = append(kept, fact)
				types.add(parts[2])
			}
		}
	}

	return kept
}
