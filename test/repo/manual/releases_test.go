package manual

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const changelog = "CHANGELOG.md"

var (
	releaseHeading = regexp.MustCompile(`(?m)^## (\d+\.\d+\.\d+)\n(.*)`)
	releasedLine   = regexp.MustCompile("^Released on \\d{4}-\\d\\d-\\d\\d, as commit `([0-9a-f]{7})[0-9a-f]*`\\.$")
	dottedNumber   = regexp.MustCompile(`\d+(\.\d+)+`)
	commitHash     = regexp.MustCompile(`\b[0-9a-f]{7,40}\b`)
	oldSoftware    = regexp.MustCompile(`(?i)\b(older|earlier)\s+(release|node|client|member|leader|image|binar)\w*`)
)

// oldReleases returns the version and the abbreviated commit of each release in a changelog but the first, which is the
// one that the guides describe.
func oldReleases(t *testing.T, page string) (names []string) {
	t.Helper()

	sections := releaseHeading.FindAllStringSubmatch(page, -1)
	if len(sections) < 2 {
		t.Fatalf("%s: got %d releases, want the current one and those before it", changelog, len(sections))
	}

	for _, section := range sections[1:] {
		released := releasedLine.FindStringSubmatch(section[2])
		if released == nil {
			t.Fatalf("%s: got %q under %s, want its date and commit", changelog, section[2], section[1])
		}

		names = append(names, section[1], released[1])
	}

	return names
}

// isGuide reports whether a page describes the product to its users. The specification and the decisions can name a
// release to explain stored data, and the list of licences has the versions of other modules.
func isGuide(name string) bool {
	switch {
	case name == "docs/licences.md" || slices.Contains([]string{"docs/spec", "docs/decisions"}, path.Dir(name)):
		return false
	case path.Base(name) == "README.md":
		return !strings.Contains(name, "testdata/")
	default:
		return name == "SECURITY.md" || strings.HasPrefix(name, "docs/")
	}
}

// mentionsOfOldReleases returns "PAGE: TEXT" for each version or commit of an old release in a guide, and for each
// phrase such as "older nodes", sorted.
func mentionsOfOldReleases(t *testing.T, root fs.FS) (mentions []string) {
	t.Helper()

	pages := readPages(t, root)
	old := oldReleases(t, pages[changelog])

	for name, page := range pages {
		if !isGuide(name) {
			continue
		}

		found := oldSoftware.FindAllString(page, -1)

		for _, version := range dottedNumber.FindAllString(page, -1) {
			if slices.Contains(old, version) {
				found = append(found, version)
			}
		}

		for _, commit := range commitHash.FindAllString(page, -1) {
			if slices.Contains(old, commit[:7]) {
				found = append(found, commit)
			}
		}

		for _, text := range found {
			mentions = append(mentions, fmt.Sprintf("%s: %s", name, text))
		}
	}

	slices.Sort(mentions)

	return mentions
}

func TestMentionsOfOldReleasesAreFound(t *testing.T) {
	root := fstest.MapFS{
		changelog: {Data: []byte("## 0.3.0\nNot released yet.\n" +
			"## 0.2.0\nReleased on 2026-12-25, as commit `abcdef01`.\n")},
		"README.md":            {Data: []byte("Nodes before 0.2.0. Older\nclients ignore it.")},
		"clients/go/README.md": {Data: []byte("Use commit `abcdef0123`.")},
		"docs/build/bad.md":    {Data: []byte("    docker pull paradox:v0.2.0-dev")},
		"docs/good.md":         {Data: []byte("0.3.0-dev at 10.0.2.0, old node 1234567, [a](../CHANGELOG.md#020)")},
		"docs/spec/storage.md": {Data: []byte("0.2.0 stored one key per record.")},
	}

	want := []string{
		"README.md: 0.2.0", "README.md: Older\nclients", "clients/go/README.md: abcdef0123", "docs/build/bad.md: 0.2.0",
	}
	if got := mentionsOfOldReleases(t, root); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNoGuideNamesAnOldRelease(t *testing.T) {
	for _, mention := range mentionsOfOldReleases(t, os.DirFS("../../..")) {
		t.Errorf("%s: got an old release in a guide, want it only in %s", mention, changelog)
	}
}
