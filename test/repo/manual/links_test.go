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

var (
	codeBlock    = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	codeSpan     = regexp.MustCompile("`[^`\n]*`")
	heading      = regexp.MustCompile(`(?m)^#+ (.*)`)
	punctuation  = regexp.MustCompile(`[^\pL\pN_ -]`)
	relativeLink = regexp.MustCompile(`(?:\]\(|<img src=")([^)":\s]+)[)"]`)
)

// anchorsOf returns the anchors that GitHub gives to a page's headings. A repeated heading gets a number.
func anchorsOf(page string) map[string]bool {
	anchors := map[string]bool{}

	for _, match := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
		slug := strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-")

		anchor := slug
		for n := 1; anchors[anchor]; n++ {
			anchor = fmt.Sprintf("%s-%d", slug, n)
		}

		anchors[anchor] = true
	}

	return anchors
}

// brokenLinks returns "PAGE: LINK" for each relative link to a file or a heading that does not exist, sorted.
func brokenLinks(t *testing.T, root fs.FS) (broken []string) {
	t.Helper()

	pages := readPages(t, root)

	anchors := map[string]map[string]bool{}
	for name, page := range pages {
		anchors[name] = anchorsOf(page)
	}

	for name, page := range pages {
		prose := codeSpan.ReplaceAllString(codeBlock.ReplaceAllString(page, ""), "")

		for _, match := range relativeLink.FindAllStringSubmatch(prose, -1) {
			file, anchor, hasAnchor := strings.Cut(match[1], "#")

			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}

			lacksHeading := hasAnchor && path.Ext(target) == ".md" && !anchors[target][anchor]
			if _, err := fs.Stat(root, target); err != nil || lacksHeading {
				broken = append(broken, name+": "+match[1])
			}
		}
	}

	slices.Sort(broken)

	return broken
}

func TestBrokenLinksAreFound(t *testing.T) {
	root := fstest.MapFS{
		"a.md": {Data: []byte("# 1. A node's `p2p.one_port`\n## Twice\n## Twice\n```\n# Code\nf[0](x)\n```\n")},
		"docs/good.md": {Data: []byte("# Top\n[a](../a.md#1-a-nodes-p2pone_port) [b](../a.md#twice-1) [c](#top)\n" +
			"[d](../docs) [e](https://example.org/none.md) `f[0](x)`")},
		"bad.md": {Data: []byte(`[a](#top) [b](a.md#code) [` + "`c`" + `](good.md) <img src="none.png">`)},
	}

	want := []string{"bad.md: #top", "bad.md: a.md#code", "bad.md: good.md", "bad.md: none.png"}
	if got := brokenLinks(t, root); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLinksLeadToFilesAndHeadings(t *testing.T) {
	for _, link := range brokenLinks(t, os.DirFS("../../..")) {
		t.Errorf("%s: got a broken link, want a file or a heading that exists", link)
	}
}
