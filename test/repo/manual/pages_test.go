package manual

import (
	"io/fs"
	"path"
	"slices"
	"testing"
)

// readPages returns the text of each Markdown file by its path, without those of dependencies and builds.
func readPages(t *testing.T, root fs.FS) map[string]string {
	t.Helper()

	notOurs := []string{".git", ".venv", "venv", "node_modules", "target", "dist", "bin", "older", "previous"}
	builds := []string{"program/build", "program/validator"}
	pages := map[string]string{}

	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && (slices.Contains(notOurs, entry.Name()) || slices.Contains(builds, name)) {
			return fs.SkipDir
		}

		if err != nil || path.Ext(name) != ".md" {
			return err
		}

		page, err := fs.ReadFile(root, name)
		pages[name] = string(page)

		return err
	})
	if err != nil || len(pages) == 0 {
		t.Fatalf("got %d pages and %v, want the manual", len(pages), err)
	}

	return pages
}
