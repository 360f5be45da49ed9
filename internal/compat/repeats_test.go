//go:build compat

package compat

import (
	"crypto/sha256"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// ranFiles has the fingerprints of the JavaScript test files that have run against the checkout. Most files are the
// same in several releases, and a second run would show nothing new.
type ranFiles map[[sha256.Size]byte]bool

// unseen returns those of a release's test files that have not run yet, and notes them.
func (ran ranFiles) unseen(t *testing.T, release tree, files []string) []string {
	data := dataFiles(t, release)
	accepted := acceptedDifferences(t, release)

	return slices.DeleteFunc(files, func(file string) bool {
		mark := fingerprint(withImports(t, file), data, accepted)
		hasRun := ran[mark]
		ran[mark] = true

		return hasRun
	})
}

// A dataFile is a file that a test may read if its source has the mention.
type dataFile struct{ mention, content string }

// dataFiles returns the vectors and pages of a release. Tests compose the names of vectors, so such a name up to its
// first hyphen counts as a mention.
func dataFiles(t *testing.T, release tree) (files []dataFile) {
	visit := func(path string, entry fs.DirEntry, err error) error {
		if os.IsNotExist(err) || (err == nil && entry.IsDir()) {
			return nil
		}

		content, err := os.ReadFile(path)
		mention := filepath.Base(path)

		if stem, isVector := strings.CutSuffix(mention, ".json"); isVector {
			mention = strings.SplitAfter(stem, "-")[0]
		}

		files = append(files, dataFile{mention: mention, content: string(content)})

		return err
	}

	for _, dir := range []string{"docs", "intent/testdata", "clients/testdata"} {
		must(t, filepath.WalkDir(release.path(dir), visit))
	}

	return files
}

// fingerprint covers the sources of a test file, the data that they mention, and those of its tests that may fail.
func fingerprint(sources []string, data []dataFile, accepted []string) [sha256.Size]byte {
	source := strings.Join(sources, "\n")
	parts := []string{source}

	for _, file := range data {
		if strings.Contains(source, file.mention) {
			parts = append(parts, file.content)
		}
	}

	for _, name := range accepted {
		if strings.Contains(source, name) {
			parts = append(parts, name)
		}
	}

	return sha256.Sum256([]byte(strings.Join(parts, "\x00")))
}

func TestOnlyEqualTestFilesRunOnce(t *testing.T) {
	ran := ranFiles{}
	files := map[string]string{
		"a.test.js":               "import { load } from './helper.js';\nload(`moves-${kind}`);",
		"helper.js":               "1",
		"docs/moves-priced.json":  "1",
		"docs/never-opened.json":  "1",
		"intent/testdata/any.txt": "1",
	}

	for _, c := range []struct {
		changed string
		want    int
	}{
		{"a.test.js", 1}, {"docs/never-opened.json", 0}, {"helper.js", 1}, {"docs/moves-priced.json", 1}, {"a.test.js", 1},
	} {
		release := tree{name: "release", dir: t.TempDir()}
		files[c.changed] += "\n"

		for name, content := range files {
			must(t, os.MkdirAll(filepath.Dir(release.path(name)), 0o700))
			must(t, os.WriteFile(release.path(name), []byte(content), 0o600))
		}

		if got := ran.unseen(t, release, []string{release.path("a.test.js")}); len(got) != c.want {
			t.Errorf("after a change of %s: got %d files to run, want %d", c.changed, len(got), c.want)
		}
	}
}
